-- Root keys, encrypted with the master key, and the data keys of drafts. The body is JSON.

-- +goose Up
CREATE TABLE IF NOT EXISTS `nacre_root_key` (
  `id` varchar(64) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB ROW_FORMAT=DYNAMIC DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
ALTER TABLE `nacre_draft` ADD COLUMN `encrypted_data_key` varchar(64) NOT NULL DEFAULT '';
