package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.checkpoint.DiskSpace;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.Replication;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.search.live.Answer;
import io.engramdb.node.search.live.IndexGauges;
import io.engramdb.node.search.live.IndexStatus;
import io.engramdb.node.search.live.ShardIndexes;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchJob;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.schema.SchemaParser;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.txlog.sim.SimOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Three simulated nodes with search indexes. The test's thread is every shard's thread, while the
 * index threads and the query pool are real.
 */
@NullMarked
final class SearchWorld implements AutoCloseable {
  static final String SCHEMA = "idx PREFIX 1 d: SCHEMA n NUMERIC t TEXT";

  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** A search for a range of the field n, whose rows are "key=n" in the order of their keys. */
  static final class Range implements SearchJob<List<String>, List<String>> {
    private static final Bytes FIELD = Bytes.utf8("n");

    private final Query filter;
    private final Thread shardThread = Thread.currentThread();

    /** Runs on the pool under the read lock. */
    Runnable onSelect = () -> {};

    /** Runs for each hit. */
    Runnable onHit = () -> {};

    boolean linear = true;

    Range(IndexDefinition index, double min, double max) {
      filter = new Query.NumericRange(index.fields().getFirst(), min, false, max, false);
    }

    @Override
    public Selection selection() {
      // During a backfill, the shard thread also asks which fields a search needs.
      if (!Thread.currentThread().equals(shardThread)) {
        onSelect.run();
      }
      return new Selection(filter, null, Language.ENGLISH, null, null, Integer.MAX_VALUE);
    }

    @Override
    public ContentNeeds needs() {
      return ContentNeeds.ALL;
    }

    @Override
    public boolean buildsInLinearTime() {
      return linear;
    }

    @Override
    public long timeoutMs() {
      return -1;
    }

    @Override
    public PartBuilder<List<String>> newPart(long total, QueryBudget budget) {
      Set<String> rows = new TreeSet<>();
      return new PartBuilder<>() {
        @Override
        public void add(Hit hit, Content content) {
          onHit.run();
          rows.add(
              hit.key()
                  + "="
                  + switch (content) {
                    case Content.Hash hash -> hash.get(FIELD);
                    case Content.Document document -> document.root();
                  });
        }

        @Override
        public List<String> build() {
          assertEquals(total, rows.size());
          return List.copyOf(rows);
        }
      };
    }

    @Override
    public byte[] encode(List<String> part, QueryBudget budget) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<String> decode(byte[] encoded, QueryBudget budget) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<String> merge(List<List<String>> parts, QueryBudget budget) {
      throw new UnsupportedOperationException();
    }
  }

  /** Stops a query's thread until the test lets it pass. */
  final class Gate implements Runnable {
    private final Semaphore arrived = new Semaphore(0);
    private final Semaphore passes = new Semaphore(0);

    @Override
    public void run() {
      arrived.release();
      passes.acquireUninterruptibly();
    }

    void awaitArrival() {
      await(arrived::tryAcquire);
    }

    void pass() {
      passes.release();
    }

    void open() {
      passes.release(1 << 24);
    }
  }

  final SimWorld world =
      new SimWorld(7, SimWorld.Shape.plain(), SimOptions.defaults(), (_, log) -> log);
  final SimNode primary = world.node("n1");
  final SimNode replica = world.node("n2");
  volatile long freeDiskBytes = Long.MAX_VALUE;

  private final Path root;
  private final Thread shardThread = Thread.currentThread();
  private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
  private final Map<SimNode, ShardIndexes> indexes = new LinkedHashMap<>();
  private final List<Gate> gates = new ArrayList<>();
  private IndexDefinition definition = SchemaParser.parse(SCHEMA);

  SearchWorld(Path root) {
    this.root = root;
    world.install(new Commands());
  }

  /** Starts the nodes. Only the primary and one replica have indexes. */
  void start() {
    world.startAll();
    attach(primary);
    attach(replica);
    world.promote(primary);
    call("SET", "first", "v");
    await(() -> replica.shard().state() == ShardState.FOLLOWING);
  }

  private void attach(SimNode node) {
    Path directory = root.resolve(node.name());
    assertTrue(directory.toFile().isDirectory() || directory.toFile().mkdir());
    indexes.put(
        node,
        new ShardIndexes(
            node.shard().forFeatures(),
            new Loop(node.scheduler()),
            directory,
            new Disk(),
            () -> KeyRing.EMPTY));
  }

  /** Restarts a node, which learns the definition while it loads. */
  void restart(SimNode node) {
    beginRestart(node);
    await(() -> node.shard().state().showsData());
  }

  void beginRestart(SimNode node) {
    of(node).stop();
    node.crash();
    inbox.clear();
    world.start(node);
    attach(node);
    of(node).define(definition);
  }

  ShardIndexes of(SimNode node) {
    return Objects.requireNonNull(indexes.get(node));
  }

  IndexGauges gauges(SimNode node) {
    return of(node).gauges().getFirst();
  }

  IndexDefinition define(String arguments) {
    return define(SchemaParser.parse(arguments));
  }

  IndexDefinition define(IndexDefinition next) {
    definition = next;
    indexes.values().forEach(each -> each.define(next));
    return next;
  }

  Gate gate() {
    gates.add(new Gate());
    return gates.getLast();
  }

  // --- clients

  TestClient send(String... words) {
    TestClient client = new TestClient(world, primary);
    client.send(words);
    return client;
  }

  String call(String... words) {
    return calls(List.<String[]>of(words)).getFirst();
  }

  /** Sends a pipeline to the primary, and returns its replies. */
  List<String> calls(List<String[]> requests) {
    TestClient client = new TestClient(world, primary);
    requests.forEach(client::send);
    await(() -> client.replies().size() == requests.size());
    return client.replies().stream().map(Object::toString).toList();
  }

  /** Writes documents d:0, d:1 and so on, each with that value of n. */
  void fill(int count, int value) {
    String script = "for i = 0, ARGV[1] - 1 do redis.call('hset', 'd:' .. i, 'n', ARGV[2]) end";
    assertEquals(SimReply.NIL, call("EVAL", script, "0", "" + count, "" + value));
  }

  Range range(double min, double max) {
    return new Range(definition, min, max);
  }

  Range all() {
    return range(Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);
  }

  CompletableFuture<Answer<List<String>>> search(SimNode node, Range job) {
    QueryBudget budget = new QueryBudget(of(node).memory(), 0);
    return of(node).run(definition, job, budget).whenComplete((_, _) -> budget.close());
  }

  List<String> rows(SimNode node) {
    return get(search(node, all())).part();
  }

  IndexStatus status(SimNode node) {
    return get(of(node).statistics(definition, QueryBudget.unlimited())).part();
  }

  // --- waiting

  <T> T get(CompletableFuture<T> result) {
    await(result::isDone);
    return result.join();
  }

  Throwable failure(CompletableFuture<?> result) {
    await(result::isDone);
    return result.exceptionNow();
  }

  void awaitReplica() {
    await(() -> replica.durable().appliedIndex() >= primary.durable().appliedIndex());
  }

  void await(BooleanSupplier condition) {
    await(condition, () -> world.runFor(1));
  }

  /** Waits for the real threads while simulated time stands still. */
  void awaitWithoutTime(BooleanSupplier condition) {
    await(condition, () -> {});
  }

  private void await(BooleanSupplier condition, Runnable step) {
    long deadlineNanos = System.nanoTime() + PATIENCE_NANOS;
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - deadlineNanos < 0, world::states);
      Runnable task = inbox.poll();
      if (task != null) {
        task.run();
      } else {
        step.run();
        assertEquals(List.of(), world.violations());
        LockSupport.parkNanos(10_000);
      }
    }
  }

  void stallReplicas(boolean stalled) {
    List.of("n2", "n3").forEach(name -> world.log().stallDisk(name, stalled));
  }

  @Override
  public void close() {
    gates.forEach(Gate::open);
    indexes.values().forEach(ShardIndexes::stop);
  }

  /** {@code FT.ROWS} searches inline, and {@code FT.PURGE} deletes the documents inline. */
  private final class Commands implements Feature {
    @Override
    public List<CommandFamily> commands(ValueLimits limits) {
      return List.of(
          table -> {
            table.group(CommandGroup.MODULE, FeatureVersion.EXTENSIONS);
            table
                .read("ft.rows", "1.0.0", 1, List.of(), this::rows)
                .add(Traits.KEYLESS, Routing.ANY_NODE);
            table
                .write("ft.purge", "1.0.0", 1, List.of(), Replication.EFFECTS, this::purge)
                .add(Traits.KEYLESS, Routing.ANY_NODE, KeyEvents.NONE);
          });
    }

    private void rows(ExecutionContext context, Args args, ReplyWriter reply) {
      List<String> rows = of(primary).runInline(definition, all(), QueryBudget.unlimited());
      reply.bulk(Bytes.utf8(String.join(" ", rows)).array());
    }

    private void purge(ExecutionContext context, Args args, ReplyWriter reply) {
      reply.integer(
          of(primary).deleteDocumentsInline(context, definition, QueryBudget.unlimited()));
    }
  }

  /** Accepts tasks from real threads too. */
  private final class Loop implements ShardScheduler {
    private final ShardScheduler simulated;

    Loop(ShardScheduler simulated) {
      this.simulated = simulated;
    }

    @Override
    public long nanoTime() {
      return simulated.nanoTime();
    }

    @Override
    public long wallMs() {
      return simulated.wallMs();
    }

    @Override
    public void execute(Runnable task) {
      if (Thread.currentThread().equals(shardThread)) {
        simulated.execute(task);
      } else {
        inbox.add(task);
      }
    }

    @Override
    public void schedule(Runnable task, long delayMs) {
      simulated.schedule(task, delayMs);
    }
  }

  private final class Disk implements DiskSpace {
    @Override
    public long freeBytes() {
      return freeDiskBytes;
    }

    @Override
    public long measureFreeBytes() {
      return freeDiskBytes;
    }

    @Override
    public long reserveBytes() {
      return 1 << 20;
    }

    @Override
    public boolean holdsSnapshots() {
      return true;
    }
  }
}
