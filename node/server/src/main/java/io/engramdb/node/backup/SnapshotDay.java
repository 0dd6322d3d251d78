package io.engramdb.node.backup;

import io.engramdb.node.backup.cut.CutStore;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.command.SnapshotStoreStatus;
import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.snapshot.objects.HardLinks;
import io.engramdb.snapshot.retention.RetentionPlan;
import io.engramdb.snapshot.retention.SnapshotWindow;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import io.engramdb.snapshot.time.LogTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's part in the snapshot of each day.
 *
 * <p>Members do not agree on who uploads; the store decides. In the window each replica in its
 * turn, some minutes apart, looks whether a snapshot of this window is there, and brings one if
 * not: its newest own one, made in this window. A primary does so only if nobody else holds data.
 * What fails is tried again until the window ends. What is on its way when the member becomes the
 * primary, or when the window ends, comes to its end.
 *
 * <p>If a window ends without a snapshot, every member says so; also one that was down then, if the
 * store shows that the history is older. Only snapshots of the shard's own history count (R6):
 * others of the same shard id may lie beside them.
 *
 * <p>Its own thread, which blocks; {@link #status} from any thread. The time comes in.
 */
public final class SnapshotDay implements CutStore.Series {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotDay.class);

  /** Pause after an attempt that failed. */
  private static final long RETRY_MS = 60_000;

  /** Pause before another look whether it is this member's turn: it may just have come back. */
  private static final long TURN_RETRY_MS = 5_000;

  /** Pause between two looks into the store: others bring snapshots there, and verify them. */
  private static final long LOOK_MS = 3_600_000;

  /** Members begin so far apart at most. */
  private static final long MAX_STAGGER_MS = 300_000;

  /** What it asks of the node. */
  public interface Member {
    /** Which of the shard's histories this is; null before that is known. */
    @Nullable UUID incarnation();

    /** Whether this node is to make snapshots just now, and has what the primary has. */
    boolean isItsTurn();

    /** Whether the shards take their snapshots together, so that this class only watches. */
    default boolean takesPartInRounds() {
      return false;
    }

    /** Begins an own snapshot; null, or why it can't. */
    @Nullable String begin();

    /** Of own snapshots. */
    SnapshotStatus snapshots();
  }

  /** Opens the store. */
  public interface Opener {
    SnapshotStore open() throws IOException;
  }

  /**
   * What was configured.
   *
   * @param shard whose snapshots
   * @param window when
   * @param retentionDays how long they stay
   * @param rank place of this member among those that hold data
   * @param members how many those are
   */
  public record Settings(
      UUID shard, SnapshotWindow window, int retentionDays, int rank, int members) {
    /** When this member's turn begins: everybody's does before the window ends. */
    long turnMs(SnapshotWindow.Span span) {
      long shareMs = (span.endMs() - span.beginMs()) / Math.max(1, members);
      return span.beginMs() + Math.min(MAX_STAGGER_MS, shareMs) * rank;
    }
  }

  private final Supplier<Settings> settings;
  private final SnapshotDirectory directory;
  private final Member member;
  private final Opener opener;

  /** Null before it is known. */
  private LogArchive.@Nullable History history;

  /** When it became known: what was before is judged by what the store shows. */
  private long sinceMs;

  /** Begin of the window whose snapshot is in the store. */
  private long doneBeginMs = Long.MIN_VALUE;

  /** Begin of the window that was looked at after its end. */
  private long judgedBeginMs = Long.MIN_VALUE;

  /** Begin of the window in which an own snapshot was asked for. */
  private long askedBeginMs = Long.MIN_VALUE;

  private long tickMs;
  private long savesWhenAsked;
  private long nextTryMs = Long.MIN_VALUE;
  private long nextLookMs = Long.MIN_VALUE;
  private volatile SnapshotStoreStatus status = SnapshotStoreStatus.CONFIGURED;

  /** A day. */
  public SnapshotDay(
      Supplier<Settings> settings, SnapshotDirectory directory, Member member, Opener opener) {
    this.settings = settings;
    this.directory = directory;
    this.member = member;
    this.opener = opener;
  }

  /** What is known of snapshots in the store. */
  public SnapshotStoreStatus status() {
    return status;
  }

  /** Does what is due; may take as long as an upload. */
  public void tick(long nowMs) {
    if (nowMs < tickMs - LogTime.TOLERANCE_MS) {
      // The clock was set back, so the schedule lies in a future that has yet to come.
      nextTryMs = Long.MIN_VALUE;
      nextLookMs = Long.MIN_VALUE;
      doneBeginMs = Long.MIN_VALUE;
      askedBeginMs = Long.MIN_VALUE;
      sinceMs = nowMs;
      status = SnapshotStoreStatus.CONFIGURED;
    }
    tickMs = nowMs;
    try {
      LogArchive.History known = known(nowMs);
      if (known == null) {
        return;
      }
      look(known, nowMs);
      SnapshotWindow.Span span = settings.get().window().at(nowMs);
      if (span != null
          && span.beginMs() != doneBeginMs
          && nowMs >= nextTryMs
          && nowMs >= settings.get().turnMs(span)) {
        work(known, span, nowMs);
      }
    } catch (IOException | RuntimeException | Error e) {
      Invariant.passOn(e);
      failed(nowMs, String.valueOf(e.getMessage()), e);
    }
  }

  private LogArchive.@Nullable History known(long nowMs) {
    if (history == null && nowMs >= nextTryMs) {
      UUID incarnation = member.incarnation();
      if (incarnation != null) {
        history = new LogArchive.History(settings.get().shard(), incarnation);
        sinceMs = nowMs;
      }
    }
    return history;
  }

  private void failed(long nowMs, String why, @Nullable Throwable cause) {
    nextTryMs = nowMs + RETRY_MS;
    status = status.failed(why);
    LOG.warn("no snapshot in the store yet: {}", why, cause);
  }

  private void done(SnapshotWindow.Span span) {
    doneBeginMs = span.beginMs();
    status = status.succeeded();
  }

  private void work(LogArchive.History known, SnapshotWindow.Span span, long nowMs)
      throws IOException {
    if (member.takesPartInRounds()) {
      watch(known, span, nowMs);
      return;
    }
    boolean asked = askedBeginMs == span.beginMs();
    SnapshotStatus own = member.snapshots();
    if (asked && !own.hasEndedSince(savesWhenAsked)) {
      return;
    }
    SnapshotManifest newest = newestOwn(known);
    // After a restart there may be one of this window already; then its upload goes on. But what a
    // member that lags makes by itself in the window is a state from before it.
    boolean fresh =
        newest != null
            && !isInFuture(newest.createdMs())
            && newest.createdMs() >= span.beginMs()
            && newest.timeMs() >= span.beginMs();
    boolean current = asked && newest != null && newest.index() == own.savedIndex();
    if (newest == null || !(fresh || current)) {
      ask(known, span, nowMs, own);
      return;
    }
    try (SnapshotStore store = opener.open()) {
      if (!isThere(store, known, span)) {
        // The state is that of this window, even if nothing has changed since the file was written.
        applyRetention(store, publish(store, newest, Math.max(newest.createdMs(), span.beginMs())));
      }
      done(span);
    }
  }

  private void watch(LogArchive.History known, SnapshotWindow.Span span, long nowMs)
      throws IOException {
    nextTryMs = nowMs + RETRY_MS;
    try (SnapshotStore store = opener.open()) {
      if (isThere(store, known, span)) {
        done(span);
      }
    }
  }

  private void ask(
      LogArchive.History known, SnapshotWindow.Span span, long nowMs, SnapshotStatus own)
      throws IOException {
    if (!member.isItsTurn()) {
      nextTryMs = nowMs + TURN_RETRY_MS;
      return;
    }
    try (SnapshotStore store = opener.open()) {
      if (isThere(store, known, span)) {
        done(span);
        return;
      }
    }
    if (askedBeginMs == span.beginMs() && own.lastFailed()) {
      askedBeginMs = Long.MIN_VALUE;
      failed(nowMs, "this node could not make one", null);
      return;
    }
    String refusal = member.begin();
    if (refusal == null) {
      askedBeginMs = span.beginMs();
      savesWhenAsked = own.saves();
    } else {
      failed(nowMs, refusal, null);
    }
  }

  private @Nullable SnapshotManifest newestOwn(LogArchive.History known) throws IOException {
    for (SnapshotManifest each : directory.list()) {
      if (each.shard().equals(known.shard()) && each.incarnation().equals(known.incarnation())) {
        return each;
      }
    }
    return null;
  }

  private boolean isThere(SnapshotStore store, LogArchive.History known, SnapshotWindow.Span span)
      throws IOException {
    long newestMs =
        store.list(SnapshotSeries.AUTOMATIC.folder(known)).stream()
            .mapToLong(each -> each.manifest().createdMs())
            .filter(ms -> !isInFuture(ms))
            .max()
            .orElse(0);
    if (newestMs == 0) {
      return false;
    }
    long verifiedMs = store.verifiedMs(known);
    boolean isFromWrongClock = verifiedMs > System.currentTimeMillis() + MAX_STAGGER_MS;
    // None is there that was not read back when it came.
    status = status.seen(newestMs, isFromWrongClock ? newestMs : Math.max(newestMs, verifiedMs));
    return newestMs >= span.beginMs();
  }

  /** Whether only a wrong clock can have written this time. */
  private boolean isInFuture(long timeMs) {
    return timeMs > tickMs + MAX_STAGGER_MS;
  }

  @Override
  public SnapshotStore open() throws IOException {
    return opener.open();
  }

  @Override
  public void applyRetention(SnapshotStore store, StoredSnapshot newest) throws IOException {
    RetentionPlan plan =
        RetentionPlan.of(
            store, settings.get().retentionDays(), newest.manifest().createdMs(), newest);
    plan.text().forEach(line -> LOG.info("retention: {}", line));
    plan.run(store);
  }

  @Override
  public StoredSnapshot publish(SnapshotStore store, SnapshotManifest own, long createdMs)
      throws IOException {
    SnapshotManifest manifest = own.withCreatedMs(createdMs);
    // A second name: the node deletes its older snapshots whenever it likes.
    Path file = directory.root().resolve("upload-" + UUID.randomUUID() + ".tmp");
    status = status.uploading(true);
    try {
      HardLinks.linkOrCopy(file, directory.file(own));
      StoredSnapshot stored =
          store.publishVerified(SnapshotSeries.AUTOMATIC, manifest, directory.content(file));
      status = status.stored(manifest.createdMs());
      LOG.info("snapshot {} is in {}, read back and equal", stored.path(), store.description());
      return stored;
    } finally {
      status = status.uploading(false);
      Files.deleteIfExists(file);
    }
  }

  /**
   * Sees what the store has, and says once of each window that it ended without a snapshot. Of a
   * window that ended before this member knew its history the store alone can tell, so it is asked
   * until it answers.
   */
  private void look(LogArchive.History known, long nowMs) {
    SnapshotWindow.Span last = settings.get().window().lastEnded(nowMs);
    boolean isOpen = last.beginMs() != judgedBeginMs && last.beginMs() != doneBeginMs;
    boolean isWitness = isOpen && last.endMs() > sinceMs;
    if (nowMs < nextLookMs && !isWitness) {
      return;
    }
    nextLookMs = nowMs + LOOK_MS;
    String why = "the store has none of it";
    try (SnapshotStore store = opener.open()) {
      boolean isThere = isThere(store, known, last);
      if (isThere && settings.get().window().at(nowMs) == null) {
        status = status.succeeded();
      }
      if (isThere || !isOpen || !(isWitness || isKeptSince(store, known, last))) {
        judgedBeginMs = last.beginMs();
        return;
      }
    } catch (IOException | RuntimeException | Error e) {
      Invariant.passOn(e);
      why = String.valueOf(e.getMessage());
      if (!isWitness) {
        nextLookMs = nowMs + RETRY_MS;
        if (status.lastError().isEmpty()) {
          LOG.warn("can't see which snapshots the store has: {}", why, e);
        }
        status = status.failed(why);
        return;
      }
    }
    judgedBeginMs = last.beginMs();
    status = status.missed(why);
    LOG.error("THE SNAPSHOT WINDOW WAS MISSED: {}", why);
  }

  /** Whether something of the history was in the store before a window began. */
  private static boolean isKeptSince(
      SnapshotStore store, LogArchive.History known, SnapshotWindow.Span span) throws IOException {
    for (StoredSnapshot each : store.list(SnapshotSeries.AUTOMATIC.folder(known))) {
      if (each.manifest().createdMs() < span.beginMs()) {
        return true;
      }
    }
    boolean[] before = {false};
    store
        .archive()
        .each(
            known.shard(),
            known.incarnation(),
            0,
            oldest -> {
              before[0] = oldest.modifiedMs() < span.beginMs();
              return false;
            });
    return before[0];
  }
}
