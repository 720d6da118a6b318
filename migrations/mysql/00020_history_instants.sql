-- The time of a history row in ms since 1970, which no time zone changes. It is NULL in the rows of other programs.
-- Each index has one of these two kinds of rows in the order of their times.

-- +nacre Compatible
-- +goose Up
ALTER TABLE `his_config_info` ADD COLUMN `modified_ms` bigint DEFAULT NULL;
CREATE INDEX `nacre_instant` ON `his_config_info` (`modified_ms`, `nid`);
CREATE INDEX `nacre_local_time` ON `his_config_info` (`modified_ms`, `gmt_modified`, `nid`);
