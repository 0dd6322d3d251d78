package io.engramdb.node.changes;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.engramdb.node.changes.v1.CursorData;
import io.engramdb.node.changes.v1.MoveData;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.changes.v1.ShardReply.Status;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.checkpoint.BackgroundMemory;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.ShardSlots.Move;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * CHANGES READ. In each round it reads the parts that are not known to be at their end, in
 * parallel. Rounds continue until the reply is full or every part has reached its end. Shard thread
 * only.
 */
final class ChangeRead extends ChangeCommand {
  static final long NO_BLOCK = -1;

  private static final int REPLY_BYTES = 4 << 20;

  /** How long events wait for a shard that has trouble. */
  private static final long STRAGGLER_MS = 1000;

  private static final long EXPORT_PATIENCE_MS = 30_000;

  /** After reading this long without a match, the client gets the cursor so far. */
  private static final long SCAN_MS = 3000;

  /** A blocked client gets the cursor so far too, before its own becomes too old to send again. */
  private static final long REFRESH_MS = 20_000;

  private static final long REFRESH_RECORDS = 1000;

  private final Consumer<ShardRequest.Builder> view;
  private final CursorData identity;
  private final Progress progress;
  private final int maxEvents;
  private final int maxBytes;
  private long blockMs;
  private final BackgroundMemory memory;
  private final List<ByteString> events = new ArrayList<>();
  private int eventCount;
  private long eventBytes;
  private long passedRecords;

  /** By lane: the confirmed end that it has reached, and the move at whose take it has stopped. */
  private final Map<String, Long> ends = new HashMap<>();

  private final Map<String, String> awaited = new HashMap<>();
  private final Map<String, String> notAwaited = new HashMap<>();
  private final Map<String, Long> watched = new HashMap<>();

  /** By shard: the first index that the client's own cursor needs. */
  private final Map<String, Long> firstIndexes = new HashMap<>();

  private boolean rechecked;
  private boolean blocked;
  private boolean hasTimer;
  private long activeSinceMs;
  private long troubleSinceMs = -1;
  private @Nullable CommandError trouble;
  private long patienceMs;
  private String cursor = "";
  private boolean behind;

  /** {@code view} adds to each request what the reader wants and may see. */
  ChangeRead(
      ChangesNode node,
      Args request,
      Consumer<ShardRequest.Builder> view,
      ChangeCursor from,
      int maxEvents,
      long blockMs) {
    super(node, request);
    this.view = view;
    this.maxEvents = maxEvents;
    this.blockMs = blockMs;
    identity = from.data();
    progress = new Progress(from);
    maxBytes = node.host().shard().memory().budget().queueLimitBytes(2 * REPLY_BYTES) / 2;
    memory = new BackgroundMemory(node.host().shard());
  }

  @Override
  void begin() {
    trouble = null;
    patienceMs = EXPORT_PATIENCE_MS;
    if (!progress.unexported().isEmpty()) {
      progress.assign(node.calls().owners());
    }
    if (!progress.unexported().isEmpty()) {
      note(ChangeErrors.unowned(progress.unexported()), PATIENCE_MS);
    }
    if (!memory.tryHold(maxBytes)) {
      note(ChangeErrors.tryAgain("the node is short of memory"), PATIENCE_MS);
      decide();
      return;
    }
    List<Part> due = due();
    due.stream()
        .filter(part -> part.export() == null)
        .forEach(part -> firstIndexes.merge(part.shard(), part.position().index(), Math::min));
    ShardRequest shared = sharedRequest(Math.max(1, due.size()));
    List<CompletableFuture<ShardReply>> calls = new ArrayList<>();
    int unshared = maxEvents - eventCount;
    for (Part part : due) {
      // Rounding every share up would exceed COUNT.
      int share = Math.max(1, Math.ceilDiv(unshared, due.size() - calls.size()));
      unshared -= share;
      calls.add(node.calls().call(part, requestFor(part, shared).setMaxEvents(share)));
    }
    thenAll(calls, replies -> answered(due, replies));
  }

  private List<Part> due() {
    return progress.readable().stream()
        .filter(part -> !ends.containsKey(part.lane()) && !awaited.containsKey(part.lane()))
        .toList();
  }

  private ShardRequest sharedRequest(int shares) {
    ShardRequest.Builder request =
        ShardRequest.newBuilder()
            .setReader(identity.getReader())
            .setCopy(identity.getCopy())
            .setMaxBytes((int) Math.ceilDiv(maxBytes - eventBytes, shares));
    if (identity.hasPattern()) {
      request.setPattern(identity.getPattern());
    }
    view.accept(request);
    return request.build();
  }

  private ShardRequest.Builder requestFor(Part part, ShardRequest shared) {
    ShardRequest.Builder request = shared.toBuilder();
    // If this command fails, the client sends its cursor again. A command that blocks without end
    // must not prevent compaction, though.
    Long firstIndex = firstIndexes.get(part.shard());
    if (firstIndex != null && elapsedMs() < ReaderPins.LEASE_MS) {
      request.setRetainedIndex(firstIndex);
    }
    Position until = progress.until(part);
    if (until != null) {
      return request.setUntil(until.toData());
    }
    return request
        .addAllSlotsElsewhere(SlotCodec.bounds(progress.elsewhere(part.shard())))
        .setMove(notAwaited.getOrDefault(part.lane(), ""));
  }

  private void answered(List<Part> asked, List<ShardReply> replies) {
    List<Runnable> handovers = new ArrayList<>();
    for (int i = 0; i < asked.size(); i++) {
      Part part = asked.get(i);
      ShardReply reply = replies.get(i);
      Status status = reply.getStatus();
      if (status == Status.OK) {
        accept(part, reply, handovers);
      } else if (status == Status.MISSING && part.export() != null) {
        progress.restart(part);
        node.metrics().restarted();
      } else if (status == Status.MISSING
          || status == Status.FOREIGN
          || (status == Status.UNKNOWN_SHARD && !node.host().peers().isClusterEnabled())) {
        throw ChangeErrors.of(part.shard(), reply);
      } else if (status == Status.RETRY && part.export() != null && part.incarnation() == null) {
        // The slots may have left the shard that was to export them.
        progress.unassign(part);
        note(ChangeErrors.of(part.shard(), reply), PATIENCE_MS);
      } else {
        long waitMs = status == Status.PENDING ? EXPORT_PATIENCE_MS : PATIENCE_MS;
        note(ChangeErrors.of(part.shard(), reply), waitMs);
      }
    }
    handovers.forEach(Runnable::run);
    progress.merge();
    decide();
  }

  /** Events that arrive for a full reply are read again by the next command. */
  private void accept(Part part, ShardReply reply, List<Runnable> handovers) {
    int count = reply.getEventCount();
    if (count > 0 && isFull()) {
      return;
    }
    Part next = Part.of(reply.getPart());
    progress.advance(part, next, count > 0);
    events.addAll(reply.getEventsList());
    eventCount += count;
    eventBytes += reply.getEventsList().stream().mapToLong(ByteString::size).sum();
    passedRecords += next.position().index() - part.position().index();
    if (part.export() != null && next.export() == null) {
      ends.remove(next.lane());
      awaited.remove(next.lane());
    } else if (reply.hasEndIndex()) {
      ends.put(part.lane(), reply.getEndIndex());
    } else if (!reply.getAwaitedMove().isEmpty()) {
      awaited.put(part.lane(), reply.getAwaitedMove());
      rechecked = false;
    } else if (reply.getUndecided()) {
      note(ChangeErrors.tryAgain("slots are leaving shard " + part.shard()), PATIENCE_MS);
    }
    for (MoveData gone : reply.getGoneList()) {
      handovers.add(() -> handOver(part.shard(), SlotCodec.move(gone)));
    }
  }

  private void handOver(String source, Move move) {
    progress.handOver(source, move, move.id().equals(awaited.remove(move.shard())));
    ends.remove(move.shard());
  }

  private void note(CommandError error, long waitMs) {
    if (trouble == null || waitMs < patienceMs) {
      trouble = error;
      patienceMs = waitMs;
    }
  }

  private boolean isFull() {
    return eventCount >= maxEvents || eventBytes >= maxBytes;
  }

  private void decide() {
    boolean hasMore = !due().isEmpty() || !progress.unexported().isEmpty();
    if (isFull()) {
      finish(hasMore || !awaited.isEmpty());
    } else if (trouble != null) {
      awaitRecovery(trouble);
    } else if (hasMore && elapsedMs() - activeSinceMs >= SCAN_MS) {
      finish(true);
    } else if (hasMore || !awaited.isEmpty()) {
      troubleSinceMs = -1;
      if (!hasMore) {
        releaseTakes();
      }
      begin();
    } else if (eventCount > 0 || !mayBlock()) {
      finish(false);
    } else {
      troubleSinceMs = -1;
      block();
    }
  }

  private void awaitRecovery(CommandError error) {
    troubleSinceMs = troubleSinceMs < 0 ? elapsedMs() : troubleSinceMs;
    long waitedMs = elapsedMs() - troubleSinceMs;
    if (eventCount > 0 && waitedMs >= STRAGGLER_MS) {
      finish(true);
    } else if (waitedMs >= patienceMs) {
      throw error;
    } else {
      // The other shards may get writes meanwhile, and no wait is watching them.
      if (eventCount == 0) {
        ends.clear();
      }
      activeSinceMs = elapsedMs();
      retry(this::begin);
    }
  }

  /**
   * A part waits at a take, although all others are at their end. Either they were read just before
   * the release, or the cursor began with the slots on a later owner and the take must be passed.
   */
  private void releaseTakes() {
    if (rechecked) {
      notAwaited.putAll(awaited);
      awaited.clear();
    } else {
      ends.clear();
    }
    rechecked = !rechecked;
  }

  private boolean mayBlock() {
    long nowMs = elapsedMs();
    return blockMs != NO_BLOCK
        && (blockMs == 0 || nowMs < blockMs)
        && (nowMs < REFRESH_MS || passedRecords < REFRESH_RECORDS);
  }

  private void block() {
    memory.release();
    if (!hasTimer && blockMs > 0) {
      hasTimer = true;
      awaitDeadline();
    }
    setBlocked(true);
    for (Part part : progress.readable()) {
      long end = requireNonNull(ends.get(part.lane()));
      if (!Objects.equals(watched.put(part.lane(), end), end)) {
        then(node.calls().await(part, end + 1), _ -> woken(part.lane(), end));
      }
    }
  }

  /** In short steps, because a timer cannot be canceled and keeps this command in memory. */
  private void awaitDeadline() {
    long leftMs = blockMs - elapsedMs();
    if (leftMs > 0) {
      long stepMs = Math.min(leftMs, ShardService.WAIT_MS);
      node.host().scheduler().schedule(() -> guarded(this::awaitDeadline), stepMs);
    } else {
      timeOut();
    }
  }

  @Override
  public void timeOut() {
    blockMs = NO_BLOCK;
    if (blocked) {
      guarded(() -> finish(false));
    }
  }

  private void woken(String lane, long end) {
    watched.remove(lane, end);
    if (ends.remove(lane, end) && blocked) {
      setBlocked(false);
      activeSinceMs = elapsedMs();
      begin();
    }
  }

  private void setBlocked(boolean now) {
    node.metrics().blocked((now ? 1 : 0) - (blocked ? 1 : 0));
    blocked = now;
  }

  private void finish(boolean isBehind) {
    behind = isBehind;
    cursor = progress.cursor(behind);
    memory.tryHold(eventBytes);
    node.metrics().read(eventCount, eventBytes);
    succeed();
  }

  LogReader.Page page() {
    return new LogReader.Page(cursor, behind, List.copyOf(events));
  }

  @Override
  void writeResult(ReplyWriter reply) {
    reply.array(2);
    reply.bulk(cursor);
    reply.array(eventCount);
    // The reply takes over the chunks, and requests their memory again.
    memory.release();
    events.forEach(new ChunkWriter(reply)::add);
  }

  /** A client that has closed would otherwise wait forever. */
  @Override
  public boolean outlivesInput() {
    return blockMs == NO_BLOCK;
  }

  @Override
  public void ended() {
    super.ended();
    setBlocked(false);
    events.clear();
    memory.release();
  }
}
