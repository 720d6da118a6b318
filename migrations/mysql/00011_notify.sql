-- Targets of notifications, their deliveries, and what they were notified of. The body is JSON. A row_id is of the name.

-- +goose Up
CREATE TABLE IF NOT EXISTS `nacre_notify` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(512) NOT NULL,
  `body` mediumblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB ROW_FORMAT=DYNAMIC DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
