-- An autoscaling policy for the cluster of store-v1.sql.
INSERT INTO "documents" VALUES('Autoscaling','again','{"Name":"again","ClusterId":"d351c354-c92c-4288-9b09-f0c880a247b2","Policy":{"MinShards":1,"MaxShards":4,"MemoryPercent":75,"LoadPercent":50,"ScaleOutSeconds":30,"ScaleInSeconds":7200},"LastDecision":{"Date":1772323200.000,"Message":"Staying at 4 shards."}}');
