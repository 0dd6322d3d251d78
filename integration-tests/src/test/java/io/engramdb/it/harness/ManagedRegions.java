package io.engramdb.it.harness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Up to three regions of {@code engram up --regions}. Closing it kills all of their processes. */
@NullMarked
public final class ManagedRegions implements AutoCloseable {
  private static final int MAX_REGIONS = 3;
  private static final int PORT_DISTANCE = 100;

  private final int firstPort = FreePorts.consecutive(MAX_REGIONS * PORT_DISTANCE);
  private final ManagedCluster all;
  private final List<ManagedCluster> regions;

  public ManagedRegions(Path directory) {
    all = new ManagedCluster(directory);
    regions =
        IntStream.rangeClosed(1, MAX_REGIONS)
            .mapToObj(number -> new ManagedCluster(directory.resolve("region-" + number)))
            .toList();
  }

  /** Returns the command that creates regions with these options. */
  public String up(String options) {
    return "up --port " + firstPort + " --election-timeout-ms 600 --heap 256m " + options;
  }

  /** Runs commands on the directory of all regions. */
  public ManagedCluster all() {
    return all;
  }

  /** Regions count from 1. */
  public ManagedCluster region(int number) {
    return regions.get(number - 1);
  }

  /** Returns a region's first client port. */
  public int port(int number) {
    return firstPort + (number - 1) * PORT_DISTANCE;
  }

  /**
   * A comparison may be incomplete while writes are in flight, but must never find a difference.
   */
  public void awaitAgreement(Duration limit) {
    AtomicReference<Command.Result> last = new AtomicReference<>();
    Await.value(
        () -> "the regions agree: " + last,
        limit,
        () -> {
          Command.Result result = all.attempt("region verify");
          last.set(result);
          assertTrue(result.exitCode() != 1, result::toString);
          return Optional.of(result).filter(_ -> result.exitCode() == 0);
        });
  }

  @Override
  public void close() {
    all.close();
    regions.forEach(ManagedCluster::close);
  }
}
