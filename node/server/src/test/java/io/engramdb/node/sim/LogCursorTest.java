package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.checkpoint.ArchiveHold;
import io.engramdb.node.checkpoint.RetentionPin;
import io.engramdb.node.feed.CommittedLog;
import io.engramdb.node.feed.LogCursor;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.sim.SimOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Cursors and retention pins on a node that takes snapshots and compacts its log. */
@NullMarked
class LogCursorTest {
  private final SimWorld world =
      new SimWorld(
          5,
          new SimWorld.Shape(1, false, new long[] {250}, new long[1], new int[1]),
          SimOptions.defaults(),
          (_, raw) -> raw);
  private final SimSnapshots snapshots = world.keepSnapshots();
  private final SimNode node = world.node("n1");
  private final TestClient client = lead();
  private final CommittedLog log = CommittedLog.of(node.durable().log());
  private final long start = log.lastIndex();
  private final List<String> written = new ArrayList<>();

  private TestClient lead() {
    world.startAll();
    assertTrue(world.runUntil(() -> node.shard().state() == ShardState.LEADING, 8_000));
    world.runFor(100);
    return new TestClient(world, node);
  }

  @AfterEach
  void end() {
    snapshots.delete();
    assertEquals(List.of(), world.violations());
  }

  /** Writes enough for several snapshots. */
  private void write() {
    for (int i = 0; i < 40; i++) {
      String value = written.size() + "v".repeat(1000);
      assertEquals("+OK", client.call("SET", "k", value));
      written.add(value);
      world.runFor(50);
    }
    world.runFor(2_000);
  }

  private List<String> readAll(LogCursor cursor) throws IOException {
    List<String> values = new ArrayList<>();
    EffectReader effects = new EffectReader();
    while (cursor.nextIndex() <= log.lastIndex()) {
      long before = cursor.nextIndex();
      cursor.read(
          log.lastIndex(),
          3,
          (term, _, kind, payload) -> {
            if (kind == RecordKind.DATA) {
              byte[] value = effects.read(term, payload).getFirst().getFirst().words()[2];
              values.add(new String(value, StandardCharsets.UTF_8));
            }
          });
      assertTrue(cursor.nextIndex() <= before + 3);
    }
    return values;
  }

  private RetentionPin pin(long limitBytes) {
    RetentionPin pin = new RetentionPin(start, limitBytes);
    node.durable().retain(pin);
    return pin;
  }

  @Test
  void theLogIsKeptUntilEveryPinHasMovedOrClosed() throws IOException {
    LogCursor cursor = new LogCursor(log, start + 1).moving(pin(Long.MAX_VALUE));
    RetentionPin idle = pin(Long.MAX_VALUE);
    write();
    assertEquals(written, readAll(cursor));
    world.runFor(2_000);
    assertEquals(start + 1, log.firstIndex());

    idle.close();
    world.runFor(2_000);
    assertTrue(log.firstIndex() > start + 1);

    write();
    assertEquals(written.subList(40, 80), readAll(cursor));
  }

  @Test
  void aReaderBeyondItsLimitFindsAGapEveryTime() {
    LogCursor cursor = new LogCursor(log, start + 1).moving(pin(0));
    for (int i = 0; i < 10 && log.firstIndex() <= start + 1; i++) {
      write();
    }
    assertThrows(LogCursor.GapException.class, () -> readAll(cursor));
    assertThrows(LogCursor.GapException.class, () -> readAll(cursor));
    assertEquals(start + 1, cursor.nextIndex());
  }

  @Test
  void theArchiveReportsNoGapWhileAnOlderPinKeepsItsRecords() {
    ArchiveHold archive = new ArchiveHold(() -> 1, 60_000);
    archive.asked();
    archive.archived(start + 1);
    node.durable().archive(archive);
    RetentionPin older = pin(Long.MAX_VALUE);
    for (int i = 0; i < 5; i++) {
      write();
    }
    assertFalse(archive.hasLetGo());

    older.close();
    world.runFor(2_000);
    assertTrue(archive.hasLetGo());
  }

  @Test
  void recordsOfAnotherHistoryAreNotPassedOn() {
    assertEquals("+OK", client.call("SET", "k", "v"));
    world.runFor(100);
    LogCursor cursor = new LogCursor(log, start + 1).continuing(1234);
    assertThrows(IllegalStateException.class, () -> readAll(cursor));
    assertEquals(start + 1, cursor.nextIndex());
  }
}
