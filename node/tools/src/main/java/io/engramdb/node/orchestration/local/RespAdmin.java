package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Administration over the client port, for members of the release that has no admin API. */
record RespAdmin(ServerAddress address) {

  private static final int TIMEOUT_MS = 10_000;
  private static final Duration POLL = Duration.ofMillis(50);

  private interface Session {
    void run(RespClient client) throws IOException;
  }

  void failover(ClusterMember target) {
    connect(
        client -> {
          client.call(
              "FAILOVER",
              "TO",
              target.host(),
              Integer.toString(target.port()),
              "TIMEOUT",
              Integer.toString(TIMEOUT_MS));
          long start = System.nanoTime();
          while (String.valueOf(client.call("INFO", "replication")).contains("role:master")) {
            if (System.nanoTime() - start > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS)) {
              throw new AdminException(
                  Reason.OPERATION_FAILED, target.name() + " did not take over");
            }
            Poll.pause(POLL);
          }
        });
  }

  void replaceMember(String lost, String successor) {
    connect(client -> client.call("ENGRAM", "REPLACE", lost, successor));
  }

  /** Runs a slot move with this login as {@code masterauth}, unless the member has one. */
  void withLogin(String user, String password, Runnable move) {
    Map<String, String> before = new HashMap<>();
    connect(
        client -> {
          if (client.ask("CONFIG", "GET", "masteruser", "masterauth") instanceof List<?> fields) {
            before.put("masteruser", value(fields, "masteruser"));
            before.put("masterauth", value(fields, "masterauth"));
          }
        });
    if (!before.getOrDefault("masterauth", "").isEmpty()) {
      move.run();
      return;
    }
    try {
      setLogin(user, password);
      move.run();
    } finally {
      setLogin(before.getOrDefault("masteruser", ""), "");
    }
  }

  private void setLogin(String user, String password) {
    connect(client -> client.call("CONFIG", "SET", "masteruser", user, "masterauth", password));
  }

  void importSlots(SlotSet slots) {
    connect(
        client -> {
          String id = String.valueOf(client.call(words(slots)));
          List<?> task = task(client, id);
          while (value(task, "state").equals("copying")) {
            Poll.pause(POLL);
            task = task(client, id);
          }
          if (!value(task, "state").equals("completed")) {
            throw new AdminException(
                Reason.OPERATION_FAILED, "the slots did not move: " + value(task, "last_error"));
          }
        });
  }

  /** RESP errors have no types, so all of them count as temporary. */
  private void connect(Session session) {
    try (RespClient client = RespClient.connect(address, TIMEOUT_MS)) {
      session.run(client);
    } catch (IOException e) {
      throw new AdminException(Reason.UNAVAILABLE, address.toString(), e);
    }
  }

  private static String[] words(SlotSet slots) {
    List<String> words = new ArrayList<>(List.of("CLUSTER", "MIGRATION", "IMPORT"));
    for (SlotSet.Range range : slots.ranges()) {
      words.add(Integer.toString(range.first()));
      words.add(Integer.toString(range.last()));
    }
    return words.toArray(String[]::new);
  }

  private static List<?> task(RespClient client, String id) throws IOException {
    Object reply = client.ask("CLUSTER", "MIGRATION", "STATUS", "ID", id);
    if (reply instanceof List<?> tasks
        && !tasks.isEmpty()
        && tasks.getFirst() instanceof List<?> task) {
      return task;
    }
    throw new IOException("the primary no longer knows the move");
  }

  private static String value(List<?> fields, String name) {
    for (int i = 0; i + 1 < fields.size(); i += 2) {
      if (text(fields.get(i)).equals(name)) {
        return text(fields.get(i + 1));
      }
    }
    return "";
  }

  private static String text(Object field) {
    return field instanceof byte[] bytes
        ? new String(bytes, StandardCharsets.UTF_8)
        : String.valueOf(field);
  }
}
