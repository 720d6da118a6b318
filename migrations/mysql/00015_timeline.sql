-- Incidents and events of nodes, instances and clients. The body is JSON. The content has the events of one minute.

-- +goose Up
CREATE TABLE IF NOT EXISTS `nacre_timeline` (
  `name` varchar(64) NOT NULL,
  `body` mediumblob NOT NULL,
  `content` longblob NOT NULL,
  PRIMARY KEY (`name`)
) ENGINE=InnoDB ROW_FORMAT=DYNAMIC DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
