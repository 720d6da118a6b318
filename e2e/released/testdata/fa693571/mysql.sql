CREATE TABLE `config_info` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `data_id` varchar(255) NOT NULL,
  `group_id` varchar(128) DEFAULT NULL,
  `content` longtext NOT NULL,
  `md5` varchar(32) DEFAULT NULL,
  `gmt_create` datetime NOT NULL DEFAULT current_timestamp(),
  `gmt_modified` datetime NOT NULL DEFAULT current_timestamp(),
  `src_user` text DEFAULT NULL,
  `src_ip` varchar(50) DEFAULT NULL,
  `app_name` varchar(128) DEFAULT NULL,
  `tenant_id` varchar(128) DEFAULT '',
  `c_desc` varchar(256) DEFAULT NULL,
  `c_use` varchar(64) DEFAULT NULL,
  `effect` varchar(64) DEFAULT NULL,
  `type` varchar(64) DEFAULT NULL,
  `c_schema` text DEFAULT NULL,
  `encrypted_data_key` varchar(1024) NOT NULL DEFAULT '',
  `revision` bigint(20) unsigned DEFAULT NULL,
  `owner` varchar(128) DEFAULT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `uk_configinfo_datagrouptenant` (`data_id`,`group_id`,`tenant_id`),
  KEY `nacre_tenant` (`tenant_id`,`group_id`)
) ENGINE=InnoDB AUTO_INCREMENT=18 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `config_info` VALUES ('1','app.yml','shop','Lk1G6szmMLHRGInPwrgKZA0disj0VUNkAH0zSCXcAEwEGitaHYlqrZYItqQGw5kGkTSw+OX+WfaL','97ad8d3beb05e0e48d80f8fff2fdf48c','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','shop','public','Shop',NULL,NULL,'yaml',NULL,'nacre:uNfQMB-Nq0vXiVfb6zOj2DkgLSo-VJ_o','7','team-a');
INSERT INTO `config_info` VALUES ('2','crlf.properties','shop','WyY7FMMSIunBamrBLDFHERih4vYeLzrJYiwRmmcSNVF0HzTvIzCkVshwre8nR+pAirts','685b792b3a65198d6a06ae2a352e9e74','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','','public',NULL,NULL,NULL,'properties',NULL,'nacre:uNfQMB-Nq0vpI2VYajIXN4r3qwvFR-oy','8',NULL);
INSERT INTO `config_info` VALUES ('3','cipher-aes-db.yaml','shop','+hE+G+VU56rtCNsE1uqB92ZiULEw4thVVTYP4ZRNf0BwENMqs/ZmiEScQ8L711dT6luD5AC4Sj5sNQULYpbCOMzffjMcF/R4yp+Mj+DWCRnrvcexzBYWDwGGFJM','65e7245218244e78193ba326ef5f7908','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','','public',NULL,NULL,NULL,'yaml',NULL,'nacre:uNfQMB-Nq0upMqXqcePWTi1pfljpJsqSNDU3OTliZTM3OWMyMzMwNjBkNDg4YzFiYjY1OThhMzk=','9',NULL);
INSERT INTO `config_info` VALUES ('4','canary.txt','shop','uO94KeZlSkTpgVH//pjAgvfRsxENu29BieNSL+ngJ/FbdXI','d4c818cf19d117a3b05ce0fdb633fb04','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','','public',NULL,NULL,NULL,'text',NULL,'nacre:uNfQMB-Nq0toqIKeCFG0vwHfuS8ZkGen','10',NULL);
INSERT INTO `config_info` VALUES ('5','v1.properties','shop','maPpVwKyDlQVit175P3LKL4P5UoiWbiBJfsojV22fA','3872c9ae3f427af0be0ead09d07ae2cf','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','','public',NULL,'u','e','properties','s','nacre:uNfQMB-Nq0tGLCBy-V6h1uvIqKaMPWJX','15',NULL);
INSERT INTO `config_info` VALUES ('7','odd.name.xml','DEFAULT_GROUP','1A/s3xJVXyXBO2rKJtzTHsChQxJUpNtBV+SaMTBwb48','f019ee9a03978aff9f9b78d0ddf3edb7','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','','dev',NULL,NULL,NULL,'text',NULL,'nacre:uNfQMB-Nq0uWXVxhz5en9kPPCcxU6H6x','18',NULL);
INSERT INTO `config_info` VALUES ('8','changed','set','fjVR8bJoWBxfonrNcQzJiv+lGY2/jrAnz3lUZWd9m5qLA9PO6/I','df8a69d7c8c99faf6fd1317d383de069','2026-12-30 04:08:25','2026-12-30 04:08:25','anna','127.0.0.1','','public',NULL,NULL,NULL,'text',NULL,'nacre:uNfQMB-Nq0tZlIX9fEoiAwThkhwt4Y-y','47','team-b');
INSERT INTO `config_info` VALUES ('9','added','set','DvvW+w2/KXYvxolnMS6OYgJqYWUTTVxgKi6+Ysz7TA','22af645d1859cb5ca6da0c484f1f37ea','2026-12-30 04:08:25','2026-12-30 04:08:25','anna','127.0.0.1','','public',NULL,NULL,NULL,'text',NULL,'nacre:uNfQMB-Nq0um7VienkJnBVfQg9hHDmlI','48',NULL);
INSERT INTO `config_info` VALUES ('10','published','DEFAULT_GROUP','TX+eZM1J1fDdxoyTRcbiOUDxHSHBPpMmZPZ6qFNqeDLDLGOAfKtvhGAnxCKV60Qc','2b886ac05ad7351d070721e2acb8c8b2','2026-12-30 04:08:25','2026-12-30 04:08:25','anna','127.0.0.1','','prod',NULL,NULL,NULL,'text',NULL,'nacre:uNfQMB-Nq0vcNOCo9p1JfRh6FlBbfQXK','53',NULL);
INSERT INTO `config_info` VALUES ('11','emergency','DEFAULT_GROUP','DQDq1hcpBMbMKxA+KS708H+ax0jR467GuJuJfnFRb95U4EqiSFnbyYuFqpc','a09b71c9b2429a16931d2f7609c60231','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','','prod',NULL,NULL,NULL,'text',NULL,'nacre:uNfQMB-Nq0uuzvL5ID0lRiu7czfq_XlX','63',NULL);
INSERT INTO `config_info` VALUES ('12','691e0021-9d10-563b-b9e4-f5ff4b91cc91-1.0.0-mcp-server.json','mcp-server','8QLrxGPGYTCF2JyoIiSik6l4lhPhFoNgQd340LR87MGpCyNfMSsLhS6QVXQH9qTeo4r5NvTF2PByOI7B95Z0GFYzm74Nx0M8gFEivLT4XZOIVd4CrTKON7f1CR2rkpWxHVcIotMSZxK4nLfrbBCbBz4yZzFxGRws4/5n6xiDIoyEm3UEMevK94DhvBq2vHMjgvKqD7jMly5ln/zyIgv/f/ZDvsHN+C2PgHTfHWSPt8ypuHFiSJ9kvEr/G+6Yg48/JDpNBPx3ZEXSHj9aLijqeDGbloDkGVLUllE+aGZSXpMkLlP+2x4bdxLwu45jrMDp6gPNYQLLKAU8qstJAng6bmvbWeRf56GqjGST1PfEeSkhs++p8dhXnAY+VbLF9WAO78BdBRTNBa9rzOD/5nPRq9OMo96DoR54rsXPpuSL2/Y25TxgLeHeRjnBfEQbmSomFPvzuA84xyx/HN0YTZvy7KE5iosW8M34X63nWCirYWfgcluOwT+oYn+Rf7Y/1wbv2qSHqndbk9dwCayOwk354PcviEPY5Rm9HDDqmifAlQiMIFD1USGdqf62dn9Rx85LVia1n+tfYIz5YjuVXGpMXFhGhhrGjGd8JD9WUReEfMk2HW6w+5Pd3O+7ZMx8WIodKTFuogWaxgu63PGSP8IsIpTmTxkHa41MbAP1YEO6/26tb157yoscMH86UXN0KJO/mCxQ6p4ZCbL61nvhN5mI+TQrU2IVIqnyqtUOvcqz5+bo9Xn2jkN0qap3HM0phJE','9004ea389f52901c24b859b8a136a447','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','com.example/weather','public',NULL,NULL,NULL,'json',NULL,'nacre:uNfQMB-Nq0uATRLpfQGMYTWY6AVZEKDK','71',NULL);
INSERT INTO `config_info` VALUES ('13','691e0021-9d10-563b-b9e4-f5ff4b91cc91-mcp-versions.json','mcp-server-versions','2LAVP5qJ99F6U4g4R9nnXrtWzUndGEE5urGdq2CPLFgQDE3C5KCbmMoKEFX0urM/Kwi1puZQdtcHIufNSkbGg3eSF7P0SNybDOutsGpKvPIYsIUFvKDtrtpwVS2L+s7u53YNG6BMbvRtsD/sHX3M96WfDKI1gLRNNSSzSwNiIMpthThper7pNmAeDOT8NVupUXfn4LLtkxZ+cuyL4vXEioXmkEwccdfFJLvPHTeLtr94gKbf0u8E5r65GfoEDN0KGrYcZvidiJdqB3bBIo6gIO1v1rVMjhX+VZPSBOHLdEOI9uxoWZl2YTVcwxvMLlTv0M2y+NN5pHnPs9ZVLNY50rHV+Qh2aRx4/arFUc2jpcP+3sNYNvro9ktzP1KZLQRd4sn+vt5NpxXVRBovxj+4OnEmnYpeKsZ4tTo0xfosUQ7kiJ8Fw1H8vLpElKrdxITIg1HkeWhN3rFxv7Zeeto+LCmspKu980bXTbP5mLsJ952KQAkNdIXctIrxLBBD/Tpq0qAaycDIg8Gahq0VRAebi8EvxWhz7y68bqk','c8a9db289e5cbedd5691f41481e06e07','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','com.example/weather','public',NULL,NULL,NULL,'json',NULL,'nacre:uNfQMB-Nq0sBBBABC_EpbfWHazibQz_u','72',NULL);
INSERT INTO `config_info` VALUES ('14','promoted.txt','DEFAULT_GROUP','9K4YsZMZJnW1HZQEGRwgmk/ILj2vEUidRrDtcqhcI1pL','632a2406bbcbcd553eec45ac14b40a0a','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','','public',NULL,NULL,NULL,'text',NULL,'nacre:uNfQMB-Nq0uKlFWikHmJRldLZifd_kXA','78',NULL);
INSERT INTO `config_info` VALUES ('15','paused.txt','DEFAULT_GROUP','ZllL1I+USgjLMGDgHaqnKhwyRcWKpzj5sp3kpc7VZAlrZg','2f44417567bc123bd7c60de8c2a2b444','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','','public',NULL,NULL,NULL,'text',NULL,'nacre:uNfQMB-Nq0vu0nM2vZhWacSQ_UVQnCU8','79',NULL);
INSERT INTO `config_info` VALUES ('16','pay.yml','DEFAULT_GROUP','kbP+z24HQKZyCue2v2BVfTFmaAyd0Z1kAZ2J/NWLVtSFKfo5JjuqlyaFIahHDwI','5988ac585c13e71eef15e6768c74cac2','2026-12-30 04:08:26','2026-12-30 04:08:26','nacos','127.0.0.1','','first',NULL,NULL,NULL,'yaml',NULL,'nacre:uNfQMB-Nq0vgXyluPZAaYouvUnrp2kja','91',NULL);
INSERT INTO `config_info` VALUES ('17','pay.yml','DEFAULT_GROUP','Kiob1+REd/QkQvOur030VBOzLzK2l38NhRb3fYUw704NcPfhfYOfHDEojyOLuHc','03fd7caf77f6df0a289b7400d5acfd72','2026-12-30 04:08:26','2026-12-30 04:08:26','nacos','127.0.0.1','','second',NULL,NULL,NULL,'yaml',NULL,'nacre:uNfQMB-Nq0t1mGS7dZdiTJxaR5My-KsT','93',NULL);
CREATE TABLE `config_info_gray` (
  `id` bigint(20) unsigned NOT NULL AUTO_INCREMENT,
  `data_id` varchar(255) NOT NULL,
  `group_id` varchar(128) NOT NULL,
  `content` longtext NOT NULL,
  `md5` varchar(32) DEFAULT NULL,
  `src_user` text DEFAULT NULL,
  `src_ip` varchar(100) DEFAULT NULL,
  `gmt_create` datetime(3) NOT NULL DEFAULT current_timestamp(3),
  `gmt_modified` datetime(3) NOT NULL DEFAULT current_timestamp(3),
  `app_name` varchar(128) DEFAULT NULL,
  `tenant_id` varchar(128) DEFAULT '',
  `gray_name` varchar(128) NOT NULL,
  `gray_rule` text NOT NULL,
  `encrypted_data_key` varchar(256) NOT NULL DEFAULT '',
  `revision` bigint(20) unsigned DEFAULT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `uk_configinfogray_datagrouptenantgray` (`data_id`,`group_id`,`tenant_id`,`gray_name`),
  KEY `idx_dataid_gmt_modified` (`data_id`,`gmt_modified`),
  KEY `idx_gmt_modified` (`gmt_modified`)
) ENGINE=InnoDB AUTO_INCREMENT=7 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `config_info_gray` VALUES ('1','canary.txt','shop','LtGL8end1IxbxVB2tyLdKgsZjfePpLSbXHvpxTm0G2zUhrA8','36658f1b061d51d8e950c9c0e82dd8d1','nacos','127.0.0.1','2026-12-30 04:08:24.189','2026-12-30 04:08:24.189','','public','beta','{"type":"beta","version":"1.0.0","expr":"192.0.2.7","priority":2147483647}','nacre:uNfQMB-Nq0toqIKeCFG0vwHfuS8ZkGen','11');
INSERT INTO `config_info_gray` VALUES ('2','canary.txt','shop','LtGL8end1IxbxVB2tyLdKgsZjfePpLSbXHvpxTm0G2zUhrA8','36658f1b061d51d8e950c9c0e82dd8d1','nacos','127.0.0.1','2026-12-30 04:08:24.200','2026-12-30 04:08:24.200','','public','tag_blue','{"type":"tag","version":"1.0.0","expr":"blue","priority":2147483646}','nacre:uNfQMB-Nq0toqIKeCFG0vwHfuS8ZkGen','12');
INSERT INTO `config_info_gray` VALUES ('3','canary.txt','shop','LtGL8end1IxbxVB2tyLdKgsZjfePpLSbXHvpxTm0G2zUhrA8','36658f1b061d51d8e950c9c0e82dd8d1','nacos','127.0.0.1','2026-12-30 04:08:24.208','2026-12-30 04:08:24.208','','public','tagv2_region_hz','{"type":"tagv2","version":"1.0.0","expr":"region=hz","priority":2147483645}','nacre:uNfQMB-Nq0toqIKeCFG0vwHfuS8ZkGen','13');
INSERT INTO `config_info_gray` VALUES ('4','canary.txt','shop','LtGL8end1IxbxVB2tyLdKgsZjfePpLSbXHvpxTm0G2zUhrA8','36658f1b061d51d8e950c9c0e82dd8d1','nacos','127.0.0.1','2026-12-30 04:08:24.217','2026-12-30 04:08:24.217','','public','percent','{"type":"nacre-percent","version":"1.0.0","expr":"20","priority":2147483644}','nacre:uNfQMB-Nq0toqIKeCFG0vwHfuS8ZkGen','14');
INSERT INTO `config_info_gray` VALUES ('6','paused.txt','DEFAULT_GROUP','lxlLH6Se/kjiXSFp0yHPSAkHFdfyoItVbM2aF6iC1Fq1','632a2406bbcbcd553eec45ac14b40a0a','nacos','127.0.0.1','2026-12-30 04:08:25.975','2026-12-30 04:08:25.975','','public','percent','{"type":"nacre-percent","version":"1.0.0","expr":"49","priority":2147483644}','nacre:uNfQMB-Nq0vu0nM2vZhWacSQ_UVQnCU8','80');
CREATE TABLE `config_tags_relation` (
  `id` bigint(20) NOT NULL,
  `tag_name` varchar(128) NOT NULL,
  `tag_type` varchar(64) DEFAULT NULL,
  `data_id` varchar(255) NOT NULL,
  `group_id` varchar(128) NOT NULL,
  `tenant_id` varchar(128) DEFAULT '',
  `nid` bigint(20) NOT NULL AUTO_INCREMENT,
  PRIMARY KEY (`nid`),
  UNIQUE KEY `uk_configtagrelation_configidtag` (`id`,`tag_name`,`tag_type`),
  KEY `idx_tenant_id` (`tenant_id`)
) ENGINE=InnoDB AUTO_INCREMENT=7 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `config_tags_relation` VALUES ('1','eu','','app.yml','shop','public','1');
INSERT INTO `config_tags_relation` VALUES ('1','web','','app.yml','shop','public','2');
INSERT INTO `config_tags_relation` VALUES ('5','old','','v1.properties','shop','public','3');
INSERT INTO `config_tags_relation` VALUES ('12','nacos.internal.config=mcp','','691e0021-9d10-563b-b9e4-f5ff4b91cc91-1.0.0-mcp-server.json','mcp-server','public','4');
INSERT INTO `config_tags_relation` VALUES ('13','nacos.internal.config=mcp','','691e0021-9d10-563b-b9e4-f5ff4b91cc91-mcp-versions.json','mcp-server-versions','public','5');
INSERT INTO `config_tags_relation` VALUES ('13','mcpServerName=com.example/weather','','691e0021-9d10-563b-b9e4-f5ff4b91cc91-mcp-versions.json','mcp-server-versions','public','6');
CREATE TABLE `group_capacity` (
  `id` bigint(20) unsigned NOT NULL AUTO_INCREMENT,
  `group_id` varchar(128) NOT NULL DEFAULT '',
  `quota` int(10) unsigned NOT NULL DEFAULT 0,
  `usage` int(10) unsigned NOT NULL DEFAULT 0,
  `max_size` int(10) unsigned NOT NULL DEFAULT 0,
  `max_aggr_count` int(10) unsigned NOT NULL DEFAULT 0,
  `max_aggr_size` int(10) unsigned NOT NULL DEFAULT 0,
  `max_history_count` int(10) unsigned NOT NULL DEFAULT 0,
  `gmt_create` datetime NOT NULL DEFAULT current_timestamp(),
  `gmt_modified` datetime NOT NULL DEFAULT current_timestamp(),
  PRIMARY KEY (`id`),
  UNIQUE KEY `uk_group_id` (`group_id`)
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `group_capacity` VALUES ('1','shop','50','0','100000','0','0','0','2026-12-30 04:08:24','2026-12-30 04:08:24');
CREATE TABLE `his_config_info` (
  `id` bigint(20) unsigned NOT NULL,
  `nid` bigint(20) unsigned NOT NULL AUTO_INCREMENT,
  `data_id` varchar(255) NOT NULL,
  `group_id` varchar(128) NOT NULL,
  `app_name` varchar(128) DEFAULT NULL,
  `content` longtext NOT NULL,
  `md5` varchar(32) DEFAULT NULL,
  `gmt_create` datetime NOT NULL DEFAULT current_timestamp(),
  `gmt_modified` datetime NOT NULL DEFAULT current_timestamp(),
  `src_user` text DEFAULT NULL,
  `src_ip` varchar(50) DEFAULT NULL,
  `op_type` char(10) DEFAULT NULL,
  `tenant_id` varchar(128) DEFAULT '',
  `encrypted_data_key` varchar(1024) NOT NULL DEFAULT '',
  `publish_type` varchar(50) DEFAULT 'formal',
  `gray_name` varchar(50) DEFAULT NULL,
  `ext_info` longtext DEFAULT NULL,
  `revision` bigint(20) unsigned DEFAULT NULL,
  PRIMARY KEY (`nid`),
  KEY `idx_gmt_create` (`gmt_create`),
  KEY `idx_gmt_modified` (`gmt_modified`),
  KEY `idx_did` (`data_id`),
  KEY `nacre_revision` (`revision`),
  KEY `nacre_key` (`data_id`,`group_id`,`tenant_id`,`nid`),
  KEY `nacre_canary` (`data_id`,`gray_name`,`nid`),
  KEY `nacre_removal` (`op_type`,`gray_name`,`data_id`,`nid`)
) ENGINE=InnoDB AUTO_INCREMENT=32 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `his_config_info` VALUES ('0','1','app.yml','shop','shop','8eCgM+OMucCNxIjjm/EQ51j6p+fW369bR2BwQZ427RNKJzb5F1Y1rDtdvO50NffHra9zcyTyRbTd','e1be9411494614522dbbc8e7b7a30c0e','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0vXiVfb6zOj2DkgLSo-VJ_o','formal','','{"type":"yaml","config_tags":"eu,web","src_user":"nacos","c_desc":"Shop","owner":"team-a","comment":"next port"}','5');
INSERT INTO `his_config_info` VALUES ('1','2','app.yml','shop','shop','8eCgM+OMucCNxIjjm/EQ51j6p+fW369bR2BwQZ427RNKJzb5F1Y1rDtdvO50NffHra9zcyTyRbTd','e1be9411494614522dbbc8e7b7a30c0e','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','U','public','nacre:uNfQMB-Nq0vXiVfb6zOj2DkgLSo-VJ_o','formal','','{"type":"yaml","config_tags":"eu,web","src_user":"nacos","c_desc":"Shop","owner":"team-a","was":5,"comment":"next port"}','6');
INSERT INTO `his_config_info` VALUES ('1','3','app.yml','shop','shop','rYaw43jhUWEczju6Ayw0FSMUg+ZSulJWjUhoKZwQXkiKst9rwKqzMdFoOtCX63B/QDPZJKoZZBU7','9aa9ba60c763c50d1f0f0ce1079e2a17','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','U','public','nacre:uNfQMB-Nq0vXiVfb6zOj2DkgLSo-VJ_o','formal','','{"type":"yaml","config_tags":"eu,web","src_user":"nacos","c_desc":"Shop","owner":"team-a","was":6,"comment":"next port"}','7');
INSERT INTO `his_config_info` VALUES ('0','4','crlf.properties','shop','','WyY7FMMSIunBamrBLDFHERih4vYeLzrJYiwRmmcSNVF0HzTvIzCkVshwre8nR+pAirts','685b792b3a65198d6a06ae2a352e9e74','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0vpI2VYajIXN4r3qwvFR-oy','formal','','{"type":"properties","src_user":"nacos"}','8');
INSERT INTO `his_config_info` VALUES ('0','5','cipher-aes-db.yaml','shop','','+hE+G+VU56rtCNsE1uqB92ZiULEw4thVVTYP4ZRNf0BwENMqs/ZmiEScQ8L711dT6luD5AC4Sj5sNQULYpbCOMzffjMcF/R4yp+Mj+DWCRnrvcexzBYWDwGGFJM','65e7245218244e78193ba326ef5f7908','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0upMqXqcePWTi1pfljpJsqSNDU3OTliZTM3OWMyMzMwNjBkNDg4YzFiYjY1OThhMzk=','formal','','{"type":"yaml","src_user":"nacos"}','9');
INSERT INTO `his_config_info` VALUES ('0','6','canary.txt','shop','','uO94KeZlSkTpgVH//pjAgvfRsxENu29BieNSL+ngJ/FbdXI','d4c818cf19d117a3b05ce0fdb633fb04','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0toqIKeCFG0vwHfuS8ZkGen','formal','','{"type":"text","src_user":"nacos"}','10');
INSERT INTO `his_config_info` VALUES ('0','7','canary.txt','shop','','LtGL8end1IxbxVB2tyLdKgsZjfePpLSbXHvpxTm0G2zUhrA8','36658f1b061d51d8e950c9c0e82dd8d1','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0toqIKeCFG0vwHfuS8ZkGen','gray','beta','{"gray_name":"beta","src_user":"nacos","gray_rule":"{\\"type\\":\\"beta\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"192.0.2.7\\",\\"priority\\":2147483647}"}','11');
INSERT INTO `his_config_info` VALUES ('0','8','canary.txt','shop','','LtGL8end1IxbxVB2tyLdKgsZjfePpLSbXHvpxTm0G2zUhrA8','36658f1b061d51d8e950c9c0e82dd8d1','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0toqIKeCFG0vwHfuS8ZkGen','gray','tag_blue','{"gray_name":"tag_blue","src_user":"nacos","gray_rule":"{\\"type\\":\\"tag\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"blue\\",\\"priority\\":2147483646}"}','12');
INSERT INTO `his_config_info` VALUES ('0','9','canary.txt','shop','','LtGL8end1IxbxVB2tyLdKgsZjfePpLSbXHvpxTm0G2zUhrA8','36658f1b061d51d8e950c9c0e82dd8d1','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0toqIKeCFG0vwHfuS8ZkGen','gray','tagv2_region_hz','{"gray_name":"tagv2_region_hz","src_user":"nacos","gray_rule":"{\\"type\\":\\"tagv2\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"region=hz\\",\\"priority\\":2147483645}"}','13');
INSERT INTO `his_config_info` VALUES ('0','10','canary.txt','shop','','LtGL8end1IxbxVB2tyLdKgsZjfePpLSbXHvpxTm0G2zUhrA8','36658f1b061d51d8e950c9c0e82dd8d1','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0toqIKeCFG0vwHfuS8ZkGen','gray','percent','{"gray_name":"percent","src_user":"nacos","gray_rule":"{\\"type\\":\\"nacre-percent\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"20\\",\\"priority\\":2147483644}"}','14');
INSERT INTO `his_config_info` VALUES ('0','11','v1.properties','shop','','maPpVwKyDlQVit175P3LKL4P5UoiWbiBJfsojV22fA','3872c9ae3f427af0be0ead09d07ae2cf','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0tGLCBy-V6h1uvIqKaMPWJX','formal','','{"type":"properties","config_tags":"old","effect":"e","src_user":"nacos","c_use":"u","c_schema":"s"}','15');
INSERT INTO `his_config_info` VALUES ('0','12','gone.json','shop','','aV3esO3oAAOvZrFdK+rFZgWDoXYD5bnOxbIFA6fB','99914b932bd37a50b983c5e7c90ae93b','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0uzR1IdMrNvwGlrbZCHcoG4','formal','','{"type":"json","src_user":"nacos"}','16');
INSERT INTO `his_config_info` VALUES ('6','13','gone.json','shop','','aV3esO3oAAOvZrFdK+rFZgWDoXYD5bnOxbIFA6fB','99914b932bd37a50b983c5e7c90ae93b','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','D','public','nacre:uNfQMB-Nq0uzR1IdMrNvwGlrbZCHcoG4','formal','','{"type":"json","src_user":"nacos","was":16}','17');
INSERT INTO `his_config_info` VALUES ('0','14','odd.name.xml','DEFAULT_GROUP','','1A/s3xJVXyXBO2rKJtzTHsChQxJUpNtBV+SaMTBwb48','f019ee9a03978aff9f9b78d0ddf3edb7','2026-12-30 04:08:24','2026-12-30 04:08:24','nacos','127.0.0.1','I','dev','nacre:uNfQMB-Nq0uWXVxhz5en9kPPCcxU6H6x','formal','','{"type":"text","src_user":"nacos"}','18');
INSERT INTO `his_config_info` VALUES ('0','15','changed','set','','h2T5rYPbaq5qIL+Mw9dyEDnBkC9V5JyR8qLPTEN3E2t/95mcmSscBiOa','784b0051f1712eb624a84d6ee937db7e','2026-12-30 04:08:25','2026-12-30 04:08:25','anna','127.0.0.1','I','public','nacre:uNfQMB-Nq0tZlIX9fEoiAwThkhwt4Y-y','formal','','{"type":"text","src_user":"anna"}','46');
INSERT INTO `his_config_info` VALUES ('8','16','changed','set','','h2T5rYPbaq5qIL+Mw9dyEDnBkC9V5JyR8qLPTEN3E2t/95mcmSscBiOa','784b0051f1712eb624a84d6ee937db7e','2026-12-30 04:08:25','2026-12-30 04:08:25','anna','127.0.0.1','U','public','nacre:uNfQMB-Nq0tZlIX9fEoiAwThkhwt4Y-y','formal','','{"type":"text","src_user":"anna","was":46,"comment":"together","set":"my9m7hcp-89bc8fefca40"}','47');
INSERT INTO `his_config_info` VALUES ('0','17','added','set','','DvvW+w2/KXYvxolnMS6OYgJqYWUTTVxgKi6+Ysz7TA','22af645d1859cb5ca6da0c484f1f37ea','2026-12-30 04:08:25','2026-12-30 04:08:25','anna','127.0.0.1','I','public','nacre:uNfQMB-Nq0um7VienkJnBVfQg9hHDmlI','formal','','{"type":"text","src_user":"anna","comment":"together","set":"my9m7hcp-89bc8fefca40"}','48');
INSERT INTO `his_config_info` VALUES ('0','18','published','DEFAULT_GROUP','','TX+eZM1J1fDdxoyTRcbiOUDxHSHBPpMmZPZ6qFNqeDLDLGOAfKtvhGAnxCKV60Qc','2b886ac05ad7351d070721e2acb8c8b2','2026-12-30 04:08:25','2026-12-30 04:08:25','anna','127.0.0.1','I','prod','nacre:uNfQMB-Nq0vcNOCo9p1JfRh6FlBbfQXK','formal','','{"type":"text","src_user":"anna","comment":"published","set":"my9m7hdl-1faf70cbbe83","request":1}','53');
INSERT INTO `his_config_info` VALUES ('0','19','emergency','DEFAULT_GROUP','','DQDq1hcpBMbMKxA+KS708H+ax0jR467GuJuJfnFRb95U4EqiSFnbyYuFqpc','a09b71c9b2429a16931d2f7609c60231','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','I','prod','nacre:uNfQMB-Nq0uuzvL5ID0lRiu7czfq_XlX','formal','','{"type":"text","src_user":"nacos","comment":"outage","emergency":true}','63');
INSERT INTO `his_config_info` VALUES ('0','20','691e0021-9d10-563b-b9e4-f5ff4b91cc91-1.0.0-mcp-server.json','mcp-server','com.example/weather','8QLrxGPGYTCF2JyoIiSik6l4lhPhFoNgQd340LR87MGpCyNfMSsLhS6QVXQH9qTeo4r5NvTF2PByOI7B95Z0GFYzm74Nx0M8gFEivLT4XZOIVd4CrTKON7f1CR2rkpWxHVcIotMSZxK4nLfrbBCbBz4yZzFxGRws4/5n6xiDIoyEm3UEMevK94DhvBq2vHMjgvKqD7jMly5ln/zyIgv/f/ZDvsHN+C2PgHTfHWSPt8ypuHFiSJ9kvEr/G+6Yg48/JDpNBPx3ZEXSHj9aLijqeDGbloDkGVLUllE+aGZSXpMkLlP+2x4bdxLwu45jrMDp6gPNYQLLKAU8qstJAng6bmvbWeRf56GqjGST1PfEeSkhs++p8dhXnAY+VbLF9WAO78BdBRTNBa9rzOD/5nPRq9OMo96DoR54rsXPpuSL2/Y25TxgLeHeRjnBfEQbmSomFPvzuA84xyx/HN0YTZvy7KE5iosW8M34X63nWCirYWfgcluOwT+oYn+Rf7Y/1wbv2qSHqndbk9dwCayOwk354PcviEPY5Rm9HDDqmifAlQiMIFD1USGdqf62dn9Rx85LVia1n+tfYIz5YjuVXGpMXFhGhhrGjGd8JD9WUReEfMk2HW6w+5Pd3O+7ZMx8WIodKTFuogWaxgu63PGSP8IsIpTmTxkHa41MbAP1YEO6/26tb157yoscMH86UXN0KJO/mCxQ6p4ZCbL61nvhN5mI+TQrU2IVIqnyqtUOvcqz5+bo9Xn2jkN0qap3HM0phJE','9004ea389f52901c24b859b8a136a447','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0uATRLpfQGMYTWY6AVZEKDK','formal','','{"type":"json","config_tags":"nacos.internal.config=mcp","src_user":"nacos","set":"my9m7hgo-99f90bdc6f98"}','71');
INSERT INTO `his_config_info` VALUES ('0','21','691e0021-9d10-563b-b9e4-f5ff4b91cc91-mcp-versions.json','mcp-server-versions','com.example/weather','2LAVP5qJ99F6U4g4R9nnXrtWzUndGEE5urGdq2CPLFgQDE3C5KCbmMoKEFX0urM/Kwi1puZQdtcHIufNSkbGg3eSF7P0SNybDOutsGpKvPIYsIUFvKDtrtpwVS2L+s7u53YNG6BMbvRtsD/sHX3M96WfDKI1gLRNNSSzSwNiIMpthThper7pNmAeDOT8NVupUXfn4LLtkxZ+cuyL4vXEioXmkEwccdfFJLvPHTeLtr94gKbf0u8E5r65GfoEDN0KGrYcZvidiJdqB3bBIo6gIO1v1rVMjhX+VZPSBOHLdEOI9uxoWZl2YTVcwxvMLlTv0M2y+NN5pHnPs9ZVLNY50rHV+Qh2aRx4/arFUc2jpcP+3sNYNvro9ktzP1KZLQRd4sn+vt5NpxXVRBovxj+4OnEmnYpeKsZ4tTo0xfosUQ7kiJ8Fw1H8vLpElKrdxITIg1HkeWhN3rFxv7Zeeto+LCmspKu980bXTbP5mLsJ952KQAkNdIXctIrxLBBD/Tpq0qAaycDIg8Gahq0VRAebi8EvxWhz7y68bqk','c8a9db289e5cbedd5691f41481e06e07','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0sBBBABC_EpbfWHazibQz_u','formal','','{"type":"json","config_tags":"nacos.internal.config=mcp,mcpServerName=com.example/weather","src_user":"nacos","set":"my9m7hgo-99f90bdc6f98"}','72');
INSERT INTO `his_config_info` VALUES ('0','22','promoted.txt','DEFAULT_GROUP','','0r06CX85CF7Fkn4OMt2iR0Gr0xBuBcttSPlCevzdn97ECw','2f44417567bc123bd7c60de8c2a2b444','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0uKlFWikHmJRldLZifd_kXA','formal','','{"type":"text","src_user":"nacos"}','76');
INSERT INTO `his_config_info` VALUES ('0','23','promoted.txt','DEFAULT_GROUP','','9K4YsZMZJnW1HZQEGRwgmk/ILj2vEUidRrDtcqhcI1pL','632a2406bbcbcd553eec45ac14b40a0a','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0uKlFWikHmJRldLZifd_kXA','gray','percent','{"gray_name":"percent","src_user":"nacos","gray_rule":"{\\"type\\":\\"nacre-percent\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"49\\",\\"priority\\":2147483644}"}','77');
INSERT INTO `his_config_info` VALUES ('14','24','promoted.txt','DEFAULT_GROUP','','0r06CX85CF7Fkn4OMt2iR0Gr0xBuBcttSPlCevzdn97ECw','2f44417567bc123bd7c60de8c2a2b444','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','U','public','nacre:uNfQMB-Nq0uKlFWikHmJRldLZifd_kXA','formal','','{"type":"text","src_user":"nacos","was":76,"kind":"promote","from":77}','78');
INSERT INTO `his_config_info` VALUES ('5','25','promoted.txt','DEFAULT_GROUP','','9K4YsZMZJnW1HZQEGRwgmk/ILj2vEUidRrDtcqhcI1pL','632a2406bbcbcd553eec45ac14b40a0a','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','D','public','nacre:uNfQMB-Nq0uKlFWikHmJRldLZifd_kXA','gray','percent','{"gray_name":"percent","src_user":"nacos","gray_rule":"{\\"type\\":\\"nacre-percent\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"49\\",\\"priority\\":2147483644}","was":77,"kind":"promote","from":77}','78');
INSERT INTO `his_config_info` VALUES ('0','26','paused.txt','DEFAULT_GROUP','','ZllL1I+USgjLMGDgHaqnKhwyRcWKpzj5sp3kpc7VZAlrZg','2f44417567bc123bd7c60de8c2a2b444','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0vu0nM2vZhWacSQ_UVQnCU8','formal','','{"type":"text","src_user":"nacos"}','79');
INSERT INTO `his_config_info` VALUES ('0','27','paused.txt','DEFAULT_GROUP','','lxlLH6Se/kjiXSFp0yHPSAkHFdfyoItVbM2aF6iC1Fq1','632a2406bbcbcd553eec45ac14b40a0a','2026-12-30 04:08:25','2026-12-30 04:08:25','nacos','127.0.0.1','I','public','nacre:uNfQMB-Nq0vu0nM2vZhWacSQ_UVQnCU8','gray','percent','{"gray_name":"percent","src_user":"nacos","gray_rule":"{\\"type\\":\\"nacre-percent\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"49\\",\\"priority\\":2147483644}"}','80');
INSERT INTO `his_config_info` VALUES ('0','28','pay.yml','DEFAULT_GROUP','','A9R5kfTugF7rupOZuIYRdE8RpGyeBEUwm6od64lNiewiLIJ0BUSk4207FQE6PoY','4473a6e41345b1eeaba456bf22e5c1ab','2026-12-30 04:08:26','2026-12-30 04:08:26','nacos','127.0.0.1','I','first','nacre:uNfQMB-Nq0vgXyluPZAaYouvUnrp2kja','formal','','{"type":"yaml","src_user":"nacos"}','87');
INSERT INTO `his_config_info` VALUES ('0','29','pay.yml','DEFAULT_GROUP','','L+jHJ91WmDPdCR0vkeCd4Az2k4VlhcQsk49TxT6sTo1vGkxoTkctfrAPpW1uBsA','4473a6e41345b1eeaba456bf22e5c1ab','2026-12-30 04:08:26','2026-12-30 04:08:26','nacos','127.0.0.1','I','second','nacre:uNfQMB-Nq0t1mGS7dZdiTJxaR5My-KsT','formal','','{"type":"yaml","src_user":"nacos"}','89');
INSERT INTO `his_config_info` VALUES ('16','30','pay.yml','DEFAULT_GROUP','','A9R5kfTugF7rupOZuIYRdE8RpGyeBEUwm6od64lNiewiLIJ0BUSk4207FQE6PoY','4473a6e41345b1eeaba456bf22e5c1ab','2026-12-30 04:08:26','2026-12-30 04:08:26','nacos','127.0.0.1','U','first','nacre:uNfQMB-Nq0vgXyluPZAaYouvUnrp2kja','formal','','{"type":"yaml","src_user":"nacos","was":87}','91');
INSERT INTO `his_config_info` VALUES ('17','31','pay.yml','DEFAULT_GROUP','','L+jHJ91WmDPdCR0vkeCd4Az2k4VlhcQsk49TxT6sTo1vGkxoTkctfrAPpW1uBsA','4473a6e41345b1eeaba456bf22e5c1ab','2026-12-30 04:08:26','2026-12-30 04:08:26','nacos','127.0.0.1','U','second','nacre:uNfQMB-Nq0t1mGS7dZdiTJxaR5My-KsT','formal','','{"type":"yaml","src_user":"nacos","was":89,"comment":"Promoted: retries","set":"my9m7hm5-59f56fd4a9e5","origin":{"namespace":"first","group":"DEFAULT_GROUP","dataId":"pay.yml","revision":91,"change":30}}','93');
CREATE TABLE `nacre_bridge` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(255) NOT NULL,
  `body` mediumblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_bridge` VALUES (X'76a32acbdb8a3d67212091272cecda27','5eb63bbbe01e source','{"bridge":"5eb63bbbe01e","source":{"addresses":["http://192.0.2.20:8848/nacos"],"shared":false}}');
INSERT INTO `nacre_bridge` VALUES (X'87b1c91ab4c684d954497eb33fbad33b','5eb63bbbe01e 3886ce08e04ee6c6f922e2cbaab4505d','{"bridge":"5eb63bbbe01e","copy":{"key":{"kind":"namespace","namespace":"fenced"},"base":"Fenced"}}');
CREATE TABLE `nacre_change` (
  `revision` bigint(20) unsigned NOT NULL,
  `part` int(10) unsigned NOT NULL,
  `before_revision` bigint(20) unsigned NOT NULL,
  `node` varchar(128) NOT NULL,
  `attempt` binary(16) NOT NULL,
  `changed_at` bigint(20) NOT NULL,
  `changed_keys` longblob NOT NULL,
  PRIMARY KEY (`revision`,`part`),
  KEY `nacre_changed_at` (`changed_at`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_change` VALUES ('1','0','0','0a31b929e1f70b96ef7f532ce5c8ef04',X'a19bdb64869c92fc9e3d616cc0423eff','1798603703','[["rootkey","b8d7d0301f8dab4b","","",""]]');
INSERT INTO `nacre_change` VALUES ('2','0','1','0a31b929e1f70b96ef7f532ce5c8ef04',X'5bae26fa71ef0a975f5257c1ab1a8cbf','1798603703','[["rootkey","b8d7d0301f8dab4b","","",""]]');
INSERT INTO `nacre_change` VALUES ('3','0','2','0a31b929e1f70b96ef7f532ce5c8ef04',X'705a22fdde1bada0862edb19430a5201','1798603703','[["user","nacos","","",""]]');
INSERT INTO `nacre_change` VALUES ('4','0','3','0a31b929e1f70b96ef7f532ce5c8ef04',X'50c0e0e36cb19f5e4967d85873dbfc1b','1798603704','[["namespace","dev","","",""]]');
INSERT INTO `nacre_change` VALUES ('5','0','4','0a31b929e1f70b96ef7f532ce5c8ef04',X'05c250c69552aeb62fb8050ff3fe6a11','1798603704','[["config","public","shop","app.yml",""]]');
INSERT INTO `nacre_change` VALUES ('6','0','5','0a31b929e1f70b96ef7f532ce5c8ef04',X'ffed5d195441973a481a98c73bec36c7','1798603704','[["config","public","shop","app.yml",""]]');
INSERT INTO `nacre_change` VALUES ('7','0','6','0a31b929e1f70b96ef7f532ce5c8ef04',X'65b62f9a54131f1d477a6b880f2e06d6','1798603704','[["config","public","shop","app.yml",""]]');
INSERT INTO `nacre_change` VALUES ('8','0','7','0a31b929e1f70b96ef7f532ce5c8ef04',X'66bf732685aa8de2057e7be8a85cae11','1798603704','[["config","public","shop","crlf.properties",""]]');
INSERT INTO `nacre_change` VALUES ('9','0','8','0a31b929e1f70b96ef7f532ce5c8ef04',X'6584f135e1da8aa41741f3044e7b4705','1798603704','[["config","public","shop","cipher-aes-db.yaml",""]]');
INSERT INTO `nacre_change` VALUES ('10','0','9','0a31b929e1f70b96ef7f532ce5c8ef04',X'8a2b95f65acbf7e547ecab49669a0f1c','1798603704','[["config","public","shop","canary.txt",""]]');
INSERT INTO `nacre_change` VALUES ('11','0','10','0a31b929e1f70b96ef7f532ce5c8ef04',X'641d0378c586adcc32309ec116968dfc','1798603704','[["gray","public","shop","canary.txt","beta"],["rollout","55eab82ed1a158b18fa2f66c4b118482","","",""]]');
INSERT INTO `nacre_change` VALUES ('12','0','11','0a31b929e1f70b96ef7f532ce5c8ef04',X'e3a30fee07cd298e57cdf06f5676af96','1798603704','[["gray","public","shop","canary.txt","tag_blue"],["rollout","531214f5bd253d074f22a3c3d594502a","","",""]]');
INSERT INTO `nacre_change` VALUES ('13','0','12','0a31b929e1f70b96ef7f532ce5c8ef04',X'f7b0aff4f5c314af8f3421025567d20c','1798603704','[["gray","public","shop","canary.txt","tagv2_region_hz"],["rollout","e0a05dd28c234feb56c95a7f90407a7f","","",""]]');
INSERT INTO `nacre_change` VALUES ('14','0','13','0a31b929e1f70b96ef7f532ce5c8ef04',X'4c18f2f70dd39247f32681bd08305bb1','1798603704','[["gray","public","shop","canary.txt","percent"],["rollout","fae0ae342ec12a4ce2f010b679611912","","",""]]');
INSERT INTO `nacre_change` VALUES ('15','0','14','0a31b929e1f70b96ef7f532ce5c8ef04',X'a0ca3b30cbb1c548573ff4ce4476df59','1798603704','[["config","public","shop","v1.properties",""]]');
INSERT INTO `nacre_change` VALUES ('16','0','15','0a31b929e1f70b96ef7f532ce5c8ef04',X'aea64b394ba39c804f65fbe44ede2c6e','1798603704','[["config","public","shop","gone.json",""]]');
INSERT INTO `nacre_change` VALUES ('17','0','16','0a31b929e1f70b96ef7f532ce5c8ef04',X'd443fc8c696e5f592cc1d39d9a413b41','1798603704','[["config","public","shop","gone.json",""]]');
INSERT INTO `nacre_change` VALUES ('18','0','17','0a31b929e1f70b96ef7f532ce5c8ef04',X'bb8ac411c2cfb2f85705415f4ecc1a7d','1798603704','[["config","dev","DEFAULT_GROUP","odd.name.xml",""]]');
INSERT INTO `nacre_change` VALUES ('19','0','18','0a31b929e1f70b96ef7f532ce5c8ef04',X'133f0e4c534567b4c353f1c474f3d64b','1798603704','[["quota","","shop","",""]]');
INSERT INTO `nacre_change` VALUES ('20','0','19','0a31b929e1f70b96ef7f532ce5c8ef04',X'268ede224e0e01a24bb373bca1aa6df2','1798603704','[["user","reader","","",""]]');
INSERT INTO `nacre_change` VALUES ('21','0','20','0a31b929e1f70b96ef7f532ce5c8ef04',X'058573830918a2175223164aea021465','1798603704','[["user","reader","","",""]]');
INSERT INTO `nacre_change` VALUES ('22','0','21','0a31b929e1f70b96ef7f532ce5c8ef04',X'a66e9a029eb09ba99cf9a1706600ea8c','1798603704','[["permission","reader","dev:*:*","r",""]]');
INSERT INTO `nacre_change` VALUES ('23','0','22','0a31b929e1f70b96ef7f532ce5c8ef04',X'22b115e12b5e9789c4780f2dbacfba12','1798603704','[["instance","public","shop","db","192.0.2.10:3306"]]');
INSERT INTO `nacre_change` VALUES ('24','0','23','0a31b929e1f70b96ef7f532ce5c8ef04',X'26d727a78d46e5e6c81b3e1c29e5367c','1798603704','[["service","public","shop","db",""]]');
INSERT INTO `nacre_change` VALUES ('25','0','24','0a31b929e1f70b96ef7f532ce5c8ef04',X'6f001c43da135de2537343f67649aaf4','1798603704','[["override","public","shop","db","192.0.2.10:3306:DEFAULT"]]');
INSERT INTO `nacre_change` VALUES ('26','0','25','0a31b929e1f70b96ef7f532ce5c8ef04',X'ba7d1e39f80d3511f7c3dbb13d1621ff','1798603704','[["lock","","","",""],["lock","migration","","",""]]');
INSERT INTO `nacre_change` VALUES ('27','0','26','0a31b929e1f70b96ef7f532ce5c8ef04',X'3720d75cbcf6dfadee7e221aa1b6d242','1798603704','[["user","anna","","",""]]');
INSERT INTO `nacre_change` VALUES ('28','0','27','0a31b929e1f70b96ef7f532ce5c8ef04',X'c7daf5323ae52b5bf9197c9e1f65db11','1798603704','[["user","anna","","",""]]');
INSERT INTO `nacre_change` VALUES ('29','0','28','0a31b929e1f70b96ef7f532ce5c8ef04',X'2ba6b6b88145dd87b1e2d01e43bdf62e','1798603704','[["permission","anna","*:*:*","rw",""]]');
INSERT INTO `nacre_change` VALUES ('30','0','29','0a31b929e1f70b96ef7f532ce5c8ef04',X'4cc068a5afbb526defd4173c2b824d8e','1798603704','[["user","bob","","",""]]');
INSERT INTO `nacre_change` VALUES ('31','0','30','0a31b929e1f70b96ef7f532ce5c8ef04',X'51803d77f6d862889bac32df8bd3d0e0','1798603704','[["user","bob","","",""]]');
INSERT INTO `nacre_change` VALUES ('32','0','31','0a31b929e1f70b96ef7f532ce5c8ef04',X'9eb3b2429f38702ec5180bcd8711ceb8','1798603704','[["permission","bob","*:*:*","rw",""]]');
INSERT INTO `nacre_change` VALUES ('33','0','32','0a31b929e1f70b96ef7f532ce5c8ef04',X'7ef86e4b62926a34fafddcc9857edd8a','1798603704','[["user","carla","","",""]]');
INSERT INTO `nacre_change` VALUES ('34','0','33','0a31b929e1f70b96ef7f532ce5c8ef04',X'4eb8ef0d766df622e975dd03b8f4dae1','1798603704','[["user","carla","","",""]]');
INSERT INTO `nacre_change` VALUES ('35','0','34','0a31b929e1f70b96ef7f532ce5c8ef04',X'c4ef21dcfb9e0ac96093528ead02332c','1798603704','[["permission","carla","*:*:*","v",""]]');
INSERT INTO `nacre_change` VALUES ('36','0','35','0a31b929e1f70b96ef7f532ce5c8ef04',X'36da0ab94b80f4a7490a5f732249addb','1798603705','[["apiToken","azaapsp4vq","","",""]]');
INSERT INTO `nacre_change` VALUES ('37','0','36','0a31b929e1f70b96ef7f532ce5c8ef04',X'de16385f8ba79fa4e0ad542dc9426b50','1798603705','[["apiToken","6i62zh23ay","","",""]]');
INSERT INTO `nacre_change` VALUES ('38','0','37','0a31b929e1f70b96ef7f532ce5c8ef04',X'4cce4917868a30b51a7ad2bf4b160623','1798603705','[["apiToken","6i62zh23ay","","",""]]');
INSERT INTO `nacre_change` VALUES ('39','0','38','0a31b929e1f70b96ef7f532ce5c8ef04',X'7a0a6656d63762025e05ff8f91bf33fc','1798603705','[["session","86a2fc1ed1de1a32faa9f557d6c2860c40ba9c9ee1292584d41f2e1603dd53e9","","",""]]');
INSERT INTO `nacre_change` VALUES ('40','0','39','0a31b929e1f70b96ef7f532ce5c8ef04',X'8667c76980c8cb5437d359107b0eeb55','1798603705','[["twoFactor","carla","","",""]]');
INSERT INTO `nacre_change` VALUES ('41','0','40','0a31b929e1f70b96ef7f532ce5c8ef04',X'fea669db25577975338d106b8b920978','1798603705','[["session","c0021e5f1a6569223a2c340bd650962cb9e4fbe932a392fceb77d19be2a025a8","","",""]]');
INSERT INTO `nacre_change` VALUES ('42','0','41','0a31b929e1f70b96ef7f532ce5c8ef04',X'd5f2e80853fb784a8271e4d7082cf470','1798603705','[["twoFactor","*","","",""]]');
INSERT INTO `nacre_change` VALUES ('43','0','42','0a31b929e1f70b96ef7f532ce5c8ef04',X'eaba7606033f630bd86fc4f59c7bf049','1798603705','[["session","63e14c65cdf1cc46fa5fd87a49dd76a252eabceabce549aa94c3e7b01933ce7a","","",""]]');
INSERT INTO `nacre_change` VALUES ('44','0','43','0a31b929e1f70b96ef7f532ce5c8ef04',X'f60ce2c868300f299ee27a33040e7f0a','1798603705','[["draft","anna","public","shop","app.yml"]]');
INSERT INTO `nacre_change` VALUES ('45','0','44','0a31b929e1f70b96ef7f532ce5c8ef04',X'8adf61e16001656589a9e8d8a3c9a5fc','1798603705','[["rule","ports","","",""]]');
INSERT INTO `nacre_change` VALUES ('46','0','45','0a31b929e1f70b96ef7f532ce5c8ef04',X'27c566fba326bafa724f9ef3fd494af1','1798603705','[["config","public","set","changed",""]]');
INSERT INTO `nacre_change` VALUES ('48','0','46','0a31b929e1f70b96ef7f532ce5c8ef04',X'22e85eb8e26388dc3a9bea8479e6045f','1798603705','[["config","public","set","changed",""],["config","public","set","added",""]]');
INSERT INTO `nacre_change` VALUES ('49','0','48','0a31b929e1f70b96ef7f532ce5c8ef04',X'a17f8fb7df35c69f34e7d40f40543278','1798603705','[["namespace","prod","","",""]]');
INSERT INTO `nacre_change` VALUES ('50','0','49','0a31b929e1f70b96ef7f532ce5c8ef04',X'03e8abfafccc73be4b16ca50ba7625a6','1798603705','[["review","policy prod","","",""]]');
INSERT INTO `nacre_change` VALUES ('51','0','50','0a31b929e1f70b96ef7f532ce5c8ef04',X'dcbbfa774da147732b63cfd97eef73fb','1798603705','[["review","last","","",""],["review","content 1","","",""],["review","step","","",""],["review","request 1","","",""]]');
INSERT INTO `nacre_change` VALUES ('52','0','51','0a31b929e1f70b96ef7f532ce5c8ef04',X'03b623cc15f46fbc5eecbf5e8b41833e','1798603705','[["review","step","","",""],["review","request 1","","",""]]');
INSERT INTO `nacre_change` VALUES ('53','0','52','0a31b929e1f70b96ef7f532ce5c8ef04',X'54752853ca4b8aa0ce6a410431f3351f','1798603705','[["config","prod","DEFAULT_GROUP","published",""],["review","step","","",""],["review","request 1","","",""]]');
INSERT INTO `nacre_change` VALUES ('54','0','53','0a31b929e1f70b96ef7f532ce5c8ef04',X'2ec91514abc1995fb1601c603e9835c8','1798603705','[["review","last","","",""],["review","content 2","","",""],["review","step","","",""],["review","request 2","","",""]]');
INSERT INTO `nacre_change` VALUES ('55','0','54','0a31b929e1f70b96ef7f532ce5c8ef04',X'8e43fc5f60f142dfe45d982af5e144b1','1798603705','[["review","step","","",""],["review","request 2","","",""]]');
INSERT INTO `nacre_change` VALUES ('56','0','55','0a31b929e1f70b96ef7f532ce5c8ef04',X'5311b92f3f22a7096535825647b2b26f','1798603705','[["review","last","","",""],["review","content 3","","",""],["review","step","","",""],["review","request 3","","",""]]');
INSERT INTO `nacre_change` VALUES ('57','0','56','0a31b929e1f70b96ef7f532ce5c8ef04',X'1ebaebe2d6930544b1d57ca360131f65','1798603705','[["review","step","","",""],["review","request 3","","",""]]');
INSERT INTO `nacre_change` VALUES ('58','0','57','0a31b929e1f70b96ef7f532ce5c8ef04',X'3a7234f96c1604b257421057f1a4e63d','1798603705','[["review","last","","",""],["review","content 4","","",""],["review","step","","",""],["review","request 4","","",""]]');
INSERT INTO `nacre_change` VALUES ('59','0','58','0a31b929e1f70b96ef7f532ce5c8ef04',X'6e3dffb1d860a365be41a8c6932832c6','1798603705','[["review","step","","",""],["review","request 4","","",""]]');
INSERT INTO `nacre_change` VALUES ('60','0','59','0a31b929e1f70b96ef7f532ce5c8ef04',X'8b2a6f968cc19e039c05877869605f20','1798603705','[["review","last","","",""],["review","content 5","","",""],["review","step","","",""],["review","request 5","","",""]]');
INSERT INTO `nacre_change` VALUES ('61','0','60','0a31b929e1f70b96ef7f532ce5c8ef04',X'20856e38f3622151c13d44b04b867015','1798603705','[["review","step","","",""],["review","request 5","","",""]]');
INSERT INTO `nacre_change` VALUES ('62','0','61','0a31b929e1f70b96ef7f532ce5c8ef04',X'a11db029b930f8d0afc741a7ed908607','1798603705','[["review","step","","",""],["review","request 5","","",""]]');
INSERT INTO `nacre_change` VALUES ('63','0','62','0a31b929e1f70b96ef7f532ce5c8ef04',X'a79e61a07b65275fff2ea364d78e1a77','1798603705','[["config","prod","DEFAULT_GROUP","emergency",""]]');
INSERT INTO `nacre_change` VALUES ('64','0','63','0a31b929e1f70b96ef7f532ce5c8ef04',X'389ac21b1a62a7c0942d31688fcb1f02','1798603705','[["notify","target/hook","","",""]]');
INSERT INTO `nacre_change` VALUES ('65','0','64','0a31b929e1f70b96ef7f532ce5c8ef04',X'699d4cf95c5835b46646688e837b5798','1798603705','[["notify","delivery/hook/01a2c522-8e0c-797b-b58f-1c2d8478eb81","","",""]]');
INSERT INTO `nacre_change` VALUES ('66','0','65','0a31b929e1f70b96ef7f532ce5c8ef04',X'3399d7362ff36d5c1f09d4cbf7ed0834','1798603705','[["notify","delivery/hook/01a2c522-8e0c-797b-b58f-1c2d8478eb81","","",""]]');
INSERT INTO `nacre_change` VALUES ('67','0','66','0a31b929e1f70b96ef7f532ce5c8ef04',X'f4e658d2c5b3bcf28c3bfe18342d9153','1798603705','[["review","production live","","",""]]');
INSERT INTO `nacre_change` VALUES ('68','0','67','0a31b929e1f70b96ef7f532ce5c8ef04',X'43bd21c536e3f0b96f236c5b9a329a98','1798603705','[["namespace","live","","",""]]');
INSERT INTO `nacre_change` VALUES ('69','0','68','0a31b929e1f70b96ef7f532ce5c8ef04',X'ab16a62fe090812dd58eea61e46d6a55','1798603705','[["rollout","default live","","",""]]');
INSERT INTO `nacre_change` VALUES ('70','0','69','0a31b929e1f70b96ef7f532ce5c8ef04',X'6db298758a987bcc8df7625f5c4acc12','1798603705','[["review","policy live","","",""]]');
INSERT INTO `nacre_change` VALUES ('72','0','70','0a31b929e1f70b96ef7f532ce5c8ef04',X'6e41fc3a1186f82ddc110399eba34492','1798603705','[["config","public","mcp-server","691e0021-9d10-563b-b9e4-f5ff4b91cc91-1.0.0-mcp-server.json",""],["config","public","mcp-server-versions","691e0021-9d10-563b-b9e4-f5ff4b91cc91-mcp-versions.json",""]]');
INSERT INTO `nacre_change` VALUES ('73','0','72','0a31b929e1f70b96ef7f532ce5c8ef04',X'b3d900d79946aef13f146be213fb698c','1798603705','[["service","public","mcp-endpoints","com.example/weather::1.0.0",""]]');
INSERT INTO `nacre_change` VALUES ('74','0','73','0a31b929e1f70b96ef7f532ce5c8ef04',X'1ceba422446f18699641fc411654103c','1798603705','[["cluster","public","mcp-endpoints","com.example/weather::1.0.0","DEFAULT"]]');
INSERT INTO `nacre_change` VALUES ('75','0','74','0a31b929e1f70b96ef7f532ce5c8ef04',X'78dc31f9bcdc11e3d29bcfd47e30893b','1798603705','[["instance","public","mcp-endpoints","com.example/weather::1.0.0","127.0.0.1:8000"]]');
INSERT INTO `nacre_change` VALUES ('76','0','75','0a31b929e1f70b96ef7f532ce5c8ef04',X'01ffed772c9448cdfa9083482c931b8a','1798603705','[["config","public","DEFAULT_GROUP","promoted.txt",""]]');
INSERT INTO `nacre_change` VALUES ('77','0','76','0a31b929e1f70b96ef7f532ce5c8ef04',X'a3f66684223a8ec08f906cb785b4b95d','1798603705','[["gray","public","DEFAULT_GROUP","promoted.txt","percent"],["rollout","fm6fs7km4pur","","",""]]');
INSERT INTO `nacre_change` VALUES ('78','0','77','0a31b929e1f70b96ef7f532ce5c8ef04',X'0d6b3e01cae71af9a376e8d121021ac1','1798603705','[["config","public","DEFAULT_GROUP","promoted.txt",""],["gray","public","DEFAULT_GROUP","promoted.txt","percent"],["rollout","fm6fs7km4pur","","",""]]');
INSERT INTO `nacre_change` VALUES ('79','0','78','0a31b929e1f70b96ef7f532ce5c8ef04',X'2854a1d14898ad0382d67633ddc24161','1798603705','[["config","public","DEFAULT_GROUP","paused.txt",""]]');
INSERT INTO `nacre_change` VALUES ('80','0','79','0a31b929e1f70b96ef7f532ce5c8ef04',X'06813fed3c857328a841b0b383083d1b','1798603705','[["gray","public","DEFAULT_GROUP","paused.txt","percent"],["rollout","ghtew2alh4vv","","",""]]');
INSERT INTO `nacre_change` VALUES ('81','0','80','0a31b929e1f70b96ef7f532ce5c8ef04',X'a3c8511f29c87a6f7a8b3958001e30cc','1798603705','[["rollout","ghtew2alh4vv","","",""]]');
INSERT INTO `nacre_change` VALUES ('82','0','81','0a31b929e1f70b96ef7f532ce5c8ef04',X'7f14decf7558694b38ace57cd9515df1','1798603705','[["namespace","fenced","","",""]]');
INSERT INTO `nacre_change` VALUES ('83','0','82','0a31b929e1f70b96ef7f532ce5c8ef04',X'0cf1c14aeeb0b31207eb081542c59439','1798603706','[["review","access fenced","","",""]]');
INSERT INTO `nacre_change` VALUES ('84','0','83','0a31b929e1f70b96ef7f532ce5c8ef04',X'3525b3fe0b1e2582610740accdf90cf4','1798603706','[["bridge","5eb63bbbe01e source","","",""]]');
INSERT INTO `nacre_change` VALUES ('85','0','84','0a31b929e1f70b96ef7f532ce5c8ef04',X'a8ae7f3d9f1ffc5524be0bab55346526','1798603706','[["bridge","5eb63bbbe01e 3886ce08e04ee6c6f922e2cbaab4505d","","",""]]');
INSERT INTO `nacre_change` VALUES ('86','0','85','0a31b929e1f70b96ef7f532ce5c8ef04',X'a9d434bc3e691fee3c1f5f32e913cb0b','1798603706','[["namespace","first","","",""]]');
INSERT INTO `nacre_change` VALUES ('87','0','86','0a31b929e1f70b96ef7f532ce5c8ef04',X'ab40e0dde1dba4187d8ef847a840bd17','1798603706','[["config","first","DEFAULT_GROUP","pay.yml",""]]');
INSERT INTO `nacre_change` VALUES ('88','0','87','0a31b929e1f70b96ef7f532ce5c8ef04',X'82950c3f4ea8844ee391956ee398e53d','1798603706','[["namespace","second","","",""]]');
INSERT INTO `nacre_change` VALUES ('89','0','88','0a31b929e1f70b96ef7f532ce5c8ef04',X'359f1a1b8388451f576fa1964df64769','1798603706','[["config","second","DEFAULT_GROUP","pay.yml",""]]');
INSERT INTO `nacre_change` VALUES ('90','0','89','0a31b929e1f70b96ef7f532ce5c8ef04',X'a4c749be120e01587b64a2eb8c8aa9c4','1798603706','[["review","stage second","","",""]]');
INSERT INTO `nacre_change` VALUES ('91','0','90','0a31b929e1f70b96ef7f532ce5c8ef04',X'5a6ba4b9081f281494358b8cb670a186','1798603706','[["config","first","DEFAULT_GROUP","pay.yml",""]]');
INSERT INTO `nacre_change` VALUES ('92','0','91','0a31b929e1f70b96ef7f532ce5c8ef04',X'b47aa56dc075385bd92658ddc03331cd','1798603706','[["review","kept 5a8875b279b6188440a77b67fd70b1266d2ca19a7643971163226d5146328e42","","",""]]');
INSERT INTO `nacre_change` VALUES ('93','0','92','0a31b929e1f70b96ef7f532ce5c8ef04',X'14f3550e2162f42617e11beb74198d20','1798603706','[["config","second","DEFAULT_GROUP","pay.yml",""]]');
INSERT INTO `nacre_change` VALUES ('94','0','93','0a31b929e1f70b96ef7f532ce5c8ef04',X'507fe7bb4b2de9f8df41e23880934ccf','1798603706','[["review","access first","","",""]]');
INSERT INTO `nacre_change` VALUES ('95','0','94','0a31b929e1f70b96ef7f532ce5c8ef04',X'52f5d7f31a7b6f017305e84079ef3406','1798603706','[["instance","public","DEFAULT_GROUP","cache","192.0.2.30:6379"]]');
INSERT INTO `nacre_change` VALUES ('96','0','95','0a31b929e1f70b96ef7f532ce5c8ef04',X'b36798ac6e076d2abd0e563a9ef935f4','1798603706','[["override","public","DEFAULT_GROUP","cache","192.0.2.30:6379:DEFAULT"]]');
CREATE TABLE `nacre_draft` (
  `row_id` binary(16) NOT NULL,
  `username` varchar(128) NOT NULL,
  `data_id` varchar(255) NOT NULL,
  `group_id` varchar(128) NOT NULL,
  `tenant_id` varchar(128) NOT NULL,
  `version` bigint(20) unsigned NOT NULL,
  `gmt_modified` bigint(20) NOT NULL,
  `base_revision` bigint(20) unsigned NOT NULL,
  `base_md5` varchar(64) NOT NULL,
  `size` bigint(20) NOT NULL,
  `digest` varchar(64) NOT NULL,
  `type` mediumtext NOT NULL,
  `c_desc` mediumtext NOT NULL,
  `app_name` mediumtext NOT NULL,
  `config_tags` mediumtext NOT NULL,
  `content` longblob NOT NULL,
  `owner` mediumtext DEFAULT NULL,
  `encrypted_data_key` varchar(64) NOT NULL DEFAULT '',
  PRIMARY KEY (`row_id`),
  KEY `nacre_draft_size` (`username`,`size`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_draft` VALUES (X'9b54a44ae7be046a75b614650ffc1d06','anna','app.yml','shop','public','1798603705729','1798603705729','7','97ad8d3beb05e0e48d80f8fff2fdf48c','22','bda1fb53455d5b5687baf4321df75af1a13012517bf9035ea1c88e42c8d8fecc','yaml','','','','e3eNNEZXKrgGz2JLS49t6/AnmlRbGP5f1cPDzxxS2dIwTP0cdRbAVbC8UkTlv/qLG3o','team-draft','nacre:uNfQMB-Nq0vN6yJgDGK2GTPgNoC0ObWg');
CREATE TABLE `nacre_lock` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(512) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_lock` VALUES (X'8a6cead4385ed4394247b71692fb729b','migration','{"token":1798603704426,"owner":"job-1","user":"nacos","ip":"127.0.0.1","sinceMs":1798603704426,"leaseMs":1800000}');
INSERT INTO `nacre_lock` VALUES (X'e3b0c44298fc1c149afbf4c8996fb924','','{"token":1798603704426}');
CREATE TABLE `nacre_notify` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(512) NOT NULL,
  `body` mediumblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_notify` VALUES (X'05b66fb6c72e4031e91141d078346805','delivery/hook/01a2c522-8e0c-797b-b58f-1c2d8478eb81','{"message":{"type":"test","atMs":1798603705868,"items":[{"user":"nacos"}]},"status":"delivered","attempts":1,"lastMs":1798603705870,"code":200}');
INSERT INTO `nacre_notify` VALUES (X'8c873fe2095b8817705091945294eb8f','target/hook','{"kind":"webhook","events":["node.down"],"namespaces":["prod"],"staleMs":300000,"language":"zh","host":"http://127.0.0.1:39335","signed":true,"secrets":"dVN0d3lOV2ZMZzE4cDhHNUFrZ3ZldCtnWkpoSDdUT1FqMERKVzZ1Y2RMSXNIM0JQTWd0VkEvbjE2c3BVS3QxKzBickVta1p4TVplc0lGQkJEcVhwOEc5TzdjeHVXL0NhL3FxZ04xUUxKV1pjSFIxMjZFWEVJaTJpd2Jpa2RsSGJPQndMVTE5NGhFcGU3ZmJTUWJvd0VTN0RDNmdFVWdna3lmL3ZSZw==","secretKey":"nacre:uNfQMB-Nq0uhKSrD3J2_JND7cR36mWqy","start":{"historyNid":19,"requestStep":12,"atMs":1798603705860},"createdMs":1798603705860,"modifiedMs":1798603705860}');
CREATE TABLE `nacre_registry` (
  `row_id` binary(16) NOT NULL,
  `service_id` binary(16) NOT NULL,
  `kind` varchar(16) NOT NULL,
  `tenant_id` varchar(128) NOT NULL,
  `group_id` varchar(128) NOT NULL,
  `service` varchar(512) NOT NULL,
  `name` varchar(1024) NOT NULL,
  `body` longblob NOT NULL,
  PRIMARY KEY (`row_id`),
  KEY `nacre_registry_service` (`service_id`,`kind`),
  KEY `nacre_registry_kind` (`kind`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_registry` VALUES (X'51a798c2ecd8350c80a63064acfc940d',X'97f85381368d5475382fc56a460546cb','cluster','public','mcp-endpoints','com.example/weather::1.0.0','DEFAULT','{"Key":{"Namespace":"public","Group":"mcp-endpoints","Name":"com.example/weather::1.0.0"},"Name":"DEFAULT","CheckPort":0,"UseInstancePort":true,"Checker":{"Type":"NONE","Path":"","Headers":"","Expected":0,"User":"","Password":"","Command":""},"Metadata":null,"ModifiedMs":1798603705902}');
INSERT INTO `nacre_registry` VALUES (X'5e2c173aa4dfa18b6a818332fea4cbb9',X'34a4cd82d0c9d7fbe47140f9b7a056c4','override','public','shop','db','192.0.2.10:3306:DEFAULT','{"Key":{"Namespace":"public","Group":"shop","Name":"db"},"Of":{"IP":"192.0.2.10","Port":3306,"Cluster":"DEFAULT"},"Enabled":null,"Weight":7,"Metadata":null,"Drain":{"FromMs":0,"UntilMs":0,"OfflineMs":0},"User":"nacos","IP":"127.0.0.1","AtMs":1798603704421}');
INSERT INTO `nacre_registry` VALUES (X'6f13a56a1aebc68a4698e65a187c29c2',X'97f85381368d5475382fc56a460546cb','instance','public','mcp-endpoints','com.example/weather::1.0.0','127.0.0.1:8000','{"Key":{"Namespace":"public","Group":"mcp-endpoints","Name":"com.example/weather::1.0.0"},"Instance":{"IP":"127.0.0.1","Cluster":"DEFAULT","Metadata":null,"ID":"","Weight":1,"Port":8000,"IDForm":2,"Healthy":true,"Enabled":true,"Ephemeral":false},"User":"nacos","IP":"127.0.0.1","CreatedMs":1798603705905,"ModifiedMs":1798603705905}');
INSERT INTO `nacre_registry` VALUES (X'8b3a13b1fe8708a98d8df35f28bdad5b',X'520d3d2a439a3d8265e2c32859d01e9c','instance','public','DEFAULT_GROUP','cache','192.0.2.30:6379','{"Key":{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"cache"},"Instance":{"IP":"192.0.2.30","Cluster":"DEFAULT","Metadata":null,"ID":"","Weight":1,"Port":6379,"IDForm":2,"Healthy":true,"Enabled":true,"Ephemeral":false},"User":"nacos","IP":"127.0.0.1","CreatedMs":1798603706102,"ModifiedMs":1798603706102}');
INSERT INTO `nacre_registry` VALUES (X'a6f9085f61f8618e5921cd9c507dc860',X'34a4cd82d0c9d7fbe47140f9b7a056c4','service','public','shop','db','','{"Key":{"Namespace":"public","Group":"shop","Name":"db"},"Ephemeral":false,"ProtectThreshold":0.5,"Metadata":[{"Key":"team","Value":"data"}],"Selector":{"Type":"","Expression":""},"User":"nacos","IP":"127.0.0.1","CreatedMs":1798603704417,"ModifiedMs":1798603704417}');
INSERT INTO `nacre_registry` VALUES (X'a9776d772d51504e5cda38df80b45579',X'520d3d2a439a3d8265e2c32859d01e9c','override','public','DEFAULT_GROUP','cache','192.0.2.30:6379:DEFAULT','{"Key":{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"cache"},"Of":{"IP":"192.0.2.30","Port":6379,"Cluster":"DEFAULT"},"Enabled":null,"Weight":null,"Metadata":null,"Drain":{"FromMs":1798603706106,"UntilMs":1799208506106,"OfflineMs":1799208516106},"HostDrain":true,"User":"nacos","IP":"127.0.0.1","AtMs":1798603706106}');
INSERT INTO `nacre_registry` VALUES (X'ae3fdb62b025d4a81ad2e3e405e78108',X'97f85381368d5475382fc56a460546cb','service','public','mcp-endpoints','com.example/weather::1.0.0','','{"Key":{"Namespace":"public","Group":"mcp-endpoints","Name":"com.example/weather::1.0.0"},"Ephemeral":false,"ProtectThreshold":0,"Metadata":[{"Key":"__nacos.ai.mcp.service__","Value":"true"}],"Selector":{"Type":"","Expression":""},"User":"nacos","IP":"127.0.0.1","CreatedMs":1798603705900,"ModifiedMs":1798603705900}');
INSERT INTO `nacre_registry` VALUES (X'd1fd457a45e3ad96a0ece794050997d4',X'34a4cd82d0c9d7fbe47140f9b7a056c4','instance','public','shop','db','192.0.2.10:3306','{"Key":{"Namespace":"public","Group":"shop","Name":"db"},"Instance":{"IP":"192.0.2.10","Cluster":"DEFAULT","Metadata":[{"Key":"zone","Value":"a"}],"ID":"","Weight":2,"Port":3306,"IDForm":2,"Healthy":true,"Enabled":true,"Ephemeral":false},"User":"nacos","IP":"127.0.0.1","CreatedMs":1798603704410,"ModifiedMs":1798603704410}');
CREATE TABLE `nacre_review` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(255) NOT NULL,
  `body` longblob NOT NULL,
  `content` longblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_review` VALUES (X'29993fa46c9b919e579ec84037d95f33','access fenced','{"access":{"exempt":["dubbo"],"networks":["192.0.2.0/24"],"publicMcp":true}}','');
INSERT INTO `nacre_review` VALUES (X'3547cb112ac4489af2310c0626cdba6f','last','{"last":5}','');
INSERT INTO `nacre_review` VALUES (X'3e64cc41cf8e07b43936d7bc4eaf8bdb','step','{"last":12}','');
INSERT INTO `nacre_review` VALUES (X'4ad111d34ba2b228ef5ab3bd5f456b83','policy prod','{"policy":{"user":"nacos","atMs":1798603705762}}','');
INSERT INTO `nacre_review` VALUES (X'564b805b31e82852d4e60268585d350a','production live','{"production":true}','');
INSERT INTO `nacre_review` VALUES (X'5c4d07d51cc27f5f1eef4bd79e2e2db8','content 5','{"content":{"size":219,"digest":"ddbfcf96f3640f7b66231688ee5463c6f6b973237ecedae4cbfbdc51863f55ad","key":"nacre:uNfQMB-Nq0sJM1Q1sR41O6EUSjrC4Rkh"}}','6YfYtsEx9VdS6HDdvwJVXvwfQv7YeDXW3E4B1dIeopTFPhJfUVfK0l71R+UaPTxNgos5NVo94VpYllBtepckMulfzZOr4Oif+qqlWlP6EEaeA98kZ7EwgIya5RlssBCIxZ77FzRVrO7c2cRq6Q0WxFROcc8/VIjIX4yBXkZPBTd9qVK9h5Pymnxp3KSd24k7QcZlbs0qqL15a8zgvB5qJ1roQ74');
INSERT INTO `nacre_review` VALUES (X'6602268483bd7c7f95dcd1d1a3467612','request 3','{"request":{"id":3,"namespace":"prod","title":"approved","author":"anna","authorIp":"127.0.0.1","createdMs":1798603705808,"status":"approved","items":[{"group":"DEFAULT_GROUP","dataId":"approved","md5":"bc2db80661635d6b0812d64b9438c742","size":19}],"reviewer":"bob","reviewedMs":1798603705811,"authorAs":{"user":"anna","createdMs":1798603704550},"reviewerAs":{"user":"bob","createdMs":1798603704681},"comments":[{"user":"bob","atMs":1798603705811,"text":"fine"}],"steps":[{"number":6,"action":"open","user":"anna","ip":"127.0.0.1","atMs":1798603705808},{"number":7,"action":"approve","user":"bob","ip":"127.0.0.1","atMs":1798603705811,"comment":1}]}}','');
INSERT INTO `nacre_review` VALUES (X'6e9f43813f86baf1879f96ba064cd3b3','request 4','{"request":{"id":4,"namespace":"prod","title":"rejected","author":"anna","authorIp":"127.0.0.1","createdMs":1798603705819,"status":"rejected","items":[{"group":"DEFAULT_GROUP","dataId":"rejected","md5":"5c15a04a5a34804a38c43f9240eef6a9","size":19}],"reviewer":"bob","reviewedMs":1798603705821,"closedBy":"bob","closedMs":1798603705821,"reason":"no","authorAs":{"user":"anna","createdMs":1798603704550},"reviewerAs":{"user":"bob","createdMs":1798603704681},"steps":[{"number":8,"action":"open","user":"anna","ip":"127.0.0.1","atMs":1798603705819},{"number":9,"action":"reject","user":"bob","ip":"127.0.0.1","atMs":1798603705821}]}}','');
INSERT INTO `nacre_review` VALUES (X'9597d898814f165b7ed6118722c24271','content 2','{"content":{"size":212,"digest":"015e7f94a986b0018bc4b21f73a1a7f42e44974d4dfa1fd581b3c35af71e001d","key":"nacre:uNfQMB-Nq0tHbaqQ7MizPdKfVM6_X54O"}}','/TVnb0I9gHvGa1khFTzRLrRz9aubFjIREHUCu5AxvseGSerXgYypY4UYEJjqpqN+DCjPn4DqDJurgRwcgCE4sBIjWiKAh/ku9vlkbdpq4lhinHpwTplN30Z/H+L1VSI8B3OoP1xWoYyd7j1R0BQcS2qW+w+lAajlYOXAzkfiS/kgxMwGWcOE6qBxcRYAVibINZK8jwEhA9bFHw59mMvD');
INSERT INTO `nacre_review` VALUES (X'a9d8c122829d9c37f3c0ce03a5ab6c0b','kept 5a8875b279b6188440a77b67fd70b1266d2ca19a7643971163226d5146328e42','{"kept":{"source":{"namespace":"first","group":"DEFAULT_GROUP","dataId":"pay.yml"},"target":{"namespace":"second","group":"DEFAULT_GROUP","dataId":"pay.yml"},"marks":["a53d1b46b7d29ce4"]}}','');
INSERT INTO `nacre_review` VALUES (X'ad1b9de910513527b407147d7a055690','request 1','{"request":{"id":1,"namespace":"prod","title":"published","author":"anna","authorIp":"127.0.0.1","createdMs":1798603705768,"status":"published","items":[{"group":"DEFAULT_GROUP","dataId":"published","md5":"2b886ac05ad7351d070721e2acb8c8b2","size":20}],"reviewer":"bob","reviewedMs":1798603705775,"closedBy":"bob","closedMs":1798603705785,"authorAs":{"user":"anna","createdMs":1798603704550},"reviewerAs":{"user":"bob","createdMs":1798603704681},"set":"my9m7hdl-1faf70cbbe83","comments":[{"user":"bob","atMs":1798603705775,"text":"fine"}],"steps":[{"number":1,"action":"open","user":"anna","ip":"127.0.0.1","atMs":1798603705768},{"number":2,"action":"approve","user":"bob","ip":"127.0.0.1","atMs":1798603705775,"comment":1},{"number":3,"action":"published","user":"bob","ip":"127.0.0.1","atMs":1798603705785}]}}','');
INSERT INTO `nacre_review` VALUES (X'b910ce7ef3d90e013867bae074fcccae','content 3','{"content":{"size":218,"digest":"d8cc054bdf62b8bd6e7923858e27afa6de4441aae54ec4de9ee95851c580156d","key":"nacre:uNfQMB-Nq0sxBxdDQiJ1vtWY9hGwuJZj"}}','fwoP+LktEYb//lWP7jkMyEjbF4IqPvUa8aSV65D4oNduJOCkuuoUOFpucoK1u8YRRLhwtQFYVEgHLIuIzaeWcxYj1rwOrqCDOactbzbdmESWfDYZyrqz28JkewHNbgEZ+3m/Re08o0s9KNfvLGHrE+9DmjtZjFwjEWb7iu3IHJudHAFwO3aCOVbAfp1sV5LOpzfMNj4r6boWZoDgvpCWTVc49w');
INSERT INTO `nacre_review` VALUES (X'be70f75d6eee083e41427e6a0380ac01','policy live','{"policy":{"user":"nacos","atMs":1798603705886,"reason":true}}','');
INSERT INTO `nacre_review` VALUES (X'cabb866ab5c902410cac8f414d84700d','content 4','{"content":{"size":218,"digest":"40b2f8e7fc13c12d0fff027fef7525398f5f40e8dbef62384dfb50caa3096009","key":"nacre:uNfQMB-Nq0uIsrvqCM4urVthlbW4CKA2"}}','EBXzhEVLAgN6h7jyQXLe6KO226Q9NIVvjt1vTIrxlCii9rSp3KaRiqf72CE/s4CUfqho+pogeFoYEUBcN6PoMGCIsoz6AM4Ih2UtZIydhQO0PQfIn+GGLYPBsO3OR9Lejt2mGw5LQQk99739VSh/xr03R31ohqbPQKfVz3OASxs75HZZCCwmdFqFT9EqmEFjaKNKtyTX8Xv4j1KRTm+oWUfQ3w');
INSERT INTO `nacre_review` VALUES (X'd1988cd3019824f075f61677e1a6f54b','content 1','{"content":{"size":219,"digest":"d08fd1e18e747f0112992f7f948ab5e1e2e363aed2005e562f9dfb072b8749d5","key":"nacre:uNfQMB-Nq0ti4FY2j1ecrHh_CsQL16nR"}}','Bfw1WVrMumkj/KPsme+qIPgLJc8e5breKF0i2qZpjOjvolElqCYK1UWKUNUyIxPsOEZ8i0Hc1OpLvNbzUE7IZcggN/pPhQaHb76l+9RRbrmrwUzNTQ8Chyyh73gJ4dtVS4smqO8W9VvY0Wg62hRSrHFnza/D9rw8rso+G9TUgvbKaG7MLOkQOieLw1D709xABrMRXsMYNfrd5mhLA732aeMI6KA');
INSERT INTO `nacre_review` VALUES (X'dcc5cf09c1b1427b67a2ab8196aa703c','access first','{"access":{"requireRollout":true,"requireTest":true}}','');
INSERT INTO `nacre_review` VALUES (X'dd56ba6cbd56451c7a7346def88b8fa8','request 5','{"request":{"id":5,"namespace":"prod","title":"scheduled","author":"anna","authorIp":"127.0.0.1","createdMs":1798603705824,"status":"scheduled","items":[{"group":"DEFAULT_GROUP","dataId":"scheduled","md5":"13537e615ce1614e36ba79f823b7d7b9","size":20}],"publishMs":1799208505768,"reviewer":"bob","reviewedMs":1798603705842,"authorAs":{"user":"anna","createdMs":1798603704550},"reviewerAs":{"user":"bob","createdMs":1798603704681},"schedulerAs":{"user":"bob","createdMs":1798603704681},"comments":[{"user":"bob","atMs":1798603705842,"text":"fine"}],"steps":[{"number":10,"action":"open","user":"anna","ip":"127.0.0.1","atMs":1798603705824},{"number":11,"action":"approve","user":"bob","ip":"127.0.0.1","atMs":1798603705842,"comment":1},{"number":12,"action":"schedule","user":"bob","ip":"127.0.0.1","atMs":1798603705845}]}}','');
INSERT INTO `nacre_review` VALUES (X'f3b84b0f19c84d38f7360a2494d2e1fd','stage second','{"previous":"first"}','');
INSERT INTO `nacre_review` VALUES (X'ff14e14c208d414590558c2e333a73da','request 2','{"request":{"id":2,"namespace":"prod","title":"open","author":"anna","authorIp":"127.0.0.1","createdMs":1798603705795,"status":"open","items":[{"group":"DEFAULT_GROUP","dataId":"open","md5":"1f27ebcda2e8c165716936e5b086a360","size":15}],"authorAs":{"user":"anna","createdMs":1798603704550},"comments":[{"user":"bob","atMs":1798603705802,"text":"why?","item":1}],"steps":[{"number":4,"action":"open","user":"anna","ip":"127.0.0.1","atMs":1798603705795},{"number":5,"action":"comment","user":"bob","ip":"127.0.0.1","atMs":1798603705802,"comment":1}]}}','');
CREATE TABLE `nacre_revision` (
  `id` tinyint(3) unsigned NOT NULL,
  `revision` bigint(20) unsigned NOT NULL DEFAULT 0,
  `default_tenant` varchar(128) DEFAULT NULL,
  `database_id` varchar(64) DEFAULT NULL,
  `instances` bigint(20) NOT NULL DEFAULT 0,
  `services` bigint(20) NOT NULL DEFAULT 0,
  `overrides` bigint(20) NOT NULL DEFAULT 0,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_revision` VALUES ('1','96','public','09744b9709ea91a1e66e1da0727de89d','3','2','2');
CREATE TABLE `nacre_rollout` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(255) NOT NULL,
  `body` mediumblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_rollout` VALUES (X'4f832bdafaaa1f7d55d03de7505382a1','531214f5bd253d074f22a3c3d594502a','{"record":{"id":"531214f5bd253d074f22a3c3d594502a","version":1,"key":{"Namespace":"public","Group":"shop","DataID":"canary.txt"},"name":"tag_blue","revision":12,"base":10,"groups":{"atMs":1798603704200}}}');
INSERT INTO `nacre_rollout` VALUES (X'9a8705acafd18e9c1958dba1c142561f','55eab82ed1a158b18fa2f66c4b118482','{"record":{"id":"55eab82ed1a158b18fa2f66c4b118482","version":1,"key":{"Namespace":"public","Group":"shop","DataID":"canary.txt"},"name":"beta","revision":11,"base":10,"groups":{"atMs":1798603704188}}}');
INSERT INTO `nacre_rollout` VALUES (X'9d77b03cb2671702ea94786095088273','e0a05dd28c234feb56c95a7f90407a7f','{"record":{"id":"e0a05dd28c234feb56c95a7f90407a7f","version":1,"key":{"Namespace":"public","Group":"shop","DataID":"canary.txt"},"name":"tagv2_region_hz","revision":13,"base":10,"groups":{"atMs":1798603704208}}}');
INSERT INTO `nacre_rollout` VALUES (X'a652ec6ab7bdfbfb6a38829c61c38b32','fae0ae342ec12a4ce2f010b679611912','{"record":{"id":"fae0ae342ec12a4ce2f010b679611912","version":1,"key":{"Namespace":"public","Group":"shop","DataID":"canary.txt"},"name":"percent","revision":14,"base":10,"groups":{"atMs":1798603704217}}}');
INSERT INTO `nacre_rollout` VALUES (X'ab99fe986778f148eade4e080a14b2a3','ghtew2alh4vv','{"record":{"id":"ghtew2alh4vv","version":2,"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"paused.txt"},"name":"percent","revision":80,"base":79,"groups":{"canary":[{"ip":"127.0.9.7"},{"ip":"127.0.9.3"},{"ip":"127.0.9.9"},{"ip":"127.0.9.1"},{"ip":"127.0.9.5"}],"control":[{"ip":"127.0.9.2"},{"ip":"127.0.9.6"},{"ip":"127.0.9.10"},{"ip":"127.0.9.8"},{"ip":"127.0.9.4"}],"atMs":1798603705975},"plan":{"steps":[50,100],"stepMs":300000},"authority":{"user":"nacos","ip":"127.0.0.1","accountMs":1798603703954},"events":[{"atMs":1798603705975,"state":"running","cause":"started","step":0,"percent":49,"tallies":{"canary":{"failed":0,"of":5},"control":{"failed":0,"of":5}},"user":"nacos","evidence":{"sees":[{"clients":"127.0.9.7","more":9,"gap":"instance"}],"sizes":[5,10]}},{"atMs":1798603705990,"state":"paused","cause":"user","step":0,"percent":49,"user":"nacos"}]}}');
INSERT INTO `nacre_rollout` VALUES (X'c1bfbb9ffea6ddd6508b53e2722db4cb','fm6fs7km4pur','{"record":{"id":"fm6fs7km4pur","version":2,"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"promoted.txt"},"name":"percent","revision":78,"base":76,"plan":{"steps":[50,100],"stepMs":300000},"authority":{"user":"nacos","ip":"127.0.0.1","accountMs":1798603703954},"events":[{"atMs":1798603705928,"state":"running","cause":"started","step":0,"percent":49,"tallies":{"canary":{"failed":0,"of":5},"control":{"failed":0,"of":5}},"user":"nacos","evidence":{"sees":[{"clients":"127.0.9.7","more":9,"gap":"instance"}],"sizes":[5,10]}},{"atMs":1798603705943,"state":"completed","cause":"user","step":0,"percent":49,"user":"nacos","evidence":{"digests":["632a2406bbcbcd553eec45ac14b40a0a"]}}]}}');
INSERT INTO `nacre_rollout` VALUES (X'f58bf6218512bd1299785ddc1ae9679e','default live','{}');
CREATE TABLE `nacre_root_key` (
  `id` varchar(64) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_root_key` VALUES ('b8d7d0301f8dab4b','{"master":"6713c8fa","wrapped":"gZdeF88ENaxm/Y7qyUZeBZPUxfodUhh/Sbg3CBJRQ6fGMWclobeuimB+NFJOmcX8aI562B0epku3Z5Vo","createdMs":1798603703699,"history":1}');
CREATE TABLE `nacre_rule` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(512) NOT NULL,
  `body` mediumblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_rule` VALUES (X'87afb3f7f383fcdedb67dfaf2838115c','ports','{"desc":"Valid ports","namespaces":["public"],"group":"*","dataId":"app*.yml","schema":"{\\"properties\\":{\\"port\\":{\\"maximum\\":65535}}}","enforced":true,"version":1,"user":"nacos","ip":"127.0.0.1","modifiedMs":1798603705737}');
CREATE TABLE `nacre_schema` (
  `id` bigint(20) unsigned NOT NULL AUTO_INCREMENT,
  `version_id` bigint(20) NOT NULL,
  `is_applied` tinyint(1) NOT NULL,
  `tstamp` datetime DEFAULT current_timestamp(),
  PRIMARY KEY (`id`)
) ENGINE=InnoDB AUTO_INCREMENT=20 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_schema` VALUES ('1','0','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('2','1','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('3','2','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('4','3','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('5','4','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('6','5','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('7','6','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('8','7','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('9','8','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('10','9','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('11','10','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('12','11','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('13','12','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('14','13','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('15','14','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('16','15','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('17','16','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('18','17','1','2026-12-30 04:08:23');
INSERT INTO `nacre_schema` VALUES ('19','18','1','2026-12-30 04:08:23');
CREATE TABLE `nacre_secret` (
  `name` varchar(64) NOT NULL,
  `value` varbinary(64) NOT NULL,
  PRIMARY KEY (`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_secret` VALUES ('baseline','0');
INSERT INTO `nacre_secret` VALUES ('configurations','16 17 31');
INSERT INTO `nacre_secret` VALUES ('tokens',X'6a87c0140df476b4113a503ffb3ed26644ba0395cc12f38063415f9849def2d4');
CREATE TABLE `nacre_session` (
  `id` varchar(64) NOT NULL,
  `username` varchar(128) NOT NULL,
  `src_ip` varchar(128) NOT NULL,
  `agent` varchar(512) NOT NULL,
  `gmt_create` bigint(20) NOT NULL,
  `gmt_expires` bigint(20) NOT NULL,
  PRIMARY KEY (`id`),
  KEY `nacre_session_user` (`username`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_session` VALUES ('63e14c65cdf1cc46fa5fd87a49dd76a252eabceabce549aa94c3e7b01933ce7a','anna','127.0.0.1','Go-http-client/1.1','1798603705671','1798646905671');
INSERT INTO `nacre_session` VALUES ('86a2fc1ed1de1a32faa9f557d6c2860c40ba9c9ee1292584d41f2e1603dd53e9','carla','127.0.0.1','Go-http-client/1.1','1798603705169','1798646905169');
INSERT INTO `nacre_session` VALUES ('c0021e5f1a6569223a2c340bd650962cb9e4fbe932a392fceb77d19be2a025a8','nacos','127.0.0.1','Go-http-client/1.1','1798603705492','1798646905492');
CREATE TABLE `nacre_timeline` (
  `name` varchar(64) NOT NULL,
  `body` mediumblob NOT NULL,
  `content` longblob NOT NULL,
  PRIMARY KEY (`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
CREATE TABLE `nacre_token` (
  `id` varchar(50) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_token` VALUES ('azaapsp4vq','{"hash":"8feed85d412935cebf98f23e7c5b24c9ec9aa0cdaffbbeece85b984aa9bca06c","owner":"anna","ownerMs":1798603704550,"name":"ci","access":"read","namespaces":["dev"],"createdBy":"nacos","createdMs":1798603705043,"expiresMs":1830139705043}');
CREATE TABLE `nacre_two_factor` (
  `username` varchar(50) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`username`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_two_factor` VALUES ('*','{"secret":"","step":0,"enabledMs":1798603705555,"required":"admins"}');
INSERT INTO `nacre_two_factor` VALUES ('carla','{"secret":"lkC2N+RGqvV8NOM1s915ZJrcpqMav7+DlNIDDEGhC7t0RYgHX24IuA9DhTwHIJizEEUao8dfjl8vkvhS","key":"nacre:uNfQMB-Nq0uKmwJCBYCmwh5_PJuODGH4","step":59953456,"recovery":["ad59d7bc756cac5952dc18bd194e41ad8aa70618121d5f5f5843eedb23c24664","c286f770ce66584fa8de4c15800e84f28e573458bffc9b750fc0de8a0930d7a9","cf28bf23342c354c9fc8ac00b3be9dad4c827a57dc6953afad1af7528383d0d8","206b042a74f1b731964ad8a2163fd64e9c0d30552a55c789ddeba3b0b9004ab2","53df32f7d9373c02107e5a44351664919991d760d09320251950beb1e8f5b8ed","8c1151c386bd4eaaf357256cb6cd2a8843d162f1ff210fbb5784b30510e2e96c","1d56de658102b6354f55fe55c3e28d1a30e3146f21e1c58ab81dc9469901cb68","e6f2ae84dea3eedd5e987e3c433f8c807730d41b4bcddbcc54bd93ecf2320a05","684da6d7a9152e24290684efe790bcad491d5c88395f1649c69602db79a72579","4b0b815abba6e3d6bae93738c8275581175cc72b70ce77aafdd172944cb8c40d"],"enabledMs":1798603705371}');
CREATE TABLE `nacre_user` (
  `username` varchar(50) NOT NULL,
  `gmt_create` bigint(20) NOT NULL,
  `gmt_modified` bigint(20) NOT NULL,
  PRIMARY KEY (`username`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_user` VALUES ('anna','1798603704550','1798603704557');
INSERT INTO `nacre_user` VALUES ('bob','1798603704681','1798603704686');
INSERT INTO `nacre_user` VALUES ('carla','1798603704816','1798603704819');
INSERT INTO `nacre_user` VALUES ('nacos','1798603703954','1798603703954');
INSERT INTO `nacre_user` VALUES ('reader','1798603704383','1798603704401');
CREATE TABLE `permissions` (
  `role` varchar(50) NOT NULL,
  `resource` varchar(128) NOT NULL,
  `action` varchar(8) NOT NULL,
  PRIMARY KEY (`role`,`resource`,`action`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `permissions` VALUES ('anna','*:*:*','rw');
INSERT INTO `permissions` VALUES ('bob','*:*:*','rw');
INSERT INTO `permissions` VALUES ('carla','*:*:*','v');
INSERT INTO `permissions` VALUES ('reader','dev:*:*','r');
CREATE TABLE `roles` (
  `username` varchar(50) NOT NULL,
  `role` varchar(50) NOT NULL,
  PRIMARY KEY (`username`,`role`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `roles` VALUES ('anna','anna');
INSERT INTO `roles` VALUES ('bob','bob');
INSERT INTO `roles` VALUES ('carla','carla');
INSERT INTO `roles` VALUES ('nacos','ROLE_ADMIN');
INSERT INTO `roles` VALUES ('reader','reader');
CREATE TABLE `tenant_capacity` (
  `id` bigint(20) unsigned NOT NULL AUTO_INCREMENT,
  `tenant_id` varchar(128) NOT NULL DEFAULT '',
  `quota` int(10) unsigned NOT NULL DEFAULT 0,
  `usage` int(10) unsigned NOT NULL DEFAULT 0,
  `max_size` int(10) unsigned NOT NULL DEFAULT 0,
  `max_aggr_count` int(10) unsigned NOT NULL DEFAULT 0,
  `max_aggr_size` int(10) unsigned NOT NULL DEFAULT 0,
  `max_history_count` int(10) unsigned NOT NULL DEFAULT 0,
  `gmt_create` datetime NOT NULL DEFAULT current_timestamp(),
  `gmt_modified` datetime NOT NULL DEFAULT current_timestamp(),
  PRIMARY KEY (`id`),
  UNIQUE KEY `uk_tenant_id` (`tenant_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
CREATE TABLE `tenant_info` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `kp` varchar(128) NOT NULL,
  `tenant_id` varchar(128) DEFAULT '',
  `tenant_name` varchar(128) DEFAULT '',
  `tenant_desc` varchar(256) DEFAULT NULL,
  `create_source` varchar(32) DEFAULT NULL,
  `gmt_create` bigint(20) NOT NULL,
  `gmt_modified` bigint(20) NOT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `uk_tenant_info_kptenantid` (`kp`,`tenant_id`),
  KEY `idx_tenant_id` (`tenant_id`)
) ENGINE=InnoDB AUTO_INCREMENT=7 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `tenant_info` VALUES ('1','1','dev','Development','For trying things','nacos','1798603704149','1798603704149');
INSERT INTO `tenant_info` VALUES ('2','1','prod','Production','','nacos','1798603705760','1798603705760');
INSERT INTO `tenant_info` VALUES ('3','1','live','Shop','','nacos','1798603705878','1798603705878');
INSERT INTO `tenant_info` VALUES ('4','1','fenced','Fenced','','nacos','1798603705996','1798603705996');
INSERT INTO `tenant_info` VALUES ('5','1','first','first','','nacos','1798603706020','1798603706020');
INSERT INTO `tenant_info` VALUES ('6','1','second','second','','nacos','1798603706030','1798603706030');
CREATE TABLE `users` (
  `username` varchar(50) NOT NULL,
  `password` varchar(500) NOT NULL,
  `enabled` tinyint(1) NOT NULL,
  PRIMARY KEY (`username`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `users` VALUES ('anna','$2a$10$FyjP2I8yFjWQWlywrocDLeTB.91v1zF/7MxostOm5M4gAVZjNc/t.','1');
INSERT INTO `users` VALUES ('bob','$2a$10$oPF75nzdvgRE/gO3OMwZkuTGCr1ARBQsIR7Tm.C283TQPRp8BaUEq','1');
INSERT INTO `users` VALUES ('carla','$2a$10$COZxH1hhlv2dWtstMn1TTOtla6/mIjzD7gDS1u9oGjSbsieJWjrma','1');
INSERT INTO `users` VALUES ('nacos','$2a$10$7KYyZB8YzR.yqBzfW0llu.bnTe7NX5pG2HpDeDyUczLD7syQo2b1u','1');
INSERT INTO `users` VALUES ('reader','$2a$10$UALB6/UnZkSBCclSbZVQo.GDkJx8Pjr1sByPn2XE4HJpFIFZGy3lS','1');
