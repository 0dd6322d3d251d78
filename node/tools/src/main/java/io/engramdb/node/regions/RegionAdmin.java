package io.engramdb.node.regions;

import io.engramdb.node.region.conflict.ConflictLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Changes and inspects a group of regions. Every method blocks, and continues an interrupted change
 * when it is called again. The message of an {@link IOException} is meant for the operator.
 */
public final class RegionAdmin {
  /** The highest count for {@link #conflicts}. */
  public static final int MAX_CONFLICTS = ConflictLog.MAX_LISTED;

  private final Duration limit;
  private final Consumer<String> progress;
  private final boolean allowsPlainLinks;

  /**
   * Requires TLS for links.
   *
   * @param limit how long a step may wait without progress
   * @param progress receives a line for each step
   */
  public RegionAdmin(Duration limit, Consumer<String> progress) {
    this(limit, progress, false);
  }

  private RegionAdmin(Duration limit, Consumer<String> progress, boolean allowsPlainLinks) {
    this.limit = limit;
    this.progress = progress;
    this.allowsPlainLinks = allowsPlainLinks;
  }

  public RegionAdmin allowingPlainLinks() {
    return new RegionAdmin(limit, progress, true);
  }

  /**
   * Makes all these clusters members of one group, and waits until each has the others' writes.
   *
   * @param all every member, and the newcomers, which must be empty. Without a member, the first
   *     becomes the first region and may hold data
   */
  public GroupStatus add(List<RegionCluster> all) throws IOException {
    return run(all, clusters -> new Addition(clusters, allowsPlainLinks).run());
  }

  /**
   * Removes regions. Those that answer keep their data as ordinary clusters, as does the last one.
   *
   * @param reachable all survivors, and the named regions unless they are dead
   * @param dead whether to go on without the writes that no survivor has received
   */
  public GroupStatus remove(List<RegionCluster> reachable, Set<String> names, boolean dead)
      throws IOException {
    return run(reachable, clusters -> new Removal(clusters, names, dead).run());
  }

  /** Describes the group. It fails only if none of the clusters answers. */
  public GroupStatus status(List<RegionCluster> some) throws IOException {
    return run(some, clusters -> StatusSummary.of(clusters.reached(), clusters.failures()));
  }

  /** Compares the data of two or more members. */
  public Verification verify(List<RegionCluster> members) throws IOException {
    return run(members, clusters -> new Verifier(clusters).run());
  }

  /** Lists the newest lost writes. It fails only if none of the regions answers. */
  public LostWrites conflicts(List<RegionCluster> members, int count) throws IOException {
    return ConflictSurvey.of(members, count, limit);
  }

  private interface Task<T> {
    T run(Clusters clusters) throws IOException;
  }

  private <T> T run(List<RegionCluster> listed, Task<T> task) throws IOException {
    try (Clusters clusters = new Clusters(limit, progress)) {
      clusters.connect(listed);
      return task.run(clusters);
    } catch (IllegalArgumentException invalidDescription) {
      throw new IOException(invalidDescription.getMessage(), invalidDescription);
    }
  }
}
