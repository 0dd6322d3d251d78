package io.engramdb.node.changes;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.extension.ServerFeature;

/**
 * The components of change capture on one data node.
 *
 * @param cluster a digest of {@code cluster-id}, which cursors carry
 */
record ChangesNode(
    ServerFeature.Host host, long cluster, ShardCalls calls, ChangesMetrics metrics) {

  /** Lets other nodes call the service, until the shard stops. */
  static ChangesNode install(ServerFeature.Host host, ShardService service) {
    host.onStop(service::close);
    String digest = Sha256.hex(host.config().configuration().text("cluster-id"));
    return new ChangesNode(
        host,
        Long.parseUnsignedLong(digest, 0, 16, 16),
        new ShardCalls(host, service),
        new ChangesMetrics(
            service, host.durable()::appliedInOrder, new DrainWait(host, service.pins())));
  }

  /** Parses a cursor of this cluster, or throws the client's error. */
  ChangeCursor parse(String text) {
    ChangeCursor cursor = ChangeCursor.parse(text);
    if (cursor.data().getCluster() != cluster) {
      throw ChangeErrors.FOREIGN;
    }
    return cursor;
  }
}
