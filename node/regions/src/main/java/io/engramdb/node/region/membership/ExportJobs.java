package io.engramdb.node.region.membership;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.BackgroundMemory;
import io.engramdb.node.checkpoint.SlotExport;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.membership.v1.JobResult;
import io.engramdb.node.region.membership.v1.PrimaryRequest;
import io.engramdb.node.shard.Workers;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The slot exports that a primary holds for joining regions, which read them, and for verification,
 * which digests them. The caller names a job, and repeats its request until the job is ready. Shard
 * thread only, but for {@link #close}.
 */
final class ExportJobs {
  private static final Logger LOG = LoggerFactory.getLogger(ExportJobs.class);
  private static final int MAX_JOBS = 64;
  private static final int CHUNK_BYTES = 1 << 20;
  private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(60);
  private static final long SWEEP_MS = 1000;

  private final LocalShard local;
  private final ServerFeature.Host host;
  private final SlotVersions versions;
  private final Map<Long, Job> jobs = new ConcurrentHashMap<>();

  /** An export, and the one thread that may be reading it. */
  private final class Job {
    final long id;
    final SlotSet slots;
    final SlotExport export;
    final long slotsVersion = local.keyspaces().slots().version();
    final BackgroundMemory memory = new BackgroundMemory(local.shard());
    long usedNs;
    boolean checked;
    boolean reading;
    @Nullable CompletableFuture<List<Long>> digests;

    Job(long id, SlotSet slots) {
      this.id = id;
      this.slots = slots;
      export = host.durable().exportSlots(slots);
    }

    JobResult.Builder result() {
      return JobResult.newBuilder().setSlots(slots.toString());
    }
  }

  ExportJobs(LocalShard local) {
    this.local = local;
    host = local.host();
    versions = new SlotVersions(local);
  }

  CompletableFuture<JobResult> serve(PrimaryRequest request) {
    Job job = jobs.containsKey(request.getJob()) ? jobs.get(request.getJob()) : open(request);
    job.usedNs = host.scheduler().nanoTime();
    try {
      SeekableByteChannel file = job.export.poll();
      if (!job.checked) {
        check(job, request);
        job.checked = file != null;
      }
      if (file == null) {
        return completedFuture(job.result().build());
      }
      return request.hasExportOffset()
          ? read(job, file, request.getExportOffset())
          : completedFuture(digest(job, file, request.getDigestHorizonMs()));
    } catch (IOException e) {
      drop(job);
      throw Membership.tryAgain("the export has failed: " + e.getMessage());
    }
  }

  private Job open(PrimaryRequest request) {
    local.requirePrimary();
    RegionGroup group = local.group();
    if (group == null || !group.hasJoined()) {
      throw CommandError.err("this cluster is no active region");
    }
    SlotSet slots = local.ownedSlots().common(SlotSet.parse(request.getSlots()));
    if (slots.isEmpty() || request.getExportOffset() > 0) {
      throw Membership.tryAgain("the slots or their primary have changed");
    }
    if (local.hasPrepares()) {
      throw Membership.tryAgain("a transaction across shards has yet to end");
    }
    if (jobs.size() >= MAX_JOBS || host.storage().isShort()) {
      throw Membership.tryAgain(
          host.storage().isShort() ? "the disk is nearly full" : "too many exports");
    }
    Job job = new Job(request.getJob(), slots);
    jobs.put(job.id, job);
    host.scheduler().schedule(() -> sweep(job), SWEEP_MS);
    return job;
  }

  /** Runs when the export is requested, and until it is found complete. */
  private void check(Job job, PrimaryRequest request) throws IOException {
    if (local.keyspaces().slots().version() != job.slotsVersion) {
      throw new IOException("slots are moving");
    }
    if (request.hasExportOffset() && local.journal().spiller().waitingKeys() > 0) {
      throw new IOException("the region is still merging the writes of one that was absent");
    }
    if (request.hasDigestHorizonMs()) {
      versions.watch();
    }
  }

  private CompletableFuture<JobResult> read(Job job, SeekableByteChannel file, long offset)
      throws IOException {
    if (job.reading || job.digests != null) {
      throw new IOException("it is being read already");
    }
    job.reading = true;
    long sizeBytes = file.size();
    return offThread(() -> Channels.newInputStream(file.position(offset)).readNBytes(CHUNK_BYTES))
        .thenApply(
            chunk -> {
              job.reading = false;
              if (chunk.length >= sizeBytes - offset) {
                drop(job);
              }
              return job.result()
                  .setReady(true)
                  .setExportSize(sizeBytes)
                  .setExportBytes(ByteString.copyFrom(chunk))
                  .build();
            });
  }

  private JobResult digest(Job job, SeekableByteChannel file, long horizonMs) throws IOException {
    if (job.digests == null
        && !job.reading
        && job.memory.tryHold(job.memory.convertingBytes(file.size()))) {
      job.digests =
          offThread(
              () ->
                  SlotDigests.of(Channels.newInputStream(file.position(0)), job.slots, horizonMs));
    }
    CompletableFuture<List<Long>> digests = job.digests;
    if (digests == null || !digests.isDone()) {
      return job.result().build();
    }
    drop(job);
    local.requirePrimary();
    return job.result()
        .setReady(true)
        .addAllDigests(digests.join())
        .addAllVersions(versions.of(job.slots))
        .setStale(
            local.journal().stats().staleKeys() > 0 || local.journal().spiller().waitingKeys() > 0)
        .build();
  }

  /** The result completes on the shard thread. */
  private <T> CompletableFuture<T> offThread(Callable<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Workers.SYSTEM.start(
        "region-export",
        () -> {
          try {
            T value = work.call();
            host.scheduler().execute(() -> result.complete(value));
          } catch (Exception e) {
            CommandError error = Membership.tryAgain("cannot read the export: " + e);
            host.scheduler().execute(() -> result.completeExceptionally(error));
          }
        });
    return result;
  }

  private void sweep(Job job) {
    if (host.scheduler().nanoTime() - job.usedNs > IDLE_NS || host.storage().isShort()) {
      drop(job);
    } else if (jobs.containsValue(job)) {
      host.scheduler().schedule(() -> sweep(job), SWEEP_MS);
    }
  }

  private void drop(Job job) {
    jobs.remove(job.id, job);
    job.memory.release();
    closeFile(job);
  }

  private static void closeFile(Job job) {
    try {
      job.export.close();
    } catch (IOException e) {
      LOG.warn("Cannot close an export", e);
    }
  }

  void close() {
    jobs.values().forEach(ExportJobs::closeFile);
  }
}
