io.engramdb.node.json.JsonFeature
io.engramdb.node.bloom.BloomFeature
io.engramdb.node.region.journal.JournalFeature
