-- Ours: what all nodes on this database must know and nobody else may. The key `tokens` signs what applications are given when they log in.

-- +goose Up
CREATE TABLE IF NOT EXISTS `nacre_secret` (
  `name` varchar(64) NOT NULL,
  `value` varbinary(64) NOT NULL,
  PRIMARY KEY (`name`)
) ENGINE=InnoDB ROW_FORMAT=DYNAMIC DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
