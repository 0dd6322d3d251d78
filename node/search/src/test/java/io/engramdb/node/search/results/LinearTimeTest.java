package io.engramdb.node.search.results;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.command.Args;
import io.engramdb.node.search.model.Flavor;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.query.QueryDefaults;
import io.engramdb.node.search.schema.SchemaParser;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which searches may build their rows on the shard thread. */
class LinearTimeTest {
  @ParameterizedTest
  @CsvSource({
    "HASH, cat, true",
    "HASH, cat RETURN 2 t other, true",
    "HASH, cat HIGHLIGHT, false",
    "HASH, cat SUMMARIZE, false",
    "JSON, cat, true",
    "JSON, cat RETURN 2 t $.a[1].b, true",
    "JSON, cat RETURN 2 t $..a, false",
    "JSON, cat RETURN 1 $.a[?(@.b>1)], false"
  })
  void onlyPlainColumnsAreLinear(String keyType, String request, boolean linear) {
    DocumentSearch search =
        DocumentSearch.parse(
            Args.of(request.split(" ", -1)),
            0,
            SchemaParser.parse("i ON " + keyType + " SCHEMA $.t AS t TEXT"),
            new QueryDefaults(2, Scorer.BM25STD, Flavor.REDISEARCH, true),
            _ -> {});
    assertEquals(linear, search.buildsInLinearTime());
  }
}
