package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.search.index.Index;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.FieldUse;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.HeldKeys;
import io.engramdb.node.shard.ShardState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Feeds one build of an index: it notes changed keys, walks the existing ones, and queues copies of
 * both. Shard thread only.
 *
 * <p>While the queue is full, changed keys stay noted and are copied later, in their newest state.
 * Neither replay nor a large transaction therefore waits or overfills the queue. A batch is
 * complete only if it leaves no key noted.
 */
final class IndexFeed implements HeldKeys.Throttle {

  /** Needs documents as they were before a change. */
  interface Watcher {
    void changing(Bytes key, Entry entry);
  }

  /** The objects that carry one change, or one noted key. */
  private static final int CHANGE_BYTES = 128;

  /** A map never shrinks, so one that has held more keys is replaced. */
  private static final int SMALL_MAP_KEYS = 1024;

  private static final long WALK_SLICE_NANOS = TimeUnit.MICROSECONDS.toNanos(500);
  private static final int WALK_STEPS_PER_CLOCK = 16;

  /** Long enough for the backfill of a small index. */
  private static final long NEW_TEXT_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A query with less time left does not spend any on that wait. */
  private static final long MIN_PATIENT_MS = 1000;

  /** Commands of other groups cannot create a document, so they never wait. */
  private static final Set<CommandGroup> WRITING_GROUPS =
      Set.of(CommandGroup.HASH, CommandGroup.JSON, CommandGroup.GENERIC, CommandGroup.SCRIPTING);

  final Documents documents;
  final SharedIndex shared;
  final IndexAccount account;
  final RecentChanges recent = new RecentChanges();
  private final LiveContext context;
  private final Runnable onNoted;
  private final Set<Watcher> watchers = new LinkedHashSet<>();

  /** The changed keys, and whether each was a document before. */
  private Map<Bytes, Boolean> noted = new LinkedHashMap<>();

  private Batch.Version newest = Batch.Version.NONE;
  private ContentNeeds needs;

  /** How many of the first fields every document has been queued with; -1 before the first walk. */
  private int completeFields = -1;

  private int fieldCount;

  /** Until then, a word that is sought in all fields waits for a new TEXT field. */
  private long newTextWaitEndNanos;

  private boolean walking;
  private long cursor;
  private boolean throttling;

  /**
   * Starts a build.
   *
   * @param walks whether it includes the existing keys
   * @param onProgress runs on the shard thread after {@link SharedIndex#awaitProgress} or a failure
   * @param onNoted runs whenever a changed key is noted
   */
  IndexFeed(
      LiveContext context,
      IndexDefinition definition,
      boolean walks,
      Runnable onProgress,
      Runnable onNoted) {
    this.context = context;
    this.onNoted = onNoted;
    IndexThread thread = context.thread();
    documents = new Documents(definition, context.keyspaces());
    shared = new SharedIndex(new Index(definition), thread::wake);
    account = new IndexAccount(context, shared);
    needs = Index.needs(definition);
    fieldCount = definition.fields().size();
    newTextWaitEndNanos = context.scheduler().nanoTime();
    walking = walks;
    Runnable notifyShard = () -> context.scheduler().execute(onProgress);
    account.update();
    thread.add(new IndexWriter(shared, thread, notifyShard));
    if (!walks) {
      completeFields = fieldCount;
      offer(List.of(), false, false, true);
    }
  }

  /** Adds the fields that FT.ALTER has appended, and walks all keys again while queries go on. */
  void extend(IndexDefinition definition) {
    if (definition.fields().stream()
        .skip(fieldCount)
        .anyMatch(field -> field.type() instanceof FieldType.Text)) {
      newTextWaitEndNanos = context.scheduler().nanoTime() + NEW_TEXT_WAIT_NANOS;
    }
    needs = Index.needs(definition);
    fieldCount = definition.fields().size();
    walking = true;
    cursor = 0;
    // A transaction may be running, so the next batch completes this one.
    shared.offer(new Batch(nextVersion(true), List.of(), false, false, definition));
  }

  void retire(SharedIndex.Ending ending) {
    shared.retire(ending);
    account.close();
    setThrottling(false);
    noted = new LinkedHashMap<>();
  }

  // --- changes

  /** A key that matches a prefix is about to change. */
  void changing(Entry entry) {
    Bytes key = Bytes.wrap(entry.key());
    boolean isDocument = documents.hasType(entry);
    noted.putIfAbsent(key, isDocument);
    onNoted.run();
    if (isDocument && !watchers.isEmpty()) {
      watchers.forEach(watcher -> watcher.changing(key, entry));
    }
  }

  void watch(Watcher watcher) {
    watchers.add(watcher);
  }

  void unwatch(Watcher watcher) {
    watchers.remove(watcher);
  }

  int notedCount() {
    return noted.size();
  }

  long notedBytes() {
    return (long) CHANGE_BYTES * noted.size();
  }

  /** Whether one of the keys has changed since a version that {@link #recent} retains. */
  boolean hasChangedSince(long version, Set<Bytes> keys) {
    boolean anyNoted =
        noted.size() < keys.size()
            ? !Collections.disjoint(keys, noted.keySet())
            : !noted.isEmpty() && !Collections.disjoint(noted.keySet(), keys);
    return anyNoted || recent.containsAny(version, keys);
  }

  /** The version that holds everything that has been queued. */
  Batch.Version newest() {
    return newest;
  }

  /**
   * Queues the noted keys, as far as there is room.
   *
   * @param inTransaction whether a transaction or script is running
   * @return whether {@link #newest} holds every change so far
   */
  boolean queueChanges(boolean inTransaction) {
    if (noted.isEmpty() && (newest.complete() || inTransaction)) {
      return true;
    }
    // Writers stop at the limit, so the rest suffices for the record that they have begun.
    long endBytes =
        account.totals().queuedBytes() + 2 * account.queueLimitBytes() - account.queuedBytes();
    int notedBefore = noted.size();
    Iterator<Map.Entry<Bytes, Boolean>> each = noted.entrySet().iterator();
    do {
      List<Batch.Change> changes = takeNoted(each, Math.min(endBytes, account.endOfBatch()));
      if (!changes.isEmpty() || (noted.isEmpty() && !inTransaction && !newest.complete())) {
        offer(changes, inTransaction, context.shard().state().leads(), false);
        recent.add(newest.number(), changes);
      }
    } while (each.hasNext() && account.isBefore(endBytes));
    if (noted.isEmpty() && notedBefore > SMALL_MAP_KEYS) {
      noted = new LinkedHashMap<>();
    }
    return noted.isEmpty();
  }

  private List<Batch.Change> takeNoted(Iterator<Map.Entry<Bytes, Boolean>> each, long endBytes) {
    List<Batch.Change> changes = new ArrayList<>();
    while (each.hasNext() && account.isBefore(endBytes)) {
      Map.Entry<Bytes, Boolean> next = each.next();
      Entry entry = documents.find(next.getKey());
      if (entry != null || next.getValue()) {
        changes.add(copy(next.getKey(), entry));
      }
      each.remove();
    }
    return changes;
  }

  private Batch.Change copy(Bytes key, @Nullable Entry entry) {
    DocumentCopy copy = entry == null ? null : documents.share(entry, needs);
    account.queued(CHANGE_BYTES + key.length(), copy);
    return new Batch.Change(key, copy == null ? 0 : documents.slotOf(key), copy);
  }

  private void offer(
      List<Batch.Change> changes, boolean inTransaction, boolean paced, boolean endsBackfill) {
    shared.offer(new Batch(nextVersion(inTransaction), changes, paced, endsBackfill, null));
  }

  private Batch.Version nextVersion(boolean inTransaction) {
    FeatureShard shard = context.shard();
    boolean leads = shard.state().leads();
    newest =
        new Batch.Version(
            newest.number() + 1,
            !inTransaction && noted.isEmpty(),
            leads ? shard.epoch() : 0,
            leads ? shard.position().sequence() : 0,
            account.totals());
    return newest;
  }

  // --- backfill

  boolean isWalking() {
    return walking;
  }

  /** Whether the first walk has ended, so that at most new fields are incomplete. */
  boolean hasAllDocuments() {
    return completeFields >= 0;
  }

  /** Whether a read need not wait for the walk. */
  boolean serves(FieldUse use, QueryBudget budget) {
    boolean awaitsText =
        use.allText()
            && context.scheduler().nanoTime() - newTextWaitEndNanos < 0
            && budget.remainingMs() > MIN_PATIENT_MS;
    return !walking || (use.count() <= completeFields && !awaitsText);
  }

  double progress() {
    return walking ? KeyInspector.progress(cursor) : 1;
  }

  /**
   * Whether the walk may take a slice. It leaves half of the queue to writers, and keeps it short
   * for queries, which wait for all of it.
   */
  boolean mayWalk() {
    return walking
        && account.queuedBytes() < account.queueLimitBytes() / 16 * (hasAllDocuments() ? 1 : 6)
        && account.excessBytes() <= 0;
  }

  /** Queues a slice of the existing keys. Those that change later are noted like any other. */
  void walk(boolean inTransaction) {
    long endBytes = account.endOfBatch();
    long endNanos = context.scheduler().nanoTime() + WALK_SLICE_NANOS;
    List<Batch.Change> changes = new ArrayList<>();
    Consumer<Entry> visitor = entry -> changes.add(copy(Bytes.wrap(entry.key()), entry));
    int steps = 0;
    do {
      cursor = documents.scan(cursor, visitor);
    } while (cursor != 0
        && account.isBefore(endBytes)
        && (++steps % WALK_STEPS_PER_CLOCK != 0 || context.scheduler().nanoTime() - endNanos < 0));
    walking = cursor != 0;
    if (!hasAllDocuments()) {
      account.expect(changes.size());
    }
    if (!walking) {
      completeFields = fieldCount;
    }
    if (!changes.isEmpty() || !walking) {
      offer(changes, inTransaction, false, !walking);
    }
  }

  // --- backpressure

  /**
   * Stops or resumes the writers of this index's keys.
   *
   * @param lagging whether changes have not fitted into the queue
   * @return whether they wait
   */
  boolean throttleWriters(boolean lagging) {
    long maxBytes = account.queueLimitBytes();
    int backlog = shared.progress().backlog();
    setThrottling(
        lagging
            || (throttling
                ? account.queuedBytes() > maxBytes / 4 * 3 || backlog > IndexWriter.LOW_BACKLOG
                : account.queuedBytes() > maxBytes || backlog > IndexWriter.MAX_BACKLOG));
    return throttling;
  }

  private void setThrottling(boolean on) {
    if (on != throttling) {
      throttling = on;
      if (on) {
        context.shard().addThrottle(this);
      } else {
        context.shard().removeThrottle(this);
      }
    }
  }

  @Override
  public boolean delays(CommandSpec spec, int database, Args args, int word) {
    return database == 0
        && context.shard().state() == ShardState.LEADING
        && WRITING_GROUPS.contains(spec.group())
        && documents.matchesPrefix(args.array(), args.offset(word), args.length(word));
  }
}
