package io.engramdb.node.restore;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.GlobPattern;
import io.engramdb.node.commands.AclCommands;
import io.engramdb.node.commands.AllCommands;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Features;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.shard.CommandSearch;
import io.engramdb.node.transaction.v1.Prepare;
import io.engramdb.snapshot.archive.ArchivedRecord;
import io.engramdb.snapshot.objects.TemporaryFiles;
import io.engramdb.snapshot.objects.sealed.SealKey;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.snapshot.restore.RecordSearch;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * States of the past, made of snapshots and the archived log by the command line: away from any
 * node, with the commands of one.
 */
public final class PointInTime {

  /** Of the heap, so much may be data. */
  private static final int HEAP_SHARE_PERCENT = 75;

  private static final int PERCENT = 100;

  /**
   * What a rehearsal found.
   *
   * @param records DATA records between the snapshots
   * @param keys in the state that they made
   */
  public record Rehearsal(long records, long keys, long segments, long sizeBytes) {}

  private PointInTime() {}

  /** Looks for a command by its name. */
  public static RecordSearch search(String command) {
    CommandSearch search = new CommandSearch(command);
    return new RecordSearch() {
      @Override
      public void restart() {
        search.restart();
      }

      @Override
      public long look(ArchivedRecord record) {
        return search.look(record.term(), record.index(), record.payload());
      }
    };
  }

  /**
   * Writes the state that a plan leads to as an RDB file.
   *
   * @param keyPattern only keys that match; null: all, and function libraries
   * @param to must not exist
   * @param watcher hears of the archived records that were applied
   * @return what was made, in words
   */
  public static String write(
      SnapshotStore store,
      RestorePlan plan,
      @Nullable String keyPattern,
      Path to,
      ReadWatcher watcher)
      throws IOException {
    return write(store, plan, keyPattern, to, watcher, Features.installed());
  }

  /** The same with these features instead of the installed ones. */
  public static String write(
      SnapshotStore store,
      RestorePlan plan,
      @Nullable String keyPattern,
      Path to,
      ReadWatcher watcher,
      Features features)
      throws IOException {
    return write(store, plan, List.of(), keyPattern, to, watcher, features, null);
  }

  /** The same with decided transactions, into a file that is encrypted if there is a key. */
  static String write(
      SnapshotStore store,
      RestorePlan plan,
      List<Prepare> decided,
      @Nullable String keyPattern,
      Path to,
      ReadWatcher watcher,
      Features features,
      @Nullable SealKey key)
      throws IOException {
    ArchiveReplay replay;
    try (ReplayScratch scratch = new ReplayScratch(plan, to.toAbsolutePath().resolveSibling("."))) {
      replay = replay(scratch, features);
      replay.run(store, plan, watcher);
      replay.complete(decided);
      replay.write(
          to,
          keyPattern == null ? null : GlobPattern.of(keyPattern.getBytes(StandardCharsets.UTF_8)),
          key);
    } catch (ColdReadException e) {
      throw new IOException(e.getMessage(), e);
    }
    return "%d keys from %d records behind %s%s"
        .formatted(
            replay.keys(),
            replay.records(),
            plan.base() == null ? "the beginning" : "snapshot " + plan.base().path(),
            replay.endsInsideRun() ? "; a command that was not complete is left out" : "");
  }

  /**
   * Loads one snapshot, applies the archived log up to a later one, and compares.
   *
   * @throws IOException if anything does not fit
   */
  public static Rehearsal rehearse(SnapshotStore store, RestorePlan plan, StoredSnapshot to)
      throws IOException {
    Path temporary = TemporaryFiles.directory();
    try (ReplayScratch scratch = new ReplayScratch(plan, temporary)) {
      return rehearse(replay(scratch, Features.installed()), store, plan, to);
    } catch (ColdReadException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static Rehearsal rehearse(
      ArchiveReplay replay, SnapshotStore store, RestorePlan plan, StoredSnapshot to)
      throws IOException {
    replay.run(store, plan);
    SnapshotManifest expected = to.manifest();
    replay.enterTerm(expected.term());
    List<String> differences = new ArrayList<>();
    compare(differences, "records", replay.allRecords(), expected.records());
    compare(differences, "running checksum", replay.runningChecksum(), expected.runningChecksum());
    compare(differences, "keys", replay.keys(), expected.keys());
    compare(differences, "digest", replay.digest(), expected.digest());
    if (replay.endsInsideRun()) {
      differences.add("the snapshot lies inside a command");
    }
    if (!differences.isEmpty()) {
      throw new IOException(
          "the archived log does not lead to " + to.path() + ": " + String.join(", ", differences));
    }
    return new Rehearsal(
        replay.records(),
        replay.keys(),
        plan.segments().size(),
        plan.segments().stream().mapToLong(each -> each.sizeBytes()).sum());
  }

  private static void compare(List<String> into, String what, Object found, Object expected) {
    if (!found.equals(expected)) {
      into.add(what + " " + found + ", expected " + expected);
    }
  }

  private static ArchiveReplay replay(ReplayScratch scratch, Features features) {
    ValueLimits limits = new ValueLimits();
    return new ArchiveReplay(
        table(limits, features),
        features.attach(scratch.keyspaces()),
        limits,
        Runtime.getRuntime().maxMemory() / PERCENT * HEAP_SHARE_PERCENT);
  }

  /** Every command that may stand in a log. */
  public static CommandTable table(ValueLimits limits, Features features) {
    UserRegistry users = UserRegistry.open();
    List<CommandFamily> families = new ArrayList<>(AllCommands.dataFamilies(limits, features));
    families.addAll(AllCommands.scriptFamilies(new ScriptHost()));
    families.add(
        new AclCommands(
            users,
            () -> {
              throw new IllegalStateException("there are no clients");
            }));
    families.add(AllCommands.shardInLog());
    CommandTable.Builder builder = new CommandTable.Builder();
    families.forEach(builder::include);
    CommandTable table = builder.build();
    users.speakOf(table);
    return table;
  }
}
