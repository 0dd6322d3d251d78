io.engramdb.node.changes.ChangesFeature
