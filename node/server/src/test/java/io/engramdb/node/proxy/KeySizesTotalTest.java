package io.engramdb.node.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class KeySizesTotalTest {
  private static final String FIRST = report("db0_distrib_strings_sizes:2=1,1K=4\r\n");

  private static String report(String lines) {
    return "# Cluster\r\ncluster_enabled:0\r\n\r\n# Keysizes\r\n" + lines + "\r\n# Raft\r\n";
  }

  @Test
  void binsAreAddedInTheOrderOfTheirLengths() {
    String other = report("db0_distrib_strings_sizes:16=2,1K=1\r\ndb0_distrib_sets_items:1=3\r\n");
    assertEquals(
        report("db0_distrib_strings_sizes:2=1,16=2,1K=5\r\ndb0_distrib_sets_items:1=3\r\n"),
        KeySizesTotal.replace(FIRST, List.of(FIRST, report(""), other)));
  }

  @Test
  void anIncompleteSectionIsLeftOut() {
    assertEquals("# Cluster\r\ncluster_enabled:0\r\n\r\n# Raft\r\n", KeySizesTotal.remove(FIRST));
  }
}
