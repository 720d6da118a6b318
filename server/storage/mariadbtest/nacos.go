package mariadbtest

import "fmt"

// Columns that several tables of Nacos share.
const (
	keyColumns   = "`id` bigint(20) NOT NULL AUTO_INCREMENT, `data_id` varchar(255) NOT NULL, `group_id` varchar(%s) DEFAULT NULL, "
	bodyColumns  = "`content` longtext NOT NULL, `md5` varchar(32) DEFAULT NULL, `gmt_create` datetime NOT NULL DEFAULT CURRENT_TIMESTAMP, `gmt_modified` datetime NOT NULL DEFAULT CURRENT_TIMESTAMP, "
	whoColumns   = "`src_user` text, `src_ip` varchar(50) DEFAULT NULL, `app_name` varchar(128) DEFAULT NULL, `tenant_id` varchar(128) DEFAULT '', "
	tableOptions = " ENGINE=InnoDB DEFAULT CHARSET=utf8 COLLATE=utf8_bin"
)

// NacosTables returns the statements that create the tables of Nacos 1.4, 2.1, 2.5 or 3.1, except for the role and
// permission tables. Nacos 2.1 added encrypted configurations, and 2.5 added a dedicated table for canary releases.
func NacosTables(version string) []string {
	group, configKey, historyKey, historyMore := "128", "", "", ""
	switch version {
	case "1.4":
		group = "255"
	case "2.1":
		configKey, historyKey = "`encrypted_data_key` text NOT NULL, ", "`encrypted_data_key` text NOT NULL, "
	case "2.5", "3.1":
		configKey = "`encrypted_data_key` varchar(1024) NOT NULL DEFAULT '', "
		historyKey = configKey
		historyMore = "`publish_type` varchar(50) DEFAULT 'formal', `gray_name` varchar(50) DEFAULT NULL, `ext_info` longtext DEFAULT NULL, "
	}
	all := []string{
		"CREATE TABLE `config_info` (" + fmt.Sprintf(keyColumns, group) + bodyColumns + whoColumns + "`c_desc` varchar(256) DEFAULT NULL, `c_use` varchar(64) DEFAULT NULL, " +
			"`effect` varchar(64) DEFAULT NULL, `type` varchar(64) DEFAULT NULL, `c_schema` text, " + configKey + "PRIMARY KEY (`id`), " +
			"UNIQUE KEY `uk_configinfo_datagrouptenant` (`data_id`,`group_id`,`tenant_id`))" + tableOptions,
		"CREATE TABLE `config_tags_relation` (`id` bigint(20) NOT NULL, `tag_name` varchar(128) NOT NULL, `tag_type` varchar(64) DEFAULT NULL, `data_id` varchar(255) NOT NULL, " +
			"`group_id` varchar(128) NOT NULL, `tenant_id` varchar(128) DEFAULT '', `nid` bigint(20) NOT NULL AUTO_INCREMENT, PRIMARY KEY (`nid`), " +
			"UNIQUE KEY `uk_configtagrelation_configidtag` (`id`,`tag_name`,`tag_type`), KEY `idx_tenant_id` (`tenant_id`))" + tableOptions,
		"CREATE TABLE `his_config_info` (`id` bigint(64) unsigned NOT NULL, `nid` bigint(20) unsigned NOT NULL AUTO_INCREMENT, `data_id` varchar(255) NOT NULL, " +
			"`group_id` varchar(128) NOT NULL, " + bodyColumns + whoColumns + "`op_type` char(10) DEFAULT NULL, " + historyKey + historyMore +
			"PRIMARY KEY (`nid`), KEY `idx_gmt_create` (`gmt_create`), KEY `idx_gmt_modified` (`gmt_modified`), KEY `idx_did` (`data_id`))" + tableOptions,
		"CREATE TABLE `tenant_info` (`id` bigint(20) NOT NULL AUTO_INCREMENT, `kp` varchar(128) NOT NULL, `tenant_id` varchar(128) DEFAULT '', `tenant_name` varchar(128) DEFAULT '', " +
			"`tenant_desc` varchar(256) DEFAULT NULL, `create_source` varchar(32) DEFAULT NULL, `gmt_create` bigint(20) NOT NULL, `gmt_modified` bigint(20) NOT NULL, PRIMARY KEY (`id`), " +
			"UNIQUE KEY `uk_tenant_info_kptenantid` (`kp`,`tenant_id`), KEY `idx_tenant_id` (`tenant_id`))" + tableOptions,
		"CREATE TABLE `users` (`username` varchar(50) NOT NULL PRIMARY KEY, `password` varchar(500) NOT NULL, `enabled` boolean NOT NULL)",
	}
	if version == "2.5" || version == "3.1" {
		return append(all, "CREATE TABLE `config_info_gray` (`id` bigint unsigned NOT NULL AUTO_INCREMENT, `data_id` varchar(255) NOT NULL, `group_id` varchar(128) NOT NULL, "+
			"`content` longtext NOT NULL, `md5` varchar(32) DEFAULT NULL, `src_user` text, `src_ip` varchar(100) DEFAULT NULL, `gmt_create` datetime(3) NOT NULL DEFAULT CURRENT_TIMESTAMP(3), "+
			"`gmt_modified` datetime(3) NOT NULL DEFAULT CURRENT_TIMESTAMP(3), `app_name` varchar(128) DEFAULT NULL, `tenant_id` varchar(128) DEFAULT '', `gray_name` varchar(128) NOT NULL, "+
			"`gray_rule` text NOT NULL, `encrypted_data_key` varchar(256) NOT NULL DEFAULT '', PRIMARY KEY (`id`), "+
			"UNIQUE KEY `uk_configinfogray_datagrouptenantgray` (`data_id`,`group_id`,`tenant_id`,`gray_name`), KEY `idx_dataid_gmt_modified` (`data_id`,`gmt_modified`), "+
			"KEY `idx_gmt_modified` (`gmt_modified`)) ENGINE=InnoDB DEFAULT CHARSET=utf8")
	}
	return append(all,
		"CREATE TABLE `config_info_beta` ("+fmt.Sprintf(keyColumns, group)+bodyColumns+whoColumns+"`beta_ips` varchar(1024) DEFAULT NULL, "+configKey+
			"PRIMARY KEY (`id`), UNIQUE KEY `uk_configinfobeta_datagrouptenant` (`data_id`,`group_id`,`tenant_id`))"+tableOptions,
		"CREATE TABLE `config_info_tag` ("+fmt.Sprintf(keyColumns, group)+bodyColumns+whoColumns+"`tag_id` varchar(128) NOT NULL, "+
			"PRIMARY KEY (`id`), UNIQUE KEY `uk_configinfotag_datagrouptenanttag` (`data_id`,`group_id`,`tenant_id`,`tag_id`))"+tableOptions)
}
