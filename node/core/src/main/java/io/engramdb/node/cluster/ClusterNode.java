package io.engramdb.node.cluster;

import io.engramdb.node.base.Endpoint;

/**
 * A node that serves data, as cluster clients see it. Immutable.
 *
 * @param id 40 hexadecimal digits
 * @param ip internal host, which other nodes connect to
 * @param hostname announced host name, or empty
 * @param port internal client port: the TLS port if the cluster speaks TLS
 * @param busPort port of the log, shown where Redis shows its cluster bus
 * @param zone availability zone, or empty
 * @param online whether it can be reached as far as this node knows
 * @param announced address that clients are told
 */
public record ClusterNode(
    String id,
    String ip,
    String hostname,
    int port,
    int busPort,
    String zone,
    boolean online,
    Endpoint announced) {

  /** A node that announces its internal address. */
  public ClusterNode(
      String id, String ip, String hostname, int port, int busPort, String zone, boolean online) {
    this(id, ip, hostname, port, busPort, zone, online, new Endpoint(ip, port));
  }

  /** The same node with another announced address. */
  public ClusterNode announcing(Endpoint address) {
    return new ClusterNode(id, ip, hostname, port, busPort, zone, online, address);
  }
}
