package io.engramdb.node.search.index;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.Hits;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.model.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Random documents, changes, masks and queries give what brute force gives. */
@NullMarked
class IndexPropertyTest {

  @ParameterizedTest
  @EnumSource(KeyType.class)
  void equalsBruteForce(KeyType keyType) {
    new Run(keyType, keyType == KeyType.HASH ? 1 : 2, 300).run(5, 40);
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(KeyType.class)
  void equalsBruteForceAtManySizes(KeyType keyType) {
    for (int seed = 10; seed < 18; seed++) {
      new Run(keyType, seed, 8 << (seed - 10)).run(12, 60);
    }
  }

  private static final class Run {
    private final RandomSearches samples;
    private final Random random;
    private final int keyCount;
    private final TestIndex tested;
    private final BruteForce model = new BruteForce();
    private long failures;
    private int explained;

    Run(KeyType keyType, long seed, int keyCount) {
      this.keyCount = keyCount;
      samples = new RandomSearches(keyType, seed);
      random = new Random(-seed);
      tested = new TestIndex(samples.createArguments("index").toArray(String[]::new));
    }

    void run(int rounds, int searchesPerRound) {
      for (int round = 0; round < rounds; round++) {
        change(round % 4 == 3 ? 0.9 : 0.15);
        for (int i = 0; i < searchesPerRound; i++) {
          search(samples.search(), mask());
        }
        checkCounts(mask());
      }
    }

    private void change(double removalShare) {
      for (int i = 0; i < keyCount; i++) {
        String key = samples.key(keyCount);
        if (random.nextDouble() < removalShare) {
          tested.index.remove(Bytes.utf8(key));
          model.remove(key);
          continue;
        }
        SampleDocument document = samples.document(key);
        PreparedDocument prepared = tested.put(key, document.content(), random.nextBoolean());
        assertEquals(document.indexed(), prepared.isIndexed(), document::toString);
        failures += document.indexed() || document.values("state").contains("draft") ? 0 : 1;
        model.put(document);
        if (random.nextBoolean()) {
          tested.index.link();
        }
      }
    }

    private SlotSet mask() {
      int first = random.nextInt(SlotSet.COUNT);
      SlotSet range = SlotSet.of(first, random.nextInt(first, SlotSet.COUNT));
      return switch (random.nextInt(5)) {
        case 0 -> range;
        case 1 -> SlotSet.ALL.minus(range);
        default -> SlotSet.ALL;
      };
    }

    private void search(SampleSearch search, SlotSet mask) {
      Selection selection =
          tested.selection(search.queryArguments(), search.sortBy(), search.limit());
      Hits hits = tested.select(selection, mask);
      model.check(search, visible(mask), hits.total(), TestIndex.keysOf(hits));

      // Every shortcut to the first hits must agree with sorting all of them.
      Selection all =
          tested.selection(search.queryArguments(), search.sortBy(), Index.ALL_IN_ANY_ORDER);
      List<Hit> sorted =
          tested.select(all, mask).hits().stream().sorted(HitOrder.of(selection)).toList();
      assertEquals(sorted.stream().limit(search.limit()).toList(), hits.hits(), search::toString);
      checkExplanations(search, mask);
    }

    /** An explanation computes its score by itself, and must arrive at that of the hit. */
    private void checkExplanations(SampleSearch search, SlotSet mask) {
      Scorer scorer = List.of(Scorer.values()).get(explained++ % Scorer.values().length);
      List<Object> words = new ArrayList<>(search.queryArguments());
      words.addAll(List.of("SCORER", scorer.name().replace('_', '.')));
      for (Hit hit :
          tested
              .select(
                  tested.selection(words, search.sortBy(), 3).with(Selection.Option.EXPLAINS, true),
                  mask)
              .hits()) {
        assertEquals(
            hit.score(),
            Objects.requireNonNull(hit.explanation()).score(),
            1e-9 * hit.score(),
            words::toString);
      }
    }

    private void checkCounts(SlotSet mask) {
      List<SampleDocument> documents = model.documents(visible(mask));
      IndexStatistics statistics = tested.index.statistics(mask);
      assertEquals(documents.size(), statistics.documents());
      assertEquals(failures, statistics.failures());
      Field color = Objects.requireNonNull(tested.index.definition().field("color"));
      assertEquals(
          documents.stream()
              .flatMap(document -> document.values("color").stream())
              .map(tag -> Bytes.utf8(tag.toLowerCase(Locale.ROOT)))
              .distinct()
              .sorted()
              .toList(),
          tested.index.tagValues(color, mask, QueryBudget.unlimited()));
    }

    private static Predicate<String> visible(SlotSet mask) {
      return key -> mask.contains(TestIndex.slotOf(key));
    }
  }
}
