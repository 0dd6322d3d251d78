package io.engramdb.node.cli;

import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * What clients usually ask for, from several connections at once, alone and in pipelines.
 *
 * <p>The JVM keeps what it learns from it (which methods are hot, which branches are taken, which
 * types come) for the next starts. Code that has been rehearsed is compiled once and early; code
 * that has not is compiled again when the first client uses it, at that client's expense.
 */
final class RehearsalLoad {

  /** As many connections as threads. */
  private static final int CLIENTS = 12;

  /** Requests sent ahead of their replies. */
  private static final int[] PIPELINES = {1, 16, 1, 50};

  /** Keys of each command; also the length of what collections grow to. */
  private static final int KEYS = 200;

  /** One request per line: {@code %k} is a key number, {@code %v} a value of 64 bytes. */
  private static final String[] COMMON_REQUESTS = {
    "SET key:%k %v",
    "GET key:%k",
    "SET key:%k %v EX 3600",
    "GET absent:%k",
    "INCR counter:%k",
    "INCRBY counter:%k 10",
    "MSET {m}%k %v {m}a %v {m}b %v {m}c %v",
    "MGET {m}%k {m}a {m}b {m}absent",
    "SETNX lock:%k owner",
    "EXPIRE key:%k 3600",
    "TTL key:%k",
    "EXISTS key:%k",
    "APPEND text:%k x",
    "HSET hash:%k field:%k %v name value",
    "HGET hash:%k name",
    "HMGET hash:%k name field:%k",
    "HGETALL hash:%k",
    "HINCRBY hash:%k count 1",
    "HDEL hash:%k field:%k",
    "LPUSH list:%k %v",
    "RPUSH list:%k %v",
    "LRANGE list:%k 0 9",
    "LLEN list:%k",
    "RPOP list:%k",
    "LPOP list:%k",
    "SADD set:%k member:%k",
    "SADD set:a member:%k",
    "SISMEMBER set:a member:%k",
    "SREM set:a member:%k",
    "SPOP set:%k",
    "ZADD board:a %k member:%k",
    "ZADD board:%k 1.5 member",
    "ZINCRBY board:a 1 member:%k",
    "ZRANGE board:a 0 9 WITHSCORES",
    "ZSCORE board:a member:%k",
    "ZREM board:a member:%k",
    "XADD stream:%k MAXLEN ~ 100 * field %v",
    "XRANGE stream:%k - + COUNT 5",
    "DEL key:%k",
    "EVAL return{redis.call('INCR',KEYS[1]),ARGV[1]} 1 scripted:%k %v",
    "PUBLISH channel message",
    "PING",
  };

  private final ServerAddress primary;
  private final List<String> requests;
  private final int connections;
  private final byte[] value = "v".repeat(64).getBytes(StandardCharsets.US_ASCII);

  RehearsalLoad(ServerAddress primary) {
    this(primary, List.of(COMMON_REQUESTS), CLIENTS);
  }

  RehearsalLoad(ServerAddress primary, List<String> requests, int connections) {
    this.primary = primary;
    this.requests = requests;
    this.connections = connections;
  }

  /** Returns when each client has sent its requests for so long, or throws what one has met. */
  void run(TrainingClock clock) throws IOException, InterruptedException {
    try (ExecutorService threads = Executors.newFixedThreadPool(connections)) {
      List<Callable<Void>> clients = new ArrayList<>();
      for (int i = 0; i < connections; i++) {
        int client = i;
        clients.add(() -> work(client, clock));
      }
      for (Future<Void> done : threads.invokeAll(clients)) {
        done.get();
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RespClient.ErrorReply refused) {
        throw refused;
      }
      throw new IOException("a client of the rehearsal: " + e.getCause(), e);
    }
  }

  private Void work(int client, TrainingClock clock) throws IOException {
    try (RespClient connection = RespClient.connect(primary, TrainingSteps.NO_TIMEOUT)) {
      int round = client;
      while (clock.isRunning()) {
        // Like an application: one kind of request for a while, then another one, then all mixed.
        int pipeline = PIPELINES[round % PIPELINES.length];
        for (String request : requests) {
          send(connection, request, round, pipeline);
        }
        round++;
      }
    }
    return null;
  }

  private void send(RespClient connection, String request, int round, int pipeline)
      throws IOException {
    String[] words = request.split(" ");
    for (int i = 0; i < pipeline; i++) {
      byte[][] bytes = new byte[words.length][];
      String key = Integer.toString((round * 7 + i) % KEYS);
      for (int word = 0; word < words.length; word++) {
        bytes[word] =
            words[word].equals("%v")
                ? value
                : words[word].replace("%k", key).getBytes(StandardCharsets.US_ASCII);
      }
      connection.send(bytes);
    }
    connection.flush();
    for (int i = 0; i < pipeline; i++) {
      if (connection.receive() instanceof RespClient.ErrorReply error) {
        throw error;
      }
    }
  }
}
