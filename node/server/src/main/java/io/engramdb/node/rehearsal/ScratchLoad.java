package io.engramdb.node.rehearsal;

import io.engramdb.node.replication.RespClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The requests of a rehearsal. Most are single writes, because the code that runs once per record
 * needs the most repetitions. The rest vary connections, pipelines and sizes: the JVM discards
 * compiled code when it meets a branch that was never taken.
 */
final class ScratchLoad {
  static final int CONNECTIONS = 8;

  private static final int KEYS = 3000;

  /** {@code %k} stands for a key's number and {@code %v} for a value. */
  private static final String[] SET = "SET key:%k %v".split(" ", -1);

  private static final List<String[]> OTHERS =
      List.of(
              "GET key:%k",
              "GET absent:%k",
              "SET expiring:%k %v EX 3600",
              "INCR counter:%k",
              "HSET hash:%k field %v",
              "DEL key:%k")
          .stream()
          .map(request -> request.split(" ", -1))
          .toList();

  private final List<RespClient> clients;
  private final SplittableRandom random = new SplittableRandom(1);

  ScratchLoad(List<RespClient> clients) {
    this.clients = clients;
  }

  /** Sends at least one write, and waits for all replies. */
  void step() throws IOException {
    int connections = random.nextInt(8) == 0 ? 1 + random.nextInt(clients.size()) : 1;
    int pipeline = random.nextInt(64) == 0 ? 1 + random.nextInt(16) : 1;
    boolean mixed = connections > 1 || pipeline > 1;
    for (int connection = 0; connection < connections; connection++) {
      for (int i = 0; i < pipeline; i++) {
        boolean other = mixed && connection + i > 0 && random.nextBoolean();
        clients.get(connection).send(fill(other ? OTHERS.get(random.nextInt(OTHERS.size())) : SET));
      }
      clients.get(connection).flush();
    }
    for (int connection = 0; connection < connections; connection++) {
      for (int i = 0; i < pipeline; i++) {
        if (clients.get(connection).receive() instanceof RespClient.ErrorReply error) {
          throw error;
        }
      }
    }
  }

  private byte[][] fill(String[] request) {
    byte[][] words = new byte[request.length][];
    String key = Integer.toString(random.nextInt(KEYS));
    for (int i = 0; i < words.length; i++) {
      words[i] =
          request[i].equals("%v")
              ? new byte[valueBytes()]
              : request[i].replace("%k", key).getBytes(StandardCharsets.US_ASCII);
    }
    return words;
  }

  private int valueBytes() {
    int rarity = random.nextInt(1000);
    return 1 + random.nextInt(rarity == 0 ? 40_000 : rarity < 20 ? 2000 : 128);
  }
}
