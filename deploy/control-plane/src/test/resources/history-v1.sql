-- Format version 1 of history.db: ten minutes with a short outage and a burst of commands.
-- The third entry of the blob has a code that no release knows yet.
CREATE TABLE points (
  cluster TEXT, step INTEGER, time INTEGER, series TEXT, metrics BLOB NOT NULL,
  PRIMARY KEY (cluster, step, time, series)) WITHOUT ROWID;
INSERT INTO points VALUES ('shop-id', 600, 1800000000, 'node/shop-0001-001',
  x'0100783E8000003F8000000D007842C8000044FA0000C800783F8000003F800000');
PRAGMA user_version = 1;
