package io.engramdb.node.server;

import io.engramdb.node.command.ServerIdentity;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.engine.AccessRecord;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.metrics.ShardMetrics;
import io.engramdb.node.session.SessionRegistry;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardLimits;
import io.engramdb.node.shard.ShardScheduler;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;

/** Applies live directives to the components of a shard, at the start and after CONFIG SET. */
final class ConfigBindings {
  private final ConfigScope scope;
  private final ShardScheduler scheduler;

  private ConfigBindings(ShardContext context) {
    scope = context.scope();
    scheduler = context.scheduler();
  }

  static void bind(ShardContext context, StorageAssembly storage, ClientAssembly clients) {
    ConfigBindings bindings = new ConfigBindings(context);
    bindings.bindValueLimits(storage.valueLimits());
    for (Feature feature : context.features().all()) {
      feature.followDirectives(context.scope(), storage.valueLimits());
    }
    bindings.bindShard(storage.shard());
    bindings.bindClients(clients);
    bindings.bindMetrics(context.metrics());
  }

  /** Applied directly, because the thread that loads snapshots reads these limits too. */
  private void bindValueLimits(ValueLimits limits) {
    followLimit("hash-max-listpack-entries", n -> limits.hashPackedEntries = n);
    followLimit("hash-max-listpack-value", n -> limits.hashPackedValueBytes = n);
    followLimit("list-max-listpack-size", n -> limits.listChunkLimit = n);
    followLimit("set-max-intset-entries", n -> limits.setIntegerEntries = n);
    followLimit("set-max-listpack-entries", n -> limits.setPackedEntries = n);
    followLimit("set-max-listpack-value", n -> limits.setPackedValueBytes = n);
    followLimit("zset-max-listpack-entries", n -> limits.sortedSetPackedEntries = n);
    followLimit("zset-max-listpack-value", n -> limits.sortedSetPackedValueBytes = n);
    scope.followNumber("stream-idmp-duration", n -> limits.idempotenceSeconds = (int) n);
    scope.followNumber("stream-idmp-maxsize", n -> limits.idempotenceMessages = (int) n);
    scope.followNumber("stream-node-max-bytes", size -> limits.streamBlockBytes = size);
    scope.followNumber("stream-node-max-entries", n -> limits.streamBlockEntries = n);
    scope.followNumber("hll-sparse-max-bytes", size -> limits.hyperLogLogSparseBytes = size);
    scope.followNumber("proto-max-bulk-len", bytes -> limits.stringBytes = bytes);
  }

  private void followLimit(String name, IntConsumer limit) {
    scope.followNumber(name, value -> limit.accept((int) Math.min(Integer.MAX_VALUE, value)));
  }

  private void bindShard(Shard shard) {
    AccessRecord access = shard.keyspaces().access();
    ShardLimits limits = shard.limits();
    number("maxmemory", shard::limitMemory);
    text("maxmemory-policy", name -> access.policy = EvictionPolicy.of(name));
    number("maxmemory-samples", n -> access.samples = (int) n);
    number("lfu-log-factor", n -> access.logFactor = (int) n);
    number("lfu-decay-time", n -> access.decayMinutes = (int) n);
    number("maxmemory-eviction-tenacity", n -> limits.evictionTenacity = (int) n);
    number("min-replicas-to-write", n -> limits.replicasToWrite = (int) n);
    flag("replica-read-only", on -> limits.readOnlyReplica = on);
    flag("replica-serve-stale-data", on -> limits.servesStaleData = on);
  }

  private void bindClients(ClientAssembly clients) {
    SessionRegistry sessions = clients.sessions();
    scope.follow(
        () -> {
          long bytes = clientMemoryBytes(scope.configuration());
          scheduler.execute(() -> sessions.memory().limit(bytes));
        },
        "maxmemory-clients",
        "maxmemory");
    number("busy-reply-threshold", clients.scripts()::busyAfterMs);
    scope.followText(
        ServerIdentity.DIRECTIVE, value -> clients.scripts().identifyAs(ServerIdentity.of(value)));
    text("notify-keyspace-events", clients.hub()::configureEvents);
    number("tracking-table-max-keys", clients.hub()::limitTrackedKeys);
    text("client-output-buffer-limit", limits -> sessions.limits().set(List.of(limits.split(" "))));
  }

  private void bindMetrics(ShardMetrics metrics) {
    // The thresholds are not queued, so they apply to the next command of the same pipeline.
    scope.followNumber("slowlog-log-slower-than", metrics.slowLog()::setThreshold);
    scope.followNumber("commandlog-request-larger-than", metrics.largeRequests()::setThreshold);
    scope.followNumber("commandlog-reply-larger-than", metrics.largeReplies()::setThreshold);
    scope.followNumber("latency-monitor-threshold", metrics.node().events::setThresholdMs);
    number("slowlog-max-len", n -> metrics.slowLog().setMaxEntries((int) n));
    number("commandlog-large-request-max-len", n -> metrics.largeRequests().setMaxEntries((int) n));
    number("commandlog-large-reply-max-len", n -> metrics.largeReplies().setMaxEntries((int) n));
    flag("latency-tracking", metrics.commands()::setLatencyTracking);
  }

  /** The directive is a size or a percentage of {@code maxmemory}. */
  private static long clientMemoryBytes(Configuration configuration) {
    String value = configuration.text("maxmemory-clients");
    if (!value.endsWith("%")) {
      return Long.parseLong(value);
    }
    long percent = Long.parseLong(value.substring(0, value.length() - 1));
    return configuration.number("maxmemory") / 100 * percent;
  }

  private void number(String name, LongConsumer target) {
    scope.followNumber(name, value -> scheduler.execute(() -> target.accept(value)));
  }

  private void flag(String name, Consumer<Boolean> target) {
    scope.followFlag(name, value -> scheduler.execute(() -> target.accept(value)));
  }

  private void text(String name, Consumer<String> target) {
    scope.followText(name, value -> scheduler.execute(() -> target.accept(value)));
  }
}
