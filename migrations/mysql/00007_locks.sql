-- Locks that clients hold. The body is JSON; the row with the empty name has the last token. A row_id is of the name.

-- +goose Up
CREATE TABLE IF NOT EXISTS `nacre_lock` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(512) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB ROW_FORMAT=DYNAMIC DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
