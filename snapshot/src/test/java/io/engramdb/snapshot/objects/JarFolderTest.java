package io.engramdb.snapshot.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JarFolderTest {
  @TempDir Path folder;

  @Test
  void theListOfABuildExcludesEarlierVersions() throws IOException {
    Files.createFile(folder.resolve("s3-1.jar"));
    Path client = Files.createFile(folder.resolve("s3-2.jar"));
    Path auth = Files.createFile(folder.resolve("auth-2.jar"));
    Files.writeString(folder.resolve("class-path.txt"), "./s3-2.jar:./auth-2.jar");

    assertEquals(List.of(client, auth), JarFolder.jars(folder));
  }

  @Test
  void withoutAListEveryJarCounts() throws IOException {
    Path client = Files.createFile(folder.resolve("s3-2.jar"));
    Files.createFile(folder.resolve("notes.txt"));

    assertEquals(List.of(client), JarFolder.jars(folder));
    assertEquals(List.of(), JarFolder.jars(folder.resolve("missing")));
  }
}
