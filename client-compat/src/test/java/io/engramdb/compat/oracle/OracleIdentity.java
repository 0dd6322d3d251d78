package io.engramdb.compat.oracle;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;

/** Gives a shared cluster the identity of the Redis that it is compared with, until closed. */
record OracleIdentity(Cluster cluster, String previous) implements AutoCloseable {
  private static final String DIRECTIVE = "server-identity";

  static OracleIdentity assume(Cluster cluster) throws IOException {
    try (RespClient client = cluster.connect(cluster.awaitWritable())) {
      String previous = client.call("CONFIG", "GET", DIRECTIVE).texts().getLast();
      client.call("CONFIG", "SET", DIRECTIVE, "redis-7.2");
      return new OracleIdentity(cluster, previous);
    }
  }

  @Override
  public void close() throws IOException {
    try (RespClient client = cluster.connect(cluster.awaitWritable())) {
      client.call("CONFIG", "SET", DIRECTIVE, previous);
    }
  }
}
