package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks and chooses the ports of members. */
final class Ports {

  static final int MAX = 65_535;

  private Ports() {}

  static List<Integer> of(ClusterFile cluster, List<ClusterMember> members) {
    return members.stream()
        .flatMap(
            member ->
                Stream.of(
                    member.port(),
                    cluster.metricsPort(member),
                    member.logPort(),
                    cluster.endpointPort(member),
                    cluster.sentinelPort(member)))
        .filter(port -> port != 0)
        .toList();
  }

  /**
   * Returns the lowest allowed offset at which the ports of all ranges are usable. A range that
   * starts at 0 is off.
   */
  static int firstOffset(IntPredicate allowed, IntPredicate usable, int... ranges) {
    return IntStream.range(0, MAX)
        .filter(allowed)
        .filter(
            offset ->
                IntStream.of(ranges)
                    .allMatch(
                        first ->
                            first == 0 || (first + offset <= MAX && usable.test(first + offset))))
        .findFirst()
        .orElseThrow(
            () ->
                new AdminException(
                    Reason.INVALID_ARGUMENT, "there is no free port for a new member"));
  }

  /** The ports that another node serves while their own is stopped. */
  static List<Integer> withStandbys(ClusterSettings settings) {
    return List.of(settings.endpointPort(), settings.sentinelPort());
  }

  static boolean isFree(String host, int port) {
    return refusal(host, port).isEmpty();
  }

  /** Checks the ports of members that are about to start, except those that they already hold. */
  static void requireFree(ClusterFile cluster, List<ClusterMember> members, List<Integer> held) {
    List<Integer> all = of(cluster, cluster.members());
    int shared = cluster.settings().sharedPort();
    for (ClusterMember member : members) {
      for (int port : of(cluster, List.of(member))) {
        if (port == shared && port == member.port()) {
          continue; // The member gets another one when it starts.
        }
        Optional<String> refusal =
            held.contains(port) ? Optional.empty() : refusal(member.host(), port);
        if (refusal.isPresent() || Collections.frequency(all, port) > 1 || port == shared) {
          throw new AdminException(
              Reason.FAILED_PRECONDITION,
              String.format(
                  Locale.ROOT,
                  "port %d of %s, which %s needs, can't be used: %s; free it or choose other ports",
                  port,
                  member.host(),
                  member.name(),
                  refusal.orElse("two ranges overlap")));
        }
      }
    }
  }

  /** Checks the shared port of a cluster that has no running member. */
  static void requireFreeSharedPort(ClusterSettings settings) {
    int port = settings.sharedPort();
    Optional<String> refusal = port == 0 ? Optional.empty() : refusal(settings.host(), port);
    if (refusal.isPresent()) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          String.format(
              Locale.ROOT,
              "port %d of %s, which the data nodes share, can't be used: %s; free it",
              port,
              settings.host(),
              refusal.get()));
    }
  }

  private static Optional<String> refusal(String host, int port) {
    try (ServerSocket socket = new ServerSocket()) {
      // Lingering connections of an earlier run do not count.
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getAllByName(host)[0], port));
      return Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }
}
