package io.engramdb.node.search.schema;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Synonyms;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoredDefinitionTest {
  private static final String CREATE =
      "FT.CREATE i ON JSON PREFIX 2 SPACED BINARY FILTER @n>1 LANGUAGE german LANGUAGE_FIELD $.l"
          + " SCORE 0.5 SCORE_FIELD $.s STOPWORDS 2 der Über NOHL SKIPINITIALSCAN SCHEMA"
          + " $.t AS t TEXT WEIGHT 2 NOSTEM INDEXEMPTY SORTABLE"
          + " $.g AS g TAG SEPARATOR ; CASESENSITIVE $.n AS n NUMERIC SORTABLE $.p AS  GEO NOINDEX"
          + " $.v AS v VECTOR HNSW 10 TYPE FLOAT16 DIM 3 DISTANCE_METRIC IP M 8"
          + " EF_CONSTRUCTION 100 INDEXMISSING";

  private static String fixture() throws IOException {
    return fixture(1);
  }

  private static String fixture(int format) throws IOException {
    try (InputStream in =
        SchemaParser.class.getResourceAsStream("/search/definition-" + format + ".txt")) {
      return new String(in.readAllBytes(), US_ASCII).strip();
    }
  }

  private static byte[] argument(String word) {
    return switch (word) {
      case "SPACED" -> Bytes.utf8("a b:").array();
      case "BINARY" -> new byte[] {-1, 0};
      default -> Bytes.utf8(word).array();
    };
  }

  @Test
  void theFirstFormatStaysAsItIs() throws IOException {
    byte[][] words =
        Arrays.stream(CREATE.split(" ", -1))
            .map(StoredDefinitionTest::argument)
            .toArray(byte[][]::new);
    IndexDefinition index = SchemaParser.create(Args.of(words), 77);
    assertEquals(fixture(), StoredDefinition.encode(index));
    assertEquals(index, StoredDefinition.decode("i", fixture()));
    assertEquals("77", StoredDefinition.idOf(fixture()));
  }

  @Test
  void theSecondFormatStaysAsItIs() throws IOException {
    IndexDefinition index =
        SchemaParser.parse(
                "i LANGUAGE chinese MINSTEMSIZE 6 PUNCTUATION ,. SCHEMA t TEXT PHONETIC dm:fr u"
                    + " TEXT s GEOSHAPE f GEOSHAPE FLAT")
            .withSynonyms(
                Synonyms.NONE.with(Bytes.utf8("g 1"), List.of(Bytes.utf8("a,b"), Bytes.utf8("é"))));
    String stored = fixture(2);
    assertEquals(stored, StoredDefinition.encode(index));
    assertEquals(index, StoredDefinition.decode("i", stored));
    for (int length = 0; length < stored.length(); length++) {
      assertNull(StoredDefinition.decode("i", stored.substring(0, length)));
    }
    assertNull(StoredDefinition.decode("i", "3" + stored.substring(1)));
  }

  @Test
  void defaultsSurvive() {
    for (String arguments :
        List.of("i SCHEMA a TAG", "i STOPWORDS 0 SCHEMA a TEXT", "i SCHEMA a GEOSHAPE")) {
      IndexDefinition index = SchemaParser.parse(arguments);
      assertEquals(index, StoredDefinition.decode("i", StoredDefinition.encode(index)));
    }
  }

  @Test
  void anUnreadableTextGivesNoDefinition() throws IOException {
    String stored = fixture();
    for (int length = 0; length < stored.length(); length++) {
      assertNull(StoredDefinition.decode("i", stored.substring(0, length)));
    }
    assertNull(StoredDefinition.decode("i", "2" + stored.substring(1)));
    assertNull(StoredDefinition.decode("i", stored + " more"));
    assertNull(StoredDefinition.decode("i", stored.replace("GEO", "LATER")));
    assertNull(StoredDefinition.decode("i", stored.replace("%40n%3E1", "later%28%29")));
  }
}
