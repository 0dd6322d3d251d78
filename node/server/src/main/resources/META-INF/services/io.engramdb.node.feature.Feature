io.engramdb.node.search.SearchFeature
io.engramdb.node.changes.ChangesFeature
