package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.pipeline;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The options of JSON, sketches, vector sets and search take effect as the libraries send them. */
@NullMarked
@SharedFixture
@Tag("cluster")
class ClientArgumentsTest {
  private static final String DOCUMENTS =
      "FLUSHALL; FT.CREATE i PREFIX 1 d: SCHEMA t TEXT u TEXT g TAG n NUMERIC SORTABLE p GEO"
          + " v VECTOR FLAT 6 TYPE UINT8 DIM 2 DISTANCE_METRIC L2"
          + "; HSET d:1 t \"red running shoes\" g a n 1 p 10,10 v AA"
          + "; HSET d:2 t \"shoes red\" g b n 2 p 10,10 v AB"
          + "; HSET d:3 t \"red big old shoes\" g a n 3 p 50,50 v AD"
          + "; HSET d:4 t \"blue hat\" u red g b n 4 v AZ";

  private static LoneNode node;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new LoneNode(directory, "--cluster-enabled", "no");
  }

  @AfterAll
  static void stop() throws IOException {
    node.close();
  }

  static Stream<Named<List<String>>> cases() throws IOException {
    try (InputStream in = ClientArgumentsTest.class.getResourceAsStream("/client-arguments.txt")) {
      String text = new String(requireNonNull(in).readAllBytes(), UTF_8);
      return Stream.of(text.split("\n## ", -1))
          .skip(1)
          .map(each -> each.lines().toList())
          .map(lines -> Named.of(lines.getFirst(), lines.subList(1, lines.size())));
    }
  }

  @ParameterizedTest
  @MethodSource("cases")
  void takeEffect(List<String> lines) throws IOException {
    check(node.client, DOCUMENTS, "+OK|+OK|:5|:5|:5|:5|");
    assertFalse(lines.isEmpty());
    for (int line = 0; line < lines.size(); line += 2) {
      String replies = SearchReplies.brief(pipeline(node.client, lines.get(line)));
      int from = 0;
      for (String part : lines.get(line + 1).substring("= ".length()).split(" … ", -1)) {
        int at = replies.indexOf(part, from);
        assertTrue(at >= 0, lines.get(line) + "\nlacks: " + part + "\nin: " + replies);
        from = at + part.length();
      }
    }
  }
}
