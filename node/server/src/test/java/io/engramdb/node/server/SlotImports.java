package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Moves the slot of a key through a connection to the target's primary. */
final class SlotImports {
  private SlotImports() {}

  static int slot(String key) {
    return CommandKeys.slotOf(key.getBytes(StandardCharsets.UTF_8));
  }

  /** Starts to import a key's slot and returns the id of the task. */
  static String beginMove(RespSocket target, String key) throws IOException {
    return beginMove(target, slot(key));
  }

  static String beginMove(RespSocket target, int slot) throws IOException {
    String reply = target.ask("CLUSTER MIGRATION IMPORT " + slot + " " + slot);
    assertEquals("$40|", reply.substring(0, 4), reply);
    return reply.substring(4, 44);
  }

  /** Waits for the end of a task and returns its status. */
  static String outcome(RespSocket target, String id) throws Exception {
    String status = "CLUSTER MIGRATION STATUS ID " + id;
    Eventually.holds("the move ends", () -> !target.ask(status).contains("|copying|"));
    return target.ask(status);
  }

  static void awaitCompletion(RespSocket target, String id) throws Exception {
    String status = outcome(target, id);
    assertTrue(status.contains("|completed|"), status);
  }
}
