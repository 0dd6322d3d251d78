package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.net.RespSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The endpoint keeps no pop of a closed client for a later primary. Node 1 has the key a. */
@Tag("cluster")
class ClosedWorkerTest {
  @Test
  void aPopForAnAbsentPrimaryIsDropped(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root, 2)) {
      cluster.startShards("0-8191", "8192-16383");
      check(cluster.endpoint(0), "RPUSH a job", ":1|");
      cluster.stop(1);
      RespSocket worker = cluster.endpoint(0);
      worker.send("BLPOP a 0\r\n");
      worker.halfClose();
      assertEquals("", worker.rest());
    }
  }
}
