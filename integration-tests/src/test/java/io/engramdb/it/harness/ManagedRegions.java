package io.engramdb.it.harness;

import io.engramdb.testing.FreePorts;
import java.nio.file.Path;
import java.util.List;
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

  @Override
  public void close() {
    all.close();
    regions.forEach(ManagedCluster::close);
  }
}
