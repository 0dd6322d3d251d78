package io.engramdb.control.history;

import io.engramdb.control.platform.Outage;
import io.engramdb.control.platform.Topology;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Follows one cluster: notes outages as they are observed, and reads all nodes each interval. */
final class Sampler {
  private final Function<Topology.Member, Reading> reader;
  private final UnaryOperator<String> names;
  private final Duration timeout;

  /** The members and shards that should serve. One that an operation adds should not at first. */
  private final Set<String> expected = new HashSet<>();

  private final Set<String> down = new HashSet<>();
  private final Map<String, Long> processes = new HashMap<>();
  private Map<String, Reading> previous = Map.of();

  Sampler(
      Function<Topology.Member, Reading> reader, UnaryOperator<String> names, Duration timeout) {
    this.reader = reader;
    this.names = names;
    this.timeout = timeout;
  }

  /** Returns false if the observation says nothing about the nodes. */
  boolean note(Topology topology, boolean operationRuns) {
    Outage outage = topology.outage();
    if (topology.shards().isEmpty() || (outage != null && outage.hidesState())) {
      return false;
    }
    Set<String> present = new HashSet<>();
    for (Topology.Shard shard : topology.shards()) {
      present.add(shard.name());
      note(shard.name(), shard.primary().isPresent(), operationRuns);
      for (Topology.Member member : shard.members()) {
        present.add(member.name());
        note(member.name(), member.online() && !hasRestarted(member), operationRuns);
      }
    }
    expected.retainAll(present);
    processes.keySet().retainAll(present);
    return true;
  }

  private void note(String name, boolean up, boolean operationRuns) {
    if (up || !operationRuns) {
      expected.add(name);
    }
    if (!up && expected.contains(name)) {
      down.add(name);
    }
  }

  private boolean hasRestarted(Topology.Member member) {
    Long process = member.processId();
    return process != null
        && !process.equals(
            Objects.requireNonNullElse(processes.put(member.name(), process), process));
  }

  /** Ends the interval. */
  Interval sample(Topology topology, boolean operationRuns) throws InterruptedException {
    Map<String, Reading> readings = readAll(topology);
    List<Topology.Shard> shards = operationRuns ? topology.shardsWithData() : topology.shards();
    Interval interval =
        new Interval(
            shards.stream()
                .map(
                    shard ->
                        new Interval.Shard(
                            shard.name(),
                            down.contains(shard.name()),
                            shard.members().stream().map(each -> node(each, readings)).toList()))
                .toList());
    previous = readings;
    down.clear();
    return interval;
  }

  private Interval.Node node(Topology.Member member, Map<String, Reading> readings) {
    String name = member.name();
    Reading reading = readings.get(name);
    // One slow reply is no outage.
    boolean silent =
        reading == null
            && !previous.containsKey(name)
            && hasClientPort(member)
            && expected.contains(name);
    return new Interval.Node(
        names.apply(name),
        name,
        member.isDataNode(),
        silent || down.contains(name),
        reading,
        reading == null
            ? null
            : Optional.ofNullable(previous.get(name)).flatMap(reading::since).orElse(null));
  }

  private static boolean hasClientPort(Topology.Member member) {
    return member.role() != Topology.MemberRole.LOG_VOTER;
  }

  /** Reads all nodes at once, and leaves out those that fail or exceed the timeout. */
  private Map<String, Reading> readAll(Topology topology) throws InterruptedException {
    List<Topology.Member> members =
        topology.members().stream().filter(Sampler::hasClientPort).toList();
    List<Callable<Reading>> tasks =
        members.stream().<Callable<Reading>>map(member -> () -> reader.apply(member)).toList();
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      List<Future<Reading>> answers =
          threads.invokeAll(tasks, timeout.toMillis(), TimeUnit.MILLISECONDS);
      Map<String, Reading> readings = new HashMap<>();
      for (int i = 0; i < members.size(); i++) {
        if (answers.get(i).state() == Future.State.SUCCESS) {
          readings.put(members.get(i).name(), answers.get(i).resultNow());
        }
      }
      return readings;
    } finally {
      // Unlike close, this does not wait for a name lookup, which cannot be interrupted.
      threads.shutdownNow();
    }
  }
}
