package io.engramdb.node.tidy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the repository and its source files. */
public final class SourceTree {

  /** The modules on a node's class path. */
  static final List<String> NODE_MODULES =
      List.of(
          "node/core",
          "node/client",
          "node/server",
          "node/search",
          "node/changes",
          "node/regions",
          "node/tools",
          "txlog",
          "snapshot");

  private static final List<String> MODULES =
      Stream.concat(
              NODE_MODULES.stream(),
              Stream.of(
                  "client-compat",
                  "deploy/kafka-connect",
                  "integration-tests",
                  "integration-tests/support"))
          .toList();

  private SourceTree() {}

  /** The repository's root: where the launcher and the modules are. */
  public static Path root() {
    Path at = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(at.resolve("txlog/src")) || !Files.isDirectory(at.resolve("node"))) {
      Path parent = at.getParent();
      if (parent == null) {
        throw new IllegalStateException("no repository above " + Path.of("").toAbsolutePath());
      }
      at = parent;
    }
    return at;
  }

  /** Every Java source of every module. */
  static List<Path> javaFiles() throws IOException {
    List<Path> all = new ArrayList<>();
    for (String module : MODULES) {
      Path sources = root().resolve(module).resolve("src");
      if (Files.isDirectory(sources)) {
        try (Stream<Path> files = Files.walk(sources)) {
          files.filter(path -> path.toString().endsWith(".java")).forEach(all::add);
        }
      }
    }
    return all;
  }
}
