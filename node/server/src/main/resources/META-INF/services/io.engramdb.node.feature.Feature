io.engramdb.node.hotkeys.HotKeysFeature
