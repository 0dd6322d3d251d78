# Regions extend the CHANGES command. This line installs it first on any class path; the loader
# ignores the repetition.
io.engramdb.node.changes.ChangesFeature
io.engramdb.node.region.membership.GroupFeature
io.engramdb.node.region.assembly.RegionFeature
io.engramdb.node.region.journal.JournalFeature
