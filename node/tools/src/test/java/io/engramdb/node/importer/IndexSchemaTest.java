package io.engramdb.node.importer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The layouts of FT.INFO, as the vendors document them. */
class IndexSchemaTest {
  private static final String CREATE =
      "ON JSON PREFIX 1 doc: SCHEMA $.n AS n NUMERIC $.v AS v VECTOR HNSW 10 TYPE FLOAT32 DIM 3"
          + " DISTANCE_METRIC L2 M 8 EF_CONSTRUCTION 50";

  /** A text stands for its words, and a list for a nested reply. */
  private static List<Object> reply(Object... parts) {
    List<Object> reply = new ArrayList<>();
    for (Object part : parts) {
      reply.addAll(part instanceof String words ? List.of(words.split(" ", -1)) : List.of(part));
    }
    return reply;
  }

  private static String create(Object... info) {
    return String.join(" ", IndexSchema.of(reply(info)).arguments());
  }

  @Test
  void memoryDb() {
    List<Object> vector =
        reply(
            "identifier v field_name $.v type VECTOR vector_params",
            reply(
                "algorithm HNSW data_type FLOAT32 dimension 3 distance_metric L2",
                "initial_capacity 1000 maximum_edges 8 ef_construction 50"));
    assertEquals(
        CREATE,
        create(
            "index_name docs key_type JSON key_prefixes",
            reply("doc:"),
            "fields",
            reply(reply("identifier n field_name $.n type Numeric"), vector)));
  }

  @Test
  void valkeySearch() {
    List<Object> vector =
        reply(
            "identifier $.v attribute v type VECTOR index",
            reply(
                "capacity 10 dimensions 3 distance_metric L2 data_type FLOAT32 algorithm",
                reply("name HNSW m 8 ef_construction 50")));
    assertEquals(
        CREATE,
        create(
            "index_definition",
            reply("key_type JSON prefixes", reply("doc:")),
            "attributes",
            reply(reply("identifier $.n attribute n type NUMERIC SORTABLE 0"), vector)));
  }

  @Test
  void rediSearchHasBareFlags() {
    assertEquals(
        "ON HASH SCHEMA index AS sortable TEXT WEIGHT 1 NOSTEM SORTABLE",
        create(
            "index_definition",
            reply("key_type HASH prefixes", reply("")),
            "attributes",
            reply(
                reply("identifier index attribute sortable type TEXT WEIGHT 1 SORTABLE NOSTEM"))));
  }
}
