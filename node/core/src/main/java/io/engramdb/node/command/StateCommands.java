package io.engramdb.node.command;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.engine.CatalogTable;
import io.engramdb.node.engine.LoggedState;
import io.engramdb.node.engine.StateChange;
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
   * no reply of its own. A server without a catalog logs the entry itself. With the flag {@link
   * CommandFlag#CHANGES_CATALOG}, replicas accept the command too.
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
    CatalogTable table = context.keyspaces().catalog();
    if (!table.isRegistered(kind)) {
      throw new IllegalArgumentException(kind + " is not registered");
    }
    if (context.inScript()) {
      throw CommandError.err("This Redis command is not allowed from script");
    }
    requireFeatureVersion(context);
    CatalogChange.EditEntry change = new CatalogChange.EditEntry(command, kind, name, edit);
    if (context.catalog() != null) {
      grow(context, expectedGrowth(table, change));
      context.changeCatalog(change, reply);
      return;
    }
    CatalogRow row = editedRow(table, change);
    change(context, table, row.encode());
    table.propose(row);
    reply.ok();
  }

  private static CatalogRow editedRow(CatalogTable table, CatalogChange.EditEntry change) {
    String value = change.applyTo(table.newest(change.kind(), change.name()));
    return CatalogRow.unordered(change.kind().name(), change.name(), value);
  }

  private static long expectedGrowth(CatalogTable table, CatalogChange.EditEntry change) {
    try {
      return table.growthBytes(editedRow(table, change).encode());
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
