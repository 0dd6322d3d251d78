package io.engramdb.node.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.orchestration.ZoneTolerance.Voter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ZoneToleranceTest {

  private static final int ZONES = 5;

  @Test
  void agreesWithTryingEveryCombinationOfZones() {
    SplittableRandom random = new SplittableRandom(1);
    Set<Integer> results = new HashSet<>();
    for (int round = 0; round < 3000; round++) {
      List<Voter> voters =
          Stream.generate(
                  () ->
                      new Voter(
                          "" + random.nextInt(ZONES),
                          random.nextInt(4) > 0,
                          random.nextInt(10) > 0))
              .limit(random.nextInt(1, 10))
              .toList();
      int smallestOutage =
          IntStream.range(0, 1 << ZONES)
              .filter(failed -> !survives(voters, failed))
              .map(Integer::bitCount)
              .min()
              .orElseThrow();
      int expected = Math.max(0, smallestOutage - 1);
      assertEquals(expected, ZoneTolerance.of(voters), voters::toString);
      results.add(expected);
    }
    assertEquals(Set.of(0, 1, 2), results);
  }

  private static boolean survives(List<Voter> voters, int failedZones) {
    List<Voter> left =
        voters.stream()
            .filter(
                voter -> voter.up() && (failedZones & (1 << Integer.parseInt(voter.zone()))) == 0)
            .toList();
    return 2 * left.size() > voters.size() && left.stream().anyMatch(Voter::holdsData);
  }
}
