package io.engramdb.it.soak;

import io.engramdb.it.changes.MixedWrites;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** One round's clients in all regions. Every host has one for each of two slots. */
@NullMarked
final class RegionLoad {
  /** The slot that moves between the shards, and one that stays. */
  private static final List<String> TAGS = List.of(Load.TAG, "{stay}");

  private static final Duration PACE = Duration.ofMillis(40);

  private enum Job {
    INCREMENT,
    PUSH,
    TAKE,
    CREATE,
    DELETE,
    PROBE,
    /** Writes of every type, which only {@code region verify} checks. */
    MIXED
  }

  /** Pushes outnumber pops, so that a queue is short at first and then grows. */
  private static final List<Job> MIX =
      List.of(
          Job.INCREMENT,
          Job.INCREMENT,
          Job.PUSH,
          Job.PUSH,
          Job.TAKE,
          Job.CREATE,
          Job.DELETE,
          Job.PROBE,
          Job.MIXED,
          Job.MIXED);

  private record Client(
      PinnedClient connection,
      RegionKeys keys,
      MixedWrites mixed,
      Random random,
      AtomicLong increments) {}

  private record Goal(int region, RegionKeys slot, long increments) {}

  private final Testbed testbed;
  private final List<RegionKeys> keys = new ArrayList<>();
  private final List<Client> clients = new ArrayList<>();
  private final Worker worker;

  RegionLoad(Testbed testbed, int round) {
    this.testbed = testbed;
    Random seeds = new Random(round);
    for (String tag : TAGS) {
      keys.add(new RegionKeys(tag, round));
      MixedWrites mixed = new MixedWrites(List.of(tag), true);
      for (Host host : testbed.allHosts()) {
        PinnedClient connection = new PinnedClient(testbed, host, Route.DIRECT);
        Random random = new Random(seeds.nextLong());
        clients.add(new Client(connection, keys.getLast(), mixed, random, new AtomicLong()));
      }
    }
    worker = Worker.start("regions", clients.size(), index -> step(clients.get(index)));
  }

  private void step(Client client) {
    PinnedClient connection = client.connection();
    Random random = client.random();
    switch (MIX.get(random.nextInt(MIX.size()))) {
      case INCREMENT -> client.increments().addAndGet(client.keys().increment(connection) ? 1 : 0);
      case PUSH -> client.keys().push(connection);
      case TAKE -> client.keys().take(connection);
      case CREATE -> client.keys().create(connection, random);
      case DELETE -> client.keys().delete(connection);
      case PROBE -> client.keys().probeDeleted(connection, random);
      case MIXED -> connection.call(client.mixed().next(random));
    }
    Await.pause(PACE.toNanos());
  }

  /** Waits until these regions acknowledge a write in each slot that begins from now on. */
  void awaitWrites(List<Integer> regions) {
    List<Goal> goals = new ArrayList<>();
    for (int region : regions) {
      // The first may have been answered already.
      keys.forEach(slot -> goals.add(new Goal(region, slot, increments(region, slot) + 2)));
    }
    for (Goal goal : goals) {
      testbed.until(
          "writes resume in " + Regions.NAMES.get(goal.region()),
          () -> {
            worker.checkHealthy();
            return increments(goal.region(), goal.slot()) >= goal.increments();
          });
    }
  }

  void awaitWritesEverywhere() {
    awaitWrites(IntStream.range(0, Regions.NAMES.size()).boxed().toList());
  }

  private long increments(int region, RegionKeys slot) {
    return clients.stream()
        .filter(each -> each.keys().equals(slot) && each.connection().host().region() == region)
        .mapToLong(each -> each.increments().get())
        .sum();
  }

  /** Stops the clients, and returns what they have written. */
  List<RegionKeys> finish() {
    worker.stop();
    clients.forEach(client -> client.connection().close());
    return keys;
  }
}
