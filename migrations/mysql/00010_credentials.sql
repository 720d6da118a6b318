-- API tokens, which are stored as hashes, and the second factors of users. The bodies are JSON.

-- +goose Up
CREATE TABLE IF NOT EXISTS `nacre_token` (
  `id` varchar(50) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB ROW_FORMAT=DYNAMIC DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS `nacre_two_factor` (
  `username` varchar(50) NOT NULL,
  `body` blob NOT NULL,
  PRIMARY KEY (`username`)
) ENGINE=InnoDB ROW_FORMAT=DYNAMIC DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
