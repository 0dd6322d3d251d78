package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** Sends pipelines over a {@link RespSocket} and checks their replies. */
final class Pipelines {
  private static final int INCREMENTS_PER_BATCH = 50;

  private Pipelines() {}

  /** Sends commands, separated by "; ", as one pipeline and returns their replies. */
  static String pipeline(RespSocket client, String commands) throws IOException {
    client.send(commands.replace("; ", "\r\n") + "\r\n");
    StringBuilder replies = new StringBuilder();
    for (int left = commands.split("; ", -1).length; left > 0; left--) {
      replies.append(client.reply());
    }
    return replies.toString();
  }

  static void check(RespSocket client, String commands, String replies) throws IOException {
    assertEquals(replies, pipeline(client, commands), commands);
  }

  static void checkContains(RespSocket client, String commands, String part) throws IOException {
    String replies = pipeline(client, commands);
    assertTrue(replies.contains(part), commands + ": " + replies);
  }

  static String id(RespSocket client) throws IOException {
    return client.ask("CLIENT ID").replaceAll("\\D", "");
  }

  /** Runs commands, separated by "; ", as a transaction and returns the reply of EXEC. */
  static String exec(RespSocket client, String commands) throws IOException {
    sendExec(client, commands);
    return execReply(client);
  }

  static void sendExec(RespSocket client, String commands) throws IOException {
    client.send("MULTI\r\n" + commands.replace("; ", "\r\n") + "\r\nEXEC\r\n");
  }

  /** Skips the replies to MULTI and to the commands that were queued. */
  static String execReply(RespSocket client) throws IOException {
    String reply = client.reply();
    while (reply.equals("+OK|") || reply.equals("+QUEUED|")) {
      reply = client.reply();
    }
    return reply;
  }

  static String set(String key, String value) {
    return request("SET", key, value);
  }

  static String request(String... words) {
    StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return request.toString();
  }

  /**
   * Keeps pipelines in flight while the action runs, and returns how often the key was incremented.
   * The action starts after the first pipeline's replies, so the key's first owner has served it.
   */
  static int countDuring(RespSocket client, String key, Callable<?> action) throws Exception {
    String batch =
        ("INCR " + key + "\r\nMULTI\r\nINCRBY " + key + " 0\r\nEXEC\r\nGET " + key + "\r\n")
            .repeat(INCREMENTS_PER_BATCH);
    FutureTask<?> task = new FutureTask<>(action);
    client.send(batch + batch);
    int count = checkIncrements(client, 0);
    Thread.ofPlatform().start(task);
    for (boolean more = true; more; ) {
      more = !task.isDone();
      client.send(more ? batch : "");
      count = checkIncrements(client, count);
    }
    task.get();
    return count;
  }

  /** Checks the replies to one batch of {@link #countDuring}, and returns the new count. */
  private static int checkIncrements(RespSocket client, int before) throws IOException {
    for (int i = 1; i <= INCREMENTS_PER_BATCH; i++) {
      String n = Integer.toString(before + i);
      assertEquals(
          ":" + n + "|+OK|+QUEUED|*1|:" + n + "|$" + n.length() + "|" + n + "|",
          client.reply() + client.reply() + client.reply() + client.reply() + client.reply());
    }
    return before + INCREMENTS_PER_BATCH;
  }

  /** Keeps pipelines of reads in flight while the action runs. Every value names its key. */
  static void readDuring(RespSocket client, List<String> keys, Callable<?> action)
      throws Exception {
    StringBuilder batch = new StringBuilder();
    StringBuilder expected = new StringBuilder();
    for (String key : keys) {
      check(client, "SET " + key + " " + key, "+OK|");
      batch.append("GET ").append(key).append("\r\n");
      expected.append('$').append(key.length()).append('|').append(key).append('|');
    }
    FutureTask<?> task = new FutureTask<>(action);
    client.send(batch.toString());
    Thread.ofPlatform().start(task);
    for (boolean more = true; more; ) {
      more = !task.isDone();
      client.send(more ? batch.toString() : "");
      StringBuilder replies = new StringBuilder();
      for (int i = 0; i < keys.size(); i++) {
        replies.append(client.reply());
      }
      assertEquals(expected.toString(), replies.toString());
    }
    task.get();
  }
}
