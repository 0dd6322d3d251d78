package io.engramdb.node.search.definitions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.CodedOutputStream;
import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.feature.AuxReader;
import io.engramdb.node.search.model.Synonyms;
import io.engramdb.node.search.schema.SchemaParser;
import io.engramdb.node.search.schema.StoredDefinition;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleData.Item;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SearchImportTest {
  private static final String REDISEARCH = "ft_index0";
  private static final String VALKEY = "Vk-Search";
  private static final int FLAGS = 0x53;

  private static final List<Item> JSON_INDEX =
      items(
          items("docs\0", FLAGS | 0x108, 3),
          items("g\0", 1, "$.g\0", 8, 0x21, 0, 7, "\0"),
          items("v\0", 1, "$.v\0", 16, 0x200, -1, 6, 2, 1, 0, 3, 3, 2, 0, 8, 99, 20, 0.01),
          items("f\0", 1, "$.f\0", 16, 0, -1, 8, 0, 0, 2, 1, 0),
          items("JSON\0", 1, "doc:\0", 1, "@g!='x'\0", 0, 1, "$.s\0", 0, 0.5, 9, 0),
          items(1, "der", 1, "car\0", 1, "id\0", -1000, 1, "all\0"));

  private final List<AuxReader.Definition> defined = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  private static List<Item> items(Object... values) {
    List<Item> items = new ArrayList<>();
    for (Object value : values) {
      switch (value) {
        case Integer number -> items.add(new ModuleData.Int64(number));
        case Double number -> items.add(new ModuleData.Float64(number));
        case String text -> items.add(new ModuleData.Blob(text.getBytes(ISO_8859_1)));
        default -> ((List<?>) value).forEach(item -> items.add((Item) item));
      }
    }
    return items;
  }

  /** An index of one field, in encoding 25. */
  private static List<Item> index(String name, Object... field) {
    return items(
        items(name + "\0", FLAGS, 1, "a\0", 0, items(field)),
        items("HASH\0", 1, "\0", 0, 0, 0, 0, 1.0, 0, 0, -1000, 0));
  }

  /** Encodes pairs of field number and value as a message of Protocol Buffers. */
  private static String message(Object... fields) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    for (int i = 0; i < fields.length; i += 2) {
      int number = (Integer) fields[i];
      switch (fields[i + 1]) {
        case Integer value -> out.writeUInt32(number, value);
        case Double value -> out.writeDouble(number, value);
        case Object text -> out.writeByteArray(number, text.toString().getBytes(ISO_8859_1));
      }
    }
    out.flush();
    return bytes.toString(ISO_8859_1);
  }

  private static List<Item> valkeyRecord() throws IOException {
    String vector = message(1, 4, 3, 3, 4, 1, 6, message(1, 12, 2, 150, 3, 10));
    String schema =
        message(1, "shop", 2, "p:", 3, 1, 8, 0, 11, "the")
            + message(6, message(1, "v", 2, "vec", 3, message(1, vector)))
            + message(6, message(1, "n", 2, "n", 3, message(2, "")))
            + message(6, message(1, "g", 2, "g", 3, message(3, message(1, "|", 2, 1))))
            + message(6, message(1, "t", 2, "t", 3, message(4, message(2, 1, 3, 2.0))));
    String strange = message(1, "strange", 6, message(2, "x", 3, message(9, "")));
    return items(
        items(0x10000, 3, message(1, 1, 2, 2, 3, strange), "head", "a", "b", "", "head", ""),
        items(message(1, 2), message(1, 1, 3, schema)));
  }

  private void read(String type, int encoding, List<Item> items) throws IOException {
    Iterator<Item> rest = items.iterator();
    AuxReader.Sink sink =
        new AuxReader.Sink() {
          @Override
          public void define(AuxReader.Definition definition) {
            defined.add(definition);
          }

          @Override
          public void warn(String message) {
            warnings.add(message);
          }
        };
    SearchImport.auxReaders()
        .get(type)
        .read(encoding, () -> rest.hasNext() ? rest.next() : null, sink);
  }

  private void assertDefined(String arguments) {
    assertDefined(arguments, "");
  }

  private void assertDefined(String arguments, String synonyms) {
    assertEquals(1, defined.size(), warnings::toString);
    CatalogRow row = defined.getFirst().rows().getFirst();
    assertEquals(
        SchemaParser.parse(arguments).withSynonyms(new Synonyms(synonyms)),
        StoredDefinition.decode(row.name(), row.value().replaceFirst(" \\d+", " 1")));
  }

  @Test
  void readsAnIndexOfRedis8() throws IOException {
    read(REDISEARCH, 25, items(1, JSON_INDEX));
    assertDefined(
        "docs ON JSON PREFIX 1 doc: FILTER @g!='x' SCORE_FIELD $.s SCORE 0.5 LANGUAGE german"
            + " STOPWORDS 1 der SCHEMA $.g AS g TAG CASESENSITIVE SORTABLE $.v AS v VECTOR HNSW 12"
            + " TYPE FLOAT16 DIM 3 DISTANCE_METRIC COSINE M 8 EF_CONSTRUCTION 99 EF_RUNTIME 20"
            + " INDEXMISSING $.f AS f VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC IP",
        ";id,car");
    assertEquals("all", defined.getFirst().rows().getLast().name());
    assertEquals(List.of(), warnings);
    assertEquals(
        "FT._SYNMERGE docs id car",
        String.join(
            " ",
            Stream.of(defined.getFirst().commands().get(1))
                .map(word -> new String(word, ISO_8859_1))
                .toList()));
  }

  @Test
  void readsShapesAndPhoneticFields() throws IOException {
    read(REDISEARCH, 25, items(1, index("i", 32, 0, -1, 0)));
    assertDefined("i SCHEMA a GEOSHAPE FLAT");
    defined.clear();
    read(REDISEARCH, 25, items(1, index("i", 32, 0, -1, 1)));
    assertDefined("i SCHEMA a GEOSHAPE SPHERICAL");
    defined.clear();
    read(REDISEARCH, 25, items(1, index("i", 1, 8, -1, 0, 1.0)));
    assertDefined("i SCHEMA a TEXT PHONETIC dm:en");
  }

  @Test
  void readsTheTextOptionsOfValkeySearch() throws IOException {
    String schema = message(1, "i", 6, message(2, "t", 3, message(4, "")));
    read(VALKEY, 1, items(0, 1, message(1, 1, 3, schema + message(9, ".,", 12, 6))));
    assertDefined("i NOSTOPWORDS PUNCTUATION ., MINSTEMSIZE 6 SCHEMA t TEXT");
    defined.clear();
    String defaults = message(9, ",.<>{}[]\"':;!@#$%^&*()-+=~/\\|?", 12, 4);
    read(VALKEY, 1, items(0, 1, message(1, 1, 3, schema + defaults)));
    assertDefined("i NOSTOPWORDS SCHEMA t TEXT");
  }

  @Test
  void namesEachSkippedIndex() throws IOException {
    read(
        REDISEARCH,
        25,
        items(
            4,
            index("tags", 8, 0, -1, 0, "ab"),
            index("numbers", 2, 0, -1),
            index("vamana", 16, 0, -1, 8, 2, 3, 0, 0),
            JSON_INDEX));
    assertDefined("numbers SCHEMA a NUMERIC");
    assertEquals(
        List.of(
            "skipped the index tags: Tag separator must be a single character. Got `ab`",
            "skipped the index vamana: only FLAT and HNSW are supported, and not SVS-VAMANA",
            "skipped the index docs: it follows an unreadable one"),
        warnings);
  }

  @Test
  void anUnknownEncodingWarnsOnlyIfItHasIndexes() throws IOException {
    read(REDISEARCH, 99, items(0));
    read("scdtype00", 1, items(0));
    read(REDISEARCH, 99, items(2, JSON_INDEX, index("b", 2, 0, -1)));
    String reason = ": RediSearch's encoding 99 is not supported";
    assertEquals(
        List.of("skipped the index docs" + reason, "skipped the index b" + reason), warnings);
  }

  @Test
  void readsDictionaries() throws IOException {
    List<Item> pets = items("pets\0", 2, "dog\0", 1.0, "Cat\0", 1.0);
    read("scdtype00", 1, items(4, pets, "empty\0", 0, "odd\0", 1, "a\0b\0", 1.0, "cut\0", 1));
    read("scdtype00", 1, items());
    read("scdtype00", 9, items(1, pets));
    assertEquals(1, defined.size());
    assertEquals("Cat\0dog\0", defined.getFirst().rows().getFirst().value());
    assertEquals(
        List.of("FT.DICTADD", "pets", "Cat", "dog"),
        Stream.of(defined.getFirst().commands().getFirst())
            .map(word -> new String(word, ISO_8859_1))
            .toList());
    assertEquals(
        List.of(
            "skipped the dictionary odd: A dictionary's word may not exceed 1024 bytes, or contain"
                + " NUL",
            "skipped 1 spelling dictionaries: its record has an unknown layout",
            "skipped 1 spelling dictionaries: RediSearch's encoding 9 is not supported"),
        warnings);
  }

  @Test
  void readsValkeySearch() throws IOException {
    read(VALKEY, 1, valkeyRecord());
    assertDefined(
        "shop PREFIX 1 p: STOPWORDS 1 the SCHEMA vec AS v VECTOR HNSW 12 TYPE FLOAT32 DIM 4"
            + " DISTANCE_METRIC COSINE M 12 EF_CONSTRUCTION 150 EF_RUNTIME 10 n NUMERIC"
            + " g TAG SEPARATOR | CASESENSITIVE t TEXT NOSTEM WEIGHT 2");
    assertEquals(List.of("skipped the index strange: it has a field of an unknown type"), warnings);
  }

  @Test
  void mutatedRecordsGiveWarningsOrReadableDefinitions() throws IOException {
    Random random = new Random(36);
    List<Item> valkey = valkeyRecord();
    for (int round = Integer.getInteger("fuzz.rounds", 4000); round > 0; round--) {
      boolean ofValkey = round % 2 == 0;
      List<Item> items = ofValkey ? items(valkey) : items(2, JSON_INDEX, index("b", 2, 0, -1));
      for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
        mutate(items, random);
      }
      defined.clear();
      warnings.clear();
      read(ofValkey ? VALKEY : REDISEARCH, ofValkey ? 1 : 24 + random.nextInt(3), items);
      for (AuxReader.Definition definition : defined) {
        CatalogRow row = definition.rows().getFirst();
        assertNotNull(StoredDefinition.decode(row.name(), row.value()), row::value);
      }
      assertTrue(warnings.stream().noneMatch(line -> line.contains("\n")), warnings::toString);
    }
  }

  private static void mutate(List<Item> items, Random random) {
    int position = random.nextInt(items.size());
    if (random.nextInt(8) == 0) {
      items.set(position, items.get(random.nextInt(items.size())));
    } else if (items.get(position) instanceof ModuleData.Blob blob && blob.bytes().length > 0) {
      byte[] bytes = blob.bytes().clone();
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      items.set(position, new ModuleData.Blob(bytes));
    } else if (items.get(position) instanceof ModuleData.Float64) {
      items.set(position, new ModuleData.Float64(Double.longBitsToDouble(random.nextLong())));
    } else {
      items.set(position, new ModuleData.Int64(random.nextLong() >> random.nextInt(64)));
    }
  }
}
