-- Requests for approval, their contents, and which namespaces require one. The body is JSON. A row_id is of the name.

-- +goose Up
CREATE TABLE IF NOT EXISTS `nacre_review` (
  `row_id` binary(16) NOT NULL,
  `name` varchar(255) NOT NULL,
  `body` longblob NOT NULL,
  `content` longblob NOT NULL,
  PRIMARY KEY (`row_id`)
) ENGINE=InnoDB ROW_FORMAT=DYNAMIC DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
