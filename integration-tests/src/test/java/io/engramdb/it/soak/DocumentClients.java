package io.engramdb.it.soak;

import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Increments a number in JSON documents and searches them, through every endpoint. A search must
 * find every document once, with at least the number that was acknowledged or found before it
 * began. One document is in the slot that moves, and the others spread over both shards.
 */
final class DocumentClients implements SideLoad {
  private static final String INDEX = "documents";
  private static final String PREFIX = "document:";
  private static final List<String> KEYS =
      List.of(PREFIX + Load.TAG, PREFIX + "a", PREFIX + "b", PREFIX + "c", PREFIX + "d");
  private static final Duration REPLY_LIMIT = Duration.ofSeconds(3);
  private static final Duration PACE = Duration.ofMillis(100);

  private final Testbed testbed;
  private final AtomicLongArray sent = new AtomicLongArray(KEYS.size());
  private final AtomicLongArray acknowledged = new AtomicLongArray(KEYS.size());
  private final AtomicLongArray observed = new AtomicLongArray(KEYS.size());
  private final AtomicLong searches = new AtomicLong();
  private volatile boolean running;
  private Worker worker;

  DocumentClients(Testbed testbed) {
    this.testbed = testbed;
  }

  @Override
  public void begin(int round) {
    if (worker == null) {
      create();
    }
    List<Host> hosts = testbed.hosts();
    running = true;
    worker = Worker.start("documents", hosts.size(), index -> useOneConnection(hosts.get(index)));
  }

  private void create() {
    KEYS.forEach(key -> onEndpoint("JSON.SET", key, "$", "{\"n\":0,\"text\":\"soaked\"}"));
    String definition = " ON JSON PREFIX 1 " + PREFIX + " SCHEMA $.n AS n NUMERIC $.text AS t TEXT";
    onEndpoint(("FT.CREATE " + INDEX + definition).split(" "));
  }

  private void useOneConnection(Host host) {
    try (RespClient client = host.connect(Host.ENDPOINT_PORT, REPLY_LIMIT)) {
      while (running) {
        increment(client, ThreadLocalRandom.current().nextInt(KEYS.size()));
        search(client);
        testbed.pause(PACE);
      }
    } catch (IOException _) {
      // The last increment may have taken effect, which the bounds allow.
      testbed.pause(PACE);
    }
  }

  private void increment(RespClient client, int document) throws IOException {
    long before = observed.get(document);
    sent.incrementAndGet(document);
    Reply reply = client.call("JSON.NUMINCRBY", KEYS.get(document), ".n", "1");
    if (isAnswer(reply)) {
      acknowledged.incrementAndGet(document);
      observe("an increment", document, Long.parseLong(reply.text()), before + 1);
    }
  }

  private boolean search(RespClient client) throws IOException {
    long[] least = new long[KEYS.size()];
    for (int i = 0; i < least.length; i++) {
      least[i] = Math.max(acknowledged.get(i), observed.get(i));
    }
    // The filter proves that the index, and not only the document, has the newest number.
    int probed = ThreadLocalRandom.current().nextInt(KEYS.size());
    String recent = "@n:[" + least[probed] + " +inf]";
    Reply filtered = client.call("FT.SEARCH", INDEX, recent, "NOCONTENT");
    Reply all = client.call("FT.SEARCH", INDEX, "soaked", "RETURN", "1", "n");
    if (!isAnswer(filtered) || !isAnswer(all)) {
      return false;
    }
    if (!filtered.texts().contains(KEYS.get(probed))) {
      throw new AssertionError(recent + " misses " + KEYS.get(probed) + ": " + filtered);
    }
    List<Reply> items = all.items();
    if (items.size() != 1 + 2 * KEYS.size()) {
      throw new AssertionError("a search does not find every document once: " + all);
    }
    for (int at = 1; at < items.size(); at += 2) {
      int document = KEYS.indexOf(items.get(at).text());
      observe(
          "a search", document, Long.parseLong(items.get(at + 1).texts().get(1)), least[document]);
    }
    searches.incrementAndGet();
    return true;
  }

  private static boolean isAnswer(Reply reply) {
    if (reply.isError() && !reply.text().matches("(CLUSTERDOWN|TRYAGAIN|LOADING|Timeout).*")) {
      throw new AssertionError("a document client got " + reply);
    }
    return !reply.isError();
  }

  private void observe(String source, int document, long value, long least) {
    long most = sent.get(document);
    if (value < least || value > most) {
      throw new AssertionError(
          String.format(
              Locale.ROOT,
              "%s shows %d in %s, not %d to %d",
              source,
              value,
              KEYS.get(document),
              least,
              most));
    }
    observed.accumulateAndGet(document, value, Math::max);
  }

  private void onEndpoint(String... command) {
    testbed.until(
        "an endpoint executes " + command[0],
        () -> {
          try (RespClient client = anyEndpoint()) {
            Reply reply = client.call(command);
            return reply.isOk() || reply.text().contains("already exists");
          }
        });
  }

  private RespClient anyEndpoint() throws IOException {
    return testbed.members().getFirst().connect(Host.ENDPOINT_PORT, REPLY_LIMIT);
  }

  @Override
  public void check() {
    running = false;
    worker.stop();
    testbed.until(
        "a search is answered",
        () -> {
          try (RespClient client = anyEndpoint()) {
            return search(client);
          }
        });
  }

  @Override
  public void print() {
    System.out.printf(
        Locale.ROOT, "JSON increments: %s; searches: %d%n", acknowledged, searches.get());
  }
}
