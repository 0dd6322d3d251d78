io.engramdb.node.region.membership.GroupFeature
io.engramdb.node.region.assembly.RegionFeature
io.engramdb.node.region.journal.JournalFeature
