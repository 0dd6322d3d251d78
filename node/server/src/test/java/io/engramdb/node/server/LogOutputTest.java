package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class LogOutputTest {

  @Test
  void messagesGoOnInANewFileWhenTheOldOneIsRotated(@TempDir Path directory) throws Exception {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    Path file = directory.resolve("engram.log");
    try {
      Configuration configuration =
          ServerArguments.load(List.of("--logfile", file.toString()), Map.of());
      LogOutput.follow(configuration);
      LoggerFactory.getLogger("io.engramdb.test").info("first");
      awaitText(file, " INFO  [main] test - first\n");
      Files.move(file, directory.resolve("engram.log.1"));
      LoggerFactory.getLogger("io.engramdb.test").info("second");
      awaitText(file, " INFO  [main] test - second\n");
      assertThrows(IOException.class, () -> LogOutput.toFile(directory));
    } finally {
      context.getLogger(Logger.ROOT_LOGGER_NAME).detachAndStopAllAppenders();
      new LogOutput().configure(context);
    }
  }

  private static void awaitText(Path file, String end) {
    assertTimeoutPreemptively(
        Duration.ofSeconds(20),
        () -> {
          while (!Files.exists(file) || !Files.readString(file).endsWith(end)) {
            Eventually.pause();
          }
        });
  }
}
