package io.engramdb.control.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetentionClockTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration YEARS = Duration.ofDays(1000);

  @TempDir Path directory;
  private Store store;
  private RetentionClock clock;
  private Instant trueTime = Instant.parse("2026-03-01T00:00:00Z");
  private Duration error = Duration.ZERO;
  private long nanoTime;

  @BeforeEach
  void start() throws IOException {
    store = Store.open(directory.resolve("control.db"));
    clock = new RetentionClock(store, () -> trueTime.plus(error), () -> nanoTime);
    assertEquals(trueTime, clock.instant());
  }

  @AfterEach
  void stop() throws IOException {
    store.close();
  }

  @Test
  void ignoresAFastClockAcrossRestarts() throws IOException {
    error = YEARS;
    for (int restart = 0; restart < 3; restart++) {
      assertEquals(after(HOUR), trueTime);
      stop();
      start();
    }
    error = Duration.ZERO;
    assertEquals(after(HOUR), trueTime);

    // The correction has reset the time that a jump needs.
    error = YEARS;
    assertEquals(after(Duration.ofHours(23)), trueTime);
  }

  @Test
  void followsAJumpThatLastsADay() {
    error = YEARS;
    assertEquals(after(Duration.ofHours(23)), trueTime);
    assertEquals(after(HOUR), trueTime.plus(YEARS));
  }

  @Test
  void theTimeSinceAnOutageDoesNotConfirmALaterJump() {
    error = HOUR;
    assertEquals(after(Duration.ofHours(23)), trueTime);
    error = YEARS;
    assertEquals(after(HOUR), trueTime);
    assertEquals(after(HOUR), trueTime);
  }

  @Test
  void followsAClockThatIsSetBack() {
    error = YEARS.negated();
    assertEquals(after(HOUR), trueTime.minus(YEARS));
  }

  /** The file has the row as the first release with this clock stored it. Never regenerate it. */
  @Test
  void continuesFromAStoredReading() throws IOException, SQLException {
    stop();
    directory = Files.createDirectory(directory.resolve("stored"));
    try (InputStream fixture = getClass().getResourceAsStream("/store-v2-clock.sql");
        Connection database =
            DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("control.db"));
        Statement statement = database.createStatement()) {
      statement.executeUpdate(new String(fixture.readAllBytes(), UTF_8));
    }
    error = YEARS;
    start();
    assertEquals(after(HOUR), trueTime);
    assertEquals(after(HOUR), trueTime.plus(YEARS));
  }

  private Instant after(Duration time) {
    trueTime = trueTime.plus(time);
    nanoTime += time.toNanos();
    return clock.instant();
  }
}
