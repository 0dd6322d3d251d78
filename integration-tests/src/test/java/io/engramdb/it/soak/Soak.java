package io.engramdb.it.soak;

import io.engramdb.it.harness.Await;
import io.engramdb.it.history.AddChecks;
import io.engramdb.it.history.HistoryMetrics;
import io.engramdb.it.history.LinearizabilityChecker;
import io.engramdb.it.history.Operation;
import io.engramdb.it.history.Operation.Kind;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Runs rounds of load, one fault, recovery and checks, until the time is over or a check fails. */
final class Soak {
  /** A round's list is checked again after this many further faults, and then removed. */
  private static final int RETAINED_ROUNDS = 32;

  private final Testbed testbed;
  private final Report report;

  /** The first one injects the faults. */
  private final List<SideLoad> sides;

  private final @Nullable KeyRotation rotation;
  private final TreeMap<Integer, List<Operation>> appendsByRound = new TreeMap<>();

  Soak(Testbed testbed, Report report, List<SideLoad> sides, @Nullable KeyRotation rotation) {
    this.testbed = testbed;
    this.report = report;
    this.sides = sides;
    this.rotation = rotation;
  }

  void run(SoakOptions options) throws IOException {
    testbed.heal();
    WarmUp.run(testbed.members(), options.warmUp(), this::runWithoutFault);
    report.startAt(testbed.termSum());
    Random random = new Random(options.seed());
    List<Fault> pending = new ArrayList<>();
    long endNs = System.nanoTime() + Duration.ofMinutes(options.minutes()).toNanos();
    for (int round = 1; System.nanoTime() < endNs && round <= options.rounds(); round++) {
      if (pending.isEmpty()) {
        pending.addAll(options.faults());
        Collections.shuffle(pending, random);
      }
      runRound(round, pending.removeLast(), new Random(random.nextLong()));
      while (appendsByRound.size() > RETAINED_ROUNDS) {
        checkList(appendsByRound.firstKey());
        testbed.onPrimary("DEL", Load.list(appendsByRound.pollFirstEntry().getKey()));
      }
    }
    appendsByRound.keySet().forEach(this::checkList);
    sides.forEach(SideLoad::print);
    if (options.flash()) {
      requireAllOnFlash();
    }
    if (rotation != null) {
      rotation.finish(testbed);
    }
  }

  private void requireAllOnFlash() throws IOException {
    long cold = 0;
    long resident = 0;
    for (int shard : List.of(0, 1)) {
      for (Host host : testbed.membersOf(shard)) {
        cold += Long.parseLong(host.field("flash", "tier_flash_items"));
        resident += Long.parseLong(host.field("flash", "tier_memory_items"));
      }
    }
    System.out.printf(Locale.ROOT, "%d values are on flash, %d in memory%n", cold, resident);
    if (cold <= resident) {
      throw new AssertionError("the values did not move to flash");
    }
  }

  private Load begin(int round, Random random) throws IOException {
    for (SideLoad side : sides) {
      side.begin(round);
    }
    return new Load(testbed, round, random);
  }

  private void runWithoutFault(int round) throws IOException {
    Load load = begin(round, new Random(round));
    load.awaitWrite();
    Await.passes(WarmUp.ROUND);
    load.awaitReads();
    check(round, load.finish());
  }

  private void runRound(int round, Fault fault, Random random) throws IOException {
    System.out.printf(
        Locale.ROOT,
        "%s %4d %-26s",
        Instant.now().truncatedTo(ChronoUnit.SECONDS),
        round,
        SoakOptions.label(fault));
    Load load = begin(round, random);
    if (rotation != null) {
      rotation.advance(testbed);
    }
    sides.getFirst().inject(fault, new FaultInjector(testbed, load, random), random);
    testbed.heal();
    load.awaitWrite();
    report.addReads(load.awaitReads());
    List<Operation> history = load.finish();
    System.out.println(report.addRound(fault, history, testbed.termSum()));
    check(round, history);
    if (fault == Fault.ALL_CLOCKS_FAST || fault == Fault.ALL_CLOCKS_SLOW) {
      ClockCorrection.check(testbed);
    }
  }

  private void check(int round, List<Operation> history) throws IOException {
    appendsByRound.put(round, history.stream().filter(op -> op.kind() == Kind.ADD).toList());
    checkList(round);
    new LinearizabilityChecker()
        .check(history.stream().filter(op -> op.kind() != Kind.ADD).toList());
    for (SideLoad side : sides) {
      side.check();
    }
    testbed.awaitEqualDigests();
    for (SideLoad side : sides) {
      side.checkWithoutLoad();
    }
  }

  private void checkList(int round) {
    List<String> tokens = testbed.onPrimary("LRANGE", Load.list(round), "0", "-1").texts();
    List<Operation> appends = appendsByRound.get(round);
    report.addLostWrites(HistoryMetrics.lostWrites(appends, new HashSet<>(tokens)));
    AddChecks.checkAppendList(appends, tokens);
  }
}
