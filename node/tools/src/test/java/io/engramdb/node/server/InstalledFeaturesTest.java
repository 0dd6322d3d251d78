package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with all feature modules on its class path. */
@Tag("cluster")
class InstalledFeaturesTest {
  @Test
  void modulesAreListedInTheReleasedOrder(@TempDir Path directory) throws Exception {
    try (LoneNode node = new LoneNode(directory)) {
      node.awaitReply("MODULE LIST", reply -> reply.contains("search"));
      assertEquals(
          "*5|*8|$4|name|$6|search|$3|ver|:21005|$4|path|$0||$4|args|*0|"
              + "*8|$4|name|$9|vectorset|$3|ver|:1|$4|path|$0||$4|args|*0|"
              + "*8|$4|name|$6|ReJSON|$3|ver|:80800|$4|path|$0||$4|args|*0|"
              + "*8|$4|name|$2|bf|$3|ver|:80800|$4|path|$0||$4|args|*0|"
              + "*8|$4|name|$10|timeseries|$3|ver|:80800|$4|path|$0||$4|args|*0|",
          node.client.ask("MODULE LIST"));
    }
  }
}
