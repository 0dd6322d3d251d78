package io.engramdb.node.search.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.Bytes;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class SynonymsTest {
  private static final List<String> PARTS =
      List.of("", "a", "ab", "b", ",", ";a", "%2C", "a b", "é");

  @Test
  void equalsAMapOfSets() {
    Random random = new Random(66);
    Map<Bytes, Set<Bytes>> model = new LinkedHashMap<>();
    Synonyms synonyms = Synonyms.NONE;
    for (int i = 0; i < 30; i++) {
      Bytes group = part(random);
      List<Bytes> terms = List.of(part(random), part(random));
      synonyms = synonyms.with(group, terms);
      model.computeIfAbsent(group, _ -> new LinkedHashSet<>()).addAll(terms);
      assertEquals(Synonyms.of(model), synonyms);

      Bytes word = part(random);
      List<Bytes> groups =
          model.entrySet().stream()
              .filter(each -> each.getValue().contains(word))
              .map(Map.Entry::getKey)
              .toList();
      assertEquals(groups, synonyms.groupsByTerm().getOrDefault(word, List.of()));
      assertEquals(
          model.values().stream()
              .filter(each -> each.contains(word))
              .flatMap(Set::stream)
              .filter(term -> !term.equals(word))
              .distinct()
              .toList(),
          synonyms.find(word, () -> {}));
    }
  }

  private static Bytes part(Random random) {
    return Bytes.utf8(PARTS.get(random.nextInt(PARTS.size())));
  }
}
