package io.engramdb.operator.task;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigSources;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.restore.Restore;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.node.restore.SeedFile;
import io.engramdb.node.server.NewLog;
import io.engramdb.operator.manifest.MemberPod;
import io.engramdb.snapshot.objects.DurableDirectories;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.snapshot.restore.RestoreTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Creates a member's directory, with an empty log and any restored data, in one atomic step. */
@CommandLine.Command(name = "prepare", hidden = true)
public final class PrepareCommand implements Callable<Integer> {
  /** Bounds the wait of a pod whose clock is far behind the operator's. */
  private static final Duration MAX_WAIT = Duration.ofMinutes(1);

  @CommandLine.Parameters Path file = Path.of("");

  @CommandLine.Option(names = "--join")
  boolean join;

  @CommandLine.Option(names = "--restore")
  List<String> sources = new ArrayList<>();

  @CommandLine.Option(names = "--time")
  String time = "";

  @CommandLine.Option(names = "--snapshot")
  String snapshot = "";

  @CommandLine.Option(names = "--modules")
  ModulePolicy modules = ModulePolicy.FAIL;

  @CommandLine.Option(
      names = "--shared-since",
      defaultValue = "${env:" + MemberPod.SHARED_SINCE_VARIABLE + "}")
  @Nullable Instant sharedSince;

  /** Parses {@code restore.time}. Returns null if the log is not to be replayed. */
  public static @Nullable RestoreTarget target(String time) {
    return switch (time) {
      case "" -> null;
      case "newest" -> new RestoreTarget.Newest();
      default -> new RestoreTarget.Time(OffsetDateTime.parse(time).toInstant().toEpochMilli());
    };
  }

  @Override
  public Integer call() throws ConfigException, IOException {
    Configuration configuration = load();
    Path directory = Path.of(configuration.text("dir"));
    if (Files.notExists(directory)) {
      Path staging = directory.resolveSibling("preparing");
      ClusterDirectory.delete(staging);
      if (!sources.isEmpty()) {
        restore(configuration, staging);
      }
      NewLog.create(load("--dir=" + staging, join ? "--log-join=yes" : "--log-create=yes"));
      Files.move(staging, directory, StandardCopyOption.ATOMIC_MOVE);
    }
    DurableDirectories.sync(requireNonNull(directory.getParent()));
    return 0;
  }

  private Configuration load(String... flags) throws ConfigException {
    return ConfigSources.load(ConfigTable.standard(), file, Map.of(), List.of(flags));
  }

  private void restore(Configuration configuration, Path staging) throws IOException {
    RestoreRequest request =
        new RestoreRequest(
            sources.stream().map(StoreUrl::parse).toList(),
            snapshot.isEmpty() ? null : snapshot,
            target(time),
            null,
            null,
            null);
    Path downloads = Files.createDirectories(staging.resolve("downloads"));
    String keyFile = configuration.text("data-key-file");
    Path keyPath = keyFile.isEmpty() ? null : Path.of(keyFile);
    KeyRing keys = keyPath == null ? KeyRing.EMPTY : KeyRing.read(keyPath, "data-key-file");
    Restore restore = new Restore(request.withDataKey(keyPath), keys, sharedSince);
    Poll.until(MAX_WAIT, () -> Instant.now().isAfter(restore.notBefore()));
    List<Path> files = restore.fetch(downloads, System.out::println);
    SeedFile.Shard shard =
        new SeedFile.Shard(
            configuration.text("shard-id"),
            SlotSet.parse(configuration.text("cluster-slots")),
            List.of(staging));
    System.out.println(
        SeedFile.plant(
            files,
            List.of(shard),
            DatabaseSlots.COUNT,
            new DataCapacity(configuration.number("maxmemory"), configuration.number("flash-size")),
            modules,
            ReadWatcher.NONE,
            keys));
    ClusterDirectory.delete(downloads);
  }
}
