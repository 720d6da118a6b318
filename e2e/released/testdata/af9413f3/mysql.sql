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
) ENGINE=InnoDB AUTO_INCREMENT=24 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `config_info` VALUES ('1','app.yml','shop','xH8k0g6VNqt3AuhJCw1eLQMNzjZKplR2Oui0tdmOHH2W6x8N91hXZpMlsFlrg+nHdEr22sb6rJtQ','97ad8d3beb05e0e48d80f8fff2fdf48c','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','shop','public','Shop',NULL,NULL,'yaml',NULL,'nacre:C84rrQb5uxYshxVGtdLz7-6AHpm5HMP3','7','team-a');
INSERT INTO `config_info` VALUES ('2','crlf.properties','shop','T/tl6UQ0BrcfE6nXMGSct5mMr853dY6VNyCkv5rJsM2LKaMzI9kRXSvHdwCsPt6lTqv6','685b792b3a65198d6a06ae2a352e9e74','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','','public',NULL,NULL,NULL,'properties',NULL,'nacre:C84rrQb5uxbL4OVY0KEyLR8-Mw4A0Sje','8',NULL);
INSERT INTO `config_info` VALUES ('3','cipher-aes-db.yaml','shop','X/GPS2svnOpvBpgpHwoouwJZ6rhIjXlpGy9FIoHbFgFDeeh0GDgVt7p4aGy0Hg2gbpLp6cNrfKzKbN/rJKQGsaViU1jknh9WxvvBeU+60PPIJrKq32TuOFjJk+g','0be629c0c28d20a412979ae3a09e540e','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','','public',NULL,NULL,NULL,'yaml',NULL,'nacre:C84rrQb5uxaipkey6EwSMUIgv7Dj3O9TOTA0MGNhMTlkMTU3MTE2ZTNjMDRmOGI1NTMxOTdmNmY=','9',NULL);
INSERT INTO `config_info` VALUES ('4','canary.txt','shop','ZJm5zLsN4eNWdUgI7+DIeLzcLLljgheOsFjXIMTbywbBiro','d4c818cf19d117a3b05ce0fdb633fb04','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','','public',NULL,NULL,NULL,'text',NULL,'nacre:C84rrQb5uxYMPKccp4A6NyhQmIEqsSW9','10',NULL);
INSERT INTO `config_info` VALUES ('5','v1.properties','shop','yqeeIBJBaYBRH+PXM7gjtCqJi4ARaN1T+J4H5aJDEA','3872c9ae3f427af0be0ead09d07ae2cf','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','','public',NULL,'u','e','properties','s','nacre:C84rrQb5uxZEIGbVsGDpudyatX5Pj2c8','15',NULL);
INSERT INTO `config_info` VALUES ('7','odd.name.xml','DEFAULT_GROUP','/9PjdD8EywVPkVsad4yNC+28vRu4Quy6DVGH3yR160c','f019ee9a03978aff9f9b78d0ddf3edb7','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','','dev',NULL,NULL,NULL,'text',NULL,'nacre:C84rrQb5uxaVfx6AoKOJ6O-ozQYC_VBc','18',NULL);
INSERT INTO `config_info` VALUES ('8','changed','set','8q/5vGbB8pQYQ91jkAe9EjW1jAKvPVfAwcohIl1wAg6n73HuE7I','df8a69d7c8c99faf6fd1317d383de069','2026-12-31 08:07:42','2026-12-31 08:07:42','anna','127.0.0.1','','public',NULL,NULL,NULL,'text',NULL,'nacre:C84rrQb5uxaDAgIywFbA24EWoO558K18','47','team-b');
INSERT INTO `config_info` VALUES ('9','added','set','U8Ryt3v2cV0Hefg7XgD27xJapXsSUyzSutDi4In5Ug','22af645d1859cb5ca6da0c484f1f37ea','2026-12-31 08:07:42','2026-12-31 08:07:42','anna','127.0.0.1','','public',NULL,NULL,NULL,'text',NULL,'nacre:C84rrQb5uxaACNfhAL-HsMT4sahPsmhe','48',NULL);
INSERT INTO `config_info` VALUES ('10','published','DEFAULT_GROUP','oAJ+P5dEa6zYbjVXxWkc2HxU0A/7iuOBYxT/iY8MYu34EFYlF99hek53NJn8OG9h','2b886ac05ad7351d070721e2acb8c8b2','2026-12-31 08:07:42','2026-12-31 08:07:42','anna','127.0.0.1','','prod',NULL,NULL,NULL,'text',NULL,'nacre:C84rrQb5uxYYf1o_m6BNf3C_UACNq-zi','54',NULL);
INSERT INTO `config_info` VALUES ('11','emergency','DEFAULT_GROUP','w5qI8wI2z4UhGSPUfRGvJpiEIh0tlHBpUl7THa9sOaJHbBUKHNGA6Iqa3t0','a09b71c9b2429a16931d2f7609c60231','2026-12-31 08:07:42','2026-12-31 08:07:42','nacos','127.0.0.1','','prod',NULL,NULL,NULL,'text',NULL,'nacre:C84rrQb5uxbwEf62dgTgxHGpNMlGqTOc','64',NULL);
INSERT INTO `config_info` VALUES ('12','691e0021-9d10-563b-b9e4-f5ff4b91cc91-1.0.0-mcp-server.json','mcp-server','xi0clKSYGeLDNhMuVXh1CiMRB4AkiGcu/VR2TXuhb6zd1iOK9SonIgJLo9YFlLuZcMSluhNnxjecq9sDnFeDmmxlWwsK4mO3BHOECXybM+QqXEIJg0/NEsQ2djyd5kCOKf3d3B3PKcKFzVfXk2twT3ENb5QuMARGbjXtVuTPYJRJbLqw4jHe9YqU4h2hi7gPGzIHMvvw2EBwbv0IULxTS3iX4NApvnXqo68TqceGy3vbq+hdwM+binSBAeT4eY6s7cbfL9iroBWY3xa1Wb6xDjA3CYOAX6Rl0skphuAzkwqJJJf5FjZdCfODWMQtW+dpWf/Nay5zNcZS251nO3q3k1lRurIPZHVeWzKRqPkNh4pOOrpXZki7DQSBtPBSA7zRl5YArDRqm052RUxwwWSd7HOZiZ+5DNye4uT2J68/ilXUg8PkSgWcjQktIN6HRWGTxTXdoAEyjBkzNydDYlLJwS/l38Zu1kbaHS19U8Rp+af41y/AOLn9Jg6RjKgB1t5iJ9FFeqWey9+mRoENdFihktvbWnrUZxLfUcJ/INwmOfrtvVZsn0Vii2n+Yuc3PViyMqWYNj+dqpFVtDsGzc6TGwBKpr72IJmLLVx29Ly8Sx8a1kI6I2aA4ue8hJbR9H6aKnAc3aFCcG1nWymTwsalSYRaAVsawpl1iyREhPIcZz5Vz6m3tQKMgCKxh7dqbHtgoPKk6tgz1KOgJg5X13jaho9fRNH8HnwlvOqvdA5toyFTfsa6c56Gjchh7R0RK5w','043035c8a6f1ca369d1761721d059293','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','com.example/weather','public',NULL,NULL,NULL,'json',NULL,'nacre:C84rrQb5uxaeTS8n_aZxG4ZqrfvH1slv','72',NULL);
INSERT INTO `config_info` VALUES ('13','691e0021-9d10-563b-b9e4-f5ff4b91cc91-mcp-versions.json','mcp-server-versions','1viMgvXlqG33wvkJkeG1H5e1Typ2cZ9Qrk3HHjhggrTbVf6Gk/ggBkWD0NBN2x0NgFlPFEutmgQcU7zjF9SeQDIdqt31POzW3xvHHg38grtp7Ez0+SJ213I/MnhXF3qr86zEDcf4gT9JdCLUZX7kMnSdwNpMLzA8a255LZhA+ANuMGu2F70PO3y9TjPy7UBKAzdDL1fm7D571u9a4BKf4GJ1+WmiGqhPObSIR6BNt9988heAdoHWr4J9gFkfh8W2whr1CISA0F07VY6udYAZNrNKyJDmsLhcCb+o3xjqmmZcFeuplqeP4wsJrGkNaOl2IHrD5hJvoNSfzwTTSorC6fc4RvdJRL3yczaVMKcEjU6uu4FTBIm7PQzi+bxizpSpVfCdGjLSRy7OpYtfROhu62Ef7ARuGen/9m+gzZJOwGIWxKGXEiVpadQqLtUF6oskq2WRmsyYYn87p08ShCrMhWHHUthHeB5XZe8jJHE9Ywgt/TFD8JbmdLmoMnZC/Zj1NzOfmpWAxOqlXpCHjEqcEsHyHX3ebW1oL2s','d0c51b38ff89fa67ab72b5fb165868ad','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','com.example/weather','public',NULL,NULL,NULL,'json',NULL,'nacre:C84rrQb5uxZW_zTuZfxM167Z6hV6X9qE','73',NULL);
INSERT INTO `config_info` VALUES ('14','promoted.txt','DEFAULT_GROUP','MoGXIM/CfZvPJmx1sbjr6+u7c4pYzmxfsbrt7BUwQKd1','632a2406bbcbcd553eec45ac14b40a0a','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','','public',NULL,NULL,NULL,'text',NULL,'nacre:C84rrQb5uxZ7kQ0eKNtDqwYROfbvtPsu','79',NULL);
INSERT INTO `config_info` VALUES ('15','paused.txt','DEFAULT_GROUP','glycRRicJnSOyEYjznRXuD6ALNUpqxNW4vKwWehpfaUzLQ','2f44417567bc123bd7c60de8c2a2b444','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','','public',NULL,NULL,NULL,'text',NULL,'nacre:C84rrQb5uxYdcdknEAUJeM56fa1hWLg5','80',NULL);
INSERT INTO `config_info` VALUES ('16','pay.yml','DEFAULT_GROUP','vTIFENvLgTNuEeXNBPRtUlw07w90x1JZ8iAZaFlmxua0ejZLOZKelxR7CVyvnQM','5988ac585c13e71eef15e6768c74cac2','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','','first',NULL,NULL,NULL,'yaml',NULL,'nacre:C84rrQb5uxaAKSbH8oqzdg5dDTWBNiNv','92',NULL);
INSERT INTO `config_info` VALUES ('17','pay.yml','DEFAULT_GROUP','ic0LQo+271MTF4E+WYEil5Ux0gqav/QruwJvZaHVQpKRkZaOIhML/mSPuPCcbFc','03fd7caf77f6df0a289b7400d5acfd72','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','','second',NULL,NULL,NULL,'yaml',NULL,'nacre:C84rrQb5uxZH1Jvhy8fgbpgw-CJr8_bX','94',NULL);
INSERT INTO `config_info` VALUES ('18','orders.yml','DEFAULT_GROUP','i6dSeGMrqVg9KyiCV/pXYIHh8Cae0bycRy9mcvCn0iFl2XaZ','a22ec7c48a7b9579694d855ff78277ad','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','','public',NULL,NULL,NULL,'yaml',NULL,'nacre:C84rrQb5uxbbJ7h13rOvaR99Ui4eHtlX','99',NULL);
INSERT INTO `config_info` VALUES ('19','search.yml','DEFAULT_GROUP','gGQWYY4raoF7TGV6pnoMA51nElrmtF/JD7Swq/8W9ccGopE9','a22ec7c48a7b9579694d855ff78277ad','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','','public',NULL,NULL,NULL,'yaml',NULL,'nacre:C84rrQb5uxZz4SEPwXk5n_Nup_jRgqhW','100',NULL);
INSERT INTO `config_info` VALUES ('20','messages.yml','DEFAULT_GROUP','DoZTr/oo3fIsbB0gxZdzdByqvzEXwkr7uJkZQRMODQXzk7Unj+pBMkPFz5eYpR4N+A','487d6251063be331c92730a040ed9253','2026-12-31 08:07:43','2026-12-31 08:08:24','nacos','127.0.0.1','','public',NULL,NULL,NULL,'yaml',NULL,'nacre:C84rrQb5uxa4agXEMdKadoC7QDmRth5V','115',NULL);
INSERT INTO `config_info` VALUES ('21','own.yml','DEFAULT_GROUP','Q2HsEkojXFfcT+30+3jKl9heb7FzQt7N6N8q364FTjd3','e0ccdaf42c593022e15b18cc0e96d201','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','','target',NULL,NULL,NULL,'yaml',NULL,'nacre:C84rrQb5uxYq8MgxEl7NeH7Ckmxne6GO','105',NULL);
INSERT INTO `config_info` VALUES ('22','baseline.yml','DEFAULT_GROUP','j5nFu42gobg9wnO5UImlphKDHxZZqMqNN+uGU4pGYXzO','e0ccdaf42c593022e15b18cc0e96d201','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','','source',NULL,NULL,NULL,'yaml',NULL,'nacre:C84rrQb5uxazdRY4Y8jf56xP3OmGe3pA','106',NULL);
INSERT INTO `config_info` VALUES ('23','later.yml','DEFAULT_GROUP','b2iJQQS3gxmzr/bc2deTTOqGkgwTmEK+J7B9MDIKH0dA','e0ccdaf42c593022e15b18cc0e96d201','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','','source',NULL,NULL,NULL,'yaml',NULL,'nacre:C84rrQb5uxYBcCNYWxfPFX1XPBFSJYLJ','107',NULL);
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
) ENGINE=InnoDB AUTO_INCREMENT=9 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `config_info_gray` VALUES ('1','canary.txt','shop','gZrxt/L2MS5W42Ql9Q/iCbLntYK+NBumpq/AwJaM5zg99sQ1','36658f1b061d51d8e950c9c0e82dd8d1','nacos','127.0.0.1','2026-12-31 08:07:35.729','2026-12-31 08:07:35.729','','public','beta','{"type":"beta","version":"1.0.0","expr":"192.0.2.7","priority":2147483647}','nacre:C84rrQb5uxYMPKccp4A6NyhQmIEqsSW9','11');
INSERT INTO `config_info_gray` VALUES ('2','canary.txt','shop','gZrxt/L2MS5W42Ql9Q/iCbLntYK+NBumpq/AwJaM5zg99sQ1','36658f1b061d51d8e950c9c0e82dd8d1','nacos','127.0.0.1','2026-12-31 08:07:35.756','2026-12-31 08:07:35.756','','public','tag_blue','{"type":"tag","version":"1.0.0","expr":"blue","priority":2147483646}','nacre:C84rrQb5uxYMPKccp4A6NyhQmIEqsSW9','12');
INSERT INTO `config_info_gray` VALUES ('3','canary.txt','shop','gZrxt/L2MS5W42Ql9Q/iCbLntYK+NBumpq/AwJaM5zg99sQ1','36658f1b061d51d8e950c9c0e82dd8d1','nacos','127.0.0.1','2026-12-31 08:07:35.779','2026-12-31 08:07:35.779','','public','tagv2_region_hz','{"type":"tagv2","version":"1.0.0","expr":"region=hz","priority":2147483645}','nacre:C84rrQb5uxYMPKccp4A6NyhQmIEqsSW9','13');
INSERT INTO `config_info_gray` VALUES ('4','canary.txt','shop','gZrxt/L2MS5W42Ql9Q/iCbLntYK+NBumpq/AwJaM5zg99sQ1','36658f1b061d51d8e950c9c0e82dd8d1','nacos','127.0.0.1','2026-12-31 08:07:35.791','2026-12-31 08:07:35.791','','public','percent','{"type":"nacre-percent","version":"1.0.0","expr":"20","priority":2147483644}','nacre:C84rrQb5uxYMPKccp4A6NyhQmIEqsSW9','14');
INSERT INTO `config_info_gray` VALUES ('6','paused.txt','DEFAULT_GROUP','tiHWEnHuP/zC49ptABMOCj93yVv4gvY9s4l8M6o6QDWF','632a2406bbcbcd553eec45ac14b40a0a','nacos','127.0.0.1','2026-12-31 08:07:43.410','2026-12-31 08:07:43.410','','public','percent','{"type":"nacre-percent","version":"1.0.0","expr":"49","priority":2147483644}','nacre:C84rrQb5uxYdcdknEAUJeM56fa1hWLg5','81');
INSERT INTO `config_info_gray` VALUES ('8','search.yml','DEFAULT_GROUP','1LU1Z5sNQmBWpRU8G6DLxcVIOgiIU67ia4M9cZUaYozWuBm15cFJz7lsb23bceQw','630a0812c1ad77b1456adecc08eaa74f','nacos','127.0.0.1','2026-12-31 08:07:44.099','2026-12-31 08:07:44.099','','public','percent','{"type":"nacre-percent","version":"1.0.0","expr":"41","priority":2147483644}','nacre:C84rrQb5uxZz4SEPwXk5n_Nup_jRgqhW','109');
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
INSERT INTO `group_capacity` VALUES ('1','shop','50','0','100000','0','0','0','2026-12-31 08:07:35','2026-12-31 08:07:35');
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
) ENGINE=InnoDB AUTO_INCREMENT=42 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `his_config_info` VALUES ('0','1','app.yml','shop','shop','aP1SlBGyV4AWX6HGh5Ju+L6AJXI4rJH6pIeDAeLol1NdLTI0x+/oAMwmaYVBvypF9POsYFsW9Gf3','e1be9411494614522dbbc8e7b7a30c0e','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxYshxVGtdLz7-6AHpm5HMP3','formal','','{"type":"yaml","config_tags":"eu,web","src_user":"nacos","c_desc":"Shop","owner":"team-a","comment":"next port"}','5');
INSERT INTO `his_config_info` VALUES ('1','2','app.yml','shop','shop','aP1SlBGyV4AWX6HGh5Ju+L6AJXI4rJH6pIeDAeLol1NdLTI0x+/oAMwmaYVBvypF9POsYFsW9Gf3','e1be9411494614522dbbc8e7b7a30c0e','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','U','public','nacre:C84rrQb5uxYshxVGtdLz7-6AHpm5HMP3','formal','','{"type":"yaml","config_tags":"eu,web","src_user":"nacos","c_desc":"Shop","owner":"team-a","was":5,"comment":"next port"}','6');
INSERT INTO `his_config_info` VALUES ('1','3','app.yml','shop','shop','obUxTryCqqkHHQKsqycUkkbtqqcik47duGjvo0OiCIqq52dk3KXnkeFRdKyiRorCPBbpK4AEXvsf','9aa9ba60c763c50d1f0f0ce1079e2a17','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','U','public','nacre:C84rrQb5uxYshxVGtdLz7-6AHpm5HMP3','formal','','{"type":"yaml","config_tags":"eu,web","src_user":"nacos","c_desc":"Shop","owner":"team-a","was":6,"comment":"next port"}','7');
INSERT INTO `his_config_info` VALUES ('0','4','crlf.properties','shop','','T/tl6UQ0BrcfE6nXMGSct5mMr853dY6VNyCkv5rJsM2LKaMzI9kRXSvHdwCsPt6lTqv6','685b792b3a65198d6a06ae2a352e9e74','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxbL4OVY0KEyLR8-Mw4A0Sje','formal','','{"type":"properties","src_user":"nacos"}','8');
INSERT INTO `his_config_info` VALUES ('0','5','cipher-aes-db.yaml','shop','','X/GPS2svnOpvBpgpHwoouwJZ6rhIjXlpGy9FIoHbFgFDeeh0GDgVt7p4aGy0Hg2gbpLp6cNrfKzKbN/rJKQGsaViU1jknh9WxvvBeU+60PPIJrKq32TuOFjJk+g','0be629c0c28d20a412979ae3a09e540e','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxaipkey6EwSMUIgv7Dj3O9TOTA0MGNhMTlkMTU3MTE2ZTNjMDRmOGI1NTMxOTdmNmY=','formal','','{"type":"yaml","src_user":"nacos"}','9');
INSERT INTO `his_config_info` VALUES ('0','6','canary.txt','shop','','ZJm5zLsN4eNWdUgI7+DIeLzcLLljgheOsFjXIMTbywbBiro','d4c818cf19d117a3b05ce0fdb633fb04','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxYMPKccp4A6NyhQmIEqsSW9','formal','','{"type":"text","src_user":"nacos"}','10');
INSERT INTO `his_config_info` VALUES ('0','7','canary.txt','shop','','gZrxt/L2MS5W42Ql9Q/iCbLntYK+NBumpq/AwJaM5zg99sQ1','36658f1b061d51d8e950c9c0e82dd8d1','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxYMPKccp4A6NyhQmIEqsSW9','gray','beta','{"gray_name":"beta","src_user":"nacos","gray_rule":"{\\"type\\":\\"beta\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"192.0.2.7\\",\\"priority\\":2147483647}"}','11');
INSERT INTO `his_config_info` VALUES ('0','8','canary.txt','shop','','gZrxt/L2MS5W42Ql9Q/iCbLntYK+NBumpq/AwJaM5zg99sQ1','36658f1b061d51d8e950c9c0e82dd8d1','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxYMPKccp4A6NyhQmIEqsSW9','gray','tag_blue','{"gray_name":"tag_blue","src_user":"nacos","gray_rule":"{\\"type\\":\\"tag\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"blue\\",\\"priority\\":2147483646}"}','12');
INSERT INTO `his_config_info` VALUES ('0','9','canary.txt','shop','','gZrxt/L2MS5W42Ql9Q/iCbLntYK+NBumpq/AwJaM5zg99sQ1','36658f1b061d51d8e950c9c0e82dd8d1','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxYMPKccp4A6NyhQmIEqsSW9','gray','tagv2_region_hz','{"gray_name":"tagv2_region_hz","src_user":"nacos","gray_rule":"{\\"type\\":\\"tagv2\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"region=hz\\",\\"priority\\":2147483645}"}','13');
INSERT INTO `his_config_info` VALUES ('0','10','canary.txt','shop','','gZrxt/L2MS5W42Ql9Q/iCbLntYK+NBumpq/AwJaM5zg99sQ1','36658f1b061d51d8e950c9c0e82dd8d1','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxYMPKccp4A6NyhQmIEqsSW9','gray','percent','{"gray_name":"percent","src_user":"nacos","gray_rule":"{\\"type\\":\\"nacre-percent\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"20\\",\\"priority\\":2147483644}"}','14');
INSERT INTO `his_config_info` VALUES ('0','11','v1.properties','shop','','yqeeIBJBaYBRH+PXM7gjtCqJi4ARaN1T+J4H5aJDEA','3872c9ae3f427af0be0ead09d07ae2cf','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxZEIGbVsGDpudyatX5Pj2c8','formal','','{"type":"properties","config_tags":"old","effect":"e","src_user":"nacos","c_use":"u","c_schema":"s"}','15');
INSERT INTO `his_config_info` VALUES ('0','12','gone.json','shop','','xft+WcVDAibY3o5P/xUVUgZf8cKX5bhqKfNq42Pe','99914b932bd37a50b983c5e7c90ae93b','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxYTRxv1vb218iWYTLjeJNRb','formal','','{"type":"json","src_user":"nacos"}','16');
INSERT INTO `his_config_info` VALUES ('6','13','gone.json','shop','','xft+WcVDAibY3o5P/xUVUgZf8cKX5bhqKfNq42Pe','99914b932bd37a50b983c5e7c90ae93b','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','D','public','nacre:C84rrQb5uxYTRxv1vb218iWYTLjeJNRb','formal','','{"type":"json","src_user":"nacos","was":16}','17');
INSERT INTO `his_config_info` VALUES ('0','14','odd.name.xml','DEFAULT_GROUP','','/9PjdD8EywVPkVsad4yNC+28vRu4Quy6DVGH3yR160c','f019ee9a03978aff9f9b78d0ddf3edb7','2026-12-31 08:07:35','2026-12-31 08:07:35','nacos','127.0.0.1','I','dev','nacre:C84rrQb5uxaVfx6AoKOJ6O-ozQYC_VBc','formal','','{"type":"text","src_user":"nacos"}','18');
INSERT INTO `his_config_info` VALUES ('0','15','changed','set','','QvrheHpu+g2HtVAehwRWf0lnMAH5vJt0RoX8D7iMd8s95zPogzDW6lTn','784b0051f1712eb624a84d6ee937db7e','2026-12-31 08:07:42','2026-12-31 08:07:42','anna','127.0.0.1','I','public','nacre:C84rrQb5uxaDAgIywFbA24EWoO558K18','formal','','{"type":"text","src_user":"anna"}','46');
INSERT INTO `his_config_info` VALUES ('8','16','changed','set','','QvrheHpu+g2HtVAehwRWf0lnMAH5vJt0RoX8D7iMd8s95zPogzDW6lTn','784b0051f1712eb624a84d6ee937db7e','2026-12-31 08:07:42','2026-12-31 08:07:42','anna','127.0.0.1','U','public','nacre:C84rrQb5uxaDAgIywFbA24EWoO558K18','formal','','{"type":"text","src_user":"anna","was":46,"comment":"together","set":"myba71lc-b35de53eead0"}','47');
INSERT INTO `his_config_info` VALUES ('0','17','added','set','','U8Ryt3v2cV0Hefg7XgD27xJapXsSUyzSutDi4In5Ug','22af645d1859cb5ca6da0c484f1f37ea','2026-12-31 08:07:42','2026-12-31 08:07:42','anna','127.0.0.1','I','public','nacre:C84rrQb5uxaACNfhAL-HsMT4sahPsmhe','formal','','{"type":"text","src_user":"anna","comment":"together","set":"myba71lc-b35de53eead0"}','48');
INSERT INTO `his_config_info` VALUES ('0','18','published','DEFAULT_GROUP','','oAJ+P5dEa6zYbjVXxWkc2HxU0A/7iuOBYxT/iY8MYu34EFYlF99hek53NJn8OG9h','2b886ac05ad7351d070721e2acb8c8b2','2026-12-31 08:07:42','2026-12-31 08:07:42','anna','127.0.0.1','I','prod','nacre:C84rrQb5uxYYf1o_m6BNf3C_UACNq-zi','formal','','{"type":"text","src_user":"anna","comment":"published","set":"myba71tj-4f25a5bcf288","request":1}','54');
INSERT INTO `his_config_info` VALUES ('0','19','emergency','DEFAULT_GROUP','','w5qI8wI2z4UhGSPUfRGvJpiEIh0tlHBpUl7THa9sOaJHbBUKHNGA6Iqa3t0','a09b71c9b2429a16931d2f7609c60231','2026-12-31 08:07:42','2026-12-31 08:07:42','nacos','127.0.0.1','I','prod','nacre:C84rrQb5uxbwEf62dgTgxHGpNMlGqTOc','formal','','{"type":"text","src_user":"nacos","comment":"outage","emergency":true}','64');
INSERT INTO `his_config_info` VALUES ('0','20','691e0021-9d10-563b-b9e4-f5ff4b91cc91-1.0.0-mcp-server.json','mcp-server','com.example/weather','xi0clKSYGeLDNhMuVXh1CiMRB4AkiGcu/VR2TXuhb6zd1iOK9SonIgJLo9YFlLuZcMSluhNnxjecq9sDnFeDmmxlWwsK4mO3BHOECXybM+QqXEIJg0/NEsQ2djyd5kCOKf3d3B3PKcKFzVfXk2twT3ENb5QuMARGbjXtVuTPYJRJbLqw4jHe9YqU4h2hi7gPGzIHMvvw2EBwbv0IULxTS3iX4NApvnXqo68TqceGy3vbq+hdwM+binSBAeT4eY6s7cbfL9iroBWY3xa1Wb6xDjA3CYOAX6Rl0skphuAzkwqJJJf5FjZdCfODWMQtW+dpWf/Nay5zNcZS251nO3q3k1lRurIPZHVeWzKRqPkNh4pOOrpXZki7DQSBtPBSA7zRl5YArDRqm052RUxwwWSd7HOZiZ+5DNye4uT2J68/ilXUg8PkSgWcjQktIN6HRWGTxTXdoAEyjBkzNydDYlLJwS/l38Zu1kbaHS19U8Rp+af41y/AOLn9Jg6RjKgB1t5iJ9FFeqWey9+mRoENdFihktvbWnrUZxLfUcJ/INwmOfrtvVZsn0Vii2n+Yuc3PViyMqWYNj+dqpFVtDsGzc6TGwBKpr72IJmLLVx29Ly8Sx8a1kI6I2aA4ue8hJbR9H6aKnAc3aFCcG1nWymTwsalSYRaAVsawpl1iyREhPIcZz5Vz6m3tQKMgCKxh7dqbHtgoPKk6tgz1KOgJg5X13jaho9fRNH8HnwlvOqvdA5toyFTfsa6c56Gjchh7R0RK5w','043035c8a6f1ca369d1761721d059293','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxaeTS8n_aZxG4ZqrfvH1slv','formal','','{"type":"json","config_tags":"nacos.internal.config=mcp","src_user":"nacos","set":"myba729i-d50a783ff26b"}','72');
INSERT INTO `his_config_info` VALUES ('0','21','691e0021-9d10-563b-b9e4-f5ff4b91cc91-mcp-versions.json','mcp-server-versions','com.example/weather','1viMgvXlqG33wvkJkeG1H5e1Typ2cZ9Qrk3HHjhggrTbVf6Gk/ggBkWD0NBN2x0NgFlPFEutmgQcU7zjF9SeQDIdqt31POzW3xvHHg38grtp7Ez0+SJ213I/MnhXF3qr86zEDcf4gT9JdCLUZX7kMnSdwNpMLzA8a255LZhA+ANuMGu2F70PO3y9TjPy7UBKAzdDL1fm7D571u9a4BKf4GJ1+WmiGqhPObSIR6BNt9988heAdoHWr4J9gFkfh8W2whr1CISA0F07VY6udYAZNrNKyJDmsLhcCb+o3xjqmmZcFeuplqeP4wsJrGkNaOl2IHrD5hJvoNSfzwTTSorC6fc4RvdJRL3yczaVMKcEjU6uu4FTBIm7PQzi+bxizpSpVfCdGjLSRy7OpYtfROhu62Ef7ARuGen/9m+gzZJOwGIWxKGXEiVpadQqLtUF6oskq2WRmsyYYn87p08ShCrMhWHHUthHeB5XZe8jJHE9Ywgt/TFD8JbmdLmoMnZC/Zj1NzOfmpWAxOqlXpCHjEqcEsHyHX3ebW1oL2s','d0c51b38ff89fa67ab72b5fb165868ad','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxZW_zTuZfxM167Z6hV6X9qE','formal','','{"type":"json","config_tags":"nacos.internal.config=mcp,mcpServerName=com.example/weather","src_user":"nacos","set":"myba729i-d50a783ff26b"}','73');
INSERT INTO `his_config_info` VALUES ('0','22','promoted.txt','DEFAULT_GROUP','','DaChSXnsucXtFbd+qwyCBxxgURaEGP117X/JPV+eLeW7MA','2f44417567bc123bd7c60de8c2a2b444','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxZ7kQ0eKNtDqwYROfbvtPsu','formal','','{"type":"text","src_user":"nacos"}','77');
INSERT INTO `his_config_info` VALUES ('0','23','promoted.txt','DEFAULT_GROUP','','MoGXIM/CfZvPJmx1sbjr6+u7c4pYzmxfsbrt7BUwQKd1','632a2406bbcbcd553eec45ac14b40a0a','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxZ7kQ0eKNtDqwYROfbvtPsu','gray','percent','{"gray_name":"percent","src_user":"nacos","gray_rule":"{\\"type\\":\\"nacre-percent\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"49\\",\\"priority\\":2147483644}"}','78');
INSERT INTO `his_config_info` VALUES ('14','24','promoted.txt','DEFAULT_GROUP','','DaChSXnsucXtFbd+qwyCBxxgURaEGP117X/JPV+eLeW7MA','2f44417567bc123bd7c60de8c2a2b444','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','U','public','nacre:C84rrQb5uxZ7kQ0eKNtDqwYROfbvtPsu','formal','','{"type":"text","src_user":"nacos","was":77,"kind":"promote","from":78}','79');
INSERT INTO `his_config_info` VALUES ('5','25','promoted.txt','DEFAULT_GROUP','','MoGXIM/CfZvPJmx1sbjr6+u7c4pYzmxfsbrt7BUwQKd1','632a2406bbcbcd553eec45ac14b40a0a','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','D','public','nacre:C84rrQb5uxZ7kQ0eKNtDqwYROfbvtPsu','gray','percent','{"gray_name":"percent","src_user":"nacos","gray_rule":"{\\"type\\":\\"nacre-percent\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"49\\",\\"priority\\":2147483644}","was":78,"kind":"promote","from":78}','79');
INSERT INTO `his_config_info` VALUES ('0','26','paused.txt','DEFAULT_GROUP','','glycRRicJnSOyEYjznRXuD6ALNUpqxNW4vKwWehpfaUzLQ','2f44417567bc123bd7c60de8c2a2b444','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxYdcdknEAUJeM56fa1hWLg5','formal','','{"type":"text","src_user":"nacos"}','80');
INSERT INTO `his_config_info` VALUES ('0','27','paused.txt','DEFAULT_GROUP','','tiHWEnHuP/zC49ptABMOCj93yVv4gvY9s4l8M6o6QDWF','632a2406bbcbcd553eec45ac14b40a0a','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxYdcdknEAUJeM56fa1hWLg5','gray','percent','{"gray_name":"percent","src_user":"nacos","gray_rule":"{\\"type\\":\\"nacre-percent\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"49\\",\\"priority\\":2147483644}"}','81');
INSERT INTO `his_config_info` VALUES ('0','28','pay.yml','DEFAULT_GROUP','','30CU/XhN4jMfQ0PuNzLOWH/ljDfAKufy7X0VQgUdYIR/aLpwN/e6XVmM1WrEs4c','4473a6e41345b1eeaba456bf22e5c1ab','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','first','nacre:C84rrQb5uxaAKSbH8oqzdg5dDTWBNiNv','formal','','{"type":"yaml","src_user":"nacos"}','88');
INSERT INTO `his_config_info` VALUES ('0','29','pay.yml','DEFAULT_GROUP','','4ODAEPvi3F8Si+o6AD2Q8Q1NEzc8dnku9d879gJY0jqtRYcI+rPRS79B7qJTh28','4473a6e41345b1eeaba456bf22e5c1ab','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','second','nacre:C84rrQb5uxZH1Jvhy8fgbpgw-CJr8_bX','formal','','{"type":"yaml","src_user":"nacos"}','90');
INSERT INTO `his_config_info` VALUES ('16','30','pay.yml','DEFAULT_GROUP','','30CU/XhN4jMfQ0PuNzLOWH/ljDfAKufy7X0VQgUdYIR/aLpwN/e6XVmM1WrEs4c','4473a6e41345b1eeaba456bf22e5c1ab','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','U','first','nacre:C84rrQb5uxaAKSbH8oqzdg5dDTWBNiNv','formal','','{"type":"yaml","src_user":"nacos","was":88}','92');
INSERT INTO `his_config_info` VALUES ('17','31','pay.yml','DEFAULT_GROUP','','4ODAEPvi3F8Si+o6AD2Q8Q1NEzc8dnku9d879gJY0jqtRYcI+rPRS79B7qJTh28','4473a6e41345b1eeaba456bf22e5c1ab','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','U','second','nacre:C84rrQb5uxZH1Jvhy8fgbpgw-CJr8_bX','formal','','{"type":"yaml","src_user":"nacos","was":90,"comment":"Promoted: retries","set":"myba72or-e74075ec11bd","origin":{"namespace":"first","group":"DEFAULT_GROUP","dataId":"pay.yml","revision":92,"change":30}}','94');
INSERT INTO `his_config_info` VALUES ('0','32','orders.yml','DEFAULT_GROUP','','i6dSeGMrqVg9KyiCV/pXYIHh8Cae0bycRy9mcvCn0iFl2XaZ','a22ec7c48a7b9579694d855ff78277ad','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxbbJ7h13rOvaR99Ui4eHtlX','formal','','{"type":"yaml","src_user":"nacos"}','99');
INSERT INTO `his_config_info` VALUES ('0','33','search.yml','DEFAULT_GROUP','','gGQWYY4raoF7TGV6pnoMA51nElrmtF/JD7Swq/8W9ccGopE9','a22ec7c48a7b9579694d855ff78277ad','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxZz4SEPwXk5n_Nup_jRgqhW','formal','','{"type":"yaml","src_user":"nacos"}','100');
INSERT INTO `his_config_info` VALUES ('0','34','messages.yml','DEFAULT_GROUP','','fJMkVR21JSL9hu5GJYfVGyDUnTWdd/t3Zs8D60f49eZdwciZ','a22ec7c48a7b9579694d855ff78277ad','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxa4agXEMdKadoC7QDmRth5V','formal','','{"type":"yaml","src_user":"nacos"}','101');
INSERT INTO `his_config_info` VALUES ('0','35','own.yml','DEFAULT_GROUP','','Q2HsEkojXFfcT+30+3jKl9heb7FzQt7N6N8q364FTjd3','e0ccdaf42c593022e15b18cc0e96d201','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','target','nacre:C84rrQb5uxYq8MgxEl7NeH7Ckmxne6GO','formal','','{"type":"yaml","src_user":"nacos"}','105');
INSERT INTO `his_config_info` VALUES ('0','36','baseline.yml','DEFAULT_GROUP','','j5nFu42gobg9wnO5UImlphKDHxZZqMqNN+uGU4pGYXzO','e0ccdaf42c593022e15b18cc0e96d201','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','source','nacre:C84rrQb5uxazdRY4Y8jf56xP3OmGe3pA','formal','','{"type":"yaml","src_user":"nacos","kind":"import"}','106');
INSERT INTO `his_config_info` VALUES ('0','37','later.yml','DEFAULT_GROUP','','b2iJQQS3gxmzr/bc2deTTOqGkgwTmEK+J7B9MDIKH0dA','e0ccdaf42c593022e15b18cc0e96d201','2026-12-31 08:07:43','2026-12-31 08:07:43','nacos','127.0.0.1','I','source','nacre:C84rrQb5uxYBcCNYWxfPFX1XPBFSJYLJ','formal','','{"type":"yaml","src_user":"nacos","kind":"import","from":106}','107');
INSERT INTO `his_config_info` VALUES ('0','38','orders.yml','DEFAULT_GROUP','','V5lzO6OILOyOvM7301farvIWsjV+WsSm4UrlNsAV8P4e+E+o22rQ2CFkJ+2Odqgd','dfb6b4ca93a688c40160116a57ff6e29','2026-12-31 08:07:44','2026-12-31 08:07:44','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxbbJ7h13rOvaR99Ui4eHtlX','gray','percent','{"gray_name":"percent","src_user":"nacos","gray_rule":"{\\"type\\":\\"nacre-percent\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"20\\",\\"priority\\":2147483644}"}','108');
INSERT INTO `his_config_info` VALUES ('0','39','search.yml','DEFAULT_GROUP','','1LU1Z5sNQmBWpRU8G6DLxcVIOgiIU67ia4M9cZUaYozWuBm15cFJz7lsb23bceQw','630a0812c1ad77b1456adecc08eaa74f','2026-12-31 08:07:44','2026-12-31 08:07:44','nacos','127.0.0.1','I','public','nacre:C84rrQb5uxZz4SEPwXk5n_Nup_jRgqhW','gray','percent','{"gray_name":"percent","src_user":"nacos","gray_rule":"{\\"type\\":\\"nacre-percent\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"41\\",\\"priority\\":2147483644}"}','109');
INSERT INTO `his_config_info` VALUES ('7','40','orders.yml','DEFAULT_GROUP','','V5lzO6OILOyOvM7301farvIWsjV+WsSm4UrlNsAV8P4e+E+o22rQ2CFkJ+2Odqgd','dfb6b4ca93a688c40160116a57ff6e29','2026-12-31 08:08:24','2026-12-31 08:08:24','','','D','public','nacre:C84rrQb5uxbbJ7h13rOvaR99Ui4eHtlX','gray','percent','{"gray_name":"percent","src_user":"nacos","gray_rule":"{\\"type\\":\\"nacre-percent\\",\\"version\\":\\"1.0.0\\",\\"expr\\":\\"20\\",\\"priority\\":2147483644}","was":108,"comment":"Rolled back: 2 of 2 canary clients failed, 0 of 2 others. orders: More 5xx responses. Canary: responses 2800, 5xx 1400, 4xx 0, mean 10.0 ms. Others: responses 2800, 5xx 0, 4xx 0, mean 10.0 ms. Failed: 127.0.10.2:35575 (orders), 127.0.10.1:34815 (orders). The rollback removed 1 key. Spring can keep a removed key\'s value until you set one, or restart the canary\'s clients."}','113');
INSERT INTO `his_config_info` VALUES ('20','41','messages.yml','DEFAULT_GROUP','','fJMkVR21JSL9hu5GJYfVGyDUnTWdd/t3Zs8D60f49eZdwciZ','a22ec7c48a7b9579694d855ff78277ad','2026-12-31 08:08:24','2026-12-31 08:08:24','nacos','127.0.0.1','U','public','nacre:C84rrQb5uxa4agXEMdKadoC7QDmRth5V','formal','','{"type":"yaml","src_user":"nacos","was":101}','115');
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
INSERT INTO `nacre_change` VALUES ('1','0','0','fbd335f7591645277a4d8116f3a080dc',X'df3b829332e112e9b87aa85e761e5f7d','1798704454','[["rootkey","0bce2bad06f9bb16","","",""]]');
INSERT INTO `nacre_change` VALUES ('2','0','1','fbd335f7591645277a4d8116f3a080dc',X'e27a771ad4230daa7fb6449e59166a1e','1798704454','[["rootkey","0bce2bad06f9bb16","","",""]]');
INSERT INTO `nacre_change` VALUES ('3','0','2','fbd335f7591645277a4d8116f3a080dc',X'bda23bc391d34b1541bbac0de30435f3','1798704455','[["user","nacos","","",""]]');
INSERT INTO `nacre_change` VALUES ('4','0','3','fbd335f7591645277a4d8116f3a080dc',X'2bbf8290471fedaa2cc284ffd554eb95','1798704455','[["namespace","dev","","",""]]');
INSERT INTO `nacre_change` VALUES ('5','0','4','fbd335f7591645277a4d8116f3a080dc',X'3f6ac1d4ae01f84acea1980b73a89620','1798704455','[["config","public","shop","app.yml",""]]');
INSERT INTO `nacre_change` VALUES ('6','0','5','fbd335f7591645277a4d8116f3a080dc',X'6d9862779a6be30aba023d34fd32bed5','1798704455','[["config","public","shop","app.yml",""]]');
INSERT INTO `nacre_change` VALUES ('7','0','6','fbd335f7591645277a4d8116f3a080dc',X'359c014bd952c7948c9007a44e03c269','1798704455','[["config","public","shop","app.yml",""]]');
INSERT INTO `nacre_change` VALUES ('8','0','7','fbd335f7591645277a4d8116f3a080dc',X'439e1678a5924857bcf8740a110846da','1798704455','[["config","public","shop","crlf.properties",""]]');
INSERT INTO `nacre_change` VALUES ('9','0','8','fbd335f7591645277a4d8116f3a080dc',X'eea9a989d8cdd3c4232edd23ff1e99ba','1798704455','[["config","public","shop","cipher-aes-db.yaml",""]]');
INSERT INTO `nacre_change` VALUES ('10','0','9','fbd335f7591645277a4d8116f3a080dc',X'45b38589776d45a9e5cb506123905b95','1798704455','[["config","public","shop","canary.txt",""]]');
INSERT INTO `nacre_change` VALUES ('11','0','10','fbd335f7591645277a4d8116f3a080dc',X'c931589abbe9d2863da843691279e15c','1798704455','[["gray","public","shop","canary.txt","beta"],["rollout","55eab82ed1a158b18fa2f66c4b118482","","",""]]');
INSERT INTO `nacre_change` VALUES ('12','0','11','fbd335f7591645277a4d8116f3a080dc',X'fdb809f06410de7f196c151401fb9e2e','1798704455','[["gray","public","shop","canary.txt","tag_blue"],["rollout","531214f5bd253d074f22a3c3d594502a","","",""]]');
INSERT INTO `nacre_change` VALUES ('13','0','12','fbd335f7591645277a4d8116f3a080dc',X'239d96e3246b35b346e8a0a80df6265f','1798704455','[["gray","public","shop","canary.txt","tagv2_region_hz"],["rollout","e0a05dd28c234feb56c95a7f90407a7f","","",""]]');
INSERT INTO `nacre_change` VALUES ('14','0','13','fbd335f7591645277a4d8116f3a080dc',X'd5f93b38ea924a0bf07a6aa436b09e00','1798704455','[["gray","public","shop","canary.txt","percent"],["rollout","fae0ae342ec12a4ce2f010b679611912","","",""]]');
INSERT INTO `nacre_change` VALUES ('15','0','14','fbd335f7591645277a4d8116f3a080dc',X'335fee08069f422a00fe9cb6b9f2d34a','1798704455','[["config","public","shop","v1.properties",""]]');
INSERT INTO `nacre_change` VALUES ('16','0','15','fbd335f7591645277a4d8116f3a080dc',X'e5bcc6390cd9c2b0ebe5c5e0d480051a','1798704455','[["config","public","shop","gone.json",""]]');
INSERT INTO `nacre_change` VALUES ('17','0','16','fbd335f7591645277a4d8116f3a080dc',X'6af64c97679c4bbe98ce329f0f2f2081','1798704455','[["config","public","shop","gone.json",""]]');
INSERT INTO `nacre_change` VALUES ('18','0','17','fbd335f7591645277a4d8116f3a080dc',X'2fd7d4bb2df4c23d99b87eb1f04b768b','1798704455','[["config","dev","DEFAULT_GROUP","odd.name.xml",""]]');
INSERT INTO `nacre_change` VALUES ('19','0','18','fbd335f7591645277a4d8116f3a080dc',X'5794bb8182dc29a9f52e853c539ecf77','1798704455','[["quota","","shop","",""]]');
INSERT INTO `nacre_change` VALUES ('20','0','19','fbd335f7591645277a4d8116f3a080dc',X'8f459e4f5c427e66ccca08c4c3184e91','1798704456','[["user","reader","","",""]]');
INSERT INTO `nacre_change` VALUES ('21','0','20','fbd335f7591645277a4d8116f3a080dc',X'612762c87dc65fcaf5e31ad1e3b2ed5b','1798704456','[["user","reader","","",""]]');
INSERT INTO `nacre_change` VALUES ('22','0','21','fbd335f7591645277a4d8116f3a080dc',X'48622192521a6fec7c33c5982fe2948c','1798704456','[["permission","reader","dev:*:*","r",""]]');
INSERT INTO `nacre_change` VALUES ('23','0','22','fbd335f7591645277a4d8116f3a080dc',X'ac122e86812ad288c42fa3f32915f574','1798704456','[["instance","public","shop","db","192.0.2.10:3306"]]');
INSERT INTO `nacre_change` VALUES ('24','0','23','fbd335f7591645277a4d8116f3a080dc',X'8d1e6c8a1cbab692bc4d40b8da3652de','1798704456','[["service","public","shop","db",""]]');
INSERT INTO `nacre_change` VALUES ('25','0','24','fbd335f7591645277a4d8116f3a080dc',X'b100e9b5e015dd35a9ad6da8090050a2','1798704456','[["override","public","shop","db","192.0.2.10:3306:DEFAULT"]]');
INSERT INTO `nacre_change` VALUES ('26','0','25','fbd335f7591645277a4d8116f3a080dc',X'1088a6364f47ed8b057a669b8bbd31ad','1798704456','[["lock","","","",""],["lock","migration","","",""]]');
INSERT INTO `nacre_change` VALUES ('27','0','26','fbd335f7591645277a4d8116f3a080dc',X'135186fd6131b0bc3ef8f1c89780d9b9','1798704456','[["user","anna","","",""]]');
INSERT INTO `nacre_change` VALUES ('28','0','27','fbd335f7591645277a4d8116f3a080dc',X'f417bc16bbaecb26ac45d512dfc3b226','1798704456','[["user","anna","","",""]]');
INSERT INTO `nacre_change` VALUES ('29','0','28','fbd335f7591645277a4d8116f3a080dc',X'10860da9dd293eeda82d87426b929a08','1798704457','[["permission","anna","*:*:*","rw",""]]');
INSERT INTO `nacre_change` VALUES ('30','0','29','fbd335f7591645277a4d8116f3a080dc',X'263cde32dce1ae76a551370d06342899','1798704457','[["user","bob","","",""]]');
INSERT INTO `nacre_change` VALUES ('31','0','30','fbd335f7591645277a4d8116f3a080dc',X'4c7ac3dc5483dc480a4dd5520744eaab','1798704457','[["user","bob","","",""]]');
INSERT INTO `nacre_change` VALUES ('32','0','31','fbd335f7591645277a4d8116f3a080dc',X'aaea5ae0d993299130d21b701cc6416b','1798704457','[["permission","bob","*:*:*","rw",""]]');
INSERT INTO `nacre_change` VALUES ('33','0','32','fbd335f7591645277a4d8116f3a080dc',X'4798b5749a8438c90d4f1c4e1258e4d2','1798704458','[["user","carla","","",""]]');
INSERT INTO `nacre_change` VALUES ('34','0','33','fbd335f7591645277a4d8116f3a080dc',X'85dde7f3e7d2463880ffd58a7c0ac530','1798704458','[["user","carla","","",""]]');
INSERT INTO `nacre_change` VALUES ('35','0','34','fbd335f7591645277a4d8116f3a080dc',X'5af6347e564dedbaacdc02061d5355ae','1798704458','[["permission","carla","*:*:*","v",""]]');
INSERT INTO `nacre_change` VALUES ('36','0','35','fbd335f7591645277a4d8116f3a080dc',X'4050990af26f18fe5e9cccd84ef46c94','1798704459','[["apiToken","aiuirmyfdu","","",""]]');
INSERT INTO `nacre_change` VALUES ('37','0','36','fbd335f7591645277a4d8116f3a080dc',X'1e11df5683f58fde60a8f9656cb1087f','1798704459','[["apiToken","pacta6k6ta","","",""]]');
INSERT INTO `nacre_change` VALUES ('38','0','37','fbd335f7591645277a4d8116f3a080dc',X'078d496b59e1e715eb28fb3860d70cd3','1798704459','[["apiToken","pacta6k6ta","","",""]]');
INSERT INTO `nacre_change` VALUES ('39','0','38','fbd335f7591645277a4d8116f3a080dc',X'5fec031b409071d378e43cc3f7a7fc3d','1798704459','[["session","637c87d59d65229b464d752ef9faca81bfa4e2898fc3a9923b4c2a056826ccd9","","",""]]');
INSERT INTO `nacre_change` VALUES ('40','0','39','fbd335f7591645277a4d8116f3a080dc',X'40b4508096139537f896fbd16acd63e2','1798704460','[["twoFactor","carla","","",""]]');
INSERT INTO `nacre_change` VALUES ('41','0','40','fbd335f7591645277a4d8116f3a080dc',X'1f3f1c1c438720ea2041200be7c2f03b','1798704461','[["session","a14e8b239e067bc4d34ee1266f97aa4e4d97c4d7422ced3d97897768eb1340d4","","",""]]');
INSERT INTO `nacre_change` VALUES ('42','0','41','fbd335f7591645277a4d8116f3a080dc',X'9c26b9516855cbedf9d0667b3df79f20','1798704461','[["twoFactor","*","","",""]]');
INSERT INTO `nacre_change` VALUES ('43','0','42','fbd335f7591645277a4d8116f3a080dc',X'77c3fbdb67cbff746b13e7f1f413b259','1798704462','[["session","e99f18bc5045f5828959ea02e2b1aabb04579dd1e954a856f588c4b67218b942","","",""]]');
INSERT INTO `nacre_change` VALUES ('44','0','43','fbd335f7591645277a4d8116f3a080dc',X'8a1b69993eda55ce34b8fac466760b05','1798704462','[["draft","anna","public","shop","app.yml"]]');
INSERT INTO `nacre_change` VALUES ('45','0','44','fbd335f7591645277a4d8116f3a080dc',X'14ec62a0d002acee9303266665b46958','1798704462','[["rule","ports","","",""]]');
INSERT INTO `nacre_change` VALUES ('46','0','45','fbd335f7591645277a4d8116f3a080dc',X'c1ef4e31c0a17915082238e2f30e0b7d','1798704462','[["config","public","set","changed",""]]');
INSERT INTO `nacre_change` VALUES ('48','0','46','fbd335f7591645277a4d8116f3a080dc',X'a93508512e361fbbd965af887a457a9d','1798704462','[["config","public","set","changed",""],["config","public","set","added",""]]');
INSERT INTO `nacre_change` VALUES ('49','0','48','fbd335f7591645277a4d8116f3a080dc',X'1a75be9486d444df29a588f0bedb47f1','1798704462','[["namespace","prod","","",""]]');
INSERT INTO `nacre_change` VALUES ('50','0','49','fbd335f7591645277a4d8116f3a080dc',X'8b66431c1332e51980b2784e590ad179','1798704462','[["review","policy prod","","",""]]');
INSERT INTO `nacre_change` VALUES ('51','0','50','fbd335f7591645277a4d8116f3a080dc',X'649db9f406e07780da26d406ebd5d37d','1798704462','[["review","last","","",""],["review","content 1","","",""],["review","step","","",""],["review","request 1","","",""]]');
INSERT INTO `nacre_change` VALUES ('52','0','51','fbd335f7591645277a4d8116f3a080dc',X'9aa72baf6e67c11c756cad72e01d4cdc','1798704462','[["review","step","","",""],["review","request 1","","",""]]');
INSERT INTO `nacre_change` VALUES ('53','0','52','fbd335f7591645277a4d8116f3a080dc',X'c538bf721145df22c26b3be3ead7dbfc','1798704462','[["timeline","head","","",""],["timeline","minute/1798704420000","","",""],["timeline","subject/561167c9fd4d4c08583ca96577466fe8","","",""]]');
INSERT INTO `nacre_change` VALUES ('54','0','53','fbd335f7591645277a4d8116f3a080dc',X'49eafc8d85d43edfc3514623f310ec42','1798704462','[["config","prod","DEFAULT_GROUP","published",""],["review","step","","",""],["review","request 1","","",""]]');
INSERT INTO `nacre_change` VALUES ('55','0','54','fbd335f7591645277a4d8116f3a080dc',X'7ab99f10b87562f1707efa47b0648059','1798704462','[["review","last","","",""],["review","content 2","","",""],["review","step","","",""],["review","request 2","","",""]]');
INSERT INTO `nacre_change` VALUES ('56','0','55','fbd335f7591645277a4d8116f3a080dc',X'437cde9c34f6155dac3f8c8907c96578','1798704462','[["review","step","","",""],["review","request 2","","",""]]');
INSERT INTO `nacre_change` VALUES ('57','0','56','fbd335f7591645277a4d8116f3a080dc',X'f2c98fff7854f3cf6cc4e70d65cdf63c','1798704462','[["review","last","","",""],["review","content 3","","",""],["review","step","","",""],["review","request 3","","",""]]');
INSERT INTO `nacre_change` VALUES ('58','0','57','fbd335f7591645277a4d8116f3a080dc',X'03579021c543c032d3d6174dbf8546c3','1798704462','[["review","step","","",""],["review","request 3","","",""]]');
INSERT INTO `nacre_change` VALUES ('59','0','58','fbd335f7591645277a4d8116f3a080dc',X'4524d76c79553046604df7c1f5d7afe6','1798704462','[["review","last","","",""],["review","content 4","","",""],["review","step","","",""],["review","request 4","","",""]]');
INSERT INTO `nacre_change` VALUES ('60','0','59','fbd335f7591645277a4d8116f3a080dc',X'6f1c150e716b61b5b3e6add1fc37baad','1798704462','[["review","step","","",""],["review","request 4","","",""]]');
INSERT INTO `nacre_change` VALUES ('61','0','60','fbd335f7591645277a4d8116f3a080dc',X'bf170dce7ef163735998178e29b8e99c','1798704462','[["review","last","","",""],["review","content 5","","",""],["review","step","","",""],["review","request 5","","",""]]');
INSERT INTO `nacre_change` VALUES ('62','0','61','fbd335f7591645277a4d8116f3a080dc',X'e601dbe2282c572a240556e388eea2ca','1798704462','[["review","step","","",""],["review","request 5","","",""]]');
INSERT INTO `nacre_change` VALUES ('63','0','62','fbd335f7591645277a4d8116f3a080dc',X'4832296a4659d6c7b45320f3b0a54e9e','1798704462','[["review","step","","",""],["review","request 5","","",""]]');
INSERT INTO `nacre_change` VALUES ('64','0','63','fbd335f7591645277a4d8116f3a080dc',X'185ca477692aa0d8e933446088a37705','1798704462','[["config","prod","DEFAULT_GROUP","emergency",""]]');
INSERT INTO `nacre_change` VALUES ('65','0','64','fbd335f7591645277a4d8116f3a080dc',X'd1f5aa27d5d7d62c4895d5fc4c2186d1','1798704463','[["notify","target/hook","","",""]]');
INSERT INTO `nacre_change` VALUES ('66','0','65','fbd335f7591645277a4d8116f3a080dc',X'b7731de7b46d0a7262bfb3dcbff51f13','1798704463','[["notify","delivery/hook/01a2cb23-fca8-7970-9d8b-9e56633d2ae0","","",""]]');
INSERT INTO `nacre_change` VALUES ('67','0','66','fbd335f7591645277a4d8116f3a080dc',X'c01c0432fdf7710d0a82af2a7e045a0b','1798704463','[["notify","delivery/hook/01a2cb23-fca8-7970-9d8b-9e56633d2ae0","","",""]]');
INSERT INTO `nacre_change` VALUES ('68','0','67','fbd335f7591645277a4d8116f3a080dc',X'062ef53a0b8d001bf4876fb7228be4e5','1798704463','[["review","production live","","",""]]');
INSERT INTO `nacre_change` VALUES ('69','0','68','fbd335f7591645277a4d8116f3a080dc',X'8ae071afe71ae1c11774ffa9f2a59f32','1798704463','[["namespace","live","","",""]]');
INSERT INTO `nacre_change` VALUES ('70','0','69','fbd335f7591645277a4d8116f3a080dc',X'4f86a909c13b23b7f939b18a5898cb05','1798704463','[["rollout","default live","","",""]]');
INSERT INTO `nacre_change` VALUES ('71','0','70','fbd335f7591645277a4d8116f3a080dc',X'246c4ed1bfded7dc8a1852117f920335','1798704463','[["review","policy live","","",""]]');
INSERT INTO `nacre_change` VALUES ('73','0','71','fbd335f7591645277a4d8116f3a080dc',X'8956d8ecad13bf93752a035365a56e71','1798704463','[["config","public","mcp-server","691e0021-9d10-563b-b9e4-f5ff4b91cc91-1.0.0-mcp-server.json",""],["config","public","mcp-server-versions","691e0021-9d10-563b-b9e4-f5ff4b91cc91-mcp-versions.json",""]]');
INSERT INTO `nacre_change` VALUES ('74','0','73','fbd335f7591645277a4d8116f3a080dc',X'766e490d1bf5723945dd4b21b78b423d','1798704463','[["service","public","mcp-endpoints","com.example/weather::1.0.0",""]]');
INSERT INTO `nacre_change` VALUES ('75','0','74','fbd335f7591645277a4d8116f3a080dc',X'2d1680be46f54a3170e846ea00a6bc9d','1798704463','[["cluster","public","mcp-endpoints","com.example/weather::1.0.0","DEFAULT"]]');
INSERT INTO `nacre_change` VALUES ('76','0','75','fbd335f7591645277a4d8116f3a080dc',X'1be9f231ceb75a0b4da281ab9e159eb9','1798704463','[["instance","public","mcp-endpoints","com.example/weather::1.0.0","127.0.0.1:8000"]]');
INSERT INTO `nacre_change` VALUES ('77','0','76','fbd335f7591645277a4d8116f3a080dc',X'fbfa91f7dc84e0ae2241aab50930b311','1798704463','[["config","public","DEFAULT_GROUP","promoted.txt",""]]');
INSERT INTO `nacre_change` VALUES ('78','0','77','fbd335f7591645277a4d8116f3a080dc',X'e37c2f891dc0ef3682b8d116c924e21e','1798704463','[["gray","public","DEFAULT_GROUP","promoted.txt","percent"],["rollout","bbnbqgverodl","","",""]]');
INSERT INTO `nacre_change` VALUES ('79','0','78','fbd335f7591645277a4d8116f3a080dc',X'de04919f30a06592ee0de05e3a51f61f','1798704463','[["config","public","DEFAULT_GROUP","promoted.txt",""],["gray","public","DEFAULT_GROUP","promoted.txt","percent"],["rollout","bbnbqgverodl","","",""]]');
INSERT INTO `nacre_change` VALUES ('80','0','79','fbd335f7591645277a4d8116f3a080dc',X'18e7c7d2f409f1a689d7a980128cbf3c','1798704463','[["config","public","DEFAULT_GROUP","paused.txt",""]]');
INSERT INTO `nacre_change` VALUES ('81','0','80','fbd335f7591645277a4d8116f3a080dc',X'53cdc296f7a6789b3ebfb570ec2e22c8','1798704463','[["gray","public","DEFAULT_GROUP","paused.txt","percent"],["rollout","pscyqapsay7g","","",""]]');
INSERT INTO `nacre_change` VALUES ('82','0','81','fbd335f7591645277a4d8116f3a080dc',X'5f56d3323af67b6b039290983eca8a2d','1798704463','[["rollout","pscyqapsay7g","","",""]]');
INSERT INTO `nacre_change` VALUES ('83','0','82','fbd335f7591645277a4d8116f3a080dc',X'd33bb7dda60db931bc4c56fd4da986de','1798704463','[["namespace","fenced","","",""]]');
INSERT INTO `nacre_change` VALUES ('84','0','83','fbd335f7591645277a4d8116f3a080dc',X'a8784ccec8d75d1327f447b48c1e0ad1','1798704463','[["review","access fenced","","",""]]');
INSERT INTO `nacre_change` VALUES ('85','0','84','fbd335f7591645277a4d8116f3a080dc',X'fd037f7fb0f2c0287a7c0ff9c5b33708','1798704463','[["bridge","5eb63bbbe01e source","","",""]]');
INSERT INTO `nacre_change` VALUES ('86','0','85','fbd335f7591645277a4d8116f3a080dc',X'0ac44e43e9734d1cd78fc3c9d78bae28','1798704463','[["bridge","5eb63bbbe01e 3886ce08e04ee6c6f922e2cbaab4505d","","",""]]');
INSERT INTO `nacre_change` VALUES ('87','0','86','fbd335f7591645277a4d8116f3a080dc',X'80227826d44520dca088bbe7be9f4f5f','1798704463','[["namespace","first","","",""]]');
INSERT INTO `nacre_change` VALUES ('88','0','87','fbd335f7591645277a4d8116f3a080dc',X'27ee89c58c1635bc88d8bf6135da950a','1798704463','[["config","first","DEFAULT_GROUP","pay.yml",""]]');
INSERT INTO `nacre_change` VALUES ('89','0','88','fbd335f7591645277a4d8116f3a080dc',X'af2572fb18a60f5e592cef435597cf38','1798704463','[["namespace","second","","",""]]');
INSERT INTO `nacre_change` VALUES ('90','0','89','fbd335f7591645277a4d8116f3a080dc',X'fb74d6a2b137c806b321390b78be2596','1798704463','[["config","second","DEFAULT_GROUP","pay.yml",""]]');
INSERT INTO `nacre_change` VALUES ('91','0','90','fbd335f7591645277a4d8116f3a080dc',X'fe71dee805f998e6b1402cad1c7ba61a','1798704463','[["review","stage second","","",""]]');
INSERT INTO `nacre_change` VALUES ('92','0','91','fbd335f7591645277a4d8116f3a080dc',X'43d939368af9779e5397281a167aee7f','1798704463','[["config","first","DEFAULT_GROUP","pay.yml",""]]');
INSERT INTO `nacre_change` VALUES ('93','0','92','fbd335f7591645277a4d8116f3a080dc',X'f740207deaaa0d58f362f37467b24cbc','1798704463','[["review","kept 5a8875b279b6188440a77b67fd70b1266d2ca19a7643971163226d5146328e42","","",""]]');
INSERT INTO `nacre_change` VALUES ('94','0','93','fbd335f7591645277a4d8116f3a080dc',X'f61e1baea294fea61112273cf0e890b7','1798704463','[["config","second","DEFAULT_GROUP","pay.yml",""]]');
INSERT INTO `nacre_change` VALUES ('95','0','94','fbd335f7591645277a4d8116f3a080dc',X'8a20ccf4993fe5320490953773dbcaa4','1798704463','[["review","access first","","",""]]');
INSERT INTO `nacre_change` VALUES ('96','0','95','fbd335f7591645277a4d8116f3a080dc',X'173e04d50a712492a08597ca822c1c24','1798704463','[["instance","public","DEFAULT_GROUP","cache","192.0.2.30:6379"]]');
INSERT INTO `nacre_change` VALUES ('97','0','96','fbd335f7591645277a4d8116f3a080dc',X'ada5e74f4df36907d99dd647c9f7afdb','1798704463','[["override","public","DEFAULT_GROUP","cache","192.0.2.30:6379:DEFAULT"]]');
INSERT INTO `nacre_change` VALUES ('98','0','97','fbd335f7591645277a4d8116f3a080dc',X'7be6aab3e6abf159c85d55591a15e8ad','1798704463','[["timeline","head","","",""],["timeline","minute/1798704420000","","",""]]');
INSERT INTO `nacre_change` VALUES ('99','0','98','fbd335f7591645277a4d8116f3a080dc',X'860991f77e49230dc44198e1fd54afd6','1798704463','[["config","public","DEFAULT_GROUP","orders.yml",""]]');
INSERT INTO `nacre_change` VALUES ('100','0','99','fbd335f7591645277a4d8116f3a080dc',X'4f738f6f69370d81568fe007914471f7','1798704463','[["config","public","DEFAULT_GROUP","search.yml",""]]');
INSERT INTO `nacre_change` VALUES ('101','0','100','fbd335f7591645277a4d8116f3a080dc',X'5f30e9d30ba108c2f114d40697b413ac','1798704463','[["config","public","DEFAULT_GROUP","messages.yml",""]]');
INSERT INTO `nacre_change` VALUES ('102','0','101','fbd335f7591645277a4d8116f3a080dc',X'0a1f3c64484e2e9e3dab2d3d1d17ffc1','1798704463','[["namespace","source","","",""]]');
INSERT INTO `nacre_change` VALUES ('103','0','102','fbd335f7591645277a4d8116f3a080dc',X'7b9e231977fc95ef456a1d82af965933','1798704463','[["namespace","target","","",""]]');
INSERT INTO `nacre_change` VALUES ('104','0','103','fbd335f7591645277a4d8116f3a080dc',X'b543971844f8692865bf2d574fd3efbf','1798704463','[["review","stage target","","",""]]');
INSERT INTO `nacre_change` VALUES ('105','0','104','fbd335f7591645277a4d8116f3a080dc',X'6184179bd09906bfcc9bb8cdfa61505c','1798704463','[["config","target","DEFAULT_GROUP","own.yml",""]]');
INSERT INTO `nacre_change` VALUES ('106','0','105','fbd335f7591645277a4d8116f3a080dc',X'0538780989ae638a5e5f7e5de8154539','1798704463','[["config","source","DEFAULT_GROUP","baseline.yml",""]]');
INSERT INTO `nacre_change` VALUES ('107','0','106','fbd335f7591645277a4d8116f3a080dc',X'0a4b681de88081202b03d39cf1c0ca76','1798704464','[["config","source","DEFAULT_GROUP","later.yml",""]]');
INSERT INTO `nacre_change` VALUES ('108','0','107','fbd335f7591645277a4d8116f3a080dc',X'3727ab5fb5b8613a300543c1a1ba3bef','1798704464','[["gray","public","DEFAULT_GROUP","orders.yml","percent"],["rollout","tx6uqhmqs2mq","","",""]]');
INSERT INTO `nacre_change` VALUES ('109','0','108','fbd335f7591645277a4d8116f3a080dc',X'1d26518be1060781c90acafabf1aa276','1798704464','[["gray","public","DEFAULT_GROUP","search.yml","percent"],["rollout","mqooflb4ymtu","","",""]]');
INSERT INTO `nacre_change` VALUES ('110','0','109','fbd335f7591645277a4d8116f3a080dc',X'eae33f30b59d0d78eb2fe7bfbd84025b','1798704464','[["notify","progress","","",""]]');
INSERT INTO `nacre_change` VALUES ('111','0','110','fbd335f7591645277a4d8116f3a080dc',X'f0dba7091d31c9aa0494f1627b648d30','1798704472','[["timeline","head","","",""],["timeline","minute/1798704420000","","",""],["timeline","subject/97d231a61a5f5c9eea76196d5b3fc4d0","","",""],["timeline","subject/eed0429c2c53ebad6b288b6768f8d123","","",""],["timeline","subject/59f125b972034a7415072cf4bebd87b8","","",""],["timeline","subject/2cf1e8c2568cd060d590decedb9fcade","","",""],["timeline","subject/64dc28a959ac7a677bf87d6879e0d039","","",""],["timeline","subject/4b613f86d7108f7519db42ad62d16c59","","",""],["timeline","subject/efb749beaea959826d47bc75fe39fb5a","","",""],["timeline","subject/0486ff43e9fe8032a7667ea7b2867e72","","",""],["timeline","subject/5396269b42930802c9ba956b8a419da5","","",""],["timeline","subject/c96786e616d1367d68713a48bbb5aa0f","","",""]]');
INSERT INTO `nacre_change` VALUES ('112','0','111','fbd335f7591645277a4d8116f3a080dc',X'e522e8eaac77c0087cb7684d9a573fd3','1798704502','[["timeline","head","","",""]]');
INSERT INTO `nacre_change` VALUES ('113','0','112','fbd335f7591645277a4d8116f3a080dc',X'e0fad7691e3a1243ae19b1ff214cd98a','1798704504','[["gray","public","DEFAULT_GROUP","orders.yml","percent"],["rollout","tx6uqhmqs2mq","","",""]]');
INSERT INTO `nacre_change` VALUES ('114','0','113','fbd335f7591645277a4d8116f3a080dc',X'2e3e137ff91c82306c57b1be14012be2','1798704504','[["rollout","mqooflb4ymtu","","",""]]');
INSERT INTO `nacre_change` VALUES ('115','0','114','fbd335f7591645277a4d8116f3a080dc',X'4ac9224941e381cf3b4b84f3459d61ee','1798704504','[["config","public","DEFAULT_GROUP","messages.yml",""]]');
INSERT INTO `nacre_change` VALUES ('116','0','115','fbd335f7591645277a4d8116f3a080dc',X'8b179c5382a813fb6280c7954f28baa8','1798704506','[["notify","progress","","",""]]');
INSERT INTO `nacre_change` VALUES ('117','0','116','fbd335f7591645277a4d8116f3a080dc',X'2aa1ce3d2fff08d6f301445254e55a7c','1798704512','[["timeline","head","","",""],["timeline","minute/1798704480000","","",""]]');
INSERT INTO `nacre_change` VALUES ('118','0','117','fbd335f7591645277a4d8116f3a080dc',X'b81874acedc6886455ef540788b7cae0','1798704542','[["timeline","head","","",""],["timeline","incident/1798704512664-2cf1e8c2568c","","",""],["timeline","incident/1798704512664-5396269b4293","","",""]]');
INSERT INTO `nacre_change` VALUES ('119','0','118','fbd335f7591645277a4d8116f3a080dc',X'4813e07eaacab2d730bf6045cd984fbb','1798704542','[["timeline","incident/1798704512664-5396269b4293","","",""]]');
INSERT INTO `nacre_change` VALUES ('120','0','119','fbd335f7591645277a4d8116f3a080dc',X'6d67ed9538123ac7a4124dd0e7a1594c','1798704542','[["instance","public","DEFAULT_GROUP","queue","192.0.2.40:5672"]]');
INSERT INTO `nacre_change` VALUES ('121','0','120','fbd335f7591645277a4d8116f3a080dc',X'6dee65eb561ae4382ab389ae31476498','1798704542','[["override","public","DEFAULT_GROUP","queue","192.0.2.40:5672:DEFAULT"]]');
INSERT INTO `nacre_change` VALUES ('122','0','121','fbd335f7591645277a4d8116f3a080dc',X'1a82c71bf1a661ce15ef0fa25cdb465f','1798704542','[["timeline","head","","",""],["timeline","minute/1798704540000","","",""]]');
INSERT INTO `nacre_change` VALUES ('123','0','122','fbd335f7591645277a4d8116f3a080dc',X'7833a3b7f691a468343d8b0c932ee7f2','1798704542','[["override","public","DEFAULT_GROUP","queue","192.0.2.40:5672:DEFAULT"]]');
INSERT INTO `nacre_change` VALUES ('124','0','123','fbd335f7591645277a4d8116f3a080dc',X'aa40cd8d142b181f72e45d67644655ac','1798704542','[["timeline","head","","",""],["timeline","minute/1798704540000","","",""]]');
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
INSERT INTO `nacre_draft` VALUES (X'9b54a44ae7be046a75b614650ffc1d06','anna','app.yml','shop','public','1798704462203','1798704462203','7','97ad8d3beb05e0e48d80f8fff2fdf48c','22','bda1fb53455d5b5687baf4321df75af1a13012517bf9035ea1c88e42c8d8fecc','yaml','','','','LtaGtx0N8Jsw5asGPuTUmxsH9O9/ZyxqjG4upS+9V2mKKwI8Hvb6lsgrcK1MkAfcVrE','team-draft','nacre:C84rrQb5uxbykQjbxZN5D4SG8XcdMnbt');
CREATE TABLE `nacre_lock` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(512) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_lock` VALUES (X'8a6cead4385ed4394247b71692fb729b','migration','{"token":1798704456514,"owner":"job-1","user":"nacos","ip":"127.0.0.1","sinceMs":1798704456514,"leaseMs":1800000}');
INSERT INTO `nacre_lock` VALUES (X'e3b0c44298fc1c149afbf4c8996fb924','','{"token":1798704456514}');
CREATE TABLE `nacre_notify` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(512) NOT NULL,
  `body` mediumblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_notify` VALUES (X'8c873fe2095b8817705091945294eb8f','target/hook','{"kind":"webhook","events":["node.down"],"namespaces":["prod"],"staleMs":300000,"language":"zh","host":"http://127.0.0.1:39267","signed":true,"secrets":"QjJQMTRpYXB0YzA0bUVqOU1SeWJ2K2FnWjBiSlBXS3FZMmRFcmNRdVJwL2J0WS94andYTXBvZm9vanUvOWlvTnMrUVA5ODlEWExUckJIRkxXalJ4eHV1dVJFL2pQc2hsNFAyZG42anZCaFNVdFBMQzlHYjNrMWtTT2J2UkNJZEI1U0VyTkYybFhMdEpHWnk1aFl3d3JxK3NXSGM2Y0QrN0t0UW80UQ==","secretKey":"nacre:C84rrQb5uxZ0kd_HItgtGYSZHEGs0B5e","start":{"historyNid":19,"requestStep":12,"atMs":1798704462964},"createdMs":1798704462964,"modifiedMs":1798704462964}');
INSERT INTO `nacre_notify` VALUES (X'b5f90a96e680140d51e2ba945461716e','progress','{"version":2,"cursor":{"historyNid":41,"requestStep":12},"revision":115,"feedMs":1798704506524}');
INSERT INTO `nacre_notify` VALUES (X'd4008933258147b505b4880e549e1333','delivery/hook/01a2cb23-fca8-7970-9d8b-9e56633d2ae0','{"message":{"type":"test","atMs":1798704463016,"items":[{"user":"nacos"}]},"status":"delivered","attempts":1,"lastMs":1798704463051,"tookMs":11,"code":200}');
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
INSERT INTO `nacre_registry` VALUES (X'113eb543b9fbb819b20f06b34687411c',X'38c1cb10cc51687236a8544465d877b0','instance','public','DEFAULT_GROUP','queue','192.0.2.40:5672','{"Key":{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"queue"},"Instance":{"IP":"192.0.2.40","Cluster":"DEFAULT","Metadata":null,"ID":"","Weight":1,"Port":5672,"IDForm":2,"Healthy":true,"Enabled":true,"Ephemeral":false},"User":"nacos","IP":"127.0.0.1","CreatedMs":1798704542821,"ModifiedMs":1798704542821}');
INSERT INTO `nacre_registry` VALUES (X'51a798c2ecd8350c80a63064acfc940d',X'97f85381368d5475382fc56a460546cb','cluster','public','mcp-endpoints','com.example/weather::1.0.0','DEFAULT','{"Key":{"Namespace":"public","Group":"mcp-endpoints","Name":"com.example/weather::1.0.0"},"Name":"DEFAULT","CheckPort":0,"UseInstancePort":true,"Checker":{"Type":"NONE","Path":"","Headers":"","Expected":0,"User":"","Password":"","Command":""},"Metadata":null,"ModifiedMs":1798704463188}');
INSERT INTO `nacre_registry` VALUES (X'5e2c173aa4dfa18b6a818332fea4cbb9',X'34a4cd82d0c9d7fbe47140f9b7a056c4','override','public','shop','db','192.0.2.10:3306:DEFAULT','{"Key":{"Namespace":"public","Group":"shop","Name":"db"},"Of":{"IP":"192.0.2.10","Port":3306,"Cluster":"DEFAULT"},"Enabled":null,"Weight":7,"Metadata":null,"Drain":{"FromMs":0,"UntilMs":0,"OfflineMs":0},"User":"nacos","IP":"127.0.0.1","AtMs":1798704456497}');
INSERT INTO `nacre_registry` VALUES (X'6f13a56a1aebc68a4698e65a187c29c2',X'97f85381368d5475382fc56a460546cb','instance','public','mcp-endpoints','com.example/weather::1.0.0','127.0.0.1:8000','{"Key":{"Namespace":"public","Group":"mcp-endpoints","Name":"com.example/weather::1.0.0"},"Instance":{"IP":"127.0.0.1","Cluster":"DEFAULT","Metadata":null,"ID":"","Weight":1,"Port":8000,"IDForm":2,"Healthy":true,"Enabled":true,"Ephemeral":false},"User":"nacos","IP":"127.0.0.1","CreatedMs":1798704463204,"ModifiedMs":1798704463204}');
INSERT INTO `nacre_registry` VALUES (X'8b3a13b1fe8708a98d8df35f28bdad5b',X'520d3d2a439a3d8265e2c32859d01e9c','instance','public','DEFAULT_GROUP','cache','192.0.2.30:6379','{"Key":{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"cache"},"Instance":{"IP":"192.0.2.30","Cluster":"DEFAULT","Metadata":null,"ID":"","Weight":1,"Port":6379,"IDForm":2,"Healthy":true,"Enabled":true,"Ephemeral":false},"User":"nacos","IP":"127.0.0.1","CreatedMs":1798704463739,"ModifiedMs":1798704463739}');
INSERT INTO `nacre_registry` VALUES (X'a6f9085f61f8618e5921cd9c507dc860',X'34a4cd82d0c9d7fbe47140f9b7a056c4','service','public','shop','db','','{"Key":{"Namespace":"public","Group":"shop","Name":"db"},"Ephemeral":false,"ProtectThreshold":0.5,"Metadata":[{"Key":"team","Value":"data"}],"Selector":{"Type":"","Expression":""},"User":"nacos","IP":"127.0.0.1","CreatedMs":1798704456476,"ModifiedMs":1798704456476}');
INSERT INTO `nacre_registry` VALUES (X'a9776d772d51504e5cda38df80b45579',X'520d3d2a439a3d8265e2c32859d01e9c','override','public','DEFAULT_GROUP','cache','192.0.2.30:6379:DEFAULT','{"Key":{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"cache"},"Of":{"IP":"192.0.2.30","Port":6379,"Cluster":"DEFAULT"},"Enabled":null,"Weight":null,"Metadata":null,"Drain":{"FromMs":1798704463752,"UntilMs":1799309263752,"OfflineMs":1799309273752},"HostDrain":true,"User":"nacos","IP":"127.0.0.1","AtMs":1798704463752}');
INSERT INTO `nacre_registry` VALUES (X'ae3fdb62b025d4a81ad2e3e405e78108',X'97f85381368d5475382fc56a460546cb','service','public','mcp-endpoints','com.example/weather::1.0.0','','{"Key":{"Namespace":"public","Group":"mcp-endpoints","Name":"com.example/weather::1.0.0"},"Ephemeral":false,"ProtectThreshold":0,"Metadata":[{"Key":"__nacos.ai.mcp.service__","Value":"true"}],"Selector":{"Type":"","Expression":""},"User":"nacos","IP":"127.0.0.1","CreatedMs":1798704463183,"ModifiedMs":1798704463183}');
INSERT INTO `nacre_registry` VALUES (X'd1fd457a45e3ad96a0ece794050997d4',X'34a4cd82d0c9d7fbe47140f9b7a056c4','instance','public','shop','db','192.0.2.10:3306','{"Key":{"Namespace":"public","Group":"shop","Name":"db"},"Instance":{"IP":"192.0.2.10","Cluster":"DEFAULT","Metadata":[{"Key":"zone","Value":"a"}],"ID":"","Weight":2,"Port":3306,"IDForm":2,"Healthy":true,"Enabled":true,"Ephemeral":false},"User":"nacos","IP":"127.0.0.1","CreatedMs":1798704456456,"ModifiedMs":1798704456456}');
INSERT INTO `nacre_registry` VALUES (X'e1f2a82648b5aa9dd45eb76001b4ec24',X'38c1cb10cc51687236a8544465d877b0','override','public','DEFAULT_GROUP','queue','192.0.2.40:5672:DEFAULT','{"Key":{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"queue"},"Of":{"IP":"192.0.2.40","Port":5672,"Cluster":"DEFAULT"},"Enabled":true,"Weight":null,"Metadata":null,"Drain":{"FromMs":0,"UntilMs":0,"OfflineMs":0},"User":"nacos","IP":"127.0.0.1","AtMs":1798704542856}');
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
INSERT INTO `nacre_review` VALUES (X'4ad111d34ba2b228ef5ab3bd5f456b83','policy prod','{"policy":{"user":"nacos","atMs":1798704462412}}','');
INSERT INTO `nacre_review` VALUES (X'564b805b31e82852d4e60268585d350a','production live','{"production":true}','');
INSERT INTO `nacre_review` VALUES (X'5c4d07d51cc27f5f1eef4bd79e2e2db8','content 5','{"content":{"size":219,"digest":"de8ee48158ada31c05bf71ce4635a312c0cc35ca2eb7e8154a29bda733cc1f0e","key":"nacre:C84rrQb5uxYIdguVWIpET9NQlzwGvSTl"}}','spDmyqmkg4dEERoa1JJ1+rZIAXMXSngEuxpZq40c/oKYiquok6FXAFcpox4XE44ijcE0YAWQTHBg6JoOYIEq510FemAHiv4rsVRkcGOrId698ZFSt1x3s/0JMFOaET8AIZlT9ovpu3K68xSvUSFhwz+WMjLrzgKf7MgiRMcrGJosjqkdqt3EuTI7M9fnSTgHGHUQQmLl4MOx3AmcAEvepVGoG+4');
INSERT INTO `nacre_review` VALUES (X'6602268483bd7c7f95dcd1d1a3467612','request 3','{"request":{"id":3,"namespace":"prod","title":"approved","author":"anna","authorIp":"127.0.0.1","createdMs":1798704462688,"status":"approved","items":[{"group":"DEFAULT_GROUP","dataId":"approved","md5":"bc2db80661635d6b0812d64b9438c742","size":19}],"reviewer":"bob","reviewedMs":1798704462733,"authorAs":{"user":"anna","createdMs":1798704456895},"reviewerAs":{"user":"bob","createdMs":1798704457484},"comments":[{"user":"bob","atMs":1798704462733,"text":"fine"}],"steps":[{"number":6,"action":"open","user":"anna","ip":"127.0.0.1","atMs":1798704462688},{"number":7,"action":"approve","user":"bob","ip":"127.0.0.1","atMs":1798704462733,"comment":1}]}}','');
INSERT INTO `nacre_review` VALUES (X'6e9f43813f86baf1879f96ba064cd3b3','request 4','{"request":{"id":4,"namespace":"prod","title":"rejected","author":"anna","authorIp":"127.0.0.1","createdMs":1798704462760,"status":"rejected","items":[{"group":"DEFAULT_GROUP","dataId":"rejected","md5":"5c15a04a5a34804a38c43f9240eef6a9","size":19}],"reviewer":"bob","reviewedMs":1798704462793,"closedBy":"bob","closedMs":1798704462793,"reason":"no","authorAs":{"user":"anna","createdMs":1798704456895},"reviewerAs":{"user":"bob","createdMs":1798704457484},"steps":[{"number":8,"action":"open","user":"anna","ip":"127.0.0.1","atMs":1798704462760},{"number":9,"action":"reject","user":"bob","ip":"127.0.0.1","atMs":1798704462793}]}}','');
INSERT INTO `nacre_review` VALUES (X'9597d898814f165b7ed6118722c24271','content 2','{"content":{"size":212,"digest":"8b7c4db1c6864d7fa389ecd5f4b253f3523722ce26c21f679994be947916e618","key":"nacre:C84rrQb5uxYqa3dju4TlFAhwacmt6Umw"}}','BYDrWw8XVpG3PUPv76kA7c/rSgB3PQZHYaDPV0e6uz5z0TyWlGRYZXMiEuWekBQ1CQnMFDIWnRjpLN9KEyupk+IKDYjBBarJMrSpRKggdwXhSxKMSjtfEiiocgMHur9KCkxB1DpuyDgvci9Ji+p+jKvJnpMPkPwbL+g2BuMJGHPP9X9JBIgHJSyH6s2huzkrN3TbWVHgE7HgOecmg42k');
INSERT INTO `nacre_review` VALUES (X'a9d8c122829d9c37f3c0ce03a5ab6c0b','kept 5a8875b279b6188440a77b67fd70b1266d2ca19a7643971163226d5146328e42','{"kept":{"source":{"namespace":"first","group":"DEFAULT_GROUP","dataId":"pay.yml"},"target":{"namespace":"second","group":"DEFAULT_GROUP","dataId":"pay.yml"},"marks":["a53d1b46b7d29ce4"]}}','');
INSERT INTO `nacre_review` VALUES (X'ad1b9de910513527b407147d7a055690','request 1','{"request":{"id":1,"namespace":"prod","title":"published","author":"anna","authorIp":"127.0.0.1","createdMs":1798704462459,"status":"published","items":[{"group":"DEFAULT_GROUP","dataId":"published","md5":"2b886ac05ad7351d070721e2acb8c8b2","size":20}],"reviewer":"bob","reviewedMs":1798704462521,"closedBy":"bob","closedMs":1798704462583,"authorAs":{"user":"anna","createdMs":1798704456895},"reviewerAs":{"user":"bob","createdMs":1798704457484},"set":"myba71tj-4f25a5bcf288","comments":[{"user":"bob","atMs":1798704462521,"text":"fine"}],"steps":[{"number":1,"action":"open","user":"anna","ip":"127.0.0.1","atMs":1798704462459},{"number":2,"action":"approve","user":"bob","ip":"127.0.0.1","atMs":1798704462521,"comment":1},{"number":3,"action":"published","user":"bob","ip":"127.0.0.1","atMs":1798704462583}]}}','');
INSERT INTO `nacre_review` VALUES (X'b910ce7ef3d90e013867bae074fcccae','content 3','{"content":{"size":218,"digest":"28fa0f9f3f30a7b067a62df6bb26304d392f3e2ae2e459936503387efac0c6d3","key":"nacre:C84rrQb5uxZL70MNTqShHdZYoYcC746O"}}','nU1gNw7E5oB4yGEicsAO8imY1ni31VG+8O3GV9n5CDgcaNffPf9tnOuzhqJ/EOoj3b49XABIwufILYaKhKD3SfNyPI/38gpLzakv5wgN4KSFnaAsp4Y9R/v46O8YeXjwmZAB2YSvZb4XojxOIkVmchYFI1SqsxABELMBktxeiaKX/VA5f0IcezRR+BS1Mb/S/cWSerbQ0QldzsVVoA7yVLoMYA');
INSERT INTO `nacre_review` VALUES (X'be70f75d6eee083e41427e6a0380ac01','policy live','{"policy":{"user":"nacos","atMs":1798704463139,"reason":true}}','');
INSERT INTO `nacre_review` VALUES (X'cabb866ab5c902410cac8f414d84700d','content 4','{"content":{"size":218,"digest":"a3602c7fb17c4163f489283c1b393d193545a65de646accac24fec7654a9a7f5","key":"nacre:C84rrQb5uxYZxlMzPacASO49Zjm87Kgy"}}','6wwtO/oukO+zEkmpqfjN+jXuia+enmaZd8KASVXhLEWtVSNK3AL+UgUz67k+w+Vf3XQsVfqjrL68n/JK+JHpbITPWm/ygedBGJKJ8JgS3BIpb8/un00oOxdn4JWK5v8XRqwQT96pFpwE27nLR/28zE/xYJhHzQRgc31pzv2/Y2xRVIwmtMD1BxFaSDIIDMN5aWempUYqxWfeQSOO9qKiaEmBQg');
INSERT INTO `nacre_review` VALUES (X'd1988cd3019824f075f61677e1a6f54b','content 1','{"content":{"size":219,"digest":"e3801dd5c9b2be32f6eeb2d1d8b37f4176b40a257d2c2a9fd8f250f04b0e8058","key":"nacre:C84rrQb5uxY0hlzcY4UwFtz3NP34eU2V"}}','C3Gq5moGFq52MOtlgYt2xUlP1DIEgiQe7sUaZDNj/RblZOIy6sWNlflYl0EUg+JIm82XIRemwPgt/FF+PWFKB0uT+f4bFNKMzqG2DDjTxSn2J2UmFuFCPclPoi2jF0dOXf98m4LU+qOXk4zMh7BmQdtkxnzWwKwOLkWWrPCcczkBT6HDqJsbPuJmMP4nQeG+7ioS8K+PeiXmff4v75X+A2IVwsg');
INSERT INTO `nacre_review` VALUES (X'd9dd6fea2755bd80aafa04c8bae52acf','stage target','{"previous":"source"}','');
INSERT INTO `nacre_review` VALUES (X'dcc5cf09c1b1427b67a2ab8196aa703c','access first','{"access":{"requireRollout":true,"requireTest":true}}','');
INSERT INTO `nacre_review` VALUES (X'dd56ba6cbd56451c7a7346def88b8fa8','request 5','{"request":{"id":5,"namespace":"prod","title":"scheduled","author":"anna","authorIp":"127.0.0.1","createdMs":1798704462824,"status":"scheduled","items":[{"group":"DEFAULT_GROUP","dataId":"scheduled","md5":"13537e615ce1614e36ba79f823b7d7b9","size":20}],"publishMs":1799309262450,"reviewer":"bob","reviewedMs":1798704462849,"authorAs":{"user":"anna","createdMs":1798704456895},"reviewerAs":{"user":"bob","createdMs":1798704457484},"schedulerAs":{"user":"bob","createdMs":1798704457484},"comments":[{"user":"bob","atMs":1798704462849,"text":"fine"}],"steps":[{"number":10,"action":"open","user":"anna","ip":"127.0.0.1","atMs":1798704462824},{"number":11,"action":"approve","user":"bob","ip":"127.0.0.1","atMs":1798704462849,"comment":1},{"number":12,"action":"schedule","user":"bob","ip":"127.0.0.1","atMs":1798704462883}]}}','');
INSERT INTO `nacre_review` VALUES (X'f3b84b0f19c84d38f7360a2494d2e1fd','stage second','{"previous":"first"}','');
INSERT INTO `nacre_review` VALUES (X'ff14e14c208d414590558c2e333a73da','request 2','{"request":{"id":2,"namespace":"prod","title":"open","author":"anna","authorIp":"127.0.0.1","createdMs":1798704462634,"status":"open","items":[{"group":"DEFAULT_GROUP","dataId":"open","md5":"1f27ebcda2e8c165716936e5b086a360","size":15}],"authorAs":{"user":"anna","createdMs":1798704456895},"comments":[{"user":"bob","atMs":1798704462656,"text":"why?","item":1}],"steps":[{"number":4,"action":"open","user":"anna","ip":"127.0.0.1","atMs":1798704462634},{"number":5,"action":"comment","user":"bob","ip":"127.0.0.1","atMs":1798704462656,"comment":1}]}}','');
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
INSERT INTO `nacre_revision` VALUES ('1','124','public','72779dcb6f0502f78d9fbdd19048adb6','4','2','3');
CREATE TABLE `nacre_rollout` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(255) NOT NULL,
  `body` mediumblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_rollout` VALUES (X'4f832bdafaaa1f7d55d03de7505382a1','531214f5bd253d074f22a3c3d594502a','{"record":{"id":"531214f5bd253d074f22a3c3d594502a","version":1,"key":{"Namespace":"public","Group":"shop","DataID":"canary.txt"},"name":"tag_blue","revision":12,"base":10,"groups":{"atMs":1798704455756}}}');
INSERT INTO `nacre_rollout` VALUES (X'56845600bfdda138f738f99397095231','tx6uqhmqs2mq','{"record":{"id":"tx6uqhmqs2mq","version":2,"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"orders.yml"},"name":"percent","revision":113,"base":99,"plan":{"steps":[50,100],"stepMs":300000},"authority":{"user":"nacos","ip":"127.0.0.1","accountMs":1798704455130},"events":[{"atMs":1798704464014,"state":"running","cause":"started","step":0,"percent":20,"tallies":{"canary":{"failed":0,"of":2},"control":{"failed":0,"of":2}},"user":"nacos","checked":2,"evidence":{"sees":[{"clients":"orders","endpoint":true,"counts":true}],"sizes":[2,4]}},{"atMs":1798704504108,"state":"rolledBack","cause":"failures","step":0,"percent":20,"tallies":{"canary":{"failed":2,"of":2},"control":{"failed":0,"of":2}},"checked":2,"failed":[{"ip":"127.0.10.2","app":"orders","instances":1,"port":35575,"service":"orders","baseline":{"endpoint":"up"},"reading":{"total":{"requests":200,"timeMs":2000},"recent":{"requests":200,"timeMs":2000}},"traffic":{"failing":true}},{"ip":"127.0.10.1","app":"orders","instances":1,"port":34815,"service":"orders","baseline":{"endpoint":"up"},"reading":{"total":{"requests":200,"timeMs":2000},"recent":{"requests":200,"timeMs":2000}},"traffic":{"failing":true}}],"evidence":{"counted":2,"compared":2,"results":[{"application":"orders","outcome":"worse","signals":["serverErrors"],"canary":{"requests":2800,"failed":1400,"serverErrors":1400,"timeMs":28000},"control":{"requests":2800,"timeMs":28000},"clients":"orders"}],"digests":["dfb6b4ca93a688c40160116a57ff6e29"],"addedKeys":1}}]}}');
INSERT INTO `nacre_rollout` VALUES (X'8f56874bd8f8707ae068c66f4a526dd9','bbnbqgverodl','{"record":{"id":"bbnbqgverodl","version":2,"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"promoted.txt"},"name":"percent","revision":79,"base":77,"plan":{"steps":[50,100],"stepMs":300000},"authority":{"user":"nacos","ip":"127.0.0.1","accountMs":1798704455130},"events":[{"atMs":1798704463284,"state":"running","cause":"started","step":0,"percent":49,"tallies":{"canary":{"failed":0,"of":5},"control":{"failed":0,"of":5}},"user":"nacos","evidence":{"sees":[{"clients":"127.0.9.7","more":9,"gap":"instance"}],"sizes":[5,10]}},{"atMs":1798704463319,"state":"completed","cause":"user","step":0,"percent":49,"user":"nacos","evidence":{"digests":["632a2406bbcbcd553eec45ac14b40a0a"]}}]}}');
INSERT INTO `nacre_rollout` VALUES (X'978da20577ed55beb016e0f9cf14d3bd','pscyqapsay7g','{"record":{"id":"pscyqapsay7g","version":2,"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"paused.txt"},"name":"percent","revision":81,"base":80,"groups":{"canary":[{"ip":"127.0.9.7"},{"ip":"127.0.9.3"},{"ip":"127.0.9.9"},{"ip":"127.0.9.1"},{"ip":"127.0.9.5"}],"control":[{"ip":"127.0.9.2"},{"ip":"127.0.9.6"},{"ip":"127.0.9.10"},{"ip":"127.0.9.8"},{"ip":"127.0.9.4"}],"atMs":1798704463410},"plan":{"steps":[50,100],"stepMs":300000},"authority":{"user":"nacos","ip":"127.0.0.1","accountMs":1798704455130},"events":[{"atMs":1798704463410,"state":"running","cause":"started","step":0,"percent":49,"tallies":{"canary":{"failed":0,"of":5},"control":{"failed":0,"of":5}},"user":"nacos","evidence":{"sees":[{"clients":"127.0.9.7","more":9,"gap":"instance"}],"sizes":[5,10]}},{"atMs":1798704463430,"state":"paused","cause":"user","step":0,"percent":49,"user":"nacos"}]}}');
INSERT INTO `nacre_rollout` VALUES (X'9a8705acafd18e9c1958dba1c142561f','55eab82ed1a158b18fa2f66c4b118482','{"record":{"id":"55eab82ed1a158b18fa2f66c4b118482","version":1,"key":{"Namespace":"public","Group":"shop","DataID":"canary.txt"},"name":"beta","revision":11,"base":10,"groups":{"atMs":1798704455729}}}');
INSERT INTO `nacre_rollout` VALUES (X'9d77b03cb2671702ea94786095088273','e0a05dd28c234feb56c95a7f90407a7f','{"record":{"id":"e0a05dd28c234feb56c95a7f90407a7f","version":1,"key":{"Namespace":"public","Group":"shop","DataID":"canary.txt"},"name":"tagv2_region_hz","revision":13,"base":10,"groups":{"atMs":1798704455779}}}');
INSERT INTO `nacre_rollout` VALUES (X'a4943b1c07dbebe6afda62e0739ee226','mqooflb4ymtu','{"record":{"id":"mqooflb4ymtu","version":2,"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"search.yml"},"name":"percent","revision":109,"base":100,"groups":{"canary":[{"ip":"127.0.11.2","app":"search","instances":1,"port":38093,"service":"search","baseline":{"endpoint":"up"},"reading":{"total":{"requests":200,"timeMs":2000},"recent":{"requests":200,"timeMs":2000}}},{"ip":"127.0.11.3","app":"search","instances":1,"port":42219,"service":"search","baseline":{"endpoint":"up"},"reading":{"total":{"requests":200,"timeMs":2000},"recent":{"requests":200,"timeMs":2000}}}],"control":[{"ip":"127.0.11.4","app":"search","instances":1,"port":37929,"service":"search","baseline":{"endpoint":"up"},"reading":{"total":{"requests":200,"timeMs":2000},"recent":{"requests":200,"timeMs":2000}}},{"ip":"127.0.11.1","app":"search","instances":1,"port":35813,"service":"search","baseline":{"endpoint":"up"},"reading":{"total":{"requests":200,"timeMs":2000},"recent":{"requests":200,"timeMs":2000}}}],"atMs":1798704464079},"plan":{"steps":[50,100],"stepMs":300000},"authority":{"user":"nacos","ip":"127.0.0.1","accountMs":1798704455130},"events":[{"atMs":1798704464079,"state":"running","cause":"started","step":0,"percent":41,"tallies":{"canary":{"failed":0,"of":2},"control":{"failed":0,"of":2}},"user":"nacos","checked":2,"evidence":{"sees":[{"clients":"search","endpoint":true,"counts":true}],"sizes":[2,4]}},{"atMs":1798704504653,"state":"paused","cause":"doubtful","step":0,"percent":41,"tallies":{"canary":{"failed":0,"of":2},"control":{"failed":0,"of":2}},"checked":2,"failed":[{"ip":"127.0.11.2","app":"search","instances":1,"port":38093,"service":"search","baseline":{"endpoint":"up"},"reading":{"total":{"requests":200,"timeMs":2000},"recent":{"requests":200,"timeMs":2000}},"traffic":{"failing":true}},{"ip":"127.0.11.3","app":"search","instances":1,"port":42219,"service":"search","baseline":{"endpoint":"up"},"reading":{"total":{"requests":200,"timeMs":2000},"recent":{"requests":200,"timeMs":2000}},"traffic":{"failing":true}}],"evidence":{"counted":2,"compared":2,"results":[{"application":"search","outcome":"doubtful","signals":["clientErrors"],"canary":{"requests":2800,"failed":1400,"timeMs":28000},"control":{"requests":2800,"timeMs":28000},"clients":"search"}]}}]}}');
INSERT INTO `nacre_rollout` VALUES (X'a652ec6ab7bdfbfb6a38829c61c38b32','fae0ae342ec12a4ce2f010b679611912','{"record":{"id":"fae0ae342ec12a4ce2f010b679611912","version":1,"key":{"Namespace":"public","Group":"shop","DataID":"canary.txt"},"name":"percent","revision":14,"base":10,"groups":{"atMs":1798704455791}}}');
INSERT INTO `nacre_rollout` VALUES (X'f58bf6218512bd1299785ddc1ae9679e','default live','{}');
CREATE TABLE `nacre_root_key` (
  `id` varchar(64) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_root_key` VALUES ('0bce2bad06f9bb16','{"master":"561abb27","wrapped":"gefEiW2BRn5PZ29YyUhZoCRgg/yflgOTcISUn6FDNfHd0qoAM99GEBI+9YPs/g4U9xcq+tC5ijY0BbZN","createdMs":1798704454524,"history":1}');
CREATE TABLE `nacre_rule` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(512) NOT NULL,
  `body` mediumblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_rule` VALUES (X'87afb3f7f383fcdedb67dfaf2838115c','ports','{"desc":"Valid ports","namespaces":["public"],"group":"*","dataId":"app*.yml","schema":"{\\"properties\\":{\\"port\\":{\\"maximum\\":65535}}}","enforced":true,"version":1,"user":"nacos","ip":"127.0.0.1","modifiedMs":1798704462230}');
CREATE TABLE `nacre_schema` (
  `id` bigint(20) unsigned NOT NULL AUTO_INCREMENT,
  `version_id` bigint(20) NOT NULL,
  `is_applied` tinyint(1) NOT NULL,
  `tstamp` datetime DEFAULT current_timestamp(),
  PRIMARY KEY (`id`)
) ENGINE=InnoDB AUTO_INCREMENT=20 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_schema` VALUES ('1','0','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('2','1','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('3','2','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('4','3','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('5','4','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('6','5','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('7','6','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('8','7','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('9','8','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('10','9','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('11','10','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('12','11','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('13','12','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('14','13','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('15','14','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('16','15','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('17','16','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('18','17','1','2026-12-31 08:07:34');
INSERT INTO `nacre_schema` VALUES ('19','18','1','2026-12-31 08:07:34');
CREATE TABLE `nacre_secret` (
  `name` varchar(64) NOT NULL,
  `value` varbinary(64) NOT NULL,
  PRIMARY KEY (`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_secret` VALUES ('baseline','0');
INSERT INTO `nacre_secret` VALUES ('configurations','22 23 41');
INSERT INTO `nacre_secret` VALUES ('nacre-write-probe',X'32286a0b6aa7196d6070904196d0add0');
INSERT INTO `nacre_secret` VALUES ('tokens',X'9e803a31d9a70972cdd3fa18f19b101fca76dec4dd6108ff097d82492147a5de');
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
INSERT INTO `nacre_session` VALUES ('637c87d59d65229b464d752ef9faca81bfa4e2898fc3a9923b4c2a056826ccd9','carla','127.0.0.1','Go-http-client/1.1','1798704459863','1798747659863');
INSERT INTO `nacre_session` VALUES ('a14e8b239e067bc4d34ee1266f97aa4e4d97c4d7422ced3d97897768eb1340d4','nacos','127.0.0.1','Go-http-client/1.1','1798704461219','1798747661207');
INSERT INTO `nacre_session` VALUES ('e99f18bc5045f5828959ea02e2b1aabb04579dd1e954a856f588c4b67218b942','anna','127.0.0.1','Go-http-client/1.1','1798704461935','1798747661935');
CREATE TABLE `nacre_timeline` (
  `name` varchar(64) NOT NULL,
  `body` mediumblob NOT NULL,
  `content` longblob NOT NULL,
  PRIMARY KEY (`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_timeline` VALUES ('head','{"head":{"version":8,"atMs":1798704542711,"ranMs":88146,"nodes":[{"id":"","startedMs":1798704453865}]}}','');
INSERT INTO `nacre_timeline` VALUES ('incident/1798704512664-2cf1e8c2568c','{"incident":{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"mail"},"startMs":1798704512664,"before":4,"lost":4,"cause":"failedChecks","blame":{"change":41,"nid":41,"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"messages.yml"},"revision":115,"atMs":1798704504000}}}','');
INSERT INTO `nacre_timeline` VALUES ('incident/1798704512664-5396269b4293','{"incident":{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"sms"},"startMs":1798704512664,"endMs":1798704542789,"before":4,"lost":4,"dismissed":true,"user":"nacos","cause":"failedChecks","blame":{"change":41,"nid":41,"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"messages.yml"},"revision":115,"atMs":1798704504000}}}','');
INSERT INTO `nacre_timeline` VALUES ('minute/1798704420000','{"page":{"atMs":1798704420000,"version":3,"ranMs":18046,"size":14,"low":1,"hasLevels":true,"words":"AAAABgIBAQAVBAAAEAAogIABAAClBAAAACAAoAgQAQBAQBAFAEQAiAAMAAAEAAA="}}',X'1f8b08000000000004ff94544d6fdc5414bdc77ef66492a99a0a89054202217615c6f69be97cecd2ccf44349d3aa6d5651855cfba5b1183f8ffc9ca459514a29a59402a594eef80dfc0196fc007e003f83050b1e7a3389c70d28557757673ce79e7bee79f7b4fe9cc1d2f7092de87b44ef7e66c3d2f70816ecf57c1f8cc0d623558211d1b2f9ce9decde1ea7312c7c4843fd850db85752b95b0ae8070406775dec89b182be4f70477b42960afa09c119c94424d0cf098d95b84c73a9a05f12d17bfa1b0b58deba55a69918a75278a33d214be82704fd9048dfd75fda8033da13b2847e4858025b4b65821681ad94571418a1712395b1b8a2c008f69a38807e44b03627600436ccf72518a171757b7b9c4a014670cf8bedbc1060047b3ddf0723382bdba528c008cd952429845242413f26a2befeca06166f88622f8dc59a38807e44b0d1dc8832a126512cd02238178b7c778216816d4499408b88ded65f5bc0c2d62d5516a9bc03fd98d022fa40ff68016f6ddd2ad34c8ccdd097659c26c2ccfd9ca09f12e95ff4b736b030ffe129a1057bed70b8c68d322acad9f4ce4826b3ca3d5f8dc5d6f3e9e2d01ca62a4b9512092c02db54a230229b2b52e6bb329ec1ce6ab4ab84c11ba3bb93b498a14b66f9f546e7c75126a0bf27a26bfa3b1b982370e1aeee44f2ced45f7be3f2d0c467a6f719c15d8d64541c980e0bd7c55eaad25cc29daf9068a07fb081e66a2eb7d33bd3319f116c3437fedf64771895d1e5218ccdefeb9f2de0ccd63c44b38c41bf24e8174407fa2713d523f40561116ced788a9a870199795939c52e147966843b37f34f8534d56cac470476c9b8dc32a94e924228656af7eaf614b688e81fe78c7e609d423395aa8c642c14feb6472f2efefe97553d26a676f209ace436c1722c60f96cd00f3ddf0bbdc01f70ee9f23b4649e084f9551518a0453865fffb0888ef35e727e9bf39ecae2c9474226933c95a5c23b719e79e26e944dc6e2e37d11953ba2180c02cff77c9a353e7d3608bb9eeff95e30e8f9beff1afae1e8c2cae6facd4f2e5ebfba790d2c8bd23161c159003b734814845e30e03cec766b4838e0ed5ea75f43f88077fbbc5343dae69b5ef78d04b8799188421d976086e1ed5e30a7f78d844ea75b47f880b73bbd3a6224849cbf990425a222de392e21302e747a01af260c8c849edfaf237cd00ec360ee4b602474fb61ff8d24d82afb8f05dcf43fd7efccbbf169ffb61f548af8d4826e7b6e0137fdfb3ce8121af1389dde7293bc4bc3619531ebd589978ef61e7841ad0e6b35afd5ed9398eb79aafe13d678c31a6f58e30d4fe67dfd33583c9cc2f7829304be9ab74aa25f93e8d724fa3589fec9126b3bac68798d96d768798d969f4cebc451bc230e8fcc527564b84f16d0488a2895e2f0b8e865b3ea3fa34d1f8e8ce25ca1599d866af93876018ef8178fce17f7717a5e0fcef16e1f20fa370000fffffa7a6e9c77080000');
INSERT INTO `nacre_timeline` VALUES ('minute/1798704480000','{"page":{"atMs":1798704480000,"version":5,"ranMs":58108,"size":2,"low":10,"hasLevels":true,"words":"AEUAAAADBQAEAACAKAA="}}',X'1f8b08000000000004ff94934f6f1b5514c5ef99f73cb65b231a51b142e2cf07b0628f8363ef9cd82d919da46a9a5514a1c1731d9ef0bcb1e68d1db24094504a28a54029a13bbe270b2e9a4c89ad880dbbab9f9f7ccf39f7ccdbf28d8627e7841ae431d17b5f2b78f298e0418d925368821e852e8326a23bf93b7f36ff6c6ac6b88bbbd4976f15e0ef1a3bcf18f284a0e18f78c153073927f88305dbcc419e134a031b7104794528f7c69949ac83bc26a2f7e5470fb873749c9998a7c6727db0609b419e13e429919ccb770a280d166c33c853c26de8a1b1116a04ddcb761d34a17c60ec98771d34410df90c7241f00e67d004dd4f4e2d34a1bc3f994c8d656882bfc593246568821a25a7d084526f92710a4da8f6a22865e7d8419e115147be57c0ad034e1766cc433e835c1014aa7b61cc6e168e193542e97e9acc67a811f45e18336a44f4aefce00195a36397a5c69e409e116a441fc96f1ef0ced17166629ee6a677ecd8449cfb7e45901744f2a7fca480caf28717841ad4f08db9f24116a659e1be34b05131f95bd7b6f428b93a1caa7de362e31c47f008fad0719a8bacf6ac4de6765ce0d27638779cf3f2e0cb99490b7a3b3ffeeaa2ad691833e417227a203f2b6049e0c3dffe3cb42757f9aabd9d7e5e9f42ef4b82bf1dda303dcb37541ef2c2389358f8cb131275e5570554b7133b312757365f1214aa7bff1db2df0fb370a78f3ce60fe40f0f583b5a96a8e818e435412e89cee4f7bcaaffd24bc22de8e1cd1655df14a4c8f23a297d2f4de25c78e951f205db7c2a6c5d10f42779cab5bcd55194b273f9ecef4faeb047447fc397279e87aab12e0bed981dfe5283cb9dafd6bdeb8fe9adfee05eef70f4e8d3fb0ff70f1f40b9d89157f12a4aaf7dd868b6ebebf546506f74838f3b1bc1da9234bbc1666bbdb1f226e806ad766b6385b4ba412768b4e9ffecd77168a6370534eb8d6e1034dbedeb3f6fe6025a9b1b9d151274837627580a68d65bdda0b5b9d926fa270000ffffb364b6596c040000');
INSERT INTO `nacre_timeline` VALUES ('minute/1798704540000','{"page":{"atMs":1798704540000,"version":8,"ranMs":88146,"size":2,"words":"AAgAhAAAAAA="}}',X'1f8b08000000000004ffac924f4f1b5714c5ef997933c6e00aaa4a5d556ad50f6019ab2d82dd601b4ab101015e21544dc6cff014fb8d336f6ce2558843084908490821ecf26df231f241b2b9d1b3cd9f4594557657e749f79ef37b679a1f0b383c20e4c08744bf3d72e1f021c1815b8d0f2008a21a9a148288040f88cafcc405fc9ad2dd54828f08027e55f664cb800704bfd2933a35e0538257d10dd9005f10324194aa581bf01511fdce2f1d60666737556dd9525ae62b3da953f029818f8978c04f5dc0abf4a44ec1c784298855a51bc8114490d60c0421b3a574246b0682e0aeca3ef884e0d43b1004518e0fb4b59f596f365b4a4b3bfb8bb21927c3f13a9d17345399d8c76cd06824d21869c02f88689e9fb9c0e4964c7a2a92abb20f3e21b8c8ae856d693a6124912378cb49dced20471056478e887ee5e70e30b1b36bd244e93dbbceea7ff23b07f8656737bd0ebda223d518e6be20f019117fe4572e3071fb7046c8e1265c662b0d93717a0bb766acf33bb144351e7e16b26565daca18d9804310752313cb2e1b681d77753492bd52d835d6333295871d958cd429fbe1770f2db6c2b604bf21a20d7eed02b70a7cf8a5fd50ef8da0aead94ada191df73825f0a7598f4ede5894dd95346c51a3e4104a310440bfcd605b2a55837d5de10f2397d07b25f0ed370a56c71d21ffcc1017ebec33388527b80af087c49d4e7f72ee05fab9784c96fb4283b2ec888e50d29b194c46d6bdcdb8eef4b6da751ac1382f8d752ce1132e3ced8d95f6f0e658788f8131f09079978dcbd2f6ee5f2bffdcf8ea7c32836c8ce16e7f2857c213febc0ef74efb554849fca95a5a05eddfe7f7973bdbe01ef41577625617276be982fe48bf9bf0a98be9d17fefe67ae48f0633decf670bf9af9d1fbe96b000000ffffa93eba391f040000');
INSERT INTO `nacre_timeline` VALUES ('subject/0486ff43e9fe8032a7667ea7b2867e72','{"subject":{"key":{"Namespace":"public","Group":"","Name":"sms"},"uses":[{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"messages.yml"},"fromMs":1798704472610}],"services":[{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"sms"}]}}','');
INSERT INTO `nacre_timeline` VALUES ('subject/2cf1e8c2568cd060d590decedb9fcade','{"subject":{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"mail"},"uses":[{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"messages.yml"},"fromMs":1798704472610}]}}','');
INSERT INTO `nacre_timeline` VALUES ('subject/4b613f86d7108f7519db42ad62d16c59','{"subject":{"key":{"Namespace":"public","Group":"","Name":"orders"},"uses":[{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"orders.yml"},"fromMs":1798704472610}],"services":[{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"orders"}]}}','');
INSERT INTO `nacre_timeline` VALUES ('subject/5396269b42930802c9ba956b8a419da5','{"subject":{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"sms"},"uses":[{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"messages.yml"},"fromMs":1798704472610}]}}','');
INSERT INTO `nacre_timeline` VALUES ('subject/561167c9fd4d4c08583ca96577466fe8','{"subject":{"key":{"Namespace":"public","Group":"","Name":"db"},"services":[{"Namespace":"public","Group":"shop","Name":"db"}]}}','');
INSERT INTO `nacre_timeline` VALUES ('subject/59f125b972034a7415072cf4bebd87b8','{"subject":{"key":{"Namespace":"public","Group":"","Name":"mail"},"uses":[{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"messages.yml"},"fromMs":1798704472610}],"services":[{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"mail"}]}}','');
INSERT INTO `nacre_timeline` VALUES ('subject/64dc28a959ac7a677bf87d6879e0d039','{"subject":{"key":{"Namespace":"public","Group":"","Name":"com.example/weather::1.0.0"},"services":[{"Namespace":"public","Group":"mcp-endpoints","Name":"com.example/weather::1.0.0"}]}}','');
INSERT INTO `nacre_timeline` VALUES ('subject/97d231a61a5f5c9eea76196d5b3fc4d0','{"subject":{"key":{"Namespace":"public","Group":"","Name":"search"},"uses":[{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"search.yml"},"fromMs":1798704472610}],"services":[{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"search"}]}}','');
INSERT INTO `nacre_timeline` VALUES ('subject/c96786e616d1367d68713a48bbb5aa0f','{"subject":{"key":{"Namespace":"public","Group":"","Name":"cache"},"services":[{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"cache"}]}}','');
INSERT INTO `nacre_timeline` VALUES ('subject/eed0429c2c53ebad6b288b6768f8d123','{"subject":{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"search"},"uses":[{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"search.yml"},"fromMs":1798704472610}]}}','');
INSERT INTO `nacre_timeline` VALUES ('subject/efb749beaea959826d47bc75fe39fb5a','{"subject":{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","Name":"orders"},"uses":[{"key":{"Namespace":"public","Group":"DEFAULT_GROUP","DataID":"orders.yml"},"fromMs":1798704472610}]}}','');
CREATE TABLE `nacre_token` (
  `id` varchar(50) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_token` VALUES ('aiuirmyfdu','{"hash":"45d148cca904b70e59ce67e124fc4a906f128ecd5ec0934fabc550eb76557e49","owner":"anna","ownerMs":1798704456895,"name":"ci","access":"read","namespaces":["dev"],"createdBy":"nacos","createdMs":1798704459239,"expiresMs":1830240459237}');
CREATE TABLE `nacre_two_factor` (
  `username` varchar(50) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`username`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_two_factor` VALUES ('*','{"secret":"","step":0,"enabledMs":1798704461611,"required":"admins"}');
INSERT INTO `nacre_two_factor` VALUES ('carla','{"secret":"TZXTqQsxwEPp22qnSjWLEcem7ye2Rv55YHSu/C5BnKs6mHFUbNb4tlcQWhVklSH9K+2ystitR3UOdAt3","key":"nacre:C84rrQb5uxZJBe1-DQ6-lR0iB3CWifuj","step":59956815,"recovery":["79af39d4022d47dd7c86fbafa5fb54a2cc59d3c0889a75b512de561f30931440","57c672d0be2a924df41596f7b1541a5e0f911b784a461030c271d9bba27f62a2","26489bfbe3a390c813ed81697d2507cf567d17f887500f6acea725f13ffaf5a9","0641ebee45828bc876ea2d0e12b54a93bd9ac74b7dfe5a5497e6b5ed6757f6b3","193662354d0694b01b9014a1aca177c83967d1789c7c825da371dce0d74c52ac","f07c623349654e697c6db0108bddea14cdecdd805c50cbdeee0a1148de008d57","316ce4e54e4f6d72d92309fc087f1c861ba6f0c6851b6c1ec434890c25ee2014","d45ff047bc636736e372cd436bffd84a79d2aa3f2f3be6ed2bfda5f2414bb257","e8964ec9331b43125d99820906e35b7f14e0947001a5ba0c7c91fa601a2ea42c","d83f5ec33a4a0f19b48398f4087e23befced97792f0feb0ffc2c60f4305acc88"],"enabledMs":1798704460720}');
CREATE TABLE `nacre_user` (
  `username` varchar(50) NOT NULL,
  `gmt_create` bigint(20) NOT NULL,
  `gmt_modified` bigint(20) NOT NULL,
  PRIMARY KEY (`username`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `nacre_user` VALUES ('anna','1798704456895','1798704456971');
INSERT INTO `nacre_user` VALUES ('bob','1798704457484','1798704457516');
INSERT INTO `nacre_user` VALUES ('carla','1798704458035','1798704458118');
INSERT INTO `nacre_user` VALUES ('nacos','1798704455130','1798704455130');
INSERT INTO `nacre_user` VALUES ('reader','1798704456375','1798704456413');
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
) ENGINE=InnoDB AUTO_INCREMENT=9 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `tenant_info` VALUES ('1','1','dev','Development','For trying things','nacos','1798704455554','1798704455554');
INSERT INTO `tenant_info` VALUES ('2','1','prod','Production','','nacos','1798704462328','1798704462328');
INSERT INTO `tenant_info` VALUES ('3','1','live','Shop','','nacos','1798704463115','1798704463115');
INSERT INTO `tenant_info` VALUES ('4','1','fenced','Fenced','','nacos','1798704463447','1798704463447');
INSERT INTO `tenant_info` VALUES ('5','1','first','first','','nacos','1798704463513','1798704463513');
INSERT INTO `tenant_info` VALUES ('6','1','second','second','','nacos','1798704463548','1798704463548');
INSERT INTO `tenant_info` VALUES ('7','1','source','source','','nacos','1798704463840','1798704463840');
INSERT INTO `tenant_info` VALUES ('8','1','target','target','','nacos','1798704463894','1798704463894');
CREATE TABLE `users` (
  `username` varchar(50) NOT NULL,
  `password` varchar(500) NOT NULL,
  `enabled` tinyint(1) NOT NULL,
  PRIMARY KEY (`username`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
INSERT INTO `users` VALUES ('anna','$2a$10$gED/6f3p7WZJaK3Ar0zxNejpCAjb/.tSvl1JXKiHyljwmSIV3jE8y','1');
INSERT INTO `users` VALUES ('bob','$2a$10$EYZLJLqyFmSTv8hSByONvOTXl0C6M3udpdT4M0Tip3QMPtDdNaQZW','1');
INSERT INTO `users` VALUES ('carla','$2a$10$G/ZQYm7HpbUgtz/jbH5v5urwfK/33JjuqcLr5Y9wTuqqBbEPjJ3Ja','1');
INSERT INTO `users` VALUES ('nacos','$2a$10$.xlWcI2.RxCblOjfjdUc.e3CcyT9XSyx6lTcpIER/GhLrqCB/rj0u','1');
INSERT INTO `users` VALUES ('reader','$2a$10$biX66RKMEDa.kgVSi9Ie6eXAKLJyi2gT7jFcFjSziVLBodvXSN8Za','1');
