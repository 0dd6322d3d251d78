package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Futures;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.checkpoint.DiskSpace;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldUse;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.model.SearchJob;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.IndexRebuilds;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The indexes of one shard. Without an index it has no thread, timer or listener. Shard thread
 * only.
 *
 * <p>A query sees every write that was executed before it, and each transaction whole or not at
 * all. Its future completes on the shard thread: on a primary, once all that the result shows has
 * committed and the lease has held; on a replica, with the applied state. It fails with an {@link
 * IndexUnavailableException} or a {@link CommandError}. Closing its budget cancels it.
 *
 * <p>The inline forms are for a command in a transaction or script. They see its writes, block the
 * shard thread, and throw only {@link CommandError}.
 */
public final class ShardIndexes implements IndexRebuilds.Source {
  /** Half of the default time after which a blocked shard thread causes a failover. */
  public static final long MAX_INLINE_MS = 5000;

  /** Within the member's directory. */
  private static final String DIRECTORY = "indexes";

  private static final long TICK_MS = 100;

  /** More than the default number of clients, each of which has one query at a time. */
  private static final int MAX_QUERIES = 16_384;

  /** What queries get even on a full node, as every command gets an allowance. */
  private static final long MIN_QUERY_BYTES = 1 << 20;

  private final LiveContext context;
  private final FeatureShard shard;
  private final Map<String, LiveIndex> indexes = new LinkedHashMap<>();
  private final Set<LiveQuery<?, ?>> queries = new LinkedHashSet<>();
  private final ChangeRouter router = new ChangeRouter();
  private final QueryMemory memory = new QueryMemory(MIN_QUERY_BYTES);
  private boolean builds = true;
  private boolean ticking;
  private boolean diskWasLow;
  private OptionalLong fileKey;

  /** Whether the directory may hold the graphs of indexes that were dropped before the start. */
  private boolean mayHaveOrphans;

  /** Connects to a shard that has not started. Graphs are saved below the member's directory. */
  public ShardIndexes(
      FeatureShard shard,
      ShardScheduler scheduler,
      Path directory,
      DiskSpace disk,
      Supplier<KeyRing> keys) {
    this.shard = shard;
    IndexFiles files = new IndexFiles(directory.resolve(DIRECTORY), disk, keys);
    fileKey = files.keyId();
    // Before the member serves, so that it cannot report encryption while a graph is still plain.
    files.encryptAll();
    context =
        new LiveContext(
            shard,
            scheduler,
            new IndexThread(files, shard.hasFlashTier()),
            QueryPool.SHARED,
            new ReadRoles(shard),
            router);
    context.memory().track(MemoryBudget.Use.TEMPORARY, this::temporaryBytes);
    shard.indexRebuilds().add(this);
    mayHaveOrphans = files.exist();
    keepTicking();
  }

  /** Creates the indexes of a server's shard. A snapshotter builds none. */
  public static ShardIndexes install(ServerFeature.Host host) {
    ShardIndexes indexes =
        new ShardIndexes(
            host.shard(),
            host.scheduler(),
            host.storage().directory(),
            host.storage().disk(),
            host.storage().dataKeys());
    indexes.builds = !host.isSnapshotter();
    host.onStop(indexes::stop);
    return indexes;
  }

  /** Fails all queries, saves the indexes and ends the index thread. Not for the shard thread. */
  public void stop() {
    context
        .scheduler()
        .execute(
            () -> {
              builds = false;
              List.copyOf(indexes.keySet())
                  .forEach(name -> close(name, SharedIndex.Ending.SAVE_FILES));
              List.copyOf(queries).forEach(each -> each.fail(IndexUnavailableException.loading()));
            });
    context.thread().stop();
  }

  // --- definitions

  /** Adds an index or replaces it. One that only gains fields keeps running. */
  public void define(IndexDefinition declared) {
    IndexDefinition definition = declared.withoutSynonyms();
    LiveIndex old = indexes.get(definition.name());
    if (!builds || (old != null && old.definition.equals(definition))) {
      return;
    }
    if (old != null && definition.isExtensionOf(old.definition)) {
      old.extend(definition);
      return;
    }
    boolean altered = old != null && old.definition.id() == definition.id();
    close(
        definition.name(),
        altered ? SharedIndex.Ending.SAVE_FILES : SharedIndex.Ending.DELETE_FILES);
    boolean walks =
        altered || !definition.options().contains(IndexDefinition.Option.SKIPINITIALSCAN);
    indexes.put(definition.name(), new LiveIndex(context, definition, walks));
    router.route(indexes.values());
    shard.changes().subscribe(router);
    keepTicking();
  }

  public void drop(String name) {
    close(name, SharedIndex.Ending.DELETE_FILES);
  }

  private void close(String name, SharedIndex.Ending ending) {
    LiveIndex index = indexes.remove(name);
    if (index != null) {
      index.close(ending);
      router.route(indexes.values());
      if (indexes.isEmpty()) {
        shard.changes().unsubscribe(router);
      }
    }
  }

  // --- queries

  /** Computes this shard's part of a search. It waits for the backfill. */
  public <P> CompletableFuture<Answer<P>> run(
      IndexDefinition definition, SearchJob<P, ?> job, QueryBudget budget) {
    return submit(definition, index -> new SearchQuery<>(context, index, job, budget));
  }

  public <P> P runInline(IndexDefinition definition, SearchJob<P, ?> job, QueryBudget budget) {
    return inline(definition, budget).search(job);
  }

  /** Counts the documents in the shard's slots. It does not wait for the backfill. */
  public CompletableFuture<Answer<IndexStatus>> statistics(
      IndexDefinition definition, QueryBudget budget) {
    return submit(definition, index -> new StatusQuery(context, index, budget));
  }

  public IndexStatus statisticsInline(IndexDefinition definition, QueryBudget budget) {
    return inline(definition, budget).status();
  }

  /** Lists the tags of a field, in order. */
  public CompletableFuture<Answer<List<Bytes>>> tagValues(
      IndexDefinition definition, Field field, QueryBudget budget) {
    return read(
        definition,
        budget,
        FieldUse.of(field),
        (index, visible) -> index.tagValues(field, visible, budget));
  }

  public List<Bytes> tagValuesInline(IndexDefinition definition, Field field, QueryBudget budget) {
    return inline(definition, budget)
        .read(FieldUse.of(field), (index, visible) -> index.tagValues(field, visible, budget));
  }

  /**
   * Deletes the indexed keys of the shard's slots, on a primary, and counts them. The future
   * completes at their commit. After a failure, some may be deleted.
   */
  public CompletableFuture<Answer<Long>> deleteDocuments(
      IndexDefinition definition, QueryBudget budget) {
    DocumentDeleter deleter = new DocumentDeleter(context, this, definition);
    deleter.startRound(Math.max(1, budget.remainingMs()));
    return deleter.result;
  }

  /** The command's row must record its {@code EFFECTS}, and it must not fail afterwards. */
  public long deleteDocumentsInline(
      ExecutionContext command, IndexDefinition definition, QueryBudget budget) {
    return DocumentDeleter.deleteInline(
        command,
        inline(definition, budget)
            .read(FieldUse.NONE, DocumentDeleter.listing(Integer.MAX_VALUE, budget)));
  }

  public <T> T readInline(
      IndexDefinition definition, QueryBudget budget, FieldUse use, IndexQuery.Reading<T> reading) {
    return inline(definition, budget).read(use, reading);
  }

  /** Reads the index alone, once the fields in use are complete. */
  public <T> CompletableFuture<Answer<T>> read(
      IndexDefinition definition, QueryBudget budget, FieldUse use, IndexQuery.Reading<T> reading) {
    return submit(definition, index -> new IndexQuery<>(context, index, budget, use, reading));
  }

  private <T> CompletableFuture<Answer<T>> submit(
      IndexDefinition definition, Function<LiveIndex, LiveQuery<?, T>> factory) {
    LiveIndex index = find(definition);
    if (index == null) {
      return CompletableFuture.failedFuture(IndexUnavailableException.definitionChanged());
    }
    if (queries.size() >= MAX_QUERIES) {
      return CompletableFuture.failedFuture(
          new CommandError("TRYAGAIN", "Too many searches are waiting"));
    }
    LiveQuery<?, T> query = factory.apply(index);
    queries.add(query);
    Futures.whenDone(query.result, (_, _) -> queries.remove(query));
    query.start();
    return query.result;
  }

  private InlineQuery inline(IndexDefinition definition, QueryBudget budget) {
    LiveIndex index = find(definition);
    if (index == null) {
      throw IndexUnavailableException.definitionChanged().error();
    }
    return new InlineQuery(context, index, budget);
  }

  private @Nullable LiveIndex find(IndexDefinition definition) {
    LiveIndex index = indexes.get(definition.name());
    return index != null && index.definition.equals(definition.withoutSynonyms()) ? index : null;
  }

  // --- resources and metrics

  /** The threads that run queries. The caller bounds its tasks. */
  public Executor pool() {
    return context.pool();
  }

  /** The memory for a new query's budget. Queries share three quarters of what is free. */
  public QueryMemory memory() {
    updateMemoryLimit();
    return memory;
  }

  private void updateMemoryLimit() {
    long freeBytes = context.memory().availableBytes() + memory.usedBytes();
    memory.limit(Math.max(MIN_QUERY_BYTES, freeBytes / 4 * 3));
  }

  private long temporaryBytes() {
    return memory.usedBytes() + router.notedBytes();
  }

  @Override
  public boolean isRebuilding() {
    return indexes.values().stream().anyMatch(LiveIndex::isRebuilding);
  }

  @Override
  public boolean isComplete() {
    return indexes.values().stream()
        .map(LiveIndex::feed)
        .allMatch(feed -> feed != null && feed.hasAllDocuments());
  }

  @Override
  public long readBytes() {
    return indexes.values().stream()
        .map(LiveIndex::feed)
        .mapToLong(feed -> feed == null ? 0 : feed.account.totals().queuedBytes())
        .sum();
  }

  public List<IndexGauges> gauges() {
    return indexes.values().stream().map(LiveIndex::gauges).toList();
  }

  /** How often an invalid value has excluded a document, since the shard started. */
  public long indexingFailures() {
    return context.thread().failures.count();
  }

  /** How many vectors were linked into graphs since the shard started; saved ones need not be. */
  public long linkedVectors() {
    return context.thread().linkedVectors.get();
  }

  /** How many documents were taken from images since the shard started, without being parsed. */
  public long restoredDocuments() {
    return context.thread().restoredDocuments.get();
  }

  private void keepTicking() {
    if (!ticking && (!indexes.isEmpty() || !queries.isEmpty() || mayHaveOrphans)) {
      ticking = true;
      context.scheduler().schedule(this::tick, TICK_MS);
    }
  }

  private void tick() {
    ticking = false;
    keepTicking();
    if (!indexes.isEmpty()) {
      updateMemoryLimit();
    }
    List.copyOf(indexes.values()).forEach(LiveIndex::tick);
    List.copyOf(queries).forEach(LiveQuery::checkTime);
    context.pool().wakeIfNeeded();
    maintainFiles();
  }

  private void maintainFiles() {
    IndexThread thread = context.thread();
    thread.files.leaveRoomFor(shard.keyspaces().totalBytes());
    if (shard.isLogDiskLow() && !diskWasLow) {
      thread.freeDisk();
    }
    diskWasLow = shard.isLogDiskLow();
    OptionalLong key = thread.files.keyId();
    if (!key.equals(fileKey)) {
      fileKey = key;
      thread.encryptFiles();
    }
    if (mayHaveOrphans && shard.state().showsData()) {
      mayHaveOrphans = false;
      thread.retainFiles(indexes.values().stream().map(index -> index.definition.id()).toList());
    }
  }
}
