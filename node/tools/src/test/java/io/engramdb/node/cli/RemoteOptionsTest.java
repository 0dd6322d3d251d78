package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RemoteOptionsTest {

  @Test
  void wrongUsageIsRejectedBeforeConnecting() {
    Map.of(
            "status --cluster localhost", "HOST:PORT",
            "status --cluster localhost:70000", "HOST:PORT",
            "status --cluster redis://u:secret@localhost:1", "HOST:PORT",
            "rebalance --cluster , --dir x", "--dir conflicts",
            "status --user u", "--user needs --cluster",
            "replace a --with b", "--with needs --cluster",
            "failover --cluster , --key k", "--key needs --cert",
            "failover --wait-seconds 0", "at least 1")
        .forEach(
            (line, error) -> {
              CommandRun run = CommandRun.of(line.split(" ", -1));
              assertEquals(ExitCode.USAGE, run.code(), run::toString);
              assertTrue(run.err().contains(error), run::toString);
              assertFalse(run.err().contains("secret"), run::toString);
            });
  }
}
