package io.engramdb.node.changes;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.commands.AllCommands;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.shard.RecordBatches;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LateEntryEventsTest {
  private static final List<String> BATCH =
      List.of(
          "XADD a ANYORDER 1-1 f v",
          "XADD b ANYORDER 2-1 f v",
          "XADD a ANYORDER 3-1 f v",
          "XADD b ANYORDER 4-1 f v");

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void everyEntryArrivesOnceWhereverAReplySplitsTheBatch(int split) {
    List<String> ids = idsOfReply(0, split);
    ids.addAll(idsOfReply(split, BATCH.size()));

    assertEquals(List.of("1-1", "3-1", "2-1", "4-1"), ids);
  }

  private static List<String> idsOfReply(int first, int end) {
    CommandTable.Builder table = new CommandTable.Builder();
    AllCommands.dataFamilies(new ValueLimits()).forEach(table::include);
    RecordBatches effects = new RecordBatches();
    assertTrue(effects.read(1, record()));
    LateEntryEvents events = new LateEntryEvents(effects, Math.min(first, end - 1), table.build());
    List<String> ids = new ArrayList<>();
    for (int position = first; position < end; position++) {
      Args command = events.commandAt(position);
      if (command != null) {
        IntStream.range(0, command.count())
            .mapToObj(word -> new String(command.copy(word), US_ASCII))
            .filter(word -> word.matches("\\d-\\d"))
            .forEach(ids::add);
      }
    }
    return ids;
  }

  /** A whole record of format 2, whose effects are one transaction. */
  private static byte[] record() {
    ByteArrayOutputStream record = new ByteArrayOutputStream();
    record.writeBytes(new byte[] {2, 3});
    record.writeBytes(new byte[16]);
    for (String effect : BATCH) {
      String[] words = effect.split(" ", -1);
      record.write(0);
      record.write(words.length);
      for (String word : words) {
        record.write(word.length());
        record.writeBytes(word.getBytes(US_ASCII));
      }
    }
    record.write(BATCH.size());
    record.write(0);
    return record.toByteArray();
  }
}
