package io.engramdb.node.cli;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.orchestration.local.CertificateMaker;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterFile;
import io.engramdb.node.orchestration.local.ClusterMember;
import io.engramdb.node.orchestration.local.ClusterPlan;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.MemberConfig;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.server.NodeMain;
import io.engramdb.snapshot.objects.TemporaryFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/**
 * {@code engram rehearse}: runs two clusters of three nodes in this process and in a temporary
 * directory under a load like that of applications, so that the launcher can keep what the JVM
 * learns from it (loaded and linked classes, which methods are hot) for the next starts. Not for
 * users.
 */
@Command(name = "rehearse", hidden = true, mixinStandardHelpOptions = true)
final class RehearseCommand implements Callable<Integer> {
  private static final Duration LOAD = Duration.ofSeconds(7);
  private static final int SNAPSHOTS = 4;
  private static final int KEYS = 50_000;
  private static final int GREETINGS = 300;
  private static final String SMALL_HASHES =
      "for i = 1, 10000 do redis.call('HSET', ARGV[1] .. ':' .. i, 'a', i, 'b', 'x', 'c', 'y') end";
  private static final String HOST = "127.0.0.1";
  private static final ClusterSettings SETTINGS =
      ClusterSettings.builder().host(HOST).electionTimeoutMs(500).heap("256m").build();

  @Override
  public Integer call() throws CliException, InterruptedException {
    try {
      CipherRehearsal.run();
      Path root = Files.createTempDirectory(TemporaryFiles.directory(), "engram-rehearsal-");
      try {
        // The plain cluster is first, so that what the JVM optimizes for it depends on no class of
        // TLS or a feature. A later start waits for all such classes before it optimizes early.
        train(root.resolve("plain"), SETTINGS, RehearseCommand::use);
        train(
            root.resolve("secure"),
            FeatureTraining.secure(SETTINGS, root.resolve("data.key")),
            FeatureTraining::run);
      } finally {
        ClusterDirectory.delete(root);
      }
      report("saving the profiles");
      return ExitCode.OK;
    } catch (IOException | ConfigException e) {
      throw new CliException("rehearsal failed: " + e.getMessage(), e);
    }
  }

  private interface Clients {
    void run(TrainingSteps steps) throws IOException, InterruptedException;
  }

  private static void train(Path root, ClusterSettings settings, Clients clients)
      throws ConfigException, IOException, InterruptedException {
    ClusterDirectory files = new ClusterDirectory(Files.createDirectory(root));
    ClusterFile cluster = onFreePorts(ClusterPlan.create(settings));
    if (settings.tls()) {
      new CertificateMaker(files.tls(), Instant.now())
          .ensure(cluster.members().stream().map(ClusterMember::name).toList(), Set.of(HOST));
    }
    Path authority = settings.tls() ? CertificateMaker.authorityFile(files.tls()) : null;
    List<List<String>> nodes = new ArrayList<>();
    List<ServerAddress> addresses = new ArrayList<>();
    for (ClusterMember member : cluster.members()) {
      MemberConfig.write(files, cluster, member);
      String file = files.configFile(member).toString();
      nodes.add(List.of(file, "--log-create", "yes", "--enable-debug-command", "yes"));
      addresses.add(member.address(settings, authority));
    }
    report("starting the " + root.getFileName() + " cluster");
    TrainingSteps steps = new TrainingSteps(addresses, RehearseCommand::report);
    NodeMain.rehearse(nodes, () -> clients.run(steps));
  }

  private static void report(String step) {
    System.err.println("engram: " + step);
  }

  private static ClusterFile onFreePorts(ClusterFile plan) throws IOException {
    List<ClusterMember> members = new ArrayList<>();
    List<ServerSocket> held = new ArrayList<>();
    try {
      for (ClusterMember each : plan.members()) {
        members.add(each.withPorts(freePort(held), freePort(held)));
      }
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
    return plan.withMembers(members);
  }

  /** Ports stay taken until all are known, so that no two are the same. */
  private static int freePort(List<ServerSocket> held) throws IOException {
    ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(HOST));
    held.add(socket);
    return socket.getLocalPort();
  }

  private static void use(TrainingSteps steps) throws IOException, InterruptedException {
    steps.run("connecting", RehearseCommand::greet);
    TrainingClock clock = new TrainingClock(LOAD);
    steps.run("running common commands", primary -> new RehearsalLoad(primary).run(clock));
    steps.run("taking snapshots", RehearseCommand::snapshots);
  }

  /** The first requests of libraries, each round on a new connection. */
  private static void greet(ServerAddress primary) throws IOException {
    for (int round = 0; round < GREETINGS; round++) {
      try (RespClient client = RespClient.connect(primary, TrainingSteps.NO_TIMEOUT)) {
        client.call("PING");
        client.call("CLIENT", "SETINFO", "LIB-NAME", "training");
        client.call("INFO");
        client.ask("HELLO", "2");
        if (round == 0) {
          client.ask("COMMAND");
        }
      }
    }
  }

  /** Of many keys: otherwise the first one is made by code that is being compiled. */
  private static void snapshots(ServerAddress primary) throws IOException {
    try (RespClient client = RespClient.connect(primary, TrainingSteps.NO_TIMEOUT)) {
      for (int number = 0; number < SNAPSHOTS; number++) {
        // There is none of a state that one was made of already.
        client.call("DEBUG", "POPULATE", Integer.toString(KEYS), "saved" + number);
        client.call("EVAL", SMALL_HASHES, "0", "hash" + number);
        client.call("SAVE");
      }
      // Loads the snapshot as a start does.
      client.call("DEBUG", "RELOAD");
    }
  }
}
