package io.engramdb.it.soak;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes in all regions during each round, and checks them once they agree. A round's keys are
 * checked again after the next fault and then deleted. After one more fault, none may be back.
 */
@NullMarked
final class RegionRounds implements SideLoad {
  private final Testbed testbed;
  private final Regions regions;
  private final Map<String, Long> totals = new TreeMap<>();
  private @Nullable RegionLoad load;
  private List<RegionKeys> previous = List.of();
  private List<RegionKeys> erased = List.of();
  private int round;
  private long longestAgreementMs;

  RegionRounds(Testbed testbed, Regions regions) {
    this.testbed = testbed;
    this.regions = regions;
  }

  @Override
  public void begin(int newRound) {
    round = newRound;
    load = new RegionLoad(testbed, round);
  }

  @Override
  public void inject(Fault fault, FaultInjector injector, Random random) throws IOException {
    new RegionFaults(testbed, requireNonNull(load), injector, random).inject(fault);
  }

  @Override
  public void check() {
    requireNonNull(load).awaitWritesEverywhere();
    List<RegionKeys> current = load.finish();
    long startNs = System.nanoTime();
    regions.awaitAgreement();
    for (List<RegionKeys> generation : List.of(current, previous, erased)) {
      generation.forEach(keys -> keys.check(testbed));
    }
    if (round > 0) {
      long agreementMs = Duration.ofNanos(System.nanoTime() - startNs).toMillis();
      longestAgreementMs = Math.max(longestAgreementMs, agreementMs);
      System.out.printf(Locale.ROOT, "%52s the regions agree after %d ms%n", "", agreementMs);
      for (RegionKeys keys : current) {
        keys.history().totals().forEach((name, count) -> totals.merge(name, count, Long::sum));
      }
    }
    previous.forEach(keys -> keys.erase(testbed, Math.floorMod(round, Regions.NAMES.size())));
    erased = previous;
    previous = current;
  }

  @Override
  public void print() {
    System.out.printf("in all regions: %s%n", totals);
    System.out.printf(Locale.ROOT, "longest time until they agreed: %d ms%n", longestAgreementMs);
  }
}
