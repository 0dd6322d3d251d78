package io.engramdb.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.Allocated;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.SpanningReply;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.transaction.v1.Caller;
import io.engramdb.node.transaction.v1.Key;
import io.engramdb.node.transaction.v1.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a draft costs, and which watches it breaks. */
@NullMarked
class DraftTest {
  private static final int MILLION = 1_000_000;
  private static final int BATCH = 10_000;

  /** A quarter of a byte for each element. */
  private static final long MAX_ALLOCATED_BYTES = MILLION / 4;

  @AutoClose private final ScriptHost scripts = new ScriptHost();
  private final DraftingShard shard = new DraftingShard(scripts, false);

  private static List<String> words(String command) {
    return List.of(command.split(" ", -1));
  }

  private String call(String command) {
    return shard.node.call(words(command)).strip();
  }

  @Test
  void aChangeOfALinkedKeyBreaksTheWatchOfALaterMemberOfTheGroup() {
    call("TS.CREATE source");
    call("TS.CREATE sum");
    call("TS.CREATERULE source sum AGGREGATION sum 10");
    call("WATCH sum");
    Step.Builder check =
        Step.newBuilder()
            .setCaller(
                Caller.newBuilder().setClient(Long.parseLong(call("CLIENT ID").substring(1))))
            .addWatched(Key.newBuilder().setName(ByteString.copyFromUtf8("sum")));
    DraftingShard.Draft draft = shard.newDraft();
    assertFalse(draft.run(check).getWatchBroken());
    draft.run(words("TS.ADD source 1 1"));
    assertTrue(draft.run(check).getWatchBroken());
  }

  @Test
  @Tag("long")
  void lmoveSendsAndCopiesOneOfAMillionElements() {
    fill("RPUSH a", i -> List.of("element" + i));
    fill("RPUSH b", i -> List.of("element" + i));
    assertCheap(() -> coordinate("LMOVE a b LEFT RIGHT"));
    assertEquals(":" + (MILLION - 2), call("LLEN a"));
    assertEquals("$8\r\nelement1", call("LINDEX b -1"));
  }

  @Test
  @Tag("long")
  void zaddCopiesNoneOfAMillionMembers() {
    fill("ZADD z", i -> List.of("" + i, "member" + i));
    assertCheap(
        () -> {
          DraftingShard.Draft draft = shard.newDraft();
          assertEquals("$1\r\n5\r\n", draft.run(words("ZADD z INCR 5 new")));
          assertEquals(":" + (MILLION + 1) + "\r\n", draft.run(words("ZCARD z")));
          draft.run(words("ZREM z new"));
          draft.run(words("ZADD z INCR 1 member7"));
          draft.commit();
        });
    assertEquals("$1\r\n9", call("ZSCORE z member7"));
  }

  private void fill(String command, IntFunction<List<String>> element) {
    for (int first = 0; first < MILLION; first += BATCH) {
      List<String> request = new ArrayList<>(words(command));
      IntStream.range(first, first + BATCH).mapToObj(element).forEach(request::addAll);
      shard.node.call(request);
    }
  }

  /** The coordinator runs its steps as it does for two shards, and all on this thread. */
  private void coordinate(String command) {
    Args args = MeteredShard.args(words(command));
    CommandSpec spec = Objects.requireNonNull(shard.node.table.resolve(args));
    SpanningReply reply = shard.transactions.begin(spec, args, new ClientState(0, "", "", 0));
    shard.node.settle();
    assertTrue(reply.completion().isDone());
  }

  /** Runs it twice, because the first run loads classes. */
  private static void assertCheap(Runnable transaction) {
    transaction.run();
    long bytes = Allocated.by(transaction);
    assertTrue(bytes < MAX_ALLOCATED_BYTES, "allocated " + bytes);
  }
}
