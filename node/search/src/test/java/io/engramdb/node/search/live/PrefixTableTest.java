package io.engramdb.node.search.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PrefixTableTest {
  private final Random random = new Random(1);

  private String word(int maxLength) {
    StringBuilder word = new StringBuilder();
    for (int left = random.nextInt(maxLength + 1); left > 0; left--) {
      word.append("abé".charAt(random.nextInt(3)));
    }
    return word.toString();
  }

  @Test
  void findsEachValueWithAMatchingPrefixOnce() {
    for (int round = 0; round < 300; round++) {
      List<List<String>> prefixes =
          Stream.generate(
                  () -> Stream.generate(() -> word(4)).limit(1 + random.nextInt(3)).toList())
              .limit(round % 12)
              .toList();
      List<Integer> values = IntStream.range(0, prefixes.size()).boxed().toList();
      var table =
          new PrefixTable<>(
              values, value -> prefixes.get(value).stream().map(Bytes::utf8).toList());
      for (int i = 0; i < 20; i++) {
        String key = word(5);
        byte[] padded = Bytes.utf8("b" + key + "a").array();
        List<Integer> found = new ArrayList<>();
        for (var match = table.find(padded, 1, padded.length - 2);
            match != null;
            match = match.next()) {
          found.add(match.value());
        }
        assertEquals(
            values.stream()
                .filter(value -> prefixes.get(value).stream().anyMatch(key::startsWith))
                .toList(),
            found.stream().sorted().toList(),
            () -> key + " in " + prefixes);
      }
    }
  }
}
