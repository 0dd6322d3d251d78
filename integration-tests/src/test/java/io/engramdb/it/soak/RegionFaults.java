package io.engramdb.it.soak;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Injects the faults between regions, and leaves the others to the {@link FaultInjector}. Every
 * region that has power must keep taking writes.
 */
@NullMarked
final class RegionFaults {
  private static final String PADDING = "x".repeat(256 << 10);
  private static final String PADDING_KEY = Load.TAG + "padding";
  private static final int PADDINGS_PER_POLL = 4;
  private static final List<Fault> FAILOVERS =
      List.of(
          Fault.KILL, Fault.ISOLATED_PRIMARY, Fault.POWER_LOSS_OF_ALL, Fault.KILL_IN_REPLACEMENT);

  private final Testbed testbed;
  private final RegionLoad load;
  private final FaultInjector injector;
  private final Random random;

  RegionFaults(Testbed testbed, RegionLoad load, FaultInjector injector, Random random) {
    this.testbed = testbed;
    this.load = load;
    this.injector = injector;
    this.random = random;
  }

  void inject(Fault fault) throws IOException {
    load.awaitWritesEverywhere();
    switch (fault) {
      case REGION_CUT -> holdCut(testbed.network()::dropBothWays);
      case REGION_ONE_WAY_CUT -> holdCut(testbed.network()::drop);
      case REGION_POWER_LOSS -> cutPower(random.nextInt(Regions.NAMES.size()));
      case FAILOVER_IN_REGION_OUTAGE -> injectInOutage(injector.oneOf(FAILOVERS));
      case SLOT_MOVE_IN_REGION_OUTAGE -> injectInOutage(Fault.SLOT_MOVE);
      default -> injector.inject(fault);
    }
  }

  /** The longer cuts exceed the ten seconds after which a link reconnects. */
  private void holdCut(BiConsumer<Host, Host> drop) {
    int region = random.nextInt(Regions.NAMES.size());
    List<Integer> others = othersThan(region);
    // With only one link cut, the third region deletes and pops what the second has yet to see.
    cut(region, random.nextBoolean() ? others : List.of(injector.oneOf(others)), drop);
    injector.hold(2000, 14_000);
    load.awaitWritesEverywhere();
  }

  private void cut(int region, List<Integer> others, BiConsumer<Host, Host> drop) {
    for (Host from : Host.inRegion(region, testbed.allHosts())) {
      testbed.allHosts().stream()
          .filter(to -> others.contains(to.region()))
          .forEach(to -> drop.accept(from, to));
    }
  }

  private void cutPower(int region) {
    injector.hold(500, 1500);
    injector.cutPower(Host.inRegion(region, testbed.members()));
    injector.hold(1000, 5000);
    load.awaitWrites(othersThan(region));
  }

  /** Both sides of the cut spill their journals, so they must read their logs again afterwards. */
  private void injectInOutage(Fault fault) throws IOException {
    int absent = injector.oneOf(othersThan(0));
    cut(absent, othersThan(absent), testbed.network()::dropBothWays);
    injector.hold(2500, 4000);
    spillJournals(0);
    spillJournals(absent);
    injector.inject(fault);
    load.awaitWrites(List.of(absent));
  }

  private void spillJournals(int region) {
    testbed.until(
        "the journals in " + Regions.NAMES.get(region) + " spill",
        () -> {
          for (Host host : Host.inRegion(region, testbed.members())) {
            if (!host.call("EXISTS", PADDING_KEY).isError()) {
              for (int i = 0; i < PADDINGS_PER_POLL; i++) {
                host.call("HSET", PADDING_KEY, "field", PADDING);
              }
              // The padding is one of the keys.
              return Long.parseLong(host.field("regions", "regions_history_spilled_keys")) > 1;
            }
          }
          return false;
        });
  }

  private static List<Integer> othersThan(int region) {
    return IntStream.range(0, Regions.NAMES.size()).filter(each -> each != region).boxed().toList();
  }
}
