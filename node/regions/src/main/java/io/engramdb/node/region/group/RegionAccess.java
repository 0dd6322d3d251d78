package io.engramdb.node.region.group;

import io.engramdb.node.base.Endpoint;
import java.util.List;

/**
 * How other regions reach a region.
 *
 * @param addresses client or endpoint ports, any of which serves the whole region
 * @param authority the certificates to trust, in PEM; empty for those that Java trusts
 */
public record RegionAccess(List<Endpoint> addresses, boolean tls, String authority) {
  private static final int MAX_PORT = 65_535;

  public RegionAccess {
    addresses = List.copyOf(addresses);
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("a region needs an address");
    }
    for (Endpoint address : addresses) {
      if (!Endpoint.HOST.matcher(address.host()).matches()
          || address.port() < 1
          || address.port() > MAX_PORT) {
        throw new IllegalArgumentException("a region's address has an invalid host or port");
      }
    }
  }
}
