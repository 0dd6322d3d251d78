package io.engramdb.node.server;

import static io.engramdb.node.server.Documents.bulks;
import static io.engramdb.node.server.Pipelines.check;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a lone server's directory from the first build with JSON documents and Bloom filters. Its
 * log has every kind of their writes, and its snapshot was taken between them.
 */
@NullMarked
@Tag("cluster")
class StoredModulesTest {
  @TempDir Path root;

  @Test
  void theSnapshotAndTheLaterLogOpen() throws Exception {
    open(true);
  }

  @Test
  @Tag("long")
  void theWholeLogOpens() throws Exception {
    open(false);
  }

  private void open(boolean withSnapshot) throws Exception {
    FeatureVersionTest.unpackFixture("json-and-bloom.zip", root, withSnapshot);
    try (LoneNode node = new LoneNode(root)) {
      check(
          node.client,
          "JSON.GET doc; JSON.GET restored; JSON.ARRLEN large; JSON.GET large .[1000]",
          bulks(
                  "{\"kept\":1.50,\"n\":7.0,\"s\":\"a\\n"
                      + "b\",\"t\":false,\"l\":[2,3],\"c\":{},\"m\":1}")
              + bulks("[1.5,-2.0]")
              + ":2000|"
              + bulks("1001"));
      check(node.client, "EXPIRETIME doc; DBSIZE", ":4000000000|:4|");
      check(
          node.client,
          "BF.MEXISTS filter a b c d e absent; BF.INFO filter FILTERS",
          "*6|:1|:1|:1|:1|:1|:0|*1|:2|");
    }
  }
}
