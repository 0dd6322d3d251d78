io.engramdb.node.json.JsonFeature
io.engramdb.node.bloom.BloomFeature
