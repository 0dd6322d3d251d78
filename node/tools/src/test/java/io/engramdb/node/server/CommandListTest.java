package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.net.RespSocket;
import io.engramdb.node.tidy.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node has every command of Redis 8.8 and Valkey 9.1, except those that the manual explains. */
@NullMarked
@Tag("cluster")
class CommandListTest {
  private static final String PAGE = "docs/reference/identity.md";
  private static final String HEADING = "\n## Commands that are left out\n";

  /** A table row with a command and a reason. */
  private static final Pattern ROW = Pattern.compile("(?m)^\\| `([^`]+)` \\| [^|]+ \\|$");

  private static final Pattern BULK = Pattern.compile("\\$\\d+\\|([^$]+)\\|");

  @Test
  void theManualListsExactlyTheMissingCommands(@TempDir Path directory) throws Exception {
    Set<String> missing = new TreeSet<>();
    try (ReferenceServer redis = ReferenceServer.redis8(directory);
        ReferenceServer valkey = ReferenceServer.valkey(directory);
        LoneNode node = new LoneNode(directory.resolve("node"))) {
      missing.addAll(commands(redis.port));
      missing.addAll(commands(valkey.port));
      missing.removeAll(commands(node.port));
    }
    String page = Files.readString(SourceTree.root().resolve(PAGE));
    assertEquals(names(ROW, page.split(HEADING, 2)[1].split("\n#", 2)[0]), missing);
  }

  private static Set<String> commands(int port) throws IOException {
    try (RespSocket client = new RespSocket(port)) {
      return names(BULK, client.ask("COMMAND LIST"));
    }
  }

  private static Set<String> names(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .results()
        .map(name -> name.group(1).replace('|', ' ').toUpperCase(Locale.ROOT))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
