package io.engramdb.node.transaction.coordinator;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.transaction.common.Calls;
import io.engramdb.node.transaction.common.LockMode;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.v1.Age;
import io.engramdb.node.transaction.v1.AttemptId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Runs jobs as transactions. Those that wait for the same key form a group. While the coordinator
 * is busy, small jobs without a common key form one too: a batch.
 */
public final class Coordinator {
  private static final int MAX_GROUP_JOBS = 256;
  private static final long MAX_GROUP_BYTES = 1 << 20;

  /** What a script counts for in a group, whose locks are held during all its round trips. */
  private static final long SCRIPT_BYTES = MAX_GROUP_BYTES / 32;

  /** With so many undecided groups, a batch waits for the next decision, at most for this time. */
  private static final int BUSY_GROUPS = 2;

  private static final long BATCH_WAIT_MS = 25;

  /** For this long after a read without locks has failed, reads take shared locks at once. */
  private static final long CONTENDED_MS = 250;

  public final TwoPhaseCommit twoPhaseCommit;
  public final TransactionStats stats = new TransactionStats();

  private final TransactionHost host;
  private final Calls calls;
  private final RandomGenerator random;
  private final Set<JobGroup> groups = new LinkedHashSet<>();

  /** The group that last declared each key, until its decision. */
  private final Map<DatabaseKey, JobGroup> busy = new HashMap<>();

  private final Set<JobGroup> claimants = new HashSet<>();
  private final List<Job<?>> batch = new ArrayList<>();
  private final ReadBatches reads;
  private boolean batchScheduled;
  private long lastNumber;
  private long contendedUntilMs = Long.MIN_VALUE;

  public Coordinator(
      TransactionHost host, Calls calls, TwoPhaseCommit twoPhaseCommit, RandomGenerator random) {
    this.host = host;
    this.calls = calls;
    this.twoPhaseCommit = twoPhaseCommit;
    this.random = random;
    reads = new ReadBatches(host.scheduler(), this::start);
    host.shard().memory().budget().track(MemoryBudget.Use.REQUESTS, this::heldBytes);
  }

  private long heldBytes() {
    long bytes = 0;
    for (JobGroup group : groups) {
      bytes += group.heldBytes();
    }
    return bytes;
  }

  public Age newAge() {
    return Age.newBuilder()
        .setTimeMs(host.scheduler().wallMs())
        .setTieBreak(random.nextLong())
        .build();
  }

  public AttemptId newId() {
    return AttemptId.newBuilder()
        .setShard(host.shards().ownId())
        .setEpoch(host.shard().epoch())
        .setNumber(++lastNumber)
        .build();
  }

  Attempt newAttempt(Age age, LockMode lockMode) {
    Attempt attempt = new Attempt(host, calls, newId(), age, lockMode);
    twoPhaseCommit.begin(attempt);
    return attempt;
  }

  /** How a read makes its first attempt. */
  LockMode lockingOfReads() {
    return host.clockMs() < contendedUntilMs && host.isExtended() ? LockMode.SHARED : LockMode.NONE;
  }

  void readConflicted() {
    contendedUntilMs = host.clockMs() + CONTENDED_MS;
  }

  /** Starts the job in a later task. */
  public void submit(Job<?> job) {
    renewDeadline(job);
    if (ReadBatches.suits(job)) {
      reads.add(job);
      return;
    }
    if (job.mode != Job.Mode.WRITE) {
      startAlone(job);
      return;
    }
    if (followsGroup(job)) {
      return;
    }
    boolean isSmall = !job.runsInSteps && job.sizeBytes <= MAX_GROUP_BYTES / MAX_GROUP_JOBS;
    if (isSmall && claimants.size() >= BUSY_GROUPS) {
      addToBatch(job);
    } else {
      claim(start(List.of(job)));
    }
  }

  /** Puts the job behind a group that has claimed one of its keys, if there is one. */
  private boolean followsGroup(Job<?> job) {
    for (DatabaseKey key : job.keys) {
      JobGroup ahead = busy.get(key);
      if (ahead != null) {
        ahead.followers.add(job);
        return true;
      }
    }
    return false;
  }

  private void addToBatch(Job<?> job) {
    batch.add(job);
    if (batch.size() == MAX_GROUP_JOBS) {
      startBatch();
    } else if (!batchScheduled) {
      batchScheduled = true;
      Runnable waitOver =
          () -> {
            batchScheduled = false;
            startBatch();
          };
      host.scheduler().schedule(waitOver, BATCH_WAIT_MS);
    }
  }

  private void startBatch() {
    batch.removeIf(this::followsGroup);
    if (!batch.isEmpty()) {
      claim(start(batch));
      batch.clear();
    }
  }

  void renewDeadline(Job<?> job) {
    job.deadlineMs = host.clockMs() + host.timeoutMs().getAsLong();
  }

  void startAlone(Job<?> job) {
    start(List.of(job));
  }

  /** Starts a group that claims no keys. */
  JobGroup start(List<Job<?>> jobs) {
    JobGroup group = new JobGroup(host, this, jobs);
    groups.add(group);
    host.scheduler().execute(group::start);
    return group;
  }

  private void claim(JobGroup group) {
    claimants.add(group);
    group.jobs.forEach(job -> group.claims.addAll(job.keys));
    group.claims.forEach(key -> busy.put(key, group));
  }

  /** Starts the jobs that have waited for a group. */
  void release(JobGroup group) {
    claimants.remove(group);
    group.claims.forEach(key -> busy.remove(key, group));
    group.claims.clear();
    List<Job<?>> waiting = group.followers;
    int count = 0;
    for (long bytes = 0; count < Math.min(waiting.size(), MAX_GROUP_JOBS); count++) {
      bytes += waiting.get(count).sizeBytes + waiting.get(count).scripts * SCRIPT_BYTES;
      if (bytes > MAX_GROUP_BYTES && count > 0) {
        break;
      }
    }
    if (count > 0) {
      JobGroup next = start(waiting.subList(0, count));
      next.followers.addAll(waiting.subList(count, waiting.size()));
      claim(next);
      waiting.clear();
    }
    startBatch();
  }

  /** Ends a group. Those that claim one of its keys are in a queue that moves. */
  void committed(JobGroup group) {
    if (!busy.isEmpty()) {
      group.jobs.stream()
          .flatMap(job -> job.keys.stream())
          .map(busy::get)
          .filter(Objects::nonNull)
          .forEach(JobGroup::renewPatience);
    }
    ended(group);
  }

  void ended(JobGroup group) {
    release(group);
    groups.remove(group);
    reads.ended(group);
  }

  /** Includes the jobs that wait for a group. */
  public int jobCount() {
    return groups.stream().mapToInt(group -> group.jobs.size() + group.followers.size()).sum();
  }

  public boolean isIdle() {
    return groups.isEmpty() && twoPhaseCommit.isIdle();
  }

  public void tick() {
    List.copyOf(groups).forEach(JobGroup::tick);
    twoPhaseCommit.tick();
  }

  public void leadershipLost() {
    List.copyOf(groups).forEach(JobGroup::leadershipLost);
  }
}
