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
) ENGINE=InnoDB AUTO_INCREMENT=12 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `config_info` VALUES ('1','app.yml','shop','I0UnJFGxdfhKzDCc1NXudn7ToiHnXrAS3tVUu7d1+vOsEsVxP54WwseT5yE0WYVLc88YPN+H2Ugh','97ad8d3beb05e0e48d80f8fff2fdf48c','2026-12-26 13:49:26','2026-12-26 13:49:27','nacos','127.0.0.1','shop','public','Shop',NULL,NULL,'yaml',NULL,'nacre:J-9-V_DybnHDzkFmCYnLeG9aPH7xh1GY','7','team-a');
INSERT INTO `config_info` VALUES ('2','crlf.properties','shop','4OtlnKp57YnbvbgxJQXENU/1szUMpEjkIN6kMdKmx6T9CPSGpmyT9oZJT3clpAo4iT51','685b792b3a65198d6a06ae2a352e9e74','2026-12-26 13:49:27','2026-12-26 13:49:27','nacos','127.0.0.1','','public',NULL,NULL,NULL,'properties',NULL,'nacre:J-9-V_DybnGtloDmcLNdHchSLyO9FIco','8',NULL);
INSERT INTO `config_info` VALUES ('3','cipher-aes-db.yaml','shop','9Im2iCJ6ijbhPqs5NpECNB+5tzVg+8T+SyHVh7T2bCw9XUiMrHQeef+3U1VhISwT/ShDQl0L7vxPmLybnGPyGeHHKO858F3aSIUObp+yFWGbuJyb8yZXZ6MS8ro','580914151832aa0f7925ded6e2b9e9e8','2026-12-26 13:49:27','2026-12-26 13:49:27','nacos','127.0.0.1','','public',NULL,NULL,NULL,'yaml',NULL,'nacre:J-9-V_DybnFJpLMqJks8_s4BJloUfq7tNjM0MTdkMDE2ZWMwYjYzZWNjZDM0ZTg3MzM0ZWVjZTE=','9',NULL);
INSERT INTO `config_info` VALUES ('4','canary.txt','shop','0AraUXJbTq8Sw/xC2f7yvn287zbGmqRF9zYVxs6kEdWu5uc','d4c818cf19d117a3b05ce0fdb633fb04','2026-12-26 13:49:27','2026-12-26 13:49:27','nacos','127.0.0.1','','public',NULL,NULL,NULL,'text',NULL,'nacre:J-9-V_DybnEAR3cHav5iVv_SEIOeKBrc','10',NULL);
INSERT INTO `config_info` VALUES ('5','v1.properties','shop','SrdtkahkwIFHsNH5+0QQABfFphs/8QNaGdC6ROiHlw','3872c9ae3f427af0be0ead09d07ae2cf','2026-12-26 13:49:28','2026-12-26 13:49:28','nacos','127.0.0.1','','public',NULL,'u','e','properties','s','nacre:J-9-V_DybnG5WLQn_4pn9DOrAg92HJLj','15',NULL);
INSERT INTO `config_info` VALUES ('7','odd.name.xml','DEFAULT_GROUP','JIdxDv1oOHfNR9bRlgGbo2lfbMUSN7Tfr+3TwL4PCU4','f019ee9a03978aff9f9b78d0ddf3edb7','2026-12-26 13:49:28','2026-12-26 13:49:28','nacos','127.0.0.1','','dev',NULL,NULL,NULL,'text',NULL,'nacre:J-9-V_DybnH7MS2Bk77EQEuIuR4eQxQ4','18',NULL);
INSERT INTO `config_info` VALUES ('8','changed','set','omg5++raDqPWwPI4FVOLEL4WkKByazphvVtcAAg1stLkkI8eZGE','df8a69d7c8c99faf6fd1317d383de069','2026-12-26 13:50:00','2026-12-26 13:50:00','anna','127.0.0.1','','public',NULL,NULL,NULL,'text',NULL,'nacre:J-9-V_DybnF8x7FFMkJzx6y6R_0p0LsT','47','team-b');
INSERT INTO `config_info` VALUES ('9','added','set','YYVYL59bkmZQGv016WdpTF/d0OHQl2XcwLEu3aeChQ','22af645d1859cb5ca6da0c484f1f37ea','2026-12-26 13:50:00','2026-12-26 13:50:00','anna','127.0.0.1','','public',NULL,NULL,NULL,'text',NULL,'nacre:J-9-V_DybnE6iaYCT5S_EAr-MUOTRHf4','48',NULL);
INSERT INTO `config_info` VALUES ('10','published','DEFAULT_GROUP','F7z7Pw3lJkqQ8oe0r1xNqoFR9C6B4ZEdJFR8XmNIEhbLU+KCmQuNckZFtE7QGQUN','2b886ac05ad7351d070721e2acb8c8b2','2026-12-26 13:50:02','2026-12-26 13:50:02','anna','127.0.0.1','','prod',NULL,NULL,NULL,'text',NULL,'nacre:J-9-V_DybnEOC9nXIX6d3p7BxIy8dRqA','53',NULL);
INSERT INTO `config_info` VALUES ('11','emergency','DEFAULT_GROUP','Z9yaT3i4+mZDn5hW/xG1lFWaKpPKLiLG9hDLEt0cPNNDwUD/xbeD+YM0DaE','a09b71c9b2429a16931d2f7609c60231','2026-12-26 13:50:03','2026-12-26 13:50:03','nacos','127.0.0.1','','prod',NULL,NULL,NULL,'text',NULL,'nacre:J-9-V_DybnEdbya9Grj8PNBHJxLQr_Zp','64',NULL);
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
) ENGINE=InnoDB AUTO_INCREMENT=5 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `config_info_gray` VALUES ('1','canary.txt','shop','Si8DVTKjG/rp12Oj+h+TjB40PoTXY1S5cpowCJ0VIJxGdXLx','36658f1b061d51d8e950c9c0e82dd8d1','nacos','127.0.0.1','2026-12-26 13:49:27.618','2026-12-26 13:49:27.618','','public','beta','{"type":"beta","version":"1.0.0","expr":"192.0.2.7","priority":2147483647}','nacre:J-9-V_DybnEAR3cHav5iVv_SEIOeKBrc','11');
INSERT INTO `config_info_gray` VALUES ('2','canary.txt','shop','Si8DVTKjG/rp12Oj+h+TjB40PoTXY1S5cpowCJ0VIJxGdXLx','36658f1b061d51d8e950c9c0e82dd8d1','nacos','127.0.0.1','2026-12-26 13:49:27.759','2026-12-26 13:49:27.759','','public','tag_blue','{"type":"tag","version":"1.0.0","expr":"blue","priority":2147483646}','nacre:J-9-V_DybnEAR3cHav5iVv_SEIOeKBrc','12');
INSERT INTO `config_info_gray` VALUES ('3','canary.txt','shop','Si8DVTKjG/rp12Oj+h+TjB40PoTXY1S5cpowCJ0VIJxGdXLx','36658f1b061d51d8e950c9c0e82dd8d1','nacos','127.0.0.1','2026-12-26 13:49:27.845','2026-12-26 13:49:27.845','','public','tagv2_region_hz','{"type":"tagv2","version":"1.0.0","expr":"region=hz","priority":2147483645}','nacre:J-9-V_DybnEAR3cHav5iVv_SEIOeKBrc','13');
INSERT INTO `config_info_gray` VALUES ('4','canary.txt','shop','Si8DVTKjG/rp12Oj+h+TjB40PoTXY1S5cpowCJ0VIJxGdXLx','36658f1b061d51d8e950c9c0e82dd8d1','nacos','127.0.0.1','2026-12-26 13:49:28.048','2026-12-26 13:49:28.048','','public','percent','{"type":"nacre-percent","version":"1.0.0","expr":"20","priority":2147483644}','nacre:J-9-V_DybnEAR3cHav5iVv_SEIOeKBrc','14');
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
) ENGINE=InnoDB AUTO_INCREMENT=4 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `config_tags_relation` VALUES ('1','eu','','app.yml','shop','public','1');
INSERT INTO `config_tags_relation` VALUES ('1','web','','app.yml','shop','public','2');
INSERT INTO `config_tags_relation` VALUES ('5','old','','v1.properties','shop','public','3');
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
INSERT INTO `group_capacity` VALUES ('1','shop','50','0','100000','0','0','0','2026-12-26 13:49:29','2026-12-26 13:49:29');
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
  KEY `nacre_revision` (`revision`)
) ENGINE=InnoDB AUTO_INCREMENT=20 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `his_config_info` VALUES ('0','1','app.yml','shop','shop','06J/deCg7GClxjWG2jJtpyb3rG3dT3uwrCex2hQg/2bzdToO7BcTLFRfyOMAJTpDSek02xPb6fot','e1be9411494614522dbbc8e7b7a30c0e','2026-12-26 13:49:26','2026-12-26 13:49:26','nacos','127.0.0.1','I','public','nacre:J-9-V_DybnHDzkFmCYnLeG9aPH7xh1GY','formal','','{"type":"yaml","config_tags":"eu,web","src_user":"nacos","c_desc":"Shop","owner":"team-a","comment":"next port"}','5');
INSERT INTO `his_config_info` VALUES ('1','2','app.yml','shop','shop','06J/deCg7GClxjWG2jJtpyb3rG3dT3uwrCex2hQg/2bzdToO7BcTLFRfyOMAJTpDSek02xPb6fot','e1be9411494614522dbbc8e7b7a30c0e','2026-12-26 13:49:26','2026-12-26 13:49:26','nacos','127.0.0.1','U','public','nacre:J-9-V_DybnHDzkFmCYnLeG9aPH7xh1GY','formal','','{"type":"yaml","config_tags":"eu,web","src_user":"nacos","c_desc":"Shop","owner":"team-a","was":5,"comment":"next port"}','6');
INSERT INTO `his_config_info` VALUES ('1','3','app.yml','shop','shop','WZ1/wGyr9gLP9ThvRF+wslD3igmwv6bQEj6kJiCmRybHj+Zo4Kjd1iH7IA0kGUrrqjFfvr9dfTsX','9aa9ba60c763c50d1f0f0ce1079e2a17','2026-12-26 13:49:27','2026-12-26 13:49:27','nacos','127.0.0.1','U','public','nacre:J-9-V_DybnHDzkFmCYnLeG9aPH7xh1GY','formal','','{"type":"yaml","config_tags":"eu,web","src_user":"nacos","c_desc":"Shop","owner":"team-a","was":6,"comment":"next port"}','7');
INSERT INTO `his_config_info` VALUES ('0','4','crlf.properties','shop','','4OtlnKp57YnbvbgxJQXENU/1szUMpEjkIN6kMdKmx6T9CPSGpmyT9oZJT3clpAo4iT51','685b792b3a65198d6a06ae2a352e9e74','2026-12-26 13:49:27','2026-12-26 13:49:27','nacos','127.0.0.1','I','public','nacre:J-9-V_DybnGtloDmcLNdHchSLyO9FIco','formal','','{"type":"properties","src_user":"nacos"}','8');
INSERT INTO `his_config_info` VALUES ('0','5','cipher-aes-db.yaml','shop','','9Im2iCJ6ijbhPqs5NpECNB+5tzVg+8T+SyHVh7T2bCw9XUiMrHQeef+3U1VhISwT/ShDQl0L7vxPmLybnGPyGeHHKO858F3aSIUObp+yFWGbuJyb8yZXZ6MS8ro','580914151832aa0f7925ded6e2b9e9e8','2026-12-26 13:49:27','2026-12-26 13:49:27','nacos','127.0.0.1','I','public','nacre:J-9-V_DybnFJpLMqJks8_s4BJloUfq7tNjM0MTdkMDE2ZWMwYjYzZWNjZDM0ZTg3MzM0ZWVjZTE=','formal','','{"type":"yaml","src_user":"nacos"}','9');
INSERT INTO `his_config_info` VALUES ('0','6','canary.txt','shop','','0AraUXJbTq8Sw/xC2f7yvn287zbGmqRF9zYVxs6kEdWu5uc','d4c818cf19d117a3b05ce0fdb633fb04','2026-12-26 13:49:27','2026-12-26 13:49:27','nacos','127.0.0.1','I','public','nacre:J-9-V_DybnEAR3cHav5iVv_SEIOeKBrc','formal','','{"type":"text","src_user":"nacos"}','10');
INSERT INTO `his_config_info` VALUES ('0','7','canary.txt','shop','','Si8DVTKjG/rp12Oj+h+TjB40PoTXY1S5cpowCJ0VIJxGdXLx','36658f1b061d51d8e950c9c0e82dd8d1','2026-12-26 13:49:27','2026-12-26 13:49:27','nacos','127.0.0.1','I','public','nacre:J-9-V_DybnEAR3cHav5iVv_SEIOeKBrc','gray','beta','{"gray_name":"beta","src_user":"nacos","gray_rule":"{\\"type\\":\\"beta\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"192.0.2.7\\",\\"priority\\":2147483647}"}','11');
INSERT INTO `his_config_info` VALUES ('0','8','canary.txt','shop','','Si8DVTKjG/rp12Oj+h+TjB40PoTXY1S5cpowCJ0VIJxGdXLx','36658f1b061d51d8e950c9c0e82dd8d1','2026-12-26 13:49:27','2026-12-26 13:49:27','nacos','127.0.0.1','I','public','nacre:J-9-V_DybnEAR3cHav5iVv_SEIOeKBrc','gray','tag_blue','{"gray_name":"tag_blue","src_user":"nacos","gray_rule":"{\\"type\\":\\"tag\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"blue\\",\\"priority\\":2147483646}"}','12');
INSERT INTO `his_config_info` VALUES ('0','9','canary.txt','shop','','Si8DVTKjG/rp12Oj+h+TjB40PoTXY1S5cpowCJ0VIJxGdXLx','36658f1b061d51d8e950c9c0e82dd8d1','2026-12-26 13:49:27','2026-12-26 13:49:27','nacos','127.0.0.1','I','public','nacre:J-9-V_DybnEAR3cHav5iVv_SEIOeKBrc','gray','tagv2_region_hz','{"gray_name":"tagv2_region_hz","src_user":"nacos","gray_rule":"{\\"type\\":\\"tagv2\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"region=hz\\",\\"priority\\":2147483645}"}','13');
INSERT INTO `his_config_info` VALUES ('0','10','canary.txt','shop','','Si8DVTKjG/rp12Oj+h+TjB40PoTXY1S5cpowCJ0VIJxGdXLx','36658f1b061d51d8e950c9c0e82dd8d1','2026-12-26 13:49:28','2026-12-26 13:49:28','nacos','127.0.0.1','I','public','nacre:J-9-V_DybnEAR3cHav5iVv_SEIOeKBrc','gray','percent','{"gray_name":"percent","src_user":"nacos","gray_rule":"{\\"type\\":\\"nacre-percent\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"20\\",\\"priority\\":2147483644}"}','14');
INSERT INTO `his_config_info` VALUES ('0','11','v1.properties','shop','','SrdtkahkwIFHsNH5+0QQABfFphs/8QNaGdC6ROiHlw','3872c9ae3f427af0be0ead09d07ae2cf','2026-12-26 13:49:28','2026-12-26 13:49:28','nacos','127.0.0.1','I','public','nacre:J-9-V_DybnG5WLQn_4pn9DOrAg92HJLj','formal','','{"type":"properties","config_tags":"old","effect":"e","src_user":"nacos","c_use":"u","c_schema":"s"}','15');
INSERT INTO `his_config_info` VALUES ('0','12','gone.json','shop','','pskS+eTwMLRSOSsLQLHuiX56lZP50ze/wGWz3b+x','99914b932bd37a50b983c5e7c90ae93b','2026-12-26 13:49:28','2026-12-26 13:49:28','nacos','127.0.0.1','I','public','nacre:J-9-V_DybnGUfboqfTsoVSlP6b3DyW2V','formal','','{"type":"json","src_user":"nacos"}','16');
INSERT INTO `his_config_info` VALUES ('6','13','gone.json','shop','','pskS+eTwMLRSOSsLQLHuiX56lZP50ze/wGWz3b+x','99914b932bd37a50b983c5e7c90ae93b','2026-12-26 13:49:28','2026-12-26 13:49:28','nacos','127.0.0.1','D','public','nacre:J-9-V_DybnGUfboqfTsoVSlP6b3DyW2V','formal','','{"type":"json","src_user":"nacos","was":16}','17');
INSERT INTO `his_config_info` VALUES ('0','14','odd.name.xml','DEFAULT_GROUP','','JIdxDv1oOHfNR9bRlgGbo2lfbMUSN7Tfr+3TwL4PCU4','f019ee9a03978aff9f9b78d0ddf3edb7','2026-12-26 13:49:28','2026-12-26 13:49:28','nacos','127.0.0.1','I','dev','nacre:J-9-V_DybnH7MS2Bk77EQEuIuR4eQxQ4','formal','','{"type":"text","src_user":"nacos"}','18');
INSERT INTO `his_config_info` VALUES ('0','15','changed','set','','jr+JHQtnyr4RJvoOQeUd19Fj/Cnu5TY6VXIuFR6tyCy1f8IkWSdBLL+r','784b0051f1712eb624a84d6ee937db7e','2026-12-26 13:50:00','2026-12-26 13:50:00','anna','127.0.0.1','I','public','nacre:J-9-V_DybnF8x7FFMkJzx6y6R_0p0LsT','formal','','{"type":"text","src_user":"anna"}','46');
INSERT INTO `his_config_info` VALUES ('8','16','changed','set','','jr+JHQtnyr4RJvoOQeUd19Fj/Cnu5TY6VXIuFR6tyCy1f8IkWSdBLL+r','784b0051f1712eb624a84d6ee937db7e','2026-12-26 13:50:00','2026-12-26 13:50:00','anna','127.0.0.1','U','public','nacre:J-9-V_DybnF8x7FFMkJzx6y6R_0p0LsT','formal','','{"type":"text","src_user":"anna","was":46,"comment":"together","set":"my4h7zis-c19686eb3c44"}','47');
INSERT INTO `his_config_info` VALUES ('0','17','added','set','','YYVYL59bkmZQGv016WdpTF/d0OHQl2XcwLEu3aeChQ','22af645d1859cb5ca6da0c484f1f37ea','2026-12-26 13:50:00','2026-12-26 13:50:00','anna','127.0.0.1','I','public','nacre:J-9-V_DybnE6iaYCT5S_EAr-MUOTRHf4','formal','','{"type":"text","src_user":"anna","comment":"together","set":"my4h7zis-c19686eb3c44"}','48');
INSERT INTO `his_config_info` VALUES ('0','18','published','DEFAULT_GROUP','','F7z7Pw3lJkqQ8oe0r1xNqoFR9C6B4ZEdJFR8XmNIEhbLU+KCmQuNckZFtE7QGQUN','2b886ac05ad7351d070721e2acb8c8b2','2026-12-26 13:50:02','2026-12-26 13:50:02','anna','127.0.0.1','I','prod','nacre:J-9-V_DybnEOC9nXIX6d3p7BxIy8dRqA','formal','','{"type":"text","src_user":"anna","comment":"published","set":"my4h80yv-dd23d9daf07e","request":1}','53');
INSERT INTO `his_config_info` VALUES ('0','19','emergency','DEFAULT_GROUP','','Z9yaT3i4+mZDn5hW/xG1lFWaKpPKLiLG9hDLEt0cPNNDwUD/xbeD+YM0DaE','a09b71c9b2429a16931d2f7609c60231','2026-12-26 13:50:03','2026-12-26 13:50:03','nacos','127.0.0.1','I','prod','nacre:J-9-V_DybnEdbya9Grj8PNBHJxLQr_Zp','formal','','{"type":"text","src_user":"nacos","comment":"outage","emergency":true}','64');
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
INSERT INTO `nacre_change` VALUES ('1','0','0','28178734789784148bf084bb19633582',X'c5f13b6673b9aaca3149bd4e5bec02ea','1798292960','[["rootkey","27ef7e57f0f26e71","","",""]]');
INSERT INTO `nacre_change` VALUES ('2','0','1','28178734789784148bf084bb19633582',X'd8fb149cc34400b8cd57779b290045fe','1798292961','[["rootkey","27ef7e57f0f26e71","","",""]]');
INSERT INTO `nacre_change` VALUES ('3','0','2','28178734789784148bf084bb19633582',X'61a9221ce5282260b6aa22af27509c4f','1798292964','[["user","nacos","","",""]]');
INSERT INTO `nacre_change` VALUES ('4','0','3','28178734789784148bf084bb19633582',X'b42f1334b39221e0b08d83ddeef6398a','1798292966','[["namespace","dev","","",""]]');
INSERT INTO `nacre_change` VALUES ('5','0','4','28178734789784148bf084bb19633582',X'3c3c5955fd273d5c4947ae1fa2dabe81','1798292966','[["config","public","shop","app.yml",""]]');
INSERT INTO `nacre_change` VALUES ('6','0','5','28178734789784148bf084bb19633582',X'67f814369b41907d58012dda3753be79','1798292967','[["config","public","shop","app.yml",""]]');
INSERT INTO `nacre_change` VALUES ('7','0','6','28178734789784148bf084bb19633582',X'1bd16229e25caf791a04336786672e4c','1798292967','[["config","public","shop","app.yml",""]]');
INSERT INTO `nacre_change` VALUES ('8','0','7','28178734789784148bf084bb19633582',X'ee3e67058f9b8826528335559fb7de9a','1798292967','[["config","public","shop","crlf.properties",""]]');
INSERT INTO `nacre_change` VALUES ('9','0','8','28178734789784148bf084bb19633582',X'3d0a3e72f2d594d118a18c7061d3ef69','1798292967','[["config","public","shop","cipher-aes-db.yaml",""]]');
INSERT INTO `nacre_change` VALUES ('10','0','9','28178734789784148bf084bb19633582',X'8235c28da132290b3a5c8dbfff7c338c','1798292967','[["config","public","shop","canary.txt",""]]');
INSERT INTO `nacre_change` VALUES ('11','0','10','28178734789784148bf084bb19633582',X'cf35523b1895b2d9729cb85225191b76','1798292967','[["gray","public","shop","canary.txt","beta"]]');
INSERT INTO `nacre_change` VALUES ('12','0','11','28178734789784148bf084bb19633582',X'b2af685dfc132a502f10fb3f6443f92f','1798292967','[["gray","public","shop","canary.txt","tag_blue"]]');
INSERT INTO `nacre_change` VALUES ('13','0','12','28178734789784148bf084bb19633582',X'f291b849473de4e68d4c3934260d16be','1798292968','[["gray","public","shop","canary.txt","tagv2_region_hz"]]');
INSERT INTO `nacre_change` VALUES ('14','0','13','28178734789784148bf084bb19633582',X'cdbe5801f619726454a4bb4d2148f6d5','1798292968','[["gray","public","shop","canary.txt","percent"]]');
INSERT INTO `nacre_change` VALUES ('15','0','14','28178734789784148bf084bb19633582',X'12269adff1b3da2966137b8e5b9af7c6','1798292968','[["config","public","shop","v1.properties",""]]');
INSERT INTO `nacre_change` VALUES ('16','0','15','28178734789784148bf084bb19633582',X'e58e1219691272233e6c396b348e5c5d','1798292968','[["config","public","shop","gone.json",""]]');
INSERT INTO `nacre_change` VALUES ('17','0','16','28178734789784148bf084bb19633582',X'f96547fa6e00092d69062d3bc0613a8e','1798292968','[["config","public","shop","gone.json",""]]');
INSERT INTO `nacre_change` VALUES ('18','0','17','28178734789784148bf084bb19633582',X'83ce6452ae4e556a317f3bb095f0d922','1798292969','[["config","dev","DEFAULT_GROUP","odd.name.xml",""]]');
INSERT INTO `nacre_change` VALUES ('19','0','18','28178734789784148bf084bb19633582',X'f85e80724fc7b318e0067c9b0cc5ef61','1798292969','[["quota","","shop","",""]]');
INSERT INTO `nacre_change` VALUES ('20','0','19','28178734789784148bf084bb19633582',X'92c189adadd6b491b14bca6a363e15f3','1798292972','[["user","reader","","",""]]');
INSERT INTO `nacre_change` VALUES ('21','0','20','28178734789784148bf084bb19633582',X'8821fccdc23f67dc8e7556ac0b82dc14','1798292972','[["user","reader","","",""]]');
INSERT INTO `nacre_change` VALUES ('22','0','21','28178734789784148bf084bb19633582',X'6ed4fb32c45b32587c547f5c2df68ea8','1798292972','[["permission","reader","dev:*:*","r",""]]');
INSERT INTO `nacre_change` VALUES ('23','0','22','28178734789784148bf084bb19633582',X'3c2f6c14150609e7d90cec0a138264b5','1798292973','[["instance","public","shop","db","192.0.2.10:3306"]]');
INSERT INTO `nacre_change` VALUES ('24','0','23','28178734789784148bf084bb19633582',X'f09c511386683972236c6fd36234963b','1798292973','[["service","public","shop","db",""]]');
INSERT INTO `nacre_change` VALUES ('25','0','24','28178734789784148bf084bb19633582',X'93daee8f8853c061f0990eccd8f66e4c','1798292973','[["override","public","shop","db","192.0.2.10:3306:DEFAULT"]]');
INSERT INTO `nacre_change` VALUES ('26','0','25','28178734789784148bf084bb19633582',X'150532dfcdd20f0f26c31bca99b349b1','1798292973','[["lock","","","",""],["lock","migration","","",""]]');
INSERT INTO `nacre_change` VALUES ('27','0','26','28178734789784148bf084bb19633582',X'01be90705d7c35e98f77c0cf3204373a','1798292975','[["user","anna","","",""]]');
INSERT INTO `nacre_change` VALUES ('28','0','27','28178734789784148bf084bb19633582',X'e64a46133fc30765e3c6aca213e4fbd6','1798292975','[["user","anna","","",""]]');
INSERT INTO `nacre_change` VALUES ('29','0','28','28178734789784148bf084bb19633582',X'2860708f854e27e47f443fb25e43aca2','1798292976','[["permission","anna","*:*:*","rw",""]]');
INSERT INTO `nacre_change` VALUES ('30','0','29','28178734789784148bf084bb19633582',X'a39d0f14667728515bfb3fe790e9b041','1798292979','[["user","bob","","",""]]');
INSERT INTO `nacre_change` VALUES ('31','0','30','28178734789784148bf084bb19633582',X'ddfaa0208ff3be2d5292f8cc3b73db19','1798292979','[["user","bob","","",""]]');
INSERT INTO `nacre_change` VALUES ('32','0','31','28178734789784148bf084bb19633582',X'40d442cbfb54b73a6f0f528949c022d4','1798292980','[["permission","bob","*:*:*","rw",""]]');
INSERT INTO `nacre_change` VALUES ('33','0','32','28178734789784148bf084bb19633582',X'13ede807e924680209abbf9b45ea9ca6','1798292984','[["user","carla","","",""]]');
INSERT INTO `nacre_change` VALUES ('34','0','33','28178734789784148bf084bb19633582',X'3ec0b7a031b83189251215f0263454ed','1798292984','[["user","carla","","",""]]');
INSERT INTO `nacre_change` VALUES ('35','0','34','28178734789784148bf084bb19633582',X'09b823977f36710168e7ce333a98e018','1798292984','[["permission","carla","*:*:*","v",""]]');
INSERT INTO `nacre_change` VALUES ('36','0','35','28178734789784148bf084bb19633582',X'24dc1c2d9998b1cf4579b6b55fd98acd','1798292989','[["apiToken","ndbtqjs3qn","","",""]]');
INSERT INTO `nacre_change` VALUES ('37','0','36','28178734789784148bf084bb19633582',X'411f98f54692e25ad2659f859362c644','1798292990','[["apiToken","uoxapoijuq","","",""]]');
INSERT INTO `nacre_change` VALUES ('38','0','37','28178734789784148bf084bb19633582',X'364ba4f96d4f0861e0ab1ae5ab2754f6','1798292990','[["apiToken","uoxapoijuq","","",""]]');
INSERT INTO `nacre_change` VALUES ('39','0','38','28178734789784148bf084bb19633582',X'675da66c492e0fe4c6839ba341ed553c','1798292992','[["session","087cd255992922246b13ff524095a398453f2fe0b8ddebc13eeb1a26ff8ac84a","","",""]]');
INSERT INTO `nacre_change` VALUES ('40','0','39','28178734789784148bf084bb19633582',X'04ae7a61d025c85afbbaf55cf33dc2ee','1798292994','[["twoFactor","carla","","",""]]');
INSERT INTO `nacre_change` VALUES ('41','0','40','28178734789784148bf084bb19633582',X'8d2fd7c36f6d615aeb066806f40f3bb4','1798292996','[["session","a642e7fdecca378c83d26cc3f005c30e8e5c19f2f484444d61d8b9baec70b692","","",""]]');
INSERT INTO `nacre_change` VALUES ('42','0','41','28178734789784148bf084bb19633582',X'7cb9187805e0df6fdca54dcfbc7da5ed','1798292997','[["twoFactor","*","","",""]]');
INSERT INTO `nacre_change` VALUES ('43','0','42','28178734789784148bf084bb19633582',X'e6e3cfc200674c95d507d72567e4f38b','1798292999','[["session","50c991912995a716d45cda4e22ab1ddfec93fd779e430da224fe2af7b731f16b","","",""]]');
INSERT INTO `nacre_change` VALUES ('44','0','43','28178734789784148bf084bb19633582',X'ddee2d1fa817243694e7a9553352a9f9','1798292999','[["draft","anna","public","shop","app.yml"]]');
INSERT INTO `nacre_change` VALUES ('45','0','44','28178734789784148bf084bb19633582',X'c738425b7a2e87cacafdeab6a8bdead1','1798293000','[["rule","ports","","",""]]');
INSERT INTO `nacre_change` VALUES ('46','0','45','28178734789784148bf084bb19633582',X'e419ebc20ec444c39632bd449a5541c1','1798293000','[["config","public","set","changed",""]]');
INSERT INTO `nacre_change` VALUES ('48','0','46','28178734789784148bf084bb19633582',X'0ff6ba816f3fdf70b2bc5ffec1a7782a','1798293000','[["config","public","set","changed",""],["config","public","set","added",""]]');
INSERT INTO `nacre_change` VALUES ('49','0','48','28178734789784148bf084bb19633582',X'd52d35411ef8e619dd9764dbdcff7068','1798293000','[["namespace","prod","","",""]]');
INSERT INTO `nacre_change` VALUES ('50','0','49','28178734789784148bf084bb19633582',X'af666b1bc48112ea58b1ff101831fd58','1798293001','[["review","policy prod","","",""]]');
INSERT INTO `nacre_change` VALUES ('51','0','50','28178734789784148bf084bb19633582',X'863cdb4d78cd7dae2cb0724cbc2e9cf0','1798293001','[["review","last","","",""],["review","content 1","","",""],["review","request 1","","",""]]');
INSERT INTO `nacre_change` VALUES ('52','0','51','28178734789784148bf084bb19633582',X'5787990aa2f3775af9031e983145aa31','1798293001','[["review","request 1","","",""]]');
INSERT INTO `nacre_change` VALUES ('53','0','52','28178734789784148bf084bb19633582',X'ff37ed3a6c0a88ae7faaf5066fb2d868','1798293002','[["config","prod","DEFAULT_GROUP","published",""]]');
INSERT INTO `nacre_change` VALUES ('54','0','53','28178734789784148bf084bb19633582',X'3d0d6cb22360207e407b8e0cb5395319','1798293002','[["review","request 1","","",""]]');
INSERT INTO `nacre_change` VALUES ('55','0','54','28178734789784148bf084bb19633582',X'96196c8568f41d45677afaa004c5f5fd','1798293002','[["review","last","","",""],["review","content 2","","",""],["review","request 2","","",""]]');
INSERT INTO `nacre_change` VALUES ('56','0','55','28178734789784148bf084bb19633582',X'f2700194946443ee97071bc49b534515','1798293002','[["review","request 2","","",""]]');
INSERT INTO `nacre_change` VALUES ('57','0','56','28178734789784148bf084bb19633582',X'18fc9a063fcac90651b00cc15b5675b8','1798293003','[["review","last","","",""],["review","content 3","","",""],["review","request 3","","",""]]');
INSERT INTO `nacre_change` VALUES ('58','0','57','28178734789784148bf084bb19633582',X'bf76070198f8840fbaaa85f9c0074d90','1798293003','[["review","request 3","","",""]]');
INSERT INTO `nacre_change` VALUES ('59','0','58','28178734789784148bf084bb19633582',X'59a61a3468ef9e868c8f153833f9ee9e','1798293003','[["review","last","","",""],["review","content 4","","",""],["review","request 4","","",""]]');
INSERT INTO `nacre_change` VALUES ('60','0','59','28178734789784148bf084bb19633582',X'f2e903152528af7c638392249972854a','1798293003','[["review","request 4","","",""]]');
INSERT INTO `nacre_change` VALUES ('61','0','60','28178734789784148bf084bb19633582',X'f7ff258a7e762d0aafc1382946aa25e5','1798293003','[["review","last","","",""],["review","content 5","","",""],["review","request 5","","",""]]');
INSERT INTO `nacre_change` VALUES ('62','0','61','28178734789784148bf084bb19633582',X'98ef2a76a949424f9e83712ace3c579b','1798293003','[["review","request 5","","",""]]');
INSERT INTO `nacre_change` VALUES ('63','0','62','28178734789784148bf084bb19633582',X'a613574aa02c17ef0db0ea59cdc39291','1798293003','[["review","request 5","","",""]]');
INSERT INTO `nacre_change` VALUES ('64','0','63','28178734789784148bf084bb19633582',X'fbd656592a93957bc634633852736471','1798293004','[["config","prod","DEFAULT_GROUP","emergency",""]]');
INSERT INTO `nacre_change` VALUES ('65','0','64','28178734789784148bf084bb19633582',X'c7e645102362319435d3060f32604129','1798293004','[["notify","target/hook","","",""]]');
INSERT INTO `nacre_change` VALUES ('66','0','65','28178734789784148bf084bb19633582',X'188fbe004c4e12db97aa3e9970b94483','1798293004','[["notify","delivery/hook/01a2b29d-a001-7c2d-a024-7f4626ef649f","","",""]]');
INSERT INTO `nacre_change` VALUES ('67','0','66','28178734789784148bf084bb19633582',X'55e55c37db22ce887334d01250b0998a','1798293004','[["notify","delivery/hook/01a2b29d-a001-7c2d-a024-7f4626ef649f","","",""]]');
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
INSERT INTO `nacre_draft` VALUES (X'9b54a44ae7be046a75b614650ffc1d06','anna','app.yml','shop','public','1798292999850','1798292999850','7','97ad8d3beb05e0e48d80f8fff2fdf48c','22','bda1fb53455d5b5687baf4321df75af1a13012517bf9035ea1c88e42c8d8fecc','yaml','','','','KxAnRN3Ov8iQfvIfoTMCm69kX2PPcx6DvsSywWBsa6NljiZK06yViVbnjyrD2LHmJTY','team-draft','nacre:J-9-V_DybnFxeD9stgSmVaz4tBs8IQMi');
CREATE TABLE `nacre_lock` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(512) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_lock` VALUES (X'8a6cead4385ed4394247b71692fb729b','migration','{"token":1798292973609,"owner":"job-1","user":"nacos","ip":"127.0.0.1","sinceMs":1798292973609,"leaseMs":1800000}');
INSERT INTO `nacre_lock` VALUES (X'e3b0c44298fc1c149afbf4c8996fb924','','{"token":1798292973609}');
CREATE TABLE `nacre_notify` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(512) NOT NULL,
  `body` mediumblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_notify` VALUES (X'40e4a1c25acb6f2b4aa9cfee06713a09','delivery/hook/01a2b29d-a001-7c2d-a024-7f4626ef649f','{"message":{"type":"test","atMs":1798293004289,"items":[{"user":"nacos"}]},"status":"delivered","attempts":1,"lastMs":1798293004330,"tookMs":33,"code":200}');
INSERT INTO `nacre_notify` VALUES (X'8c873fe2095b8817705091945294eb8f','target/hook','{"kind":"webhook","events":["node.down"],"namespaces":["prod"],"staleMs":300000,"language":"zh","host":"http://127.0.0.1:44359","signed":true,"secrets":"YlMrVnFRY281bFZpWm5mNCtmeUtFN2IvdWF3OG5hQ1BmSmZZUFBjaVdGSWNpMFV1QWFINGhycjJNVEpRd1o0MUpieDVXZnZadks5R25Va08yVjZMd0ZzRUM3Sis4dWdxZ1I5SUhPcU5uT2YxZEFYcHNkc1lZTEIydnhNQVhhb0h0UWUvMi9ZaExMZWZvQ05sNjNlWkdlOEdBQVRaRjBsT0VxWGM5UQ==","secretKey":"nacre:J-9-V_DybnH5cjXLuvldYZ1HSNsqL4NI","createdMs":1798293004228,"modifiedMs":1798293004228}');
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
INSERT INTO `nacre_registry` VALUES (X'5e2c173aa4dfa18b6a818332fea4cbb9',X'34a4cd82d0c9d7fbe47140f9b7a056c4','override','public','shop','db','192.0.2.10:3306:DEFAULT','{"Key":{"Namespace":"public","Group":"shop","Name":"db"},"Of":{"IP":"192.0.2.10","Port":3306,"Cluster":"DEFAULT"},"Enabled":null,"Weight":7,"Metadata":null,"Drain":{"FromMs":0,"UntilMs":0,"OfflineMs":0},"User":"nacos","IP":"127.0.0.1","AtMs":1798292973348}');
INSERT INTO `nacre_registry` VALUES (X'a6f9085f61f8618e5921cd9c507dc860',X'34a4cd82d0c9d7fbe47140f9b7a056c4','service','public','shop','db','','{"Key":{"Namespace":"public","Group":"shop","Name":"db"},"Ephemeral":false,"ProtectThreshold":0.5,"Metadata":[{"Key":"team","Value":"data"}],"Selector":{"Type":"","Expression":""},"User":"nacos","IP":"127.0.0.1","CreatedMs":1798292973178,"ModifiedMs":1798292973178}');
INSERT INTO `nacre_registry` VALUES (X'd1fd457a45e3ad96a0ece794050997d4',X'34a4cd82d0c9d7fbe47140f9b7a056c4','instance','public','shop','db','192.0.2.10:3306','{"Key":{"Namespace":"public","Group":"shop","Name":"db"},"Instance":{"IP":"192.0.2.10","Cluster":"DEFAULT","Metadata":[{"Key":"zone","Value":"a"}],"ID":"","Weight":2,"Port":3306,"IDForm":2,"Healthy":true,"Enabled":true,"Ephemeral":false},"User":"nacos","IP":"127.0.0.1","CreatedMs":1798292972928,"ModifiedMs":1798292972928}');
CREATE TABLE `nacre_review` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(255) NOT NULL,
  `body` longblob NOT NULL,
  `content` longblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_review` VALUES (X'3547cb112ac4489af2310c0626cdba6f','last','{"last":5}','');
INSERT INTO `nacre_review` VALUES (X'4ad111d34ba2b228ef5ab3bd5f456b83','policy prod','{"policy":{"user":"nacos","atMs":1798293001118}}','');
INSERT INTO `nacre_review` VALUES (X'5c4d07d51cc27f5f1eef4bd79e2e2db8','content 5','{"content":{"size":219,"digest":"a27bd5bdd70be7552a87ccde26151a92d473ba2219986ea08818afdc8944bcf4","key":"nacre:J-9-V_DybnHIC6kJRuHqMvAgM85ZSCHa"}}','bcqcrn/V9XeyQ6Lc8bulFtQKu8g2RYOAnx3rDRsoih/rlcAMWTkvAt78hsf8oB6mx/aarVtIM+VEDQif0OBAm06EbSlL5eQv3KYqCxDNf7ObM8/Ft8OyMH2O2F/HW5FXQ5sW+2YNp1F9E7uscQui3YW/wlblJoYeAp/+h0CwvIJcviR6MKdGvYYqRZkGYoSPCXAqxcQ/x/B+IiqjbsZcSEpR5AE');
INSERT INTO `nacre_review` VALUES (X'6602268483bd7c7f95dcd1d1a3467612','request 3','{"request":{"id":3,"namespace":"prod","title":"approved","author":"anna","authorIp":"127.0.0.1","createdMs":1798293002956,"status":"approved","items":[{"group":"DEFAULT_GROUP","dataId":"approved","md5":"bc2db80661635d6b0812d64b9438c742","size":19}],"reviewer":"bob","reviewedMs":1798293003167,"comments":[{"user":"bob","atMs":1798293003167,"text":"fine"}]}}','');
INSERT INTO `nacre_review` VALUES (X'6e9f43813f86baf1879f96ba064cd3b3','request 4','{"request":{"id":4,"namespace":"prod","title":"rejected","author":"anna","authorIp":"127.0.0.1","createdMs":1798293003312,"status":"rejected","items":[{"group":"DEFAULT_GROUP","dataId":"rejected","md5":"5c15a04a5a34804a38c43f9240eef6a9","size":19}],"reviewer":"bob","reviewedMs":1798293003460,"closedBy":"bob","closedMs":1798293003460,"reason":"no"}}','');
INSERT INTO `nacre_review` VALUES (X'9597d898814f165b7ed6118722c24271','content 2','{"content":{"size":212,"digest":"5d06490cb4cedc8adeeb0d7b8bfc4e1d832663c76e4836c11c3345217516375b","key":"nacre:J-9-V_DybnFWKiQ1TFdY6vnxR6hAmmyN"}}','wgQu0N8HafLv4FHnIs+LkEHvJoFv1JXE8sjanHCWFhgnE3oiZP0IADRkLUz3e+ohJ2FW6/bWPqxycBny7Sl35yccVFHSXsWaK4l5Uc77Pzh8ky4uWILMJ2PeoW9y7ZpOMjZo1HC4jiYLKhuv3SQGtBJKNeT29aJbziZFj/c0kVfL6AD58ikTfArAgydOlDBPyWc70M+wXGiT8UpiYXbP');
INSERT INTO `nacre_review` VALUES (X'ad1b9de910513527b407147d7a055690','request 1','{"request":{"id":1,"namespace":"prod","title":"published","author":"anna","authorIp":"127.0.0.1","createdMs":1798293001322,"status":"published","items":[{"group":"DEFAULT_GROUP","dataId":"published","md5":"2b886ac05ad7351d070721e2acb8c8b2","size":20}],"reviewer":"bob","reviewedMs":1798293001820,"closedBy":"bob","closedMs":1798293002388,"set":"my4h80yv-dd23d9daf07e","comments":[{"user":"bob","atMs":1798293001820,"text":"fine"}]}}','');
INSERT INTO `nacre_review` VALUES (X'b910ce7ef3d90e013867bae074fcccae','content 3','{"content":{"size":218,"digest":"4fd2f832bcf36606c090a3b881b1d6412ab954df2cc3412bc15d543754ce761d","key":"nacre:J-9-V_DybnHnI3H051XI4zozja25qb6D"}}','nja+HDTAp1KrcaTjLEr4nRYl1HcUBfpigqWWZXT9awd5o6McW1fDvMGlf+uqY+pIm+Oa9GXS66DYFnDQA7UarRWyJfIIsRncMKIZlUjO5wPhEniOvNuQlcui24xOtE2VOjlvzCgpyk1SUf4Mrx9PFeGV9lnsZCoTZ7WDkA8jHirVMHZrV0c7qsXhhhUngPlzIuuQoPtDyqthl156j4OHMPghYA');
INSERT INTO `nacre_review` VALUES (X'cabb866ab5c902410cac8f414d84700d','content 4','{"content":{"size":218,"digest":"053a2c4639a153f019cadadf4c7df8bdd89823069cba532d334034d064cb168f","key":"nacre:J-9-V_DybnGQjZuko4BMVOFX1oZzalu8"}}','MCcaTb/tA6yvp6tA4nvEjSfJOR5ORFZiUs3f+4pNsOpgQAiGEcLVNwmgOGuEgfNID9iWUuUXpUeRec5GPk/h/btSKrrtOaxT8UiUSOicRgsiVgQviMVxUj+pSrqH5VbLXaU5pHCsC4HNmR2ACY+HMRaxWhbYWXhAcFNkS9RV43VGfOcg7zXHonC/uoosRThCWVUTtR4Jv4nmrtTT0iJymCQTZA');
INSERT INTO `nacre_review` VALUES (X'd1988cd3019824f075f61677e1a6f54b','content 1','{"content":{"size":219,"digest":"5a7e53ea342341f29c72a041bca98ac049ee04fd1666644ce637fbdc9347cb01","key":"nacre:J-9-V_DybnGjpd-0c_qv_QgEDrwW69ok"}}','ckdzKdDoyhh7oMuKvP21ECAvTnEAn4Nbmxscd6kC5J6KWatWpmUl2IjvZtbGbqhkOolCyltNSobYB3a4MNUTFbuAskLcDOAw9Evw8h1L8ukgGwIo7k2dqxpIZO7t95esQEAbQuI8WxUSrLeWOfp5so/u0CWz8q8G+CGVsp3KfMXTBM/FN++6OYQBuOSiyJ1w79/RKbumoniV3mtQcxrTCc7iSnk');
INSERT INTO `nacre_review` VALUES (X'dd56ba6cbd56451c7a7346def88b8fa8','request 5','{"request":{"id":5,"namespace":"prod","title":"scheduled","author":"anna","authorIp":"127.0.0.1","createdMs":1798293003597,"status":"scheduled","items":[{"group":"DEFAULT_GROUP","dataId":"scheduled","md5":"13537e615ce1614e36ba79f823b7d7b9","size":20}],"publishMs":1798897801311,"reviewer":"bob","reviewedMs":1798293003797,"comments":[{"user":"bob","atMs":1798293003797,"text":"fine"}]}}','');
INSERT INTO `nacre_review` VALUES (X'ff14e14c208d414590558c2e333a73da','request 2','{"request":{"id":2,"namespace":"prod","title":"open","author":"anna","authorIp":"127.0.0.1","createdMs":1798293002637,"status":"open","items":[{"group":"DEFAULT_GROUP","dataId":"open","md5":"1f27ebcda2e8c165716936e5b086a360","size":15}],"comments":[{"user":"bob","atMs":1798293002787,"text":"why?","item":1}]}}','');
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
INSERT INTO `nacre_revision` VALUES ('1','67','public','5be8615f0be310a6ba2360902c25ea40','1','1','1');
CREATE TABLE `nacre_root_key` (
  `id` varchar(64) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_root_key` VALUES ('27ef7e57f0f26e71','{"master":"adcca936","wrapped":"zCdg5DYm1JRL9XUGB8MyBDfaDEy+2T/r3oa+dlLFzHeqsGttsyrl1emEAScdxjloULLs6dJcVA+qxFBW","createdMs":1798292960408,"history":1}');
CREATE TABLE `nacre_rule` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(512) NOT NULL,
  `body` mediumblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_rule` VALUES (X'87afb3f7f383fcdedb67dfaf2838115c','ports','{"desc":"Valid ports","namespaces":["public"],"group":"*","dataId":"app*.yml","schema":"{\\"properties\\":{\\"port\\":{\\"maximum\\":65535}}}","enforced":true,"version":1,"user":"nacos","ip":"127.0.0.1","modifiedMs":1798292999994}');
CREATE TABLE `nacre_schema` (
  `id` bigint(20) unsigned NOT NULL AUTO_INCREMENT,
  `version_id` bigint(20) NOT NULL,
  `is_applied` tinyint(1) NOT NULL,
  `tstamp` datetime DEFAULT current_timestamp(),
  PRIMARY KEY (`id`)
) ENGINE=InnoDB AUTO_INCREMENT=16 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_schema` VALUES ('1','0','1','2026-12-26 13:49:13');
INSERT INTO `nacre_schema` VALUES ('2','1','1','2026-12-26 13:49:14');
INSERT INTO `nacre_schema` VALUES ('3','2','1','2026-12-26 13:49:14');
INSERT INTO `nacre_schema` VALUES ('4','3','1','2026-12-26 13:49:15');
INSERT INTO `nacre_schema` VALUES ('5','4','1','2026-12-26 13:49:15');
INSERT INTO `nacre_schema` VALUES ('6','5','1','2026-12-26 13:49:16');
INSERT INTO `nacre_schema` VALUES ('7','6','1','2026-12-26 13:49:17');
INSERT INTO `nacre_schema` VALUES ('8','7','1','2026-12-26 13:49:17');
INSERT INTO `nacre_schema` VALUES ('9','8','1','2026-12-26 13:49:17');
INSERT INTO `nacre_schema` VALUES ('10','9','1','2026-12-26 13:49:17');
INSERT INTO `nacre_schema` VALUES ('11','10','1','2026-12-26 13:49:17');
INSERT INTO `nacre_schema` VALUES ('12','11','1','2026-12-26 13:49:17');
INSERT INTO `nacre_schema` VALUES ('13','12','1','2026-12-26 13:49:18');
INSERT INTO `nacre_schema` VALUES ('14','13','1','2026-12-26 13:49:18');
INSERT INTO `nacre_schema` VALUES ('15','14','1','2026-12-26 13:49:18');
CREATE TABLE `nacre_secret` (
  `name` varchar(64) NOT NULL,
  `value` varbinary(64) NOT NULL,
  PRIMARY KEY (`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_secret` VALUES ('tokens',X'710a9d6ce9b3eccf33d22ecaea5ce458db963d9a20eb3cc8655a89f2c0679758');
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
INSERT INTO `nacre_session` VALUES ('087cd255992922246b13ff524095a398453f2fe0b8ddebc13eeb1a26ff8ac84a','carla','127.0.0.1','Go-http-client/1.1','1798292992858','1798336192858');
INSERT INTO `nacre_session` VALUES ('50c991912995a716d45cda4e22ab1ddfec93fd779e430da224fe2af7b731f16b','anna','127.0.0.1','Go-http-client/1.1','1798292999621','1798336199621');
INSERT INTO `nacre_session` VALUES ('a642e7fdecca378c83d26cc3f005c30e8e5c19f2f484444d61d8b9baec70b692','nacos','127.0.0.1','Go-http-client/1.1','1798292996797','1798336196797');
CREATE TABLE `nacre_token` (
  `id` varchar(50) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_token` VALUES ('ndbtqjs3qn','{"hash":"f0ffcdba9c9077b8a5eaadfafe02c9188f6e1f982dad8cdb732ca9c74bb7a484","owner":"anna","ownerMs":1798292975638,"name":"ci","access":"read","namespaces":["dev"],"createdBy":"nacos","createdMs":1798292989923,"expiresMs":1829828989915}');
CREATE TABLE `nacre_two_factor` (
  `username` varchar(50) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`username`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_two_factor` VALUES ('*','{"secret":"","step":0,"enabledMs":1798292997102,"required":"admins"}');
INSERT INTO `nacre_two_factor` VALUES ('carla','{"secret":"IBSq6SF7ufNorSBsBkmGZ+tguBKIAdU+8y9+BgcBzsctFMV85r+ZPMafTt9OAD7q1XffbQ2S1Gp53qBa","key":"nacre:J-9-V_DybnF8S6L5AbS6DHvdFJpEOaNc","step":59943099,"recovery":["b25dab56e78c53fcc3fe21c7b3a552ae2e1bc5c3621f534672e8959c550e7afb","8473c99798661a48b795d01f950b1225259654e03f1e89ccadbb607a671b502b","1350e74638ee08c82508a2b1a0b3752840278e1e31a00c732c0f8f6ae7fc59d3","942d8099d31f5fe99d437ffb4913e0244d76ea83b6cfe6d32cb49ffc0e6156e1","734639308a588c9b4aa3fe7ca3281b430652a8ecc2173d3e64924ee287b95c89","1e7380d122ceb329ec74b44c508df18ba7b7c1bc3db45b90b659eef427ad39f5","fe39d72d9bd70f645479b58c5e34a54439e8046be1989526e6dc51970ab54109","a12a1798fdb063fc7d26f7ae77ab327ba23809fbeb461c33f809c0381da82b3e","8d1677a400f36688036ea96b9ae17672478ab93628dc11dee9f247b3f5941739","579d716af22034ffdd1ac59bbe4cfee46903febfe14c2905801e6b5972c0463b"],"enabledMs":1798292994699}');
CREATE TABLE `nacre_user` (
  `username` varchar(50) NOT NULL,
  `gmt_create` bigint(20) NOT NULL,
  `gmt_modified` bigint(20) NOT NULL,
  PRIMARY KEY (`username`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_user` VALUES ('anna','1798292975638','1798292975801');
INSERT INTO `nacre_user` VALUES ('bob','1798292979139','1798292979661');
INSERT INTO `nacre_user` VALUES ('carla','1798292984009','1798292984466');
INSERT INTO `nacre_user` VALUES ('nacos','1798292963963','1798292963963');
INSERT INTO `nacre_user` VALUES ('reader','1798292972435','1798292972553');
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
) ENGINE=InnoDB AUTO_INCREMENT=3 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `tenant_info` VALUES ('1','1','dev','Development','For trying things','nacos','1798292966625','1798292966625');
INSERT INTO `tenant_info` VALUES ('2','1','prod','Production','','nacos','1798293000788','1798293000788');
CREATE TABLE `users` (
  `username` varchar(50) NOT NULL,
  `password` varchar(500) NOT NULL,
  `enabled` tinyint(1) NOT NULL,
  PRIMARY KEY (`username`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `users` VALUES ('anna','$2a$10$mTEFCtR9mdn.rkBucVkDvedIB7Zvxv9c1B3n/5fysvZmKAbvFTMEm','1');
INSERT INTO `users` VALUES ('bob','$2a$10$JQOVeNZxB5fyYIpN8MjvHeMHp.1.cA9QtBaJ6/BgeQxq1kdz9DQU6','1');
INSERT INTO `users` VALUES ('carla','$2a$10$RSi97R1gKgQ53EYdMbTbMeApk51gKyd7bZODZzbCRk1209SbK0C5u','1');
INSERT INTO `users` VALUES ('nacos','$2a$10$mUvzchYWDNOHraLo7bOt/.9N0ncJC.Ewfe3TqV2OtSmTP9uSaWjpS','1');
INSERT INTO `users` VALUES ('reader','$2a$10$p7CuvDdSkAi6xTB50eSgHuGWqTfFMbKq325ofrOPqCOnCY/3lOnZG','1');
