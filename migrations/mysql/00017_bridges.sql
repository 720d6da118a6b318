-- The Nacos servers that are followed, and what was copied from them. The body is JSON.
-- A row_id is of the name.

-- +goose Up
CREATE TABLE IF NOT EXISTS `nacre_bridge` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(255) NOT NULL,
  `body` mediumblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB ROW_FORMAT=DYNAMIC DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
