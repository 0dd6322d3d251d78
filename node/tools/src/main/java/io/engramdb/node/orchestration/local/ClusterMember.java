package io.engramdb.node.orchestration.local;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.orchestration.Phase;
import io.engramdb.node.orchestration.Placement.Position;
import io.engramdb.node.replication.ServerAddress;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One member of a local cluster.
 *
 * @param name name of the member and of its directory
 * @param zone the zone that it plays
 * @param role "data", "log-voter" or "snapshotter"
 * @param host address that clients and other members use
 * @param port client port, a snapshotter's for whoever looks after it; 0 for a log-only voter
 * @param logPort port of its log
 * @param nodeId 40 hexadecimal digits, the identity that cluster clients see
 * @param shard number of its shard, from 0
 * @param process name of its process and of that directory; its own name unless it shares one
 * @param portOffset distance of its process's endpoint and Sentinel ports from the first ones
 * @param replaces the lost member whose place it is about to take
 */
public record ClusterMember(
    String name,
    String zone,
    String role,
    String host,
    int port,
    int logPort,
    String nodeId,
    int shard,
    String process,
    int portOffset,
    Phase phase,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String replaces) {
  public static final String DATA = "data";
  public static final String LOG_VOTER = "log-voter";
  public static final String SNAPSHOTTER = "snapshotter";

  public ClusterMember {
    Stream.of(zone, role, host, nodeId, phase).forEach(Objects::requireNonNull);
    // Both name directories that a scale-in deletes.
    if (!Stream.of(name, process).allMatch(each -> each.matches("\\w[\\w.-]*"))) {
      throw new IllegalArgumentException("invalid member or process name");
    }
  }

  ClusterMember in(Phase next) {
    return new ClusterMember(
        name, zone, role, host, port, logPort, nodeId, shard, process, portOffset, next, null);
  }

  public ClusterMember withPorts(int client, int log) {
    return new ClusterMember(
        name, zone, role, host, client, log, nodeId, shard, process, portOffset, phase, replaces);
  }

  boolean sharesProcess() {
    return !process.equals(name);
  }

  Position position() {
    return new Position(MemberRole.valueOf(role.toUpperCase(Locale.ROOT).replace('-', '_')), zone);
  }

  /** Whether the member serves data. */
  @JsonIgnore
  public boolean holdsData() {
    return role.equals(DATA);
  }

  /** Whether the member has all data, snapshots of it, and a client port. */
  @JsonIgnore
  public boolean keepsSnapshots() {
    return !role.equals(LOG_VOTER);
  }

  /**
   * How clients reach it, and as whom.
   *
   * @param authority certificate of the authority to trust, or null for a plain connection
   */
  public ServerAddress address(ClusterSettings settings, @Nullable Path authority) {
    return new ServerAddress(
        host, port, authority != null, authority, settings.user(), settings.password());
  }
}
