package io.engramdb.node.cli;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The warning of {@code engram up} for a cluster that other machines can use without a password.
 */
@NullMarked
final class ExposureWarning {
  private ExposureWarning() {}

  static Optional<String> of(String host, @Nullable String password) {
    if ((password != null && !password.isEmpty()) || isLoopback(host)) {
      return Optional.empty();
    }
    return Optional.of(
        """

        WARNING: this cluster listens on %s WITHOUT A PASSWORD.
        WARNING: anyone who can reach that address can read, change and delete all data.
        WARNING: create the cluster with --password and --tls, or restrict it with a firewall.
        """
            .formatted(host));
  }

  private static boolean isLoopback(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
