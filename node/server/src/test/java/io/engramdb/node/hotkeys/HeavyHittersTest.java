package io.engramdb.node.hotkeys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.hotkeys.HeavyHitters.Hitter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class HeavyHittersTest {
  private final HeavyHitters hitters = new HeavyHitters();

  private static KeyName key(String name) {
    byte[] bytes = name.getBytes(UTF_8);
    return new KeyName(bytes, 0, bytes.length);
  }

  @Test
  void weightsStayWithinTheirBoundInASkewedStream() {
    SplittableRandom random = new SplittableRandom(1);
    Map<KeyName, Long> exact = new HashMap<>();
    long total = 0;
    for (int i = 0; i < 200_000; i++) {
      KeyName key = key("k" + (int) Math.pow(1_000_000, random.nextDouble()));
      long weight = 1L + random.nextInt(100);
      hitters.add(key, weight);
      exact.merge(key, weight, Long::sum);
      total += weight;
    }

    Map<KeyName, Long> reported =
        hitters.top(Integer.MAX_VALUE).stream()
            .collect(Collectors.toMap(Hitter::key, Hitter::weight));
    assertTrue(reported.size() <= HeavyHitters.CAPACITY);
    long bound = 2 * total / HeavyHitters.CAPACITY;
    exact.forEach(
        (key, weight) -> {
          long missed = weight - reported.getOrDefault(key, 0L);
          assertTrue(missed >= 0 && missed <= bound, missed + " of at most " + bound);
        });
    assertEquals(
        List.of(key("k1"), key("k2"), key("k3")),
        hitters.top(3).stream().map(Hitter::key).toList());
  }

  @Test
  void aKeyThatBecomesHotLateIsFoundAmongKeysThatAreUsedOnce() {
    for (int i = 0; i < 100_000; i++) {
      hitters.add(key("once" + i), 10);
      if (i >= 50_000 && i % 100 == 0) {
        hitters.add(key("late"), 10);
      }
    }
    List<Hitter> top = hitters.top(2);
    assertEquals(key("late"), top.getFirst().key());
    assertTrue(top.getFirst().weight() > 4900, top::toString);
    assertEquals(10, top.getLast().weight());
  }

  @Test
  void longNamesWithTheSameBeginningStayApart() {
    String beginning = "x".repeat(2 * KeyName.MAX_BYTES);
    hitters.add(key(beginning + "a"), 1);
    hitters.add(key(beginning + "b"), 2);
    hitters.add(key(beginning + "a"), 4);
    assertEquals(List.of(5L, 2L), hitters.top(9).stream().map(Hitter::weight).toList());
  }
}
