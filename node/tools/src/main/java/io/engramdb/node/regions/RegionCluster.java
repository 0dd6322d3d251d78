package io.engramdb.node.regions;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.replication.ServerAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A cluster that is or becomes a region.
 *
 * @param name needed only if it is no member yet
 * @param addresses client or endpoint ports, with an administrator's login. Links use the TLS
 *     settings of the first
 * @param linkAddresses what other regions dial. If there are none, a newcomer gets {@code
 *     addresses}, and a member keeps what it has
 */
public record RegionCluster(
    @Nullable String name, List<ServerAddress> addresses, List<Endpoint> linkAddresses) {
  public RegionCluster {
    addresses = List.copyOf(addresses);
    linkAddresses = List.copyOf(linkAddresses);
  }
}
