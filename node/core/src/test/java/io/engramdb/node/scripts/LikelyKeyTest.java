package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.engine.value.ValueLimits;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which argument of a pipelined request is prefetched, before the request is validated. */
class LikelyKeyTest {

  private final CommandTable table = TestShard.table(new ValueLimits());

  @ParameterizedTest
  @CsvSource({
    "GET key, 1",
    "EVAL text 1 key, 3",
    "EVALSHA_RO hash 2 key other, 3",
    "FCALL name 1 key argument, 3",
    "EVAL text 0 argument, -1",
    "EVAL text 1, -1",
    "EVAL, -1"
  })
  void findsTheFirstKey(String request, int position) {
    Args args = Args.of(request.split(" ", -1));
    assertEquals(position, table.resolve(args).likelyKeyPlace(args));
  }
}
