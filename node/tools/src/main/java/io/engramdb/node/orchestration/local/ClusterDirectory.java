package io.engramdb.node.orchestration.local;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.Advice;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.snapshot.objects.AtomicFiles;
import io.engramdb.snapshot.objects.DurableDirectories;
import io.engramdb.snapshot.objects.DurableFiles;
import io.engramdb.snapshot.objects.Volumes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files of one local cluster: {@code cluster.json}, {@code tls/} and one directory per member.
 * One command at a time works on it: see {@link DirectoryLock}.
 */
public final class ClusterDirectory {
  static final String CLUSTER_FILE = "cluster.json";
  private static final String OPERATION_FILE = "operation.json";
  private static final String STOPPED_FILE = "stopped";

  /** Of a member that has run, within its own. */
  private static final String LOG_DIRECTORY = "log";

  private static final ObjectMapper JSON =
      new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

  private final Path root;

  public ClusterDirectory(Path root) {
    this.root = root.toAbsolutePath().normalize();
  }

  public Path root() {
    return root;
  }

  public Path tls() {
    return root.resolve("tls");
  }

  /** Where and how commands of this machine reach a member's client port. */
  public ServerAddress address(ClusterMember member, ClusterSettings settings) {
    return member.address(settings, settings.tls() ? CertificateMaker.authorityFile(tls()) : null);
  }

  /** Returns the addresses of the data nodes, with TLS if they accept it at all. */
  public List<ServerAddress> securedDataNodes() {
    ClusterFile cluster = read();
    Path authority = cluster.settings().acceptsTls() ? CertificateMaker.authorityFile(tls()) : null;
    return cluster.members().stream()
        .filter(ClusterMember::holdsData)
        .map(member -> member.address(cluster.settings(), authority))
        .toList();
  }

  Path of(ClusterMember member) {
    return root.resolve(member.name());
  }

  public Path configFile(ClusterMember member) {
    return of(member).resolve("engram.conf");
  }

  Path logFile(ClusterMember member) {
    return of(member).resolve("engram.log");
  }

  Path pidFile(ClusterMember member) {
    return ofProcess(member).resolve("engram.pid");
  }

  Path ofProcess(ClusterMember member) {
    return root.resolve(member.process());
  }

  /** Returns the file on the command line of the member's process. */
  Path processFile(ClusterMember member) {
    return member.sharesProcess() ? ofProcess(member).resolve("host.conf") : configFile(member);
  }

  /** Where a member's log is. */
  Path log(ClusterMember member) {
    return of(member).resolve(LOG_DIRECTORY);
  }

  /** Where a log-only voter says how it is. */
  Path statusFile(ClusterMember member) {
    return of(member).resolve("status.json");
  }

  /** Whether a cluster lives here. */
  public boolean holdsCluster() {
    return Files.isRegularFile(root.resolve(CLUSTER_FILE));
  }

  /**
   * Whether the directory of a voter is gone although others of its shard have run. All directories
   * are made before any member starts, so this one was there.
   */
  boolean lacksVoter(List<ClusterMember> shard) {
    boolean hasRun = false;
    boolean isGone = false;
    for (ClusterMember member : shard) {
      hasRun |= Files.exists(log(member));
      isGone |= !member.role().equals(ClusterMember.SNAPSHOTTER) && Files.notExists(of(member));
    }
    return hasRun && isGone;
  }

  /** Refuses a directory that is neither a cluster's nor empty. */
  void requireUsable() {
    if (holdsCluster() || !Files.exists(root)) {
      return;
    }
    if (!Files.isDirectory(root)) {
      throw new AdminException(
          Reason.OPERATION_FAILED, root + " is a file; give a directory with --dir");
    }
    try (Stream<Path> entries = Files.list(root)) {
      if (entries.anyMatch(
          entry ->
              !Volumes.isSystemEntry(entry)
                  && !entry.getFileName().toString().startsWith(DirectoryLock.COMMAND_FILE))) {
        throw new AdminException(
            Reason.OPERATION_FAILED,
            root + " is not empty and holds no Engram cluster; give another directory with --dir");
      }
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "can't read " + root, e);
    }
  }

  /** Reads what the cluster was made with. */
  public ClusterFile read() {
    Path file = root.resolve(CLUSTER_FILE);
    if (!Files.isRegularFile(file)) {
      new LocalRegions(root).requireAbsent();
      throw new AdminException(Reason.NOT_FOUND, Advice.NO_CLUSTER.text(root, root));
    }
    ObjectNode tree = parse(file, ObjectNode.class);
    int format = tree.path("format").asInt();
    if (format != 1 && format != ClusterFile.FORMAT) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          file
              + " has format "
              + format
              + "; this program reads formats 1 to "
              + ClusterFile.FORMAT);
    }
    try {
      if (format == 1) {
        ClusterFileMigration.fromFormat1(tree, JSON);
      }
      return JSON.treeToValue(tree, ClusterFile.class);
    } catch (JsonProcessingException | IllegalArgumentException | UnsupportedOperationException e) {
      throw new AdminException(Reason.FAILED_PRECONDITION, file + " is damaged", e);
    }
  }

  /** Reads a JSON file, with errors that name it. */
  public static <T> T parse(Path file, Class<T> type) {
    try {
      return Optional.ofNullable(JSON.readValue(Files.readAllBytes(file), type))
          .orElseThrow(() -> new IOException("it is empty"));
    } catch (JsonProcessingException e) {
      throw new AdminException(Reason.FAILED_PRECONDITION, file + " is damaged", e);
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "can't read " + file, e);
    }
  }

  Operation operation() {
    Path file = root.resolve(OPERATION_FILE);
    return Files.exists(file) ? parse(file, Operation.class) : Operation.NONE;
  }

  /** Whether the cluster was stopped on purpose, so that no supervisor may start it. */
  public boolean isStopped() {
    return Files.exists(root.resolve(STOPPED_FILE));
  }

  void setStopped(boolean stopped) {
    try {
      if (stopped) {
        // Empty, so that a cluster on a full disk can be stopped.
        Files.write(root.resolve(STOPPED_FILE), new byte[0]);
      } else {
        delete(root.resolve(STOPPED_FILE));
      }
      // Syncs the marker's directory, and a cluster file that was edited or copied by hand.
      DurableFiles.syncPath(root.resolve(CLUSTER_FILE));
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "can't write in " + root, e);
    }
  }

  /** Deletes a file or a directory tree, if it exists. Links are not followed. */
  public static void delete(Path path) {
    if (!Files.exists(path)) {
      return;
    }
    try (Stream<Path> tree = Files.walk(path)) {
      for (Path each : tree.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(each);
      }
    } catch (IOException | UncheckedIOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "can't delete " + path, e);
    }
  }

  /** Writes {@code cluster.json}, readable by its owner alone because it may hold a password. */
  public void write(ClusterFile cluster) {
    write(CLUSTER_FILE, cluster);
  }

  void write(Operation operation) {
    write(OPERATION_FILE, operation);
  }

  void write(String name, Object value) {
    Path file = root.resolve(name);
    try {
      writePrivate(file, JSON.writeValueAsString(value) + "\n");
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "can't write " + file, e);
    }
  }

  /**
   * Replaces a file in one step by one that only its owner can read, even while it is written.
   *
   * @param content whole new content
   */
  public static void writePrivate(Path file, String content) throws IOException {
    DurableDirectories.create(file.getParent());
    AtomicFiles.replace(file, content.getBytes(StandardCharsets.UTF_8), AtomicFiles.Access.PRIVATE);
  }
}
