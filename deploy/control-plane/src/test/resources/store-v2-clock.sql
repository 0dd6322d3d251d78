-- The clock of the retention, after the machine's has been 1,000 days ahead for 22 hours.
PRAGMA user_version = 2;
BEGIN TRANSACTION;
CREATE TABLE documents (
  kind TEXT, name TEXT COLLATE NOCASE, json TEXT NOT NULL, PRIMARY KEY (kind, name));
INSERT INTO "documents" VALUES('Clock','retention','{"Name":"retention","TimeMs":1772323200000,"AheadMs":86400000000,"AheadForMs":79200000}');
COMMIT;
