package io.engramdb.node.importer;

import io.engramdb.node.replication.DatabaseMap;
import java.io.IOException;

/** The source and the target, with the primaries that they had when an attempt began. */
record SourceAndTarget(
    ImportOptions options,
    Servers source,
    Topology sourceTopology,
    Servers target,
    Topology targetTopology) {

  static SourceAndTarget discover(ImportOptions options, Servers source, Servers target)
      throws IOException {
    return new SourceAndTarget(options, source, source.discover(), target, target.discover());
  }

  SourceAndTarget withSource(Topology topology) {
    return new SourceAndTarget(options, source, topology, target, targetTopology);
  }

  DatabaseMap databases() {
    return new DatabaseMap(options.database(), targetTopology.isCluster());
  }

  /** New connections, which the caller closes. */
  Primaries sourcePrimaries() {
    return new Primaries(source, sourceTopology, new DatabaseMap(options.database(), false));
  }

  /** New connections, which the caller closes. */
  Primaries targetPrimaries() {
    return new Primaries(target, targetTopology, databases());
  }
}
