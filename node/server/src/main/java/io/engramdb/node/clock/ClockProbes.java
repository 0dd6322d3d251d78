package io.engramdb.node.clock;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.peer.LaneFormat;
import io.engramdb.node.peer.LegacyMessages;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.peer.MessageType;
import io.engramdb.node.peer.v1.ClockProbe;
import io.engramdb.node.peer.v1.Envelope;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.txlog.voter.LogVoterServer;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the wall clocks of other members, and answers their probes. Thread-safe. */
public final class ClockProbes {
  private static final Logger LOG = LoggerFactory.getLogger(ClockProbes.class);

  private static final MessageType<ClockProbe> QUERY =
      new MessageType<>("clock.query", ClockProbe.parser());
  private static final MessageType<ClockProbe> ANSWER =
      new MessageType<>("clock.answer", ClockProbe.parser());

  /** Half of the round trip is the error of a reading. */
  private static final long MAX_ROUND_TRIP_NS = TimeUnit.SECONDS.toNanos(1);

  private static final long MAX_AGE_NS = TimeUnit.SECONDS.toNanos(3);

  private record Reading(long askedNs, long takenNs, long wallMs) {}

  private final MessageRouter router;
  private final ShardScheduler scheduler;
  private final Map<String, Reading> readings = new ConcurrentHashMap<>();
  private volatile long validFromNs;

  /** Its handlers run on the messaging thread, because a busy shard would distort the readings. */
  ClockProbes(MessageRouter router, ShardScheduler scheduler) {
    this.router = router;
    this.scheduler = scheduler;
    validFromNs = scheduler.nanoTime();
    router.onMessagingThread(
        QUERY, (from, probe) -> router.send(from, ANSWER, answer(probe, scheduler.wallMs())));
    router.onMessagingThread(ANSWER, this::received);
  }

  /** Makes a log voter answer probes. Call it before the voter starts. */
  public static void answerOn(LogVoterServer voter) {
    LaneFormat format = new LaneFormat.Members(() -> FeatureVersion.LATEST);
    voter.onMessage(
        (from, frame) -> {
          try {
            Envelope envelope = format.read(frame);
            if (envelope != null && envelope.getType().equals(QUERY.name())) {
              ClockProbe probe = ClockProbe.parseFrom(envelope.getPayload());
              voter.send(
                  from, LegacyMessages.encode(ANSWER, answer(probe, System.currentTimeMillis())));
            }
          } catch (IOException e) {
            LOG.debug("Ignoring a message of {}", from, e);
          }
        });
  }

  private static ClockProbe answer(ClockProbe query, long wallMs) {
    return query.toBuilder().setWallMs(wallMs).build();
  }

  void ask(String member) {
    router.send(member, QUERY, ClockProbe.newBuilder().setAskedNs(scheduler.nanoTime()).build());
  }

  private void received(String member, ClockProbe probe) {
    long askedNs = probe.getAskedNs();
    long roundTripNs = scheduler.nanoTime() - askedNs;
    if (roundTripNs >= 0 && roundTripNs <= MAX_ROUND_TRIP_NS) {
      readings.put(member, new Reading(askedNs, askedNs + roundTripNs / 2, probe.getWallMs()));
    }
  }

  /** Discards the answers to all probes so far, including those that have yet to arrive. */
  void discard() {
    validFromNs = scheduler.nanoTime();
  }

  /** Returns what the clock of each member that has answered lately shows now. */
  Map<String, Long> clocks() {
    long nowNs = scheduler.nanoTime();
    Map<String, Long> clocks = new TreeMap<>();
    readings.values().removeIf(each -> nowNs - each.askedNs() > MAX_AGE_NS);
    readings.forEach(
        (member, each) -> {
          if (each.askedNs() - validFromNs >= 0) {
            clocks.put(
                member, each.wallMs() + TimeUnit.NANOSECONDS.toMillis(nowNs - each.takenNs()));
          }
        });
    return clocks;
  }
}
