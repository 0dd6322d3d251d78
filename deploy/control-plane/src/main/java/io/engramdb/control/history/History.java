package io.engramdb.control.history;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.platform.ClusterHandle;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.worker.Failures;
import io.engramdb.control.worker.Workers;
import io.engramdb.node.orchestration.MemberClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link Sampler} for each running cluster, and stores and expires the samples. */
public final class History implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(History.class);

  /** Shorter than the interval of observations, so that the sampler sees each of them. */
  private static final Duration TICK = Duration.ofSeconds(1);

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration TRIM_INTERVAL = Duration.ofMinutes(1);

  /** The values of one interval, by series. */
  record Sample(Instant time, Map<String, Map<Metric, Double>> series) {}

  private record Key(String name, String id) {}

  private final Resources resources;
  private final ClusterHandles handles;
  private final Clock clock;
  private final HistoryFile file;

  /** By cluster id. The overview reads these, so it works without the file. */
  private final Map<String, Sample> latest = new ConcurrentHashMap<>();

  public History(Path directory, Resources resources, ClusterHandles handles, Clock clock) {
    this.resources = resources;
    this.handles = handles;
    this.clock = clock;
    file = new HistoryFile(directory.resolve("history.db"));
  }

  public void register(ActionDispatcher api) {
    new HistoryActions(resources, handles, file, latest, clock).register(api);
  }

  public void start(Workers workers, InstantSource retentionClock) {
    workers.repeatForEach(
        "history",
        TICK,
        () ->
            resources.clusters().all().stream()
                .filter(Cluster::isRunning)
                .map(cluster -> new Key(cluster.name(), cluster.id()))
                .toList(),
        Recorder::new);
    workers.repeat("history-retention", TRIM_INTERVAL, () -> trim(retentionClock.instant()));
  }

  private void trim(Instant now) throws IOException {
    Set<String> ids =
        resources.clusters().all().stream().map(Cluster::id).collect(Collectors.toSet());
    latest.keySet().retainAll(ids);
    file.trim(ids, now.getEpochSecond());
  }

  @Override
  public void close() {
    file.close();
  }

  /** Takes one sample of a cluster at the start of each step of the finest tier. */
  private final class Recorder implements Workers.Job {
    private final Key key;
    private @Nullable Sampler sampler;
    private long sampledStep;
    private boolean failing;

    Recorder(Key key) {
      this.key = key;
    }

    @Override
    public void run() throws InterruptedException {
      Cluster cluster = resources.clusters().find(key.name()).orElse(null);
      if (cluster == null || !cluster.id().equals(key.id()) || !cluster.isRunning()) {
        return;
      }
      ClusterHandle handle = handles.of(cluster);
      if (sampler == null) {
        sampler = new Sampler(member -> read(handle, member), handle.names()::of, READ_TIMEOUT);
      }
      Topology topology = handle.topology();
      Instant now = clock.instant();
      long step = Tier.FINE.align(now.getEpochSecond());
      if (sampler.note(topology, !cluster.isIdle()) && step != sampledStep) {
        sampledStep = step;
        Sample sample = new Sample(now, sampler.sample(topology, !cluster.isIdle()).series());
        latest.put(key.id(), sample);
        store(step - Tier.FINE.stepSeconds, sample);
      }
    }

    private static Reading read(ClusterHandle handle, Topology.Member member) {
      try (MemberClient client = handle.connect(member, READ_TIMEOUT)) {
        return Reading.take(client);
      }
    }

    /** Does not throw, because the worker would then back off and delay the next samples. */
    private void store(long time, Sample sample) throws InterruptedException {
      try {
        file.add(key.id(), time, sample.series());
        failing = false;
      } catch (IOException e) {
        Failures.rethrowIfStopped();
        if (!failing) {
          LOG.warn("Cannot store the metrics of {}: {}", key.name(), Failures.describe(e));
        }
        failing = true;
      }
    }
  }
}
