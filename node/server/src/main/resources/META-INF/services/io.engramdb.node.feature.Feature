io.engramdb.node.search.SearchFeature
io.engramdb.node.changes.ChangesFeature
io.engramdb.node.region.membership.GroupFeature
io.engramdb.node.region.assembly.RegionFeature
io.engramdb.node.hotkeys.HotKeysFeature
