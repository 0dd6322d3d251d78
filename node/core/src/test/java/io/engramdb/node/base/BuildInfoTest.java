package io.engramdb.node.base;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildInfoTest {
  @Test
  void aChangeInAnyOfEngramsJarsChangesTheId(@TempDir Path target) throws IOException {
    Files.createDirectory(target.resolve("lib"));
    List<Path> jars =
        List.of(
                "node",
                "lib/node-core",
                "lib/node-client",
                "lib/node-server",
                "lib/node-search",
                "lib/node-changes",
                "lib/node-regions",
                "lib/node-tools",
                "lib/txlog",
                "lib/snapshot")
            .stream()
            .map(name -> target.resolve(name + "-1.0.jar"))
            .toList();
    for (Path jar : jars) {
      write(jar, 1);
    }
    Set<String> ids = new HashSet<>(Set.of(BuildInfo.idOf(jars.getFirst())));
    for (Path jar : jars) {
      write(jar, 2);
      assertTrue(ids.add(BuildInfo.idOf(jars.getFirst())), jar.toString());
    }
  }

  private static void write(Path jar, int content) throws IOException {
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new ZipEntry("Class"));
      out.write(content);
    }
  }
}
