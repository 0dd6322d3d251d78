package io.engramdb.node.resharding;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.EffectSlots;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.cluster.SlotImportCheck;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.command.SlotMoves;
import io.engramdb.node.engine.KeyPredicate;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.engine.StateChange;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.replication.BatchLoader;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.Provenance;
import io.engramdb.node.shard.RecordPosition;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.shard.Workers;
import io.engramdb.node.transaction.records.JoinedSlots;
import io.engramdb.node.transaction.records.TransactionRecords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a node does about slots that change hands, on its shard's thread: holds back who asks for
 * slots that are leaving, sends him on when they are found elsewhere, takes those that have
 * arrived, and removes keys that belong to no slot of its own.
 */
public final class SlotMover implements SlotMoves, AutoCloseable {

  /** What it needs of its node; any thread, where nothing else is said. */
  public interface Node {
    /** The other shards as they were heard of last. */
    List<ShardDescriptor> others();

    /** Slots that others have given up for this shard. Shard thread only. */
    List<Move> offered();

    /** Invalidates these keys in client-side caches. Shard thread only. */
    void invalidateCaches(KeyPredicate keys);

    /** Ends the subscriptions to these shard channels. Shard thread only. */
    void unsubscribe(Predicate<Bytes> shardChannels);

    /** Sends this primary's committed slots to the other shards. Shard thread only. */
    void announce();

    /** Where an import keeps temporary files. */
    Path spoolDirectory();

    /** Id of this node's shard. */
    String shardId();

    /** An index of this shard's log that includes all that is committed. Shard thread only. */
    long appliedIndex();

    /** Connects to a node of another shard and logs in. Blocks. */
    RespClient connect(ClusterNode node, int timeoutMs) throws IOException;

    /** What knows which slots a command uses, for one thread. */
    EffectSlots.Finder slotFinder();
  }

  /** How long a batch waits for room in the log before it looks again. */
  private static final long LOOK_AGAIN_MS = 5;

  /** How long clients are kept waiting for slots that nobody has; then they are told so. */
  static final long HOLD_MS = 5000;

  private static final long HOLD_NS = TimeUnit.MILLISECONDS.toNanos(HOLD_MS);

  /** The polling interval for the commit of a change of ownership, for which clients wait. */
  private static final long COMMIT_POLL_MS = 1;

  /** Keys that are removed at once, and for how long they are looked for. */
  private static final int REMOVED_AT_ONCE = 256;

  private static final long REMOVING_NS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long REMOVE_AGAIN_MS = 5;

  private static final int TASKS_REMEMBERED = 16;
  private static final byte[] DEL = "DEL".getBytes(StandardCharsets.US_ASCII);

  private final Shard shard;
  private final ShardScheduler scheduler;
  private final Workers workers;
  private final Node node;
  private final ArrayDeque<SlotImport> tasks = new ArrayDeque<>();
  private @Nullable SlotImport current;
  private long currentEpoch;

  /** The newest record when the slots changed last. */
  private RecordPosition changed = new RecordPosition(0, 0);

  private long seenVersion;
  private SlotSet ownedBefore = SlotSet.NONE;

  /** Slots that this shard had and that no other one is known to have yet, and since when. */
  private SlotSet gone = SlotSet.NONE;

  private long goneSinceNs;
  private long cursor;
  private boolean removes;
  private boolean announcing;

  public SlotMover(Shard shard, ShardScheduler scheduler, Workers workers, Node node) {
    this.workers = workers;
    this.shard = shard;
    this.scheduler = scheduler;
    this.node = node;
  }

  Node node() {
    return node;
  }

  // --- what clients ask

  @Override
  public void begin(Move move) {
    start(move, SlotImport.Work.BRING);
  }

  /** Whether the shard can log the start of an import now. */
  public boolean mayImport() {
    return shard.state() == ShardState.LEADING
        && shard.keyspaces().slots().owned() != null
        && !shard.limits().slotImportsPaused
        && !shard.limits().logDiskLow;
  }

  /** Checks, logs and begins an import outside a command, if {@link #mayImport} holds. */
  public Move startImport(
      SlotSet wanted, ClusterView view, long appliedIndex, SlotImportCheck.Refusal refusal) {
    Move move =
        SlotImportCheck.newMove(
            wanted,
            view,
            shard.keyspaces().slots(),
            appliedIndex,
            shard.services().catalog(),
            refusal);
    shard.runInTurn(
        () -> {
          shard
              .replicated()
              .decideSlots(ShardSlots.words(view.ownShard().slots(), null, move, false));
          begin(move);
        });
    return move;
  }

  private void start(Move move, SlotImport.Work work) {
    SlotImport task = new SlotImport(this, workers, move, work, shard.keyspaces().losses());
    current = task;
    currentEpoch = shard.pipeline().epoch();
    tasks.addLast(task);
    if (tasks.size() > TASKS_REMEMBERED) {
      tasks.removeFirst();
    }
    shard.limits().slotsArrive = work == SlotImport.Work.BRING;
    task.start();
  }

  @Override
  public int cancel(@Nullable String id) {
    SlotImport running = current;
    boolean meant = running != null && (id == null || id.equals(running.move().id()));
    return meant && !shard.keyspaces().slots().isTaken() && running.cancel() ? 1 : 0;
  }

  @Override
  public List<Task> tasks() {
    return tasks.stream().map(SlotImport::show).toList();
  }

  /** Within a command: what has to be logged, or runs other commands, comes a little later. */
  @Override
  public void changed() {
    Move leaving = shard.keyspaces().slots().leaving();
    if (leaving != null) {
      shard.heldKeys().holdSlots(leaving.slots());
    }
    scheduler.execute(this::look);
  }

  @Override
  public @Nullable StateChange dependencyOn(String other, long index) {
    return logsDependencies() ? records().moveDependency(other, index) : null;
  }

  @Override
  public boolean hasJoinedSlots() {
    return logsDependencies() && records().hasJoinedSlots();
  }

  private TransactionRecords records() {
    return TransactionRecords.of(shard.keyspaces());
  }

  /** Any thread. */
  boolean logsDependencies() {
    return featureVersion().supportsTransactions();
  }

  /** Makes the next step of the task depend on the source's log, unless the index is negative. */
  private void dependOnSource(SlotImport task, long sourceIndex) {
    StateChange dependency =
        sourceIndex < 0 ? null : dependencyOn(task.move().shard(), sourceIndex);
    if (dependency != null) {
      shard.runInTurn(() -> shard.replicated().changeStates(List.of(dependency)));
    }
  }

  // --- from time to time

  /** Does what the state of the slots asks for; to be called again and again. */
  public void look() {
    ShardSlots slots = shard.keyspaces().slots();
    boolean leads = shard.state() == ShardState.LEADING;
    noteChange(slots, leads);
    sendOn(slots, leads);
    shard.limits().slotsArrive = leads && slots.arriving() != null && !slots.isTaken();
    if (!leads) {
      end();
      return;
    }
    if (slots.owned() == null) {
      // Without cluster mode, the log records no slots. A peer's report also leads here.
      return;
    }
    Move arriving = slots.arriving();
    SlotImport running = current;
    if (running != null && (running.isOver() || !running.move().equals(arriving))) {
      end();
      running = null;
    }
    if (running == null && arriving != null) {
      resume(arriving, slots.isTaken());
    } else if (running == null && (slots.leaving() == null || hasHeldTooLong())) {
      // After two late releases, two shards would otherwise wait for each other.
      takeUpOffer(slots);
    }
    remove();
  }

  /** Ends a move that an earlier primary has begun, or that {@link #takeUpOffer} has logged. */
  private void resume(Move arriving, boolean taken) {
    // A deposed primary also sees offers, and must not return what its successor is taking (B9).
    if (taken || isSettled()) {
      start(arriving, taken ? SlotImport.Work.CONFIRM : SlotImport.Work.GIVE_BACK);
    }
  }

  private void noteChange(ShardSlots slots, boolean leads) {
    if (slots.version() == seenVersion && shard.epoch() == changed.epoch()) {
      return;
    }
    seenVersion = slots.version();
    changed = shard.position();
    SlotSet owned = slots.visible();
    SlotSet lost = ownedBefore.minus(owned).plus(slots.drainReleased());
    ownedBefore = owned;
    gone = gone.plus(lost).minus(owned);
    if (!lost.isEmpty()) {
      goneSinceNs = scheduler.nanoTime();
      shard.watched().breakIf(inSlots(lost));
      node.invalidateCaches(inSlots(lost));
    }
    if (leads && !announcing) {
      announceWhenCommitted();
    }
  }

  private boolean hasHeldTooLong() {
    return scheduler.nanoTime() - goneSinceNs >= HOLD_NS;
  }

  private static KeyPredicate inSlots(SlotSet slots) {
    return (database, key) -> slots.contains(SlotHash.slotOf(database, key));
  }

  /** The source holds clients until it receives this, so the periodic broadcast is too late. */
  private void announceWhenCommitted() {
    boolean leads = shard.state() == ShardState.LEADING;
    announcing = leads && !isSettled();
    if (announcing) {
      scheduler.schedule(this::announceWhenCommitted, COMMIT_POLL_MS);
    } else if (leads) {
      node.announce();
    }
  }

  /** Who asks for slots that have left waits until it is known where they are. */
  private void sendOn(ShardSlots slots, boolean leads) {
    Move leaving = slots.leaving();
    if (leaving != null && gone.isEmpty()) {
      // An earlier primary has given them up.
      gone = leaving.slots();
      goneSinceNs = scheduler.nanoTime();
    }
    SlotSet found = SlotSet.NONE;
    for (ShardDescriptor each : node.others()) {
      found = found.plus(gone.common(each.slots()));
    }
    gone = gone.minus(found);
    boolean waits = leads && !hasHeldTooLong();
    if (shard.heldKeys().holdSlots(waits ? gone : SlotSet.NONE)) {
      shard.resumeHeldSoon();
    }
    if (!found.isEmpty()) {
      shard.blocked().askAgain(found);
      KeyPredicate moved = inSlots(found);
      node.unsubscribe(channel -> moved.test(0, channel.array()));
    }
  }

  /**
   * Another shard has given up slots for this one, of which this log knows nothing: the word came
   * after the task was given up. They are to go back. If this shard had taken them, its log would
   * say so until the other one has confirmed it.
   */
  private void takeUpOffer(ShardSlots slots) {
    // An offer of slots that this shard owns is an outdated report of a completed move.
    List<Move> offered =
        node.offered().stream()
            .filter(move -> move.slots().common(slots.visible()).isEmpty())
            .toList();
    if (!offered.isEmpty()) {
      decide(slots.visible(), offered.getFirst(), false);
    }
  }

  /** Whether others may be told which slots this shard has: the log's word of it is committed. */
  public boolean isSettled() {
    return seenVersion == shard.keyspaces().slots().version() && shard.isCommitted(changed);
  }

  private void decide(SlotSet owned, @Nullable Move arriving, boolean taken) {
    Move leaving = shard.keyspaces().slots().leaving();
    shard.runInTurn(
        () -> shard.replicated().decideSlots(ShardSlots.words(owned, leaving, arriving, taken)));
  }

  // --- keys that belong elsewhere

  private void remove() {
    if (removes || shard.keyspaces().countBeyond(kept()) == 0) {
      return;
    }
    removes = true;
    scheduler.schedule(this::removeSome, REMOVE_AGAIN_MS);
  }

  /** While a task begins, what an earlier one has left of its slots does not count. */
  private SlotSet kept() {
    ShardSlots slots = shard.keyspaces().slots();
    SlotImport running = current;
    return slots.owned() != null && running != null && running.begins()
        ? slots.kept().minus(running.move().slots())
        : slots.kept();
  }

  private void removeSome() {
    removes = false;
    if (shard.state() != ShardState.LEADING || !shard.hasBudget()) {
      return;
    }
    SlotSet kept = kept();
    Keyspace keys = firstWithKeysBeyond(kept);
    if (keys == null) {
      return;
    }
    List<byte[]> words = new ArrayList<>(List.of(DEL));
    long endNs = scheduler.nanoTime() + REMOVING_NS;
    do {
      cursor = keys.scanBeyond(kept, cursor, words::add);
    } while (cursor != 0 && words.size() <= REMOVED_AT_ONCE && scheduler.nanoTime() < endNs);
    if (words.size() > 1) {
      Effect del = new Effect(keys.index(), words.toArray(byte[][]::new));
      shard.runInTurn(
          () -> shard.replicated().runFor(Provenance.SLOT_CLEANUP, List.of(del), shard.nowMs()));
    }
    remove();
  }

  private @Nullable Keyspace firstWithKeysBeyond(SlotSet kept) {
    for (int i = 0; i < shard.keyspaces().count(); i++) {
      Keyspace keys = shard.keyspaces().database(i);
      if (keys.countBeyond(kept) > 0) {
        return keys;
      }
    }
    return null;
  }

  // --- what a task asks

  /** This node is no primary any more, or the task has nothing to do here. */
  static final class EndedException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  private boolean isWanted(SlotImport task) {
    return task == current
        && shard.state().leads()
        && shard.pipeline().epoch() == currentEpoch
        && task.move().equals(shard.keyspaces().slots().arriving());
  }

  /** The states that move with the keys. Any thread. */
  List<KeyedState> keyedStates() {
    return KeyedState.allOf(shard.keyspaces());
  }

  /** Any thread. */
  ModuleTypes moduleTypes() {
    return shard.keyspaces().modules().types();
  }

  /** Any thread. */
  FeatureVersion featureVersion() {
    return shard.keyspaces().features().current();
  }

  /** Whether nothing is left of an earlier copy; then the next one may begin. */
  CompletableFuture<Boolean> isEmpty(SlotImport task) {
    return ask(
        task,
        () -> {
          String refusal = shard.admission().incompleteBecause();
          if (refusal != null) {
            throw new IOException(refusal);
          }
          CatalogPort catalog = shard.services().catalog();
          if (catalog != null && catalog.awaitsFirstCopy()) {
            // No key may arrive before the users that protect it.
            return false;
          }
          if (catalog != null && catalog.awaitsFeatureVersion()) {
            return false;
          }
          SlotSet others = SlotSet.ALL.minus(task.move().slots());
          return shard.keyspaces().countBeyond(others) == 0;
        });
  }

  /** Completes when everything executed so far is committed, and commands of the source can run. */
  CompletableFuture<Boolean> settled(SlotImport task) {
    CompletableFuture<Boolean> settled = new CompletableFuture<>();
    scheduler.execute(() -> settled(task, shard.position(), settled));
    return settled;
  }

  private void settled(SlotImport task, RecordPosition newest, CompletableFuture<Boolean> settled) {
    if (!isWanted(task)) {
      settled.completeExceptionally(new EndedException());
    } else if (!shard.isCommitted(newest)
        || shard.limits().slotImportsPaused
        || shard.limits().logDiskLow) {
      scheduler.schedule(() -> settled(task, newest, settled), COMMIT_POLL_MS);
    } else {
      settled.complete(true);
    }
  }

  /** Returns the loader for the commands of the task's source. Any thread. */
  BatchLoader loader(SlotImport task, long batchBytes) {
    BatchLoader.Job job =
        new BatchLoader.Job() {
          @Override
          public void check() throws IOException {
            if (!isWanted(task)) {
              throw new EndedException();
            } else if (task.isLate()) {
              throw new IOException("canceled, or the last changes took too long");
            }
          }

          @Override
          public boolean isPaused() {
            return shard.limits().slotImportsPaused;
          }

          @Override
          public void await(CompletableFuture<Void> batch) throws IOException {
            task.result(batch);
          }
        };
    return new BatchLoader(shard.forFeatures(), scheduler, job, batchBytes);
  }

  /** Runs commands of the source, together. */
  void run(SlotImport task, List<Effect> commands) throws IOException {
    Provenance provenance = Provenance.slotMove(task.move().shard());
    CommandError failure = shard.replicated().runFor(provenance, commands, shard.nowMs());
    long limit = shard.limits().maxMemoryBytes;
    if (failure != null) {
      throw new IOException("what the source sent can't be run: " + failure.getMessage());
    } else if (limit > 0 && shard.keyspaces().exceeds(limit)) {
      throw new IOException("the keys do not fit into maxmemory");
    }
  }

  /** Installs the source's function libraries. */
  CompletableFuture<Boolean> install(SlotImport task, LibraryCopy libraries) {
    return ask(
        task,
        () -> {
          libraries.install(shard, task.move().shard());
          return true;
        });
  }

  /**
   * From here on the shard has the slots.
   *
   * @return false if keys went here since the task began that nobody had named: some of those that
   *     arrived may be missing
   */
  CompletableFuture<Boolean> take(
      SlotImport task, LibraryCopy libraries, long lossesBefore, SlotImport.Release release) {
    return ask(
        task,
        () -> {
          ShardSlots slots = shard.keyspaces().slots();
          task.checkWanted();
          if (shard.keyspaces().losses() != lossesBefore) {
            return false;
          }
          libraries.install(shard, task.move().shard());
          if (release.joinedSlots()) {
            JoinedSlots.log(shard);
          }
          dependOnSource(task, release.index());
          decide(slots.visible().plus(task.move().slots()), task.move(), true);
          look();
          return true;
        });
  }

  CompletableFuture<Long> appliedIndex(SlotImport task) {
    return ask(task, node::appliedIndex);
  }

  /** The other shard knows what became of the slots: there is nothing to remember any more. */
  CompletableFuture<Boolean> forget(SlotImport task, long sourceIndex) {
    return ask(
        task,
        () -> {
          dependOnSource(task, sourceIndex);
          decide(shard.keyspaces().slots().visible(), null, false);
          return true;
        });
  }

  /** A drained source can be removed before this shard has logged the end of the move. */
  CompletableFuture<Boolean> isSourceRemoved(SlotImport task) {
    String source = task.move().shard();
    return ask(
        task,
        () ->
            shard.services().catalog() instanceof CatalogPort catalog
                && catalog.state().removedShards().contains(source)
                && node.others().stream().noneMatch(other -> other.id().equals(source)));
  }

  private interface Question<T> {
    T answer() throws IOException;
  }

  private <T> CompletableFuture<T> ask(SlotImport task, Question<T> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    scheduler.execute(() -> answer(task, question, answer));
    return answer;
  }

  private <T> void answer(SlotImport task, Question<T> question, CompletableFuture<T> answer) {
    if (!isWanted(task)) {
      answer.completeExceptionally(new EndedException());
    } else if (shard.state() != ShardState.LEADING) {
      scheduler.schedule(() -> answer(task, question, answer), LOOK_AGAIN_MS);
    } else {
      try {
        answer.complete(question.answer());
      } catch (IOException e) {
        answer.completeExceptionally(e);
      }
    }
  }

  private void end() {
    SlotImport running = current;
    current = null;
    if (running != null) {
      running.end();
    }
  }

  @Override
  public void close() {
    end();
  }
}
