package io.engramdb.it.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildCacheTest {
  @TempDir Path directory;

  /** A process that notes each build in the file "builds", and may be killed during it. */
  static final class User {
    private User() {}

    public static void main(String[] arguments) throws IOException {
      BuildCache.provide(
          Path.of("cache/release").toAbsolutePath(),
          draft -> {
            Files.writeString(
                Path.of("builds"), "+", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            Files.createFile(draft.resolve(arguments[0]));
            if (arguments[0].equals("killed")) {
              Runtime.getRuntime().halt(1);
            }
          });
    }
  }

  @Test
  void processesThatStartTogetherShareOneBuild() throws IOException {
    try (var threads = Executors.newCachedThreadPool()) {
      List<CompletableFuture<Command.Result>> users =
          Stream.generate(() -> CompletableFuture.supplyAsync(() -> use("complete"), threads))
              .limit(3)
              .toList();
      users.forEach(user -> user.join().orFail());
    }

    assertEquals("+", Files.readString(directory.resolve("builds")));
  }

  @Test
  void anInterruptedBuildIsReplaced() throws IOException {
    assertEquals(1, use("killed").exitCode());
    assertFalse(Files.exists(directory.resolve("cache/release")));

    use("complete").orFail();

    assertEquals(List.of("release", "release.lock"), names("cache"));
    assertEquals(List.of("complete"), names("cache/release"));
  }

  private List<String> names(String path) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve(path))) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private Command.Result use(String outcome) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return Command.run(
        Duration.ofMinutes(15),
        directory,
        Map.of("CLASSPATH", System.getProperty("java.class.path")),
        List.of(java, User.class.getName(), outcome));
  }
}
