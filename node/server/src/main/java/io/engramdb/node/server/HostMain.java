package io.engramdb.node.server;

import io.engramdb.node.config.BundleFiles;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.HostFile;
import io.engramdb.snapshot.objects.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The process that hosts members of several shards, from its file to its exit code. */
public final class HostMain {

  private static final Duration POLL = Duration.ofMillis(100);

  private HostMain() {}

  /** Runs until SIGTERM, or returns the exit code of a failed start. */
  public static int run(Path file) {
    ProcessEnd.onUncaught();
    MemberLog.install();
    try {
      NodeRuntime node = new NodeRuntime(HostFile.read(file).shards());
      MemberHost host = new MemberHost(file, node);
      try (FileChannel lockFile =
              FileChannel.open(
                  Path.of(file + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          FileLock lock = lockFile.tryLock()) {
        if (lock == null) {
          throw new IOException("another process runs " + file);
        }
        DurableFiles.syncPath(file);
        onShutdown(host::stop);
        NodeRehearsal.start(node);
        while (true) {
          host.poll();
          LockSupport.parkNanos(POLL.toNanos());
        }
      }
    } catch (ConfigException | IOException refused) {
      ProcessEnd.notStarted(refused);
      return ProcessEnd.NOT_STARTED;
    }
  }

  /**
   * Runs the members of a bundle, which may be read-only. The process exits when the last one has
   * ended, so that a service manager notices.
   */
  public static int runBundle(BundleFiles bundle, Path data) {
    ProcessEnd.onUncaught();
    MemberLog.install();
    try {
      List<Path> files = bundle.members();
      NodeRuntime node = new NodeRuntime(files.size());
      List<HostedMember> members =
          files.stream().map(file -> new HostedMember(file, node)).toList();
      onShutdown(() -> MemberHost.stopAll(members));
      for (int i = 0; i < files.size(); i++) {
        members.get(i).start(bundle.flags(files.get(i), data));
      }
      NodeRehearsal.start(node);
      while (!members.stream().allMatch(HostedMember::hasEnded)) {
        LockSupport.parkNanos(POLL.toNanos());
      }
      ProcessEnd.halt(members.stream().mapToInt(HostedMember::exitCode).max().orElseThrow());
    } catch (ConfigException refused) {
      ProcessEnd.notStarted(refused);
    }
    return ProcessEnd.NOT_STARTED;
  }

  /**
   * Prints the errors of a host file and its members, and returns the exit code.
   *
   * @param data null unless the path is a bundle
   */
  public static int check(Path path, @Nullable Path data) {
    return ConfigurationCheck.report(
        () -> {
          Map<Path, List<String>> flags = new LinkedHashMap<>();
          if (data == null) {
            HostFile host = HostFile.read(path);
            host.members().forEach(member -> flags.put(member, List.of()));
            ConfigurationCheck.runHosted(host.shards(), flags);
          } else {
            BundleFiles bundle = new BundleFiles(path);
            for (Path member : bundle.members()) {
              flags.put(member, bundle.flags(member, data));
            }
            ConfigurationCheck.runHosted(flags.size(), flags);
          }
        });
  }

  private static void onShutdown(Runnable stop) {
    Runnable hook =
        () -> {
          stop.run();
          ProcessEnd.halt(ProcessEnd.STOPPED);
        };
    Runtime.getRuntime().addShutdownHook(new Thread(hook, "shutdown"));
  }
}
