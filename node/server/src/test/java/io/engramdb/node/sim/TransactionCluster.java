package io.engramdb.node.sim;

import static io.engramdb.node.sim.TransactionLoad.QUEUES;
import static io.engramdb.node.sim.TransactionLoad.RINGS;
import static io.engramdb.node.sim.TransactionLoad.STRINGS;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.feature.Features;
import io.engramdb.node.sim.History.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Three shards that run transactions, the requests of their clients, and the final checks. */
@NullMarked
final class TransactionCluster implements AutoCloseable {
  private static final List<SlotSet> SLOTS =
      List.of(SlotSet.of(10923, 16383), SlotSet.of(0, 5460), SlotSet.of(5461, 10922));

  private static final Pattern EXPECTED_ERRORS =
      Pattern.compile(
          "-(EXECABORT .* of: )?(CLUSTERDOWN|MOVED|TRYAGAIN|LOADING|READONLY|OOM|closed).*"
              + "|-EXECABORT .* previous errors.*|");

  final SimCalls calls;
  final SimCluster cluster;
  final List<SimRequest> requests = new ArrayList<>();
  final KeyVersions versions = new KeyVersions(STRINGS);

  private final Random random;

  /** Above the ids that nodes give to their own clients. */
  private long lastClientId = 1L << 32;

  /** The action adds a shard with the given slots. */
  TransactionCluster(Random random, BiConsumer<SimCluster, SlotSet> addShard) {
    this.random = random;
    calls = new SimCalls(random);
    cluster = calls.cluster;
    SLOTS.forEach(slots -> addShard.accept(cluster, slots));
    for (SimWorld shard : cluster.shards()) {
      shard.prepareKeyspaces(
          empty -> Features.installed().attach(empty).features().set(FeatureVersion.LATEST));
    }
    cluster.observe(versions::follow);
  }

  void start() {
    for (SimWorld shard : cluster.shards()) {
      shard.startAll();
      shard.log().forceElection("n1");
    }
    cluster.heal();
    // The shards report their slots to each other.
    cluster.runFor(10);
  }

  SimEndpoint newClient() {
    return new SimEndpoint(calls, () -> ++lastClientId);
  }

  private SimRequest record(String text) {
    requests.add(new SimRequest(requests.size(), text, cluster.nowNs()));
    return requests.getLast();
  }

  /** Sends the commands of a {@link SimRequest}. The task runs when that has ended. */
  SimRequest send(SimEndpoint client, String text, Runnable next) {
    SimRequest request = record(text);
    client.send(request, client.primaryOf(request.firstKey()), next);
    return request;
  }

  /** The same with a new client. */
  SimRequest send(String text) {
    SimEndpoint client = newClient();
    return send(client, text, client::disconnect);
  }

  void readOnReplica(SimEndpoint client, String key, Runnable next) {
    client.send(record("GET " + key), replicaOf(key), next);
  }

  private @Nullable SimNode replicaOf(String key) {
    int owner = cluster.ownerOf(key);
    if (owner < 0) {
      return null;
    }
    List<SimNode> nodes = cluster.shard(owner).nodes();
    SimNode primary = cluster.shard(owner).leading();
    return nodes.size() > 1 && nodes.remove(primary)
        ? nodes.get(random.nextInt(nodes.size()))
        : primary;
  }

  /** Waits until all requests have ended, and have left nothing on any node. */
  void awaitIdle() {
    int[] ended = {0};
    cluster.await(
        "a request never ends",
        () -> {
          while (ended[0] < requests.size() && requests.get(ended[0]).outcome != Outcome.OPEN) {
            ended[0]++;
          }
          return ended[0] == requests.size();
        });
    cluster.await(
        "a draft, lock, prepare, decision or their memory remains",
        () ->
            cluster.shards().stream()
                .flatMap(shard -> shard.nodes().stream())
                .allMatch(node -> node.isRunning() && SimTransactionNode.isIdle(node)));
  }

  /** Ends all faults, checks the history, and returns the violations. */
  List<String> finish() {
    cluster.heal();
    awaitIdle();
    int first = requests.size();
    send("MGET " + String.join(" ", STRINGS));
    send(TransactionLoad.readOf(QUEUES));
    send(TransactionLoad.readOf(RINGS));
    awaitIdle();
    requireNoErrorFrom(first);
    if (cluster.violations().isEmpty()) {
      checkHistory();
      cluster.shards().forEach(SimWorld::judgeEnd);
    }
    return cluster.violations();
  }

  /** The requests from this number on have met no fault. */
  void requireNoErrorFrom(int first) {
    requests.stream()
        .skip(first)
        .filter(request -> !request.error.isEmpty())
        .forEach(request -> cluster.violation("failed although all is well: " + request));
  }

  private void checkHistory() {
    for (SimRequest request : requests) {
      boolean isAborted = request.commands.getFirst().getFirst().equals("EVAL");
      if ((!isAborted && !EXPECTED_ERRORS.matcher(request.error).matches())
          || request.results.stream().anyMatch(each -> each.reply().toString().startsWith("-"))) {
        cluster.violation("an unexpected error: " + request);
      }
    }
    SerializabilityCheck.violations(requests, versions).forEach(cluster::violation);
    ListCheck.violations(requests, QUEUES).forEach(cluster::violation);
    ListCheck.violations(requests, RINGS).forEach(cluster::violation);
  }

  /** Makes a primary evict every key that may expire, and refuse growth for a while. */
  static void evict(SimNode node, long spanMs) {
    var shard = node.shard();
    SimScheduler scheduler = node.scheduler();
    scheduler.execute(
        () -> {
          shard.keyspaces().access().policy = EvictionPolicy.VOLATILE_RANDOM;
          shard.limitMemory(1);
          scheduler.schedule(() -> shard.limitMemory(0), spanMs);
        });
  }

  @Override
  public void close() {
    cluster.close();
  }
}
