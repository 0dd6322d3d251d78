-- What format version 2 adds: login keys and the audit chain. The hashes were computed in Python.
PRAGMA user_version = 2;
BEGIN TRANSACTION;
CREATE TABLE documents (
  kind TEXT, name TEXT COLLATE NOCASE, json TEXT NOT NULL, PRIMARY KEY (kind, name));
INSERT INTO "documents" VALUES('AccessKey','ENGRFIXTURE','{"Name":"ENGRFIXTURE","Secret":"not-a-secret","Role":"administrator","Description":"Credentials file","CreateTime":1763000000.125,"InFile":true}');
INSERT INTO "documents" VALUES('AccessKey','ENGRLOGIN','{"Name":"ENGRLOGIN","Secret":"not-a-secret","Role":"login","Description":"","CreateTime":1798197420.191,"InFile":false,"Logins":{"ClusterNames":["shop"],"UserNames":["robot"]}}');
CREATE TABLE audit (
  sequence INTEGER PRIMARY KEY, json TEXT NOT NULL, previous TEXT NOT NULL,
  hash TEXT NOT NULL);
INSERT INTO "audit" VALUES(2,'{"Sequence":2,"Time":1798197420.191,"AccessKeyId":"ENGRFIXTURE","Address":"127.0.0.1","Via":"api","Action":"CreateAccessKey","Resource":"ENGRLOGIN","Request":{"Role":"login","ClusterNames":["shop"],"UserNames":["robot"]},"Outcome":"ok"}','01cb0274d2b2df9ef8529013f5941d4491b8b36bdc4340d3594d2e8935f80f3f','f2c6893a56fedead9804fa51ec4dfdfc95873105945334d0ee63aa734354a277');
INSERT INTO "audit" VALUES(3,'{"Sequence":3,"Time":1798197720.191,"AccessKeyId":"","Address":"","Via":"retention","Action":"PruneAuditLog","Resource":"","Request":{"Through":"1:01cb0274d2b2df9ef8529013f5941d4491b8b36bdc4340d3594d2e8935f80f3f"},"Outcome":"ok"}','f2c6893a56fedead9804fa51ec4dfdfc95873105945334d0ee63aa734354a277','b18ef7a7f00502df00343f22fe85f2e70ed46931afb8571a614ade7987056177');
CREATE TABLE audit_head (
  id INTEGER PRIMARY KEY CHECK (id = 1), sequence INTEGER NOT NULL, hash TEXT NOT NULL,
  pruned_by INTEGER NOT NULL);
INSERT INTO "audit_head" VALUES(1,3,'b18ef7a7f00502df00343f22fe85f2e70ed46931afb8571a614ade7987056177',3);
COMMIT;
