package io.engramdb.node.regions;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.membership.v1.ClusterReport;
import io.engramdb.node.region.membership.v1.ConflictReport;
import io.engramdb.node.region.membership.v1.JobResult;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.RetryPolicy;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Sends {@code REGIONS} commands to any node of one cluster, through failovers. One thread. */
final class ClusterClient implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MS = 5000;
  private static final int REPLY_TIMEOUT_MS = 30_000;

  /** Long enough for a failover, and for a new cluster to raise its feature version. */
  private static final long FIRST_ANSWER_SECONDS = 10;

  private final RegionCluster cluster;
  private final Duration limit;
  private @Nullable RespClient connection;
  private @Nullable ClusterState state;
  private int attempts;

  private ClusterClient(RegionCluster cluster, Duration limit) {
    this.cluster = cluster;
    this.limit = limit;
  }

  /** Fails at once if no address accepts the connection. */
  static ClusterClient connect(RegionCluster cluster, Duration limit) throws IOException {
    ClusterClient client = open(cluster, limit);
    client.refresh();
    return client;
  }

  /** Asks for no {@link #state}, which needs every shard. */
  static ClusterClient open(RegionCluster cluster, Duration limit) throws IOException {
    if (cluster.addresses().isEmpty()) {
      throw new IOException("a cluster has no address");
    }
    return new ClusterClient(cluster, limit);
  }

  RegionCluster cluster() {
    return cluster;
  }

  ServerAddress address() {
    return cluster.addresses().getFirst();
  }

  /** As of the last {@link #refresh}. */
  ClusterState state() {
    return Objects.requireNonNull(state);
  }

  boolean isMember() {
    return state != null && state.group() != null;
  }

  RegionGroup group() {
    RegionGroup group = state().group();
    if (group == null) {
      throw new IllegalArgumentException(this + " has left its group meanwhile");
    }
    return group;
  }

  /** Waits until all shards have the same description of the group. */
  ClusterState refresh() throws IOException {
    RetryPolicy patience = patience();
    while (true) {
      ClusterReport report = ClusterReport.parseFrom(message(call(patience, "STATUS")));
      if (ClusterState.isUniform(report)) {
        state = new ClusterState(report);
        return state;
      }
      if (!patience.pause()) {
        throw new IOException(this + ": its shards do not agree on the group yet");
      }
    }
  }

  void store(RegionGroup group) throws IOException {
    call(patience(), "SET", group.encode());
    refresh();
  }

  /** Stores a change of the description, unless there is none. */
  void update(UnaryOperator<RegionGroup> change) throws IOException {
    RegionGroup changed = change.apply(group());
    if (!changed.equals(group())) {
      store(changed);
    }
  }

  void leave() throws IOException {
    call(patience(), "LEAVE", group().id(), Integer.toString(group().ownId()));
    refresh();
  }

  JobResult digest(long job, SlotSet slots, long horizonMs) throws IOException {
    Object reply =
        call(patience(), "DIGEST", Long.toString(job), slots.toString(), Long.toString(horizonMs));
    return JobResult.parseFrom(message(reply));
  }

  ConflictReport conflicts(int count) throws IOException {
    Object reply = call(patience(), "CONFLICTS", Integer.toString(count));
    return ConflictReport.parseFrom(message(reply));
  }

  private byte[] message(@Nullable Object reply) throws IOException {
    if (reply instanceof byte[] bytes) {
      return bytes;
    }
    throw new IOException(this + " has sent an unexpected reply");
  }

  private RetryPolicy patience() {
    return new RetryPolicy(state == null ? Clusters.atMost(limit, FIRST_ANSWER_SECONDS) : limit);
  }

  private @Nullable Object call(RetryPolicy patience, String... arguments) throws IOException {
    String[] words = new String[arguments.length + 1];
    words[0] = "REGIONS";
    System.arraycopy(arguments, 0, words, 1, arguments.length);
    int refusals = 0;
    while (true) {
      try {
        return connection().ask(words);
      } catch (IOException e) {
        close();
        boolean passes =
            e instanceof RespClient.ErrorReply error
                ? error.isTemporary() || error.needsFeatureVersion()
                : state != null || ++refusals < cluster.addresses().size();
        if (!passes || !patience.pause()) {
          throw new IOException(this + ": " + explain(arguments[0], e), e);
        }
      }
    }
  }

  /** The reply to an unknown command quotes its arguments, which may hold passwords. */
  private static String explain(String subcommand, IOException failure) {
    return switch (failure) {
      case RespClient.ErrorReply error
          when error.isUnknownSubcommand() && subcommand.equals("CONFLICTS") ->
          "it runs release 0.3, which does not record conflicts. Upgrade it";
      case RespClient.ErrorReply error
          when error.isUnknownCommand() || error.isUnknownSubcommand() ->
          "it runs a release without regions";
      default -> String.valueOf(failure.getMessage());
    };
  }

  private RespClient connection() throws IOException {
    if (connection == null) {
      List<ServerAddress> addresses = cluster.addresses();
      ServerAddress next = addresses.get(Math.floorMod(attempts++, addresses.size()));
      connection = RespClient.connect(next, CONNECT_TIMEOUT_MS);
      connection.allowLargeReplies(REPLY_TIMEOUT_MS);
    }
    return connection;
  }

  @Override
  public void close() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }

  /** The region's name, and otherwise what the caller knows it by. */
  @Override
  public String toString() {
    if (isMember()) {
      return group().own().name();
    }
    return cluster.name() == null ? address().toString() : cluster.name() + " (" + address() + ")";
  }
}
