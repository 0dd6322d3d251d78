io.engramdb.node.hotkeys.HotKeysFeature
io.engramdb.node.transaction.TransactionFeature
