package io.engramdb.node.search.index;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.Hits;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.schema.SchemaParser;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An index that was loaded from an image, or extended, equals one that was built from nothing. */
@NullMarked
class IndexReuseTest {
  private static final int KEYS = 300;

  private final Map<String, Content> keys = new TreeMap<>();
  private final Random random = new Random(5);

  @ParameterizedTest
  @EnumSource(KeyType.class)
  void anImageNeedsOnlyTheChangedDocumentsParsed(KeyType keyType) throws IOException {
    var samples = new RandomSearches(keyType, 3);
    IndexDefinition definition = definitionOf(samples);
    change(samples, KEYS);
    TestIndex tested = build(definition);
    for (int restart = 0; restart < 2; restart++) {
      Map<String, Content> saved = new HashMap<>(keys);
      TestIndex former = tested;
      tested = reload(former);
      change(samples, KEYS / 4);
      for (Map.Entry<String, Content> each : keys.entrySet()) {
        Bytes key = Bytes.utf8(each.getKey());
        boolean unchanged =
            former.index.contains(key) && each.getValue().equals(saved.get(each.getKey()));
        PreparedDocument confirmed = tested.index.confirm(key, each.getValue(), true);
        assertEquals(unchanged, confirmed != null, each::getKey);
        tested.index.put(
            confirmed != null ? confirmed : tested.index.prepare(key, each.getValue(), true),
            TestIndex.slotOf(each.getKey()),
            1);
      }
      tested.index.finishLoading();
      assertEqualToNewIndex(tested, samples);
    }
  }

  @Test
  void aKeyThatChangesAndChangesBackIsParsedAgain() throws IOException {
    TestIndex former = new TestIndex("i SCHEMA t TEXT");
    former.putHash("k", "t", "cat");
    Index index = reload(former).index;
    assertEquals(null, index.confirm(Bytes.utf8("k"), TestIndex.hash("t", "dog"), false));
    assertEquals(null, index.confirm(Bytes.utf8("k"), TestIndex.hash("t", "cat"), false));
  }

  @Test
  void longValuesComeBackWhetherOrNotTheyAreShared() throws IOException {
    TestIndex former = new TestIndex("i SCHEMA t TEXT s TEXT SORTABLE");
    String text = "word ".repeat(20_000);
    Content content = TestIndex.hash("t", text, "s", text);
    former.put("k", content, true);
    TestIndex tested = reload(former);
    tested.index.put(
        Objects.requireNonNull(tested.index.confirm(Bytes.utf8("k"), content, true)), 0, 1);
    for (String field : List.of("t", "s")) {
      assertEquals(
          former.sorted(field, true, "\"word word\""), tested.sorted(field, true, "\"word word\""));
    }
  }

  @ParameterizedTest
  @EnumSource(KeyType.class)
  void fieldsAreAddedInPlace(KeyType keyType) {
    var samples = new RandomSearches(keyType, 4);
    IndexDefinition definition = definitionOf(samples);
    change(samples, KEYS);
    TestIndex tested = build(definition.withFirstFields(1));
    for (int count : List.of(definition.fields().size() / 2, definition.fields().size())) {
      tested.index.extend(definition.withFirstFields(count));
      keys.forEach((key, content) -> tested.put(key, content, true));
    }
    assertEqualToNewIndex(tested, samples);
  }

  private static IndexDefinition definitionOf(RandomSearches samples) {
    return SchemaParser.parse(samples.createArguments("index").toArray(String[]::new));
  }

  private void change(RandomSearches samples, int count) {
    for (int i = 0; i < count; i++) {
      String key = samples.key(KEYS);
      if (random.nextInt(4) == 0) {
        keys.remove(key);
      } else {
        keys.put(key, samples.document(key).content());
      }
    }
  }

  private TestIndex build(IndexDefinition definition) {
    TestIndex built = new TestIndex(definition);
    keys.forEach((key, content) -> built.put(key, content, true));
    return built;
  }

  static TestIndex reload(TestIndex former) throws IOException {
    var file = new ByteArrayOutputStream();
    var out = new ImageWriter(file, () -> {});
    former.index.saveImage(out);
    out.flush();
    TestIndex loaded = new TestIndex(former.index.definition());
    loaded.index.loadImage(new ImageReader(new ByteArrayInputStream(file.toByteArray())));
    return loaded;
  }

  private void assertEqualToNewIndex(TestIndex tested, RandomSearches samples) {
    TestIndex fresh = build(tested.index.definition());
    IndexStatistics expected = fresh.index.statistics(null);
    IndexStatistics found = tested.index.statistics(null);
    assertEquals(
        List.of(expected.documents(), expected.terms(), expected.records(), expected.fieldSizes()),
        List.of(found.documents(), found.terms(), found.records(), found.fieldSizes()));
    for (int i = 0; i < 40; i++) {
      SampleSearch search = samples.search();
      Selection selection = fresh.selection(search.queryArguments(), search.sortBy(), KEYS);
      SlotSet visible = i % 2 == 0 ? SlotSet.ALL : SlotSet.of(100, 9000);
      assertEquals(
          show(fresh.select(selection, visible)),
          show(tested.select(selection, visible)),
          search::toString);
    }
  }

  private static List<String> show(Hits hits) {
    return hits.hits().stream()
        .map(hit -> hit.key() + " " + (float) hit.score() + " " + hit.sortKey())
        .sorted()
        .toList();
  }
}
