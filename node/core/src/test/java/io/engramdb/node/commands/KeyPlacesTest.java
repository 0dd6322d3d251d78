package io.engramdb.node.commands;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.testing.Seeds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Where keys are looked for, before a command runs, decides who may run it and where: whatever a
 * client writes, those places lie inside of its request.
 */
class KeyPlacesTest {
  private static final long SEED = Seeds.or(20_251_218L);
  private static final int REQUESTS_PER_COMMAND = 2_000;
  private static final int MOST_WORDS = 8;
  private static final List<String> WORDS =
      List.of(
          "k",
          "",
          "0",
          "1",
          "2",
          "3",
          "-1",
          "2147483647",
          "4294967297",
          "4611686018427387904",
          "9223372036854775807",
          "-9223372036854775808",
          "STREAMS",
          "STORE",
          "STOREDIST",
          "GET",
          "BY",
          "LIMIT",
          "COUNT",
          "KEYS");

  @Test
  void keysLieInsideTheRequest() {
    CommandTable.Builder table = new CommandTable.Builder();
    AllCommands.dataFamilies(new ValueLimits()).forEach(family -> family.register(table));
    Random random = new Random(SEED);
    for (CommandSpec spec : table.build().all()) {
      for (int i = 0; i < REQUESTS_PER_COMMAND; i++) {
        String[] words = new String[1 + random.nextInt(MOST_WORDS)];
        words[0] = spec.name();
        for (int word = 1; word < words.length; word++) {
          words[word] = WORDS.get(random.nextInt(WORDS.size()));
        }
        for (KeySpec keys : spec.keys()) {
          keys.visit(
              Args.of(words),
              place ->
                  assertTrue(
                      place > 0 && place < words.length,
                      () -> place + " in " + String.join(" ", words) + ", seed " + SEED));
        }
      }
    }
  }
}
