package io.engramdb.node.server;

import io.engramdb.node.backup.FinalSnapshot;
import io.engramdb.node.backup.StoreArchive;
import io.engramdb.node.feature.Features;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.FreePorts;
import io.engramdb.testing.Tiers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;

/** A whole data node in this JVM: client port, shard, and a log with one voter on disk. */
final class LoneNode implements AutoCloseable {
  private static final long LIMIT_NS = 30_000_000_000L;

  private final DataMember server;
  final int port;
  final int metricsPort;
  final RespSocket client;

  /** Starts and waits until it leads. */
  LoneNode(Path directory, String... more) throws Exception {
    this(Features.installed(), directory, more);
  }

  LoneNode(Features features, Path directory, String... more) throws Exception {
    Tiers.requireCluster();
    port = FreePorts.one();
    metricsPort = FreePorts.one();
    List<String> words = new ArrayList<>(List.of("--bind", "127.0.0.1", "--port", "" + port));
    words.addAll(List.of("--dir", directory.toString()));
    words.addAll(List.of(more));
    if (words.contains("--snapshot-store") && !words.contains("--snapshot-window")) {
      // The default window would add a daily snapshot to tests that run in that hour.
      words.addAll(List.of("--snapshot-window", ""));
    }
    words.replaceAll(word -> word.equals("METRICS_PORT") ? "" + metricsPort : word);
    server =
        new DataMember(
            ServerArguments.load(features, words, Map.of()),
            new NodeRuntime(1, Runtime.getRuntime().maxMemory(), features),
            MemberExit.PROCESS);
    server.start();
    client = new RespSocket(port);
    await("raft", facts -> facts.get("raft_state").equals("leading"));
  }

  /** Occupies the shard's thread until that is done. */
  void onShard(CountDownLatch done) {
    server
        .shard()
        .scheduler()
        .execute(
            () -> {
              try {
                done.await();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
  }

  DataMember runtime() {
    return server;
  }

  /** What SHUTDOWN SAVE does before the end. */
  FinalSnapshot finalSnapshot() {
    return server.shard().backups().finalSnapshot();
  }

  StoreArchive archive() {
    return server.shard().backups().archive();
  }

  /** The fields of a section of INFO. */
  Map<String, String> info(String section) throws IOException {
    Map<String, String> fields = new HashMap<>();
    String reply = client.ask("INFO " + section);
    for (String line : reply.split("\r?\n")) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        fields.put(line.substring(0, colon), line.substring(colon + 1).replace("|", "").strip());
      }
    }
    return fields;
  }

  long number(String section, String field) throws IOException {
    return Long.parseLong(info(section).get(field));
  }

  /** Asks again and again until what is there is as wanted. */
  Map<String, String> await(String section, Predicate<Map<String, String>> wanted)
      throws IOException {
    long deadline = System.nanoTime() + LIMIT_NS;
    while (true) {
      Map<String, String> fields = info(section);
      if (wanted.test(fields)) {
        return fields;
      }
      if (System.nanoTime() > deadline) {
        throw new AssertionError("INFO " + section + " stays at " + fields);
      }
      Eventually.pause();
    }
  }

  /** Asks the same again and again until the reply is as wanted. */
  void awaitReply(String request, Predicate<String> wanted) throws IOException {
    long deadline = System.nanoTime() + LIMIT_NS;
    String reply = client.ask(request);
    while (!wanted.test(reply)) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError(request + " is still answered with " + reply);
      }
      Eventually.pause();
      reply = client.ask(request);
    }
  }

  @Override
  public void close() throws IOException {
    client.close();
    server.close();
  }
}
