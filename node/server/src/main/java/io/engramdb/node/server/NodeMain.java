package io.engramdb.node.server;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The process of a single member, from its arguments to its exit code. */
public final class NodeMain {
  private NodeMain() {}

  /**
   * Runs a node until it is asked to stop.
   *
   * @param words configuration file (may be left out), then directives as flags
   * @return the exit code if the process does not end by itself; see {@link ProcessEnd}
   */
  public static int run(List<String> words) {
    return run(words, MemberSetting.Role.DATA);
  }

  /** As {@link #run}, for a member that holds all data to make snapshots, and does nothing else. */
  public static int runSnapshotter(List<String> words) {
    return run(words, MemberSetting.Role.SNAPSHOTTER);
  }

  /** As {@link #run}, for a member that keeps only the log. */
  public static int runLogVoter(List<String> words) {
    return run(words, MemberSetting.Role.LOG_VOTER);
  }

  private static int run(List<String> words, MemberSetting.Role role) {
    ProcessEnd.onUncaught();
    if (words.contains(ConfigurationCheck.FLAG)) {
      return ConfigurationCheck.report(words, role);
    }
    try {
      Configuration configuration = ServerArguments.load(words, System.getenv());
      MemberRuntime member = prepare(configuration, role);
      StartFiles files = StartFiles.sync(configuration);
      Runtime.getRuntime().addShutdownHook(new Thread(member::stop, "shutdown"));
      member.start();
      if (role == MemberSetting.Role.DATA && member instanceof DataMember data) {
        NodeRehearsal.start(data.node());
      }
      while (true) {
        member.maintain();
        files.follow();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(MemberRuntime.MAINTENANCE_INTERVAL_MS));
      }
    } catch (ConfigException | IOException refused) {
      ProcessEnd.notStarted(refused);
      return ProcessEnd.NOT_STARTED;
    }
  }

  private static MemberRuntime prepare(Configuration configuration, MemberSetting.Role role)
      throws ConfigException, IOException {
    LogOutput.follow(configuration);
    StartupSecurity.apply(configuration);
    HostNames.awaitOwn(configuration);
    ConfigurationCheck.requireRole(configuration, role);
    FirstStart.awaitLog(configuration, () -> false);
    return role == MemberSetting.Role.LOG_VOTER
        ? new VoterMember(configuration, MemberExit.PROCESS)
        : new DataMember(configuration);
  }

  /** What a rehearsal does with the nodes that run. */
  @FunctionalInterface
  public interface Rehearsal {
    void run() throws IOException, InterruptedException;
  }

  /**
   * Runs nodes for as long as a rehearsal takes, within a process that lives on.
   *
   * @param nodes the words of each node's command line
   * @throws ConfigException if the words are not understood
   * @throws IOException if a node can't start or the rehearsal fails
   */
  public static void rehearse(List<List<String>> nodes, Rehearsal rehearsal)
      throws ConfigException, IOException, InterruptedException {
    List<DataMember> servers = new ArrayList<>();
    try {
      for (List<String> words : nodes) {
        DataMember server = new DataMember(ServerArguments.load(words, System.getenv()));
        servers.add(server);
        server.start();
      }
      rehearsal.run();
    } finally {
      servers.forEach(DataMember::close);
    }
  }
}
