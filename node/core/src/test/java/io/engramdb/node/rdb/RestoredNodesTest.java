package io.engramdb.node.rdb;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.NodeWriter;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamState;
import io.engramdb.snapshot.rdb.encoding.ListpackBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Keeping a payload's nodes gives the same result as decoding them, however they are damaged. */
@NullMarked
class RestoredNodesTest {
  private static final String REFUSED = "refused";
  private static final int NODES = 3;
  private static final int ITEMS = 3;
  private static final List<String> WORDS =
      List.of("a", "x5", "007", "-", "5", "200", "-1", "5000", "70000", "9000000", "5000000000");

  private final Random random = new Random(1);

  @Test
  void lists() throws IOException {
    compareDamaged(this::listPayload);
  }

  @Test
  void streams() throws IOException {
    compareDamaged(this::streamPayload);
  }

  @Test
  void aNodeTakesAsMuchMemoryAsItsEntriesDoOnAnotherMember() throws Exception {
    int entries = 100;
    List<String> elements = new ArrayList<>(List.of("" + entries, "0", "1", "n".repeat(2100), "0"));
    for (int i = 0; i < entries; i++) {
      elements.addAll(List.of("2", "0", "" + i, "", "4"));
    }
    byte[] listpack = pack(elements, false);
    StreamId first = new StreamId(1, 0);
    DumpPayload.Value source =
        visitor -> {
          NodeWriter to = (NodeWriter) visitor;
          to.beginStreamNodes(new RdbKey(), entries, 1);
          to.streamNode(first, listpack, listpack.length, entries);
          to.streamState(
              new StreamState(entries, new StreamId(2, 0), first, StreamId.ZERO, entries));
          to.endKey();
        };
    byte[] payload = DumpPayload.encode(RdbVersion.REDIS_7_0, false, source);
    ValueLimits decodesNodes = new ValueLimits();
    decodesNodes.streamBlockEntries = entries - 1L;

    assertEquals(
        ValueDump.decode(payload, decodesNodes, ModuleTypes.NONE).sizeBytes(),
        ValueDump.decode(payload, new ValueLimits(), ModuleTypes.NONE).sizeBytes());
  }

  private void compareDamaged(DumpPayload.Value source) throws IOException {
    int refused = 0;
    int rounds = 2000;
    for (int round = 0; round < rounds; round++) {
      byte[] payload = DumpPayload.encode(RdbVersion.REDIS_7_0, false, source);
      // Nodes of three items suit the first limit, and are too small for the second.
      String kept = restore(payload, ITEMS);
      assertEquals(restore(payload, 100), kept, "round " + round);
      refused += kept.equals(REFUSED) ? 1 : 0;
    }
    assertTrue(refused > rounds / 10 && refused < rounds * 9 / 10, refused + " were refused");
  }

  private static String restore(byte[] payload, int itemsPerNode) {
    ValueLimits limits = new ValueLimits();
    limits.listChunkLimit = itemsPerNode;
    limits.streamBlockEntries = itemsPerNode;
    try {
      Value value = ValueDump.decode(payload, limits, ModuleTypes.NONE);
      value.validate();
      return DatasetDigest.of(value, false);
    } catch (ValueDump.WrongFooter | ValueDump.WrongValue e) {
      return REFUSED;
    }
  }

  private void listPayload(RdbVisitor visitor) throws IOException {
    NodeWriter to = (NodeWriter) visitor;
    to.beginListNodes(new RdbKey(), NODES * ITEMS, NODES);
    for (int node = 0; node < NODES; node++) {
      byte[] listpack = pack(List.of(word(), word(), word()), node == NODES - 1);
      to.listNode(listpack, listpack.length, ITEMS);
    }
    to.endKey();
  }

  private void streamPayload(RdbVisitor visitor) throws IOException {
    NodeWriter to = (NodeWriter) visitor;
    to.beginStreamNodes(new RdbKey(), NODES * ITEMS, NODES);
    for (int node = 0; node < NODES; node++) {
      List<String> elements = new ArrayList<>(List.of("3", "0", "1", "field", "0"));
      elements.addAll(List.of("2", "0", "0", word(), "4"));
      elements.addAll(List.of("0", "0", "1", "1", word(), word(), "6"));
      elements.addAll(List.of("2", "5", "-1", word(), "4"));
      byte[] listpack = pack(elements, node == 1);
      to.streamNode(new StreamId(10L * node + 1, 1), listpack, listpack.length, ITEMS);
    }
    StreamId last = new StreamId(1000, 0);
    to.streamState(new StreamState(NODES * ITEMS, last, new StreamId(1, 1), StreamId.ZERO, 9));
    to.endKey();
  }

  private String word() {
    return WORDS.get(random.nextInt(WORDS.size()));
  }

  private byte[] pack(List<String> elements, boolean damaged) {
    ListpackBuilder builder = new ListpackBuilder();
    elements.forEach(element -> builder.append(element.getBytes(US_ASCII)));
    builder.finish();
    byte[] listpack = builder.toByteArray();
    if (damaged) {
      int[] values = {0, 1, 2, 3, 20, '1', '-', random.nextInt(256)};
      listpack[random.nextInt(listpack.length)] = (byte) values[random.nextInt(values.length)];
    }
    return listpack;
  }
}
