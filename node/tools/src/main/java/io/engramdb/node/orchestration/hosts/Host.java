package io.engramdb.node.orchestration.hosts;

import static io.engramdb.node.orchestration.setup.SettingRules.require;

import io.engramdb.node.orchestration.setup.CertificateAuthority;
import io.engramdb.node.orchestration.setup.SettingRules;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A machine of the cluster.
 *
 * @param shards the numbers, from 0, of the shards that have a member here
 */
public record Host(String address, String zone, List<Integer> shards) {
  private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";

  public Host {
    address = normalize(address);
    require(isValid(address), "'" + address + "' is not a host name or IP address");
    SettingRules.zone(zone);
    shards = List.copyOf(shards);
  }

  /** Parses {@code HOST=ZONE}. */
  static Host parse(String text) {
    String[] parts = text.split("=", -1);
    require(parts.length == 2, "'" + text + "' is not HOST=ZONE");
    return new Host(parts[0], parts[1], List.of());
  }

  static String normalize(String address) {
    return address.toLowerCase(Locale.ROOT).replaceFirst("^\\[(.*)]$", "$1");
  }

  private static boolean isValid(String address) {
    if (!CertificateAuthority.isAddress(address)) {
      return address.length() <= 253
          && address.matches(LABEL + "(\\." + LABEL + ")*")
          && !address.matches("[0-9.]+");
    }
    try {
      return !address.contains("%") && !InetAddress.ofLiteral(address).isAnyLocalAddress();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  Host plus(int shard) {
    return new Host(address, zone, Stream.concat(shards.stream(), Stream.of(shard)).toList());
  }
}
