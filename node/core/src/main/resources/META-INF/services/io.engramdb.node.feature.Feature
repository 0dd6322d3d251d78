io.engramdb.node.json.JsonFeature
