package io.engramdb.txlog.patch;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs the patches that only make a member faster. A patch that does not fit is reported once
 * and left out, so that Ratis' own code runs instead. Each field that a patch replaces is valid on
 * its own, so a partly installed patch is harmless.
 */
@NullMarked
public final class SpeedPatches {
  private static final Logger LOG = LoggerFactory.getLogger(SpeedPatches.class);
  private static final Set<String> UNFIT = ConcurrentHashMap.newKeySet();

  private final AtomicReference<@Nullable Thread> diskThread = new AtomicReference<>();
  private volatile Runnable patchOpenSegment = () -> {};

  /** Call before the member starts. */
  public void beforeStart(RaftServer.Division member, Executor appends) {
    apply("TermIndex cache", () -> SegmentMemory.forgetPositions());
    apply("AppendFinish", () -> AppendFinish.begin(member, appends, diskThread));
  }

  /** Call once the member has started. */
  public void afterStart(RaftServer.Division member, DeliveryPace pace) {
    apply("ApplyPace", () -> ApplyPace.begin(member, pace.applying()));
    apply("SegmentWriter", () -> patchOpenSegment = new SegmentWriter(member)::look);
  }

  /** Call on the disk thread after each entry. */
  public void afterWrite() {
    // Only the disk thread itself compares equal to this value, so a plain write is enough.
    diskThread.setPlain(Thread.currentThread());
    apply("SegmentWriter", patchOpenSegment);
  }

  /** Call in each term that the member leads. */
  public static void afterElection(RaftServer.Division member, DeliveryPace pace) {
    apply("CountingPace", () -> CountingPace.begin(member, pace.counting()));
  }

  static void apply(String name, Runnable patch) {
    if (UNFIT.contains(name)) {
      return;
    }
    try {
      patch.run();
    } catch (RuntimeException | LinkageError e) {
      UNFIT.add(name);
      LOG.warn("The Ratis patch '{}' does not fit; the log runs more slowly without it", name, e);
    }
  }
}
