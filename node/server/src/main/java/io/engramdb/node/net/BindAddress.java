package io.engramdb.node.net;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * An address to listen on.
 *
 * @param host an IP address, or a name without a local address
 * @param optional whether the listener may do without it
 */
@NullMarked
public record BindAddress(String host, boolean optional) {
  /** Interprets the words of the {@code bind} directive. A name yields all its local addresses. */
  public static List<BindAddress> of(List<String> words) {
    List<BindAddress> all = new ArrayList<>();
    for (String word : words) {
      boolean optional = word.startsWith("-");
      for (String host : hosts(optional ? word.substring(1) : word)) {
        all.add(new BindAddress(host, optional));
        optional = true;
      }
    }
    all.sort(Comparator.comparing(each -> !each.isWildcard()));
    Map<String, BindAddress> distinct = new LinkedHashMap<>();
    for (BindAddress each : all) {
      // Unlike in Redis, a wildcard takes the port in both families.
      boolean covered = all.getFirst().isWildcard() && all.getFirst().isIpv6() != each.isIpv6();
      distinct.merge(
          each.host,
          new BindAddress(each.host, each.optional || covered),
          (first, second) -> first.optional ? second : first);
    }
    return List.copyOf(distinct.values());
  }

  private static List<String> hosts(String word) {
    String host =
        switch (word) {
          case "*" -> "0.0.0.0";
          case "::*" -> "::";
          default -> word;
        };
    if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
      return List.of(host);
    }
    try {
      List<String> local = new ArrayList<>();
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
          local.add(address.getHostAddress());
        }
      }
      return local.isEmpty() ? List.of(host) : local;
    } catch (IOException e) {
      // Binding the name fails with the same cause.
      return List.of(host);
    }
  }

  private boolean isWildcard() {
    return host.equals("0.0.0.0") || host.equals("::");
  }

  private boolean isIpv6() {
    return host.indexOf(':') >= 0;
  }
}
