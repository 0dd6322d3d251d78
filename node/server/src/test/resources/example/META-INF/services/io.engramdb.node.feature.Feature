io.engramdb.node.example.TallyFeature
