package io.engramdb.snapshot.retention;

import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoredObject;
import io.engramdb.snapshot.objects.UnfinishedUpload;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * Which automatic snapshots of a shard a store need not keep any longer, and what was left behind
 * by uploads of it that never ended. Data: it can be printed, and carried out as often as one
 * likes.
 *
 * <p>Of the snapshots that are too old the newest one stays: the moments between it and the next
 * one are not too old yet, and the archived log leads to them from there only. Of the log goes what
 * ends before that snapshot. Until one is too old the whole log stays, because a log that begins
 * empty is a way to every moment. Ages are those of {@link ConfirmedAge}.
 *
 * <p>Each history has its own limit. Others of the same shard may be alive, since servers that were
 * configured alike have the same name; so they lose only what no configuration would keep, {@link
 * #MAX_DAYS}. One that was abandoned shrinks to its last snapshot that way, and the log behind it.
 *
 * <p>Never in it: what somebody asked for by hand, what belongs to other shards, the newest
 * snapshot of each history, and the last one that was verified.
 *
 * @param steps in the order in which they are carried out
 */
public record RetentionPlan(List<Step> steps) {

  /** Longest time that can be configured. */
  public static final int MAX_DAYS = 35;

  /** Steps of one plan at most; the next one goes on. */
  private static final int MAX_STEPS = 1000;

  /** Segments that one step deletes at most: more than a day of a busy shard brings. */
  private static final int MAX_SEGMENTS_OF_STEP = 500_000;

  /** An upload that has not ended by then will not; the time of a window and more. */
  private static final long ABANDONED_AFTER_MS = Duration.ofDays(2).toMillis();

  /** One thing to do. */
  public sealed interface Step {
    /** For people. */
    String text();

    /** Does it; without effect if it is done. */
    void run(SnapshotStore store) throws IOException;
  }

  private record Delete(StoredSnapshot snapshot, int days) implements Step {
    @Override
    public String text() {
      return "delete " + snapshot.path() + ": older than " + days + " days";
    }

    @Override
    public void run(SnapshotStore store) throws IOException {
      store.delete(snapshot);
    }
  }

  private record DeleteFile(StoredObject file) implements Step {
    @Override
    public String text() {
      return "delete " + file.name() + ": no manifest says that it is a snapshot";
    }

    @Override
    public void run(SnapshotStore store) throws IOException {
      store.objects().delete(file.name());
    }
  }

  /**
   * The oldest segments of a history.
   *
   * @param stayIndex where the first one begins that stays
   */
  private record DeleteSegments(LogArchive.History history, int count, long stayIndex)
      implements Step {
    @Override
    public String text() {
      return "delete %d segments of the archived log of %s, up to index %d: no snapshot that is"
              .formatted(count, history, stayIndex - 1)
          + " kept needs them";
    }

    @Override
    public void run(SnapshotStore store) throws IOException {
      LogArchive archive = store.archive();
      archive.each(
          history.shard(),
          history.incarnation(),
          0,
          place -> {
            boolean goes = place.firstIndex() < stayIndex;
            if (goes) {
              archive.delete(place);
            }
            return goes;
          });
    }
  }

  private record Abandon(UnfinishedUpload upload) implements Step {
    @Override
    public String text() {
      return "abandon the upload of " + upload.name() + ": it never ended";
    }

    @Override
    public void run(SnapshotStore store) throws IOException {
      store.objects().abandon(upload);
    }
  }

  public RetentionPlan {
    steps = List.copyOf(steps);
  }

  /**
   * Looks at a store and decides.
   *
   * @param days snapshots of the own history that are older go
   * @param verified the last snapshot of the own history that was verified
   */
  public static RetentionPlan of(SnapshotStore store, int days, long nowMs, StoredSnapshot verified)
      throws IOException {
    LogArchive.History own = verified.history();
    UUID shard = own.shard();
    String ours = SnapshotSeries.AUTOMATIC.folder() + "/" + shard + "/";
    List<Step> steps = new ArrayList<>();
    // Each list has the newest first.
    Map<LogArchive.History, List<StoredSnapshot>> histories =
        store.list(ours).stream().collect(Collectors.groupingBy(StoredSnapshot::history));
    List<StoredSnapshot> owned = histories.getOrDefault(own, List.of());
    ConfirmedAge age = new ConfirmedAge(nowMs);
    int base = 0;
    while (base < owned.size() && age.next(owned.get(base).manifest().createdMs()) <= ms(days)) {
      base++;
    }
    steps.addAll(trim(store, owned, base, days, verified));
    // Only the clock tells the age of another history, so it must have been steady for a period.
    if (base < owned.size() && age.isSteady()) {
      histories.remove(own);
      for (List<StoredSnapshot> other : histories.values()) {
        steps.addAll(trim(store, other, baseByClock(other, nowMs), MAX_DAYS, verified));
      }
    }
    long abandonedMs = nowMs - ABANDONED_AFTER_MS;
    for (StoredObject each : store.orphans(ours)) {
      if (each.modifiedMs() < abandonedMs) {
        steps.add(new DeleteFile(each));
      }
    }
    for (UnfinishedUpload each : unfinished(store)) {
      boolean isOurs =
          each.name().startsWith(ours)
              || each.name().startsWith(SnapshotSeries.MANUAL.folder() + "/" + shard + "/")
              || each.name().startsWith(LogArchive.folder(shard));
      if (isOurs && each.beganMs() < abandonedMs) {
        steps.add(new Abandon(each));
      }
    }
    return new RetentionPlan(steps.subList(0, Math.min(MAX_STEPS, steps.size())));
  }

  /** Listing uploads is a separate S3 permission; retention must work without it. */
  private static List<UnfinishedUpload> unfinished(SnapshotStore store) throws IOException {
    try {
      return store.objects().unfinished();
    } catch (StoreException e) {
      LoggerFactory.getLogger(RetentionPlan.class)
          .warn("Incomplete uploads are not cleaned up: {}", e.getMessage());
      return List.of();
    }
  }

  private static long ms(int days) {
    return Duration.ofDays(days).toMillis();
  }

  /** The position of the newest snapshot from which on all are older than {@link #MAX_DAYS}. */
  private static int baseByClock(List<StoredSnapshot> snapshots, long nowMs) {
    int base = snapshots.size();
    while (base > 0 && snapshots.get(base - 1).manifest().createdMs() < nowMs - ms(MAX_DAYS)) {
      base--;
    }
    return base;
  }

  /**
   * Deletes what precedes a history's newest expired snapshot.
   *
   * @param base the position of that snapshot; the size of the list if there is none
   */
  private static List<Step> trim(
      SnapshotStore store,
      List<StoredSnapshot> snapshots,
      int base,
      int days,
      StoredSnapshot verified)
      throws IOException {
    List<Step> steps = new ArrayList<>();
    if (base == snapshots.size()) {
      return steps;
    }
    long neededIndex = snapshots.get(base).manifest().index();
    for (StoredSnapshot each : snapshots.subList(base + 1, snapshots.size())) {
      if (each.path().equals(verified.path())) {
        neededIndex = each.manifest().index();
      } else {
        steps.add(new Delete(each, days));
      }
    }
    DeleteSegments step = segments(store.archive(), snapshots.get(base).history(), neededIndex);
    if (step.count() > 0) {
      steps.add(step);
    }
    return steps;
  }

  /**
   * The oldest segments of the archived log that nobody needs.
   *
   * @param neededIndex of the oldest snapshot that is kept
   */
  private static DeleteSegments segments(
      LogArchive archive, LogArchive.History history, long neededIndex) throws IOException {
    int[] count = {0};
    LogArchive.Place[] last = {null};
    archive.each(
        history.shard(),
        history.incarnation(),
        0,
        place -> {
          LogArchive.Place before = last[0];
          // Where a segment ends is known by where the next one begins.
          boolean goes =
              before == null
                  || (place.firstIndex() <= neededIndex && count[0] < MAX_SEGMENTS_OF_STEP);
          count[0] += before != null && goes ? 1 : 0;
          last[0] = goes ? place : before;
          return goes;
        });
    LogArchive.Place stays = last[0];
    return new DeleteSegments(history, count[0], stays == null ? 0 : stays.firstIndex());
  }

  /** The plan, a line for each step. */
  public List<String> text() {
    return steps.stream().map(Step::text).toList();
  }

  /** Carries it out. If it fails in between, the next plan has the rest. */
  public void run(SnapshotStore store) throws IOException {
    for (Step each : steps) {
      each.run(store);
    }
  }
}
