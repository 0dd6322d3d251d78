package io.engramdb.node.search.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Field.Flag;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.FieldType.Algorithm;
import io.engramdb.node.search.model.FieldType.ElementType;
import io.engramdb.node.search.model.FieldType.Metric;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Language;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaParserTest {

  @Test
  void readsTheOptionsOfAnIndex() {
    IndexDefinition index =
        SchemaParser.parse(
            "i stopwords 3 The OF İçin score 0.5 prefix 2 a: b: on json language german nohl"
                + " score_field $.s schema $.t as t tag");
    assertEquals(IndexDefinition.KeyType.JSON, index.keyType());
    assertEquals(List.of(Bytes.utf8("a:"), Bytes.utf8("b:")), index.prefixes());
    assertEquals(List.of("the", "of", "için"), index.stopWords());
    assertEquals(0.5, index.score());
    assertEquals("$.s", index.scoreField());
    assertEquals(Language.GERMAN, index.language());
    assertEquals(Set.of(IndexDefinition.Option.NOHL), index.options());
    assertEquals(
        List.of(new Field(0, "$.t", "t", new FieldType.Tag(-1, false), Set.of())), index.fields());
    assertEquals(List.of(Bytes.EMPTY), SchemaParser.parse("i PREFIX 0 SCHEMA t TAG").prefixes());
  }

  @Test
  void tellsOptionsInAnyOrderFromFieldsOfTheSameName() {
    List<Field> fields =
        SchemaParser.parse(
                "i SCHEMA a TEXT SORTABLE WEIGHT 2 NOSTEM weight NUMERIC SORTABLE"
                    + " text TAG INDEXEMPTY CASESENSITIVE SEPARATOR ; separator GEO"
                    + " v VECTOR HNSW 8 DIM 3 INITIAL_CAP 5 TYPE FLOAT16 DISTANCE_METRIC ip")
            .fields();
    assertEquals(
        List.of("a", "weight", "text", "separator", "v"),
        fields.stream().map(Field::name).toList());
    assertEquals(
        List.of(
            new FieldType.Text(2, true),
            new FieldType.Numeric(),
            new FieldType.Tag(';', true),
            new FieldType.Geo(),
            new FieldType.Vector(Algorithm.HNSW, ElementType.FLOAT16, 3, Metric.IP, 16, 200, 48)),
        fields.stream().map(Field::type).toList());
    assertEquals(Set.of(Flag.SORTABLE, Flag.UNF), fields.get(1).flags());
  }

  @Test
  void alterAppendsFields() {
    IndexDefinition index = SchemaParser.parse("i SCHEMA a TAG");
    assertEquals(
        SchemaParser.parse("i SCHEMA a TAG b GEO"),
        SchemaParser.alter(index, Args.of("FT.ALTER", "i", "SCHEMA", "ADD", "b", "GEO")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          i ON HASH | No schema found
          i SCHEMA | Fields arguments are missing
          i FOO SCHEMA a TAG | Unknown argument `FOO`
          i PREFIX 9 a SCHEMA a TAG | Bad arguments for PREFIX: Expected an argument
          i SCORE 2 SCHEMA a TAG | Invalid score
          i LANGUAGE klingon SCHEMA a TAG | Invalid language
          i MINSTEMSIZE 0 SCHEMA a TEXT | Bad arguments for MINSTEMSIZE
          i TEMPORARY 5 SCHEMA a TAG | ERR TEMPORARY is not supported
          i SCHEMA a | Field `a` does not have a type
          i SCHEMA a BLOB | Invalid field type for field `a`
          i SCHEMA x TAG x TAG | Duplicate field in schema - x
          i PUNCTUATION é SCHEMA a TEXT | PUNCTUATION may contain only ASCII
          i SCHEMA a TEXT PHONETIC dm:de | Matcher Format
          i SCHEMA a TEXT WEIGHT NaN | Bad arguments for weight: Could not convert
          i SCHEMA a TAG SEPARATOR ab | Tag separator must be a single character. Got `ab`
          i ON JSON SCHEMA $.[ AS a TAG | Invalid JSONPath
          i SCHEMA v VECTOR SVS-VAMANA 0 | ERR SVS-VAMANA is not supported
          i SCHEMA v VECTOR FLAT 3 DIM 2 TYPE | Bad number of arguments
          i SCHEMA v VECTOR FLAT 4 DIM 2 | Expected 4 parameters but got 2
          i SCHEMA v VECTOR FLAT 2 DIM 2 | Missing mandatory parameter
          i SCHEMA v VECTOR FLAT 2 M 2 | Bad arguments for algorithm FLAT: M
          i SCHEMA v VECTOR HNSW 2 DIM 32769 | Bad arguments for vector similarity HNSW index dim
          """)
  void refuses(String arguments, String error) {
    CommandError thrown = assertThrows(CommandError.class, () -> SchemaParser.parse(arguments));
    String line = new String(thrown.line(), StandardCharsets.UTF_8);
    assertTrue(line.startsWith(error), line);
  }
}
