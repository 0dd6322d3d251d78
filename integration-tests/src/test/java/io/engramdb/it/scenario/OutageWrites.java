package io.engramdb.it.scenario;

import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/** One region's seeded writes of all types. Without eviction, only a few megabytes stay alive. */
@NullMarked
final class OutageWrites {
  private static final int BATCH = 64;
  private static final int SHARED_KEYS = 60;

  /** K is the key, and V a value. */
  private static final List<String> CREATIONS =
      List.of(
          "SET K V",
          "APPEND K V",
          "HSET K f V",
          "SADD K V",
          "ZADD K 1 V",
          "RPUSH K V",
          "XADD K * f V",
          "JSON.SET K $ \"V\"");

  /** On keys that all regions write, and that stay small. N is a number. */
  private static final List<String> CONFLICTS =
      List.of(
          "SET string:K V",
          "SET brief:K V PX 300",
          "PERSIST brief:K",
          "INCR counter:K",
          "HINCRBY hash:K N 1",
          "HSETEX fields:K PX 400 FIELDS 1 N V",
          "SADD set:K N",
          "SREM set:K N",
          "ZINCRBY zset:K 1 N",
          "LPUSH list:K N;LTRIM list:K 0 9",
          "XADD stream:K MAXLEN 10 * f N",
          "JSON.SET json:K $ {} NX;JSON.SET json:K $.aN N",
          "PFADD sketch:K N",
          "BF.ADD filter:K N",
          "DEL hash:K");

  private final Random random;
  private final String name;

  /** Follows the creation of a key that only eviction is to remove. */
  private final String lastingTtl;

  private long number;
  private long refused;

  private OutageWrites(long seed, String name, String lastingTtl) {
    random = new Random(seed);
    this.name = name;
    this.lastingTtl = lastingTtl;
  }

  static OutageWrites of(long seed, String name, String policy) {
    if (policy.startsWith("allkeys")) {
      return new OutageWrites(seed, name, "");
    }
    return new OutageWrites(
        seed, name, policy.startsWith("volatile") ? ";EXPIRE K 86400" : ";UNLINK K");
  }

  /** The writes that got {@code -OOM}. Any other error fails. */
  long refused() {
    return refused;
  }

  /** Returns once the region has accepted that many bytes, or refused many writes. */
  void write(RespClient client, long bytes) throws IOException {
    for (long left = bytes; left > 0 && refused < 100_000; ) {
      List<String> requests = new ArrayList<>();
      while (requests.size() < BATCH) {
        requests.addAll(List.of(next().split(";", -1)));
      }
      for (String request : requests) {
        client.send(request.split(" ", -1));
      }
      client.flush();
      for (String request : requests) {
        Reply reply = client.receive();
        if (!reply.isError()) {
          left -= request.length();
        } else if (reply.toString().contains("OOM")) {
          refused++;
        } else if (!request.startsWith("JSON.SET json:")) {
          // That document may have been evicted since its creation.
          throw new AssertionError(reply + " for " + request.substring(0, 12));
        }
      }
    }
  }

  private String next() {
    int dice = random.nextInt(10);
    if (dice < 2) {
      return fill(any(CONFLICTS), "" + random.nextInt(SHARED_KEYS));
    }
    String end = dice < 6 ? lastingTtl : ";PEXPIRE K " + random.nextInt(20, 300);
    return fill(any(CREATIONS) + end, name + ":" + number++);
  }

  private String any(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String fill(String template, String key) {
    String value = ("v" + random.nextInt(1000)).repeat(random.nextInt(1, 4000));
    return template
        .replaceAll("(?<=[ :])K\\b", key)
        .replaceAll("(?<=[ a])N\\b", "" + random.nextInt(20))
        .replaceAll("(?<=[ \"])V\\b", "\0")
        .replace("\0", value);
  }
}
