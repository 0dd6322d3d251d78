package io.engramdb.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.RespClient;
import io.engramdb.kafka.ValueReader.Lookup;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@Tag("kafka")
@NullMarked
class ValueReaderIT {
  @Test
  void aValueThatTheNodeCannotSendIsOmitted() throws IOException {
    ClusterOptions options = ClusterOptions.plain().withoutClusterMode().withReplicas(0);
    try (Cluster cluster = Cluster.start(options.with("--heap", "256m"));
        RespClient client = cluster.connectPrimary()) {
      client.call("SET", "small", "1").orFail();
      String field = Copy.letters(10_000);
      for (int i = 0; i < 12_000; i++) {
        client.send("HSET", "large", "" + i, field);
      }
      client.flush();
      for (int i = 0; i < 12_000; i++) {
        client.receive();
      }
      assertTrue(client.call("HGETALL", "large").isError(), "the hash must be too large to send");

      List<Change> changes =
          Stream.of("large", "small")
              .map(key -> new Change(Map.of(), 0, Nodes.bytes(key), null, null, 0, false))
              .toList();
      String address = "127.0.0.1:" + cluster.awaitPrimary();
      try (Nodes nodes =
          new Nodes(new SourceConfig(Map.of("addresses", address, "topic", "t")), 0)) {
        Map<Lookup, Optional<Struct>> values =
            new ValueReader(nodes, 1 << 30).read(changes, 1 << 30);
        assertEquals(
            List.of(false, true),
            changes.stream().map(Lookup::of).map(values::get).map(Optional::isPresent).toList());
      }
    }
  }
}
