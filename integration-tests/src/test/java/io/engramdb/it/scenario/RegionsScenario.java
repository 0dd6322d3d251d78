package io.engramdb.it.scenario;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.ManagedRegions;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.SlotClient;
import io.engramdb.it.harness.Worker;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code engram up --regions} and {@code engram region}, with real processes. */
@Tag("long")
@NullMarked
class RegionsScenario {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration REPLY_LIMIT = Duration.ofSeconds(5);

  @TempDir Path temp;
  private ManagedRegions regions;

  @BeforeEach
  void reservePorts() {
    regions = new ManagedRegions(temp.resolve("regions"));
  }

  @AfterEach
  void killAll() {
    regions.close();
  }

  @Test
  void incrementsSurviveKillsAndARestartOfEverything() throws IOException {
    ManagedCluster all = regions.all();
    all.run(regions.up("--regions 2"));
    AtomicLongArray acknowledged = new AtomicLongArray(2);
    AtomicLong unanswered = new AtomicLong();
    try (SlotClient first = client(1);
        SlotClient second = client(2);
        Worker load =
            Worker.start(
                "incr",
                2,
                index -> {
                  if ((index == 0 ? first : second).call("INCR", "n") == null) {
                    unanswered.incrementAndGet();
                    Await.pause();
                  } else {
                    acknowledged.incrementAndGet(index);
                  }
                })) {
      for (int number = 1; number <= 2; number++) {
        awaitProgress(acknowledged);
        regions.region(number).kill(regions.region(number).primary(1).orElseThrow());
      }
      awaitProgress(acknowledged);
      load.stop();
    }
    assertEquals(1, all.attempt("status").exitCode());
    awaitAgreement();
    long total = ask(1, "GET n").number();
    long certain = acknowledged.get(0) + acknowledged.get(1);
    assertTrue(total >= certain && total <= certain + unanswered.get(), total + " of " + certain);

    assertEquals(4, all.json("down").path("stopped").size());
    assertEquals(2, all.attempt("status").exitCode());
    all.run("up");
    assertEquals(total + 1, ask(2, "INCR n").number());
    awaitReply(1, "GET n", Long.toString(total + 1));
    awaitAgreement();
    JsonNode status = all.json("region status");
    assertEquals(List.of("region-1", "region-2"), status.findValuesAsText("name"));
    assertEquals(List.of("true", "true"), status.findValuesAsText("tls"));
    assertEquals("ok", all.json("status").path("state").asText());
  }

  @Test
  void writesDuringAPartitionHaveTheDocumentedOutcomes() {
    ManagedCluster all = regions.all();
    all.run(regions.up("--regions 2 --single-node"));
    askAll(1, "SET n 10", "SET reset 10", "HSET h f 1", "SADD s x", "RPUSH q x y", "ZADD z 1 x");
    awaitAgreement();

    regions.region(2).run("down");
    askAll(1, "SET lock a NX", "INCRBY n 7", "SET reset 0", "HINCRBY h f 2", "SADD s y", "LPOP q");
    askAll(1, "ZINCRBY z 1 x");
    Await.until("a link is down", LIMIT, () -> all.attempt("region status").exitCode() == 1);
    assertEquals(2, all.attempt("region verify").exitCode());
    regions.region(1).servers().forEach(ProcessHandle::destroyForcibly);
    regions.region(2).run("up");
    ask(2, "SET lock b NX").orFail();
    assertEquals("x", ask(2, "LPOP q").text());
    askAll(2, "INCRBY n 3", "INCR reset", "HSET h g 5", "DEL s", "ZINCRBY z 2 x");

    all.run("up");
    awaitAgreement();
    for (int number = 1; number <= 2; number++) {
      assertEquals("a", ask(number, "GET lock").text());
      assertEquals(20, ask(number, "GET n").number());
      assertEquals(1, ask(number, "GET reset").number());
      assertEquals(List.of("3", "5"), ask(number, "HMGET h f g").texts());
      assertEquals(0, ask(number, "EXISTS s").number());
      assertEquals(List.of("y"), ask(number, "LRANGE q 0 -1").texts());
      assertEquals("4", ask(number, "ZSCORE z x").text());
    }
  }

  @Test
  void anInterruptedUpResumesAndRegionsComeAndGo() throws IOException {
    ManagedCluster all = regions.all();
    Process up = all.spawn(regions.up("--regions 2 --single-node"));
    try (BufferedReader lines = up.inputReader()) {
      assertTrue(lines.lines().anyMatch(line -> line.startsWith("region-2: ")));
      up.destroyForcibly().onExit().join();
    }
    assertTrue(all.attempt("status").out().contains("region-2 has not joined yet"));
    all.run("up");
    ask(2, "SET early 1");
    all.run("up --regions 3");
    assertEquals("1", ask(3, "GET early").text());
    ask(3, "SET last 3");
    awaitReply(1, "GET last", "3");

    regions.region(3).run("down");
    Files.move(temp.resolve("regions/region-3"), temp.resolve("destroyed"));
    Command.Result refused = all.attempt("up --regions 3");
    assertTrue(refused.err().contains("region remove region-3 --dead"), refused::toString);
    assertEquals(1, all.attempt("region remove region-3").exitCode());
    all.run("region remove region-3 --dead");
    assertEquals("3", ask(2, "GET last").text());
    awaitAgreement();

    all.run("region remove region-2");
    assertEquals(2, all.attempt("region status").exitCode());
    all.run("up");
    ask(2, "SET alone 2").orFail();
    assertFalse(Files.exists(temp.resolve("regions/region-3")));
  }

  @Test
  void aClusterWithDataAndARemoteOneBecomeRegions() throws IOException {
    try (ManagedCluster eu = new ManagedCluster(temp.resolve("eu"));
        ManagedCluster us = new ManagedCluster(temp.resolve("us"))) {
      eu.up("--single-node --heap 256m --tls");
      us.up("--single-node --shards 2 --heap 256m --tls");
      ask(eu.endpoint(), "SET old 1");
      String remote =
          String.format(
              Locale.ROOT,
              " --cluster us=127.0.0.1:%d --user ops --cacert us=%s --password-file %s",
              us.port(),
              temp.resolve("us/tls/ca.crt"),
              Files.writeString(temp.resolve("password"), "sesame\n"));
      eu.engram("region add --dir eu=" + temp.resolve("eu") + remote).orFail();
      assertEquals("1", ask(us.endpoint(), "GET old").text());
      ask(us.endpoint(), "INCR old");
      Await.until("eu has the write", LIMIT, () -> ask(eu.endpoint(), "GET old").number() == 2);
      eu.run("region verify" + remote);
      assertEquals(List.of("eu", "us"), us.json("region status").findValuesAsText("name"));
    }
  }

  @Test
  void aSeededEncryptedGroupIsSupervisedAndItsBackupsAreNoMembers() throws IOException {
    Path rdb = temp.resolve("seed.rdb");
    String store = "file:" + temp.resolve("store");
    String key = " --data-key-file " + Files.writeString(temp.resolve("key"), "ab".repeat(32));
    ManagedCluster all = regions.all();
    all.run(regions.up("--regions 2 --single-node --snapshot-store " + store + key));
    ask(2, "RPUSH list a");
    ask(2, "XADD events 1-1 f v");
    awaitAgreement();
    regions.region(2).run("down");
    // Without the other region, these keys keep their journals.
    askAll(1, "RPUSH list b", "SETRANGE large 3000000 x", "APPEND large y");
    ManagedCluster first = regions.region(1);
    String folder = store + "/region-1";
    first.run("snapshot create " + folder);
    askAll(1, "RPUSH list c", "XADD events 9-1 f v");
    all.run("up");
    ask(2, "SET n 5");
    awaitAgreement();

    assertEquals(3, first.run("history list --json").lines().count());
    assertEquals("abc", first.run("get list --at newest").replaceAll("[\"\n]", ""));
    first.engram("snapshot export " + folder + " newest file:" + rdb + key).orFail();
    assertFalse(new String(Files.readAllBytes(rdb), ISO_8859_1).contains("engram-"));
    all.run("down");

    try (ManagedCluster restored = new ManagedCluster(temp.resolve("restored"))) {
      restored.up("--single-node --heap 256m --restore " + folder + " --to-time newest" + key);
      assertEquals(List.of("a", "b", "c"), ask(restored.endpoint(), "LRANGE list 0 -1").texts());
      assertEquals(2, restored.attempt("region status").exitCode());
      ask(restored.endpoint(), "FLUSHALL SYNC").orFail();
    }
    for (String seed : List.of("--tls --from-rdb " + rdb, "--restore " + folder + key)) {
      checkSupervisedGroup(seed);
    }
  }

  /** The second region copies the seed, and is started again after a crash. */
  private void checkSupervisedGroup(String seed) throws IOException {
    Path directory = Files.createTempDirectory(temp, "group").resolve("regions");
    try (ManagedRegions seeded = new ManagedRegions(directory)) {
      Process up = seeded.all().spawn(seeded.up("--regions 2 --single-node --supervise " + seed));
      List<String> lines = new ArrayList<>();
      assertTrue(
          up.inputReader().lines().peek(lines::add).anyMatch(line -> line.contains("supervising")),
          lines::toString);
      ManagedCluster second = seeded.region(2);
      ProcessHandle crashed = second.servers().getFirst();
      crashed.destroyForcibly();
      Await.until(
          "it runs again",
          LIMIT,
          () -> second.servers().stream().anyMatch(each -> each.pid() != crashed.pid()));
      Endpoint endpoint =
          seed.contains("--tls")
              ? new Endpoint(
                  "127.0.0.1",
                  seeded.port(2),
                  Endpoint.trusting(directory.resolve("region-2/tls/ca.crt")),
                  null,
                  null)
              : Endpoint.plain(seeded.port(2));
      assertEquals(List.of("a", "b"), ask(endpoint, "LRANGE list 0 -1").texts());
      assertEquals(3_000_002, ask(endpoint, "STRLEN large").number());
      Await.until("they agree", LIMIT, () -> seeded.all().attempt("region verify").exitCode() == 0);
    }
  }

  @Test
  void aScaleInKeepsTheLogThatAnAbsentRegionNeeds() {
    regions.all().run(regions.up("--regions 2 --single-node --shards 2"));
    regions.region(2).run("down");
    askAll(1, "INCR a", "INCR b");
    ManagedCluster first = regions.region(1);
    Command.Result refused = first.attempt("scale --shards 1");
    assertTrue(
        refused.exitCode() == 1 && refused.err().contains("away: region-2"), refused::toString);
    assertTrue(first.attempt("doctor").out().contains("the link from region-2 is down"));

    regions.region(2).run("up");
    awaitReply(2, "GET a", "1");
    awaitReply(2, "GET b", "1");
    Await.until("the link is up", LIMIT, () -> first.attempt("region status").exitCode() == 0);
    first.run("scale --shards 1");
    assertEquals(1, first.servers().size());
  }

  private SlotClient client(int number) {
    return client(Endpoint.plain(regions.port(number)));
  }

  private static SlotClient client(Endpoint first) {
    return new SlotClient(
        first, List.of(first.port(), first.port() + 1, first.port() + 2), REPLY_LIMIT);
  }

  private Reply ask(int number, String command) {
    return ask(Endpoint.plain(regions.port(number)), command);
  }

  /** Finds the key's primary with a read, so that a write is sent only once. */
  private static Reply ask(Endpoint first, String command) {
    String[] words = command.split(" ", -1);
    try (SlotClient client = client(first)) {
      Await.until("a primary answers", LIMIT, () -> client.call("EXISTS", words[1]) != null);
      return Optional.ofNullable(client.call(words))
          .orElseThrow(() -> new AssertionError(command + " failed"));
    }
  }

  private void askAll(int number, String... commands) {
    List.of(commands).forEach(command -> ask(number, command));
  }

  private void awaitReply(int number, String command, String expected) {
    Await.until(
        command + " in region " + number,
        LIMIT,
        () -> {
          Reply reply = ask(number, command);
          return !reply.isNil() && reply.text().equals(expected);
        });
  }

  private static void awaitProgress(AtomicLongArray acknowledged) {
    for (int i = 0; i < acknowledged.length(); i++) {
      int index = i;
      long goal = acknowledged.get(index) + 30;
      Await.until("writes in region " + (index + 1), LIMIT, () -> acknowledged.get(index) >= goal);
    }
  }

  private void awaitAgreement() {
    regions.awaitAgreement(LIMIT);
  }
}
