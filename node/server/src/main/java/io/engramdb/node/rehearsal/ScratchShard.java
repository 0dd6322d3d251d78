package io.engramdb.node.rehearsal;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Three data nodes in this process, with the real log and transport, and clients of their primary.
 *
 * <p>While they start, they listen on loopback behind a random password and cluster id, and have a
 * private directory. {@link #seal} closes the ports and deletes the directory. The members go on
 * with their open sockets and files, which lasts until the first log segment is full.
 */
final class ScratchShard implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final int MEMBERS = 3;
  private static final int TIMEOUT_MS = 10_000;

  /** The directives that select code in the write path. */
  private static final List<String> COPIED =
      List.of("cluster-enabled", "latency-tracking", "maxmemory-policy", "notify-keyspace-events");

  private final SecureRandom random = new SecureRandom();
  private final String password = randomHex(20);
  private final List<RehearsalHost.Member> members = new ArrayList<>();
  private final List<RespClient> clients = new ArrayList<>();
  private final Path directory;
  private final ScratchThreads threads;
  private final List<Integer> ports = new ArrayList<>();
  private boolean encrypted;
  private long startedNanos;
  private int firstPrimary = -1;

  /** Takes over the directory. */
  ScratchShard(Path directory, ScratchThreads threads) {
    this.directory = directory;
    this.threads = threads;
  }

  /** Starts members that resemble the replica. */
  void start(RehearsalHost host, Configuration replica) throws ConfigException, IOException {
    choosePorts();
    encrypted = !replica.text("data-key-file").isEmpty();
    List<String> shared = sharedFlags(replica);
    for (int i = 0; i < MEMBERS; i++) {
      List<String> flags = new ArrayList<>(shared);
      set(flags, "node-name", name(i));
      set(flags, "dir", Files.createDirectory(directory.resolve(name(i))));
      set(flags, "port", ports.get(i));
      members.add(host.newMember(flags, threads::fail));
    }
    for (RehearsalHost.Member member : members) {
      member.start();
    }
    startedNanos = System.nanoTime();
  }

  /** The client ports, then the log ports. All stay taken until the last is known. */
  private void choosePorts() throws IOException {
    List<ServerSocket> taken = new ArrayList<>();
    try {
      while (taken.size() < 2 * MEMBERS) {
        taken.add(new ServerSocket(0, 1, InetAddress.ofLiteral(HOST)));
        ports.add(taken.getLast().getLocalPort());
      }
    } finally {
      for (ServerSocket socket : taken) {
        socket.close();
      }
    }
  }

  private List<String> sharedFlags(Configuration replica) throws IOException {
    List<String> flags = new ArrayList<>();
    for (String name : COPIED) {
      if (!replica.text(name).isEmpty()) {
        set(flags, name, replica.text(name));
      }
    }
    set(flags, "io-threads", Math.min(2, replica.number("io-threads")));
    set(flags, "maxmemory", replica.number("maxmemory") == 0 ? "0" : "32mb");
    if (encrypted) {
      set(flags, "data-key-file", Files.writeString(directory.resolve("key"), randomHex(32)));
    }
    set(flags, "bind", HOST);
    set(flags, "requirepass", password);
    set(flags, "cluster-id", randomHex(20));
    set(flags, "shard-id", randomHex(20));
    for (int i = 0; i < MEMBERS; i++) {
      String member =
          "%s zone=%s role=data log=%s:%s client=%s:%s node-id=%s"
              .formatted(
                  name(i), i, HOST, ports.get(MEMBERS + i), HOST, ports.get(i), randomHex(20));
      flags.add("--shard-member");
      flags.addAll(List.of(member.split(" ", -1)));
    }
    set(flags, "log-create", "yes");
    set(flags, "election-timeout-min-ms", 500);
    set(flags, "election-timeout-max-ms", 1000);
    set(flags, "log-disk-reserve", "1mb");
    set(flags, "snapshot-log-size", 0);
    set(flags, "stall-timeout-ms", 0);
    set(flags, "watchdog-timeout-ms", 60_000);
    return flags;
  }

  private static void set(List<String> flags, String name, Object value) {
    flags.add("--" + name);
    flags.add(value.toString());
  }

  private static String name(int member) {
    return "scratch-" + member;
  }

  private String randomHex(int bytes) {
    byte[] value = new byte[bytes];
    random.nextBytes(value);
    return HexFormat.of().formatHex(value);
  }

  /**
   * Takes the next step of the start, and returns whether it is complete. The first primary hands
   * over to a replica, so that the compiler has seen the branches of a real failover.
   */
  boolean advanceStart() throws IOException {
    if (System.nanoTime() - startedNanos > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS)) {
      throw new IOException("the scratch shard did not start in time");
    }
    for (int i = 0; i < MEMBERS; i++) {
      try (RespClient client = connect(i)) {
        if (!leadsSettledShard(client)) {
          continue;
        }
        if (firstPrimary >= 0 && firstPrimary != i) {
          usePrimary(i);
          return true;
        }
        firstPrimary = i;
        client.call("FAILOVER", "TO", HOST, ports.get((i + 1) % MEMBERS).toString());
      } catch (RespClient.ErrorReply notYet) {
        return false;
      }
    }
    return false;
  }

  private RespClient connect(int member) throws IOException {
    return RespClient.connect(
        new ServerAddress(HOST, ports.get(member), false, null, null, password), TIMEOUT_MS);
  }

  private void usePrimary(int member) throws IOException {
    while (clients.size() < ScratchLoad.CONNECTIONS) {
      clients.add(connect(member));
    }
    // It closes first, or it would take the branches for a lost replica.
    members.addFirst(members.remove(member));
  }

  /** A settled shard has made all connections and files that it needs. */
  private boolean leadsSettledShard(RespClient client) throws IOException {
    Map<String, String> info =
        RespClient.infoFields(client.call("INFO", "catalog", "raft", "encryption"));
    if (!"leading".equals(info.get("raft_state"))
        || !Integer.toString(FeatureVersion.LATEST.number()).equals(info.get("feature_version"))
        || (encrypted && !"on".equals(info.get("encryption_state")))) {
      return false;
    }
    client.call("SET", "settled", "yes");
    String replicas = Integer.toString(MEMBERS - 1);
    return replicas.equals(client.call("WAIT", replicas, "100"));
  }

  /** From here on nothing can connect, and the kernel frees the files when the process ends. */
  void seal() throws IOException {
    members.forEach(RehearsalHost.Member::stopListening);
    ScratchDirectories.delete(directory);
  }

  ScratchLoad newLoad() {
    return new ScratchLoad(clients);
  }

  @Override
  public void close() throws IOException {
    clients.forEach(RespClient::close);
    for (RehearsalHost.Member member : members) {
      try {
        member.close();
      } catch (RuntimeException e) {
        threads.fail(e);
      }
    }
    ScratchDirectories.delete(directory);
  }
}
