package io.engramdb.node.server;

import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.encryption.DataKeys;
import io.engramdb.node.encryption.EncryptionMetrics;
import io.engramdb.node.encryption.KeyInventory;
import io.engramdb.node.encryption.KeyRotation;
import io.engramdb.node.encryption.StoreRotation;
import io.engramdb.snapshot.objects.StoreUrl;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the {@code data-key-file} and rotates the shard's key. */
@NullMarked
record EncryptionAssembly(List<Runnable> tasks, ScheduledExecutorService threads) {
  private static final Logger LOG = LoggerFactory.getLogger(EncryptionAssembly.class);
  private static final long INTERVAL_MS = 500;

  static EncryptionAssembly create(
      ShardContext context, StorageAssembly storage, PeerAssembly peers) {
    DataKeys keys = context.dataKeys();
    StoreRotation store = storeRotation(context, peers);
    KeyInventory inventory = new KeyInventory(keys, store, storage.log()::isRecovering);
    KeyRotation rotation =
        new KeyRotation(
            keys,
            inventory,
            storage.records(),
            storage.durable(),
            context.scheduler(),
            peers.memberMessages(),
            new OtherMembers(storage, context.settings().self().name()),
            cause -> context.exit().logFailed(ProcessEnd.NOT_STARTED, cause));
    context.metrics().sources().add(new EncryptionMetrics(keys));
    List<Runnable> tasks = new ArrayList<>();
    if (keys.isEnabled()) {
      context.tasks().add(rotation::tick);
      storage.durable().offerSnapshotsOnlyTo(rotation::mayReceiveSnapshots);
      tasks.add(inventory::refresh);
    }
    if (store != null) {
      tasks.add(store::refresh);
    }
    return new EncryptionAssembly(
        tasks,
        Executors.newScheduledThreadPool(
            2, Thread.ofPlatform().name("data-keys").daemon().factory()));
  }

  private static @Nullable StoreRotation storeRotation(ShardContext context, PeerAssembly peers) {
    Configuration configuration = context.configuration();
    String address = configuration.text("snapshot-store");
    if (!context.dataKeys().isEnabled() || address.isEmpty()) {
      return null;
    }
    StoreUrl url = StoreUrl.parse(address);
    if (context.dataKeys().encrypts(url)) {
      return new StoreRotation(
          context.dataKeys(),
          Path.of(url.place()),
          context.settings().log().shardId(),
          () -> peers.sampler().newest().leading(),
          () -> configuration.number("log-disk-reserve"));
    }
    if (url.option(StoreUrl.KEY_FILE) == null && url.option("sse") == null) {
      LOG.warn("data-key-file does not encrypt {}: give the store a key-file or sse option", url);
    }
    return null;
  }

  private record OtherMembers(StorageAssembly storage, String self) implements KeyRotation.Peers {
    @Override
    public List<String> replayers() {
      return LogFeatures.otherReplayers(storage.log(), self);
    }

    @Override
    public List<String> all() {
      // A member that joins knows the others only from its configuration.
      return Stream.concat(
              storage.members().now().members().stream().map(MemberSetting::name),
              replayers().stream())
          .filter(name -> !name.equals(self))
          .distinct()
          .toList();
    }
  }

  /** Call it after the log has started. */
  synchronized void start() {
    if (!threads.isShutdown()) {
      for (Runnable task : tasks) {
        var _ =
            threads.scheduleWithFixedDelay(
                ProcessEnd.guarded("a key thread failed", task),
                0,
                INTERVAL_MS,
                TimeUnit.MILLISECONDS);
      }
    }
  }

  /** Waits for the threads, so that they write nothing after the directory is released. */
  synchronized void close() {
    threads.shutdownNow();
    try {
      var _ = threads.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
