io.engramdb.node.search.SearchFeature
io.engramdb.node.search.vectorset.VectorSetFeature
