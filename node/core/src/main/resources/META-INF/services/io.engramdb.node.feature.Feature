io.engramdb.node.json.JsonFeature
io.engramdb.node.bloom.BloomFeature
io.engramdb.node.sketch.cuckoo.CuckooFeature
io.engramdb.node.sketch.countmin.CountMinFeature
io.engramdb.node.sketch.topk.TopKFeature
io.engramdb.node.sketch.tdigest.TDigestFeature
io.engramdb.node.array.ArrayFeature
io.engramdb.node.timeseries.TimeSeriesFeature
