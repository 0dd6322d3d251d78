package io.engramdb.node.command;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.engine.CatalogTable;
import io.engramdb.node.engine.LoggedState;
import io.engramdb.node.engine.StateChange;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * How a feature's handler changes replicated state. Its row must be a write or {@code logged}, so
 * that only a primary runs it. The change is logged as an effect of its own, so the command is not.
 */
@NullMarked
public final class StateCommands {
  private StateCommands() {}

  /** Changes a state of this shard, atomically with the command's other effects. */
  public static void change(ExecutionContext context, LoggedState state, byte[] change) {
    if (context.replaying()) {
      // A command that is logged too finds its change in the preceding effect.
      return;
    }
    requireFeatureVersion(context);
    grow(context, state.growthBytes(change));
    StateChange logged = StateChange.of(state, change);
    if (state.changesAtCommit()) {
      context.whenCommitted(logged.apply());
    }
    context.keyspaces().states().changing(state);
    if (!state.changesAtCommit()) {
      logged.apply().run();
    }
    record(logged, context.effects());
  }

  /** Records the effect of a change, without applying it. */
  public static void record(StateChange change, EffectRecorder effects) {
    effects.begin(0, Bytes.utf8(change.command()).array(), change.arguments().size());
    change.arguments().forEach(effects::argument);
  }

  /**
   * Changes a catalog entry, and replies OK once every shard has committed it. The handler writes
   * no reply of its own. A server without a catalog logs the entry itself, as does a transaction on
   * the only shard. With the flag {@link CommandFlag#CHANGES_CATALOG}, replicas accept the command
   * too.
   *
   * @param command the full name of the running command, which must have no keys. The home shard
   *     checks the user's permission for it again
   * @param edit maps the current value to the new one; empty means absent. It may refuse with a
   *     {@link CommandError}. It runs again after a concurrent change, also after the handler has
   *     returned, so it must have no side effects and must not use the request's {@link Args}
   */
  public static void changeEntry(
      ExecutionContext context,
      String command,
      CatalogKind kind,
      String name,
      UnaryOperator<String> edit,
      ReplyWriter reply) {
    if (!context.keyspaces().catalog().isRegistered(kind)) {
      throw new IllegalArgumentException(kind + " is not registered");
    }
    changeEntries(context, new CatalogChange.EditEntries(command, kind, name, edit), reply);
  }

  /**
   * As {@link #changeEntry}, for an edit of several entries. They change atomically, and the edit
   * runs again if one of those that it writes has changed meanwhile.
   */
  public static void changeEntries(
      ExecutionContext context, CatalogChange.EditEntries change, ReplyWriter reply) {
    if (context.inScript()) {
      throw CommandError.err("This Redis command is not allowed from script");
    }
    requireFeatureVersion(context);
    CatalogTable table = context.keyspaces().catalog();
    CatalogPort catalog = context.catalog();
    boolean inTransaction = !context.mayBlock();
    if (catalog != null && !(inTransaction && catalog.editsInTransactions())) {
      grow(context, expectedGrowth(table, change));
      context.changeCatalog(change, reply);
      return;
    }
    CatalogDraft draft = new CatalogDraft(table).apply(change.edit());
    List<CatalogRow> rows = draft.rows();
    grow(context, growthBytes(table, rows));
    logRows(context, rows);
    draft.reply().writeTo(reply);
  }

  /**
   * Removes the entries that do not {@link CatalogKind#survivesFlush survive a flush}, atomically
   * with the running command, unless there are other shards.
   */
  public static void flushEntries(ExecutionContext context) {
    if (context.replaying()) {
      return;
    }
    List<CatalogRow> removals = context.keyspaces().catalog().removalsAtFlush();
    if (!removals.isEmpty() && isOnlyShard(context)) {
      logRows(context, removals);
    }
  }

  private static boolean isOnlyShard(ExecutionContext context) {
    CatalogPort catalog = context.catalog();
    if (catalog != null) {
      return catalog.isOnlyShard();
    }
    // In cluster mode, commands from another server come from a slot move.
    return !context.fromSource() || !context.keyspaces().hasSlots();
  }

  /** Logs unordered rows. If this shard is the home of a catalog, that orders them afterwards. */
  private static void logRows(ExecutionContext context, List<CatalogRow> rows) {
    CatalogTable table = context.keyspaces().catalog();
    for (CatalogRow row : rows) {
      StateChange logged = StateChange.of(table, row.encode());
      context.whenCommitted(logged.apply());
      context.keyspaces().states().changing(table);
      record(logged, context.effects());
      table.propose(row);
    }
  }

  private static long growthBytes(CatalogTable table, List<CatalogRow> rows) {
    return rows.stream().mapToLong(row -> table.growthBytes(row.encode())).sum();
  }

  private static long expectedGrowth(CatalogTable table, CatalogChange.EditEntries change) {
    try {
      return growthBytes(table, new CatalogDraft(table).apply(change.edit()).rows());
    } catch (CommandError refusedForNow) {
      // The catalog decides, after the earlier changes of the same transaction.
      return 0;
    }
  }

  private static void grow(ExecutionContext context, long bytes) {
    if (bytes > 0) {
      context.memory().grow(bytes);
    }
  }

  private static void requireFeatureVersion(ExecutionContext context) {
    FeatureVersion current = context.keyspaces().features().current();
    if (!current.supportsReplicatedState()) {
      throw VersionRefusal.of("this command", FeatureVersion.EXTENSIONS, current);
    }
  }
}
