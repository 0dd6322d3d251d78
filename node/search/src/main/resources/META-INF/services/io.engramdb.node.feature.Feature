io.engramdb.node.search.SearchFeature
