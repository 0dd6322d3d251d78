package io.engramdb.node.shard;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.ScriptPort;
import io.engramdb.node.command.TransactionPort;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of transactions across shards before their decision, and logs nothing. A
 * command that lacks memory, or fails after a change, throws. Shard thread only.
 */
@NullMarked
public final class StepRunner extends HandlerContext {
  /**
   * The circumstances of a command.
   *
   * @param keepsExpired whether the keys come from shards whose clocks decide about their expiry
   */
  public record Setting(
      ClientState client, long nowMs, boolean keepsExpired, boolean mayBlock, boolean inScript) {}

  private final Shard shard;
  private final AccessTracker tracker;
  private final RequestCosts costs;
  private Setting setting = new Setting(client, 0, false, false, false);
  private EffectRecorder effects = EffectRecorder.NONE;
  private @Nullable KeyWait wait;
  private boolean hasReadClock;

  private StepRunner(Shard shard, Keyspaces keyspaces, AccessTracker tracker) {
    super(keyspaces, shard.memory(), shard.random(), tracker.changes());
    this.shard = shard;
    this.tracker = tracker;
    costs = new RequestCosts(memory);
  }

  /** For commands that only read, on the shard's own keys. */
  public static StepRunner live(Shard shard) {
    return new StepRunner(shard, shard.keyspaces(), shard.tracker());
  }

  /** For any command, on empty databases that nobody else sees. */
  public static StepRunner scratch(Shard shard) {
    Keyspaces scratch = new Keyspaces(shard.keyspaces().count(), null);
    scratch.modules().register(shard.keyspaces().modules().types());
    AccessTracker tracker = shard.tracker().forScratch(scratch);
    scratch.observe(tracker);
    return new StepRunner(shard, scratch, tracker);
  }

  /** Where to subscribe to the changes of this runner's keys. */
  public KeyChanges changes() {
    return changes;
  }

  /** Writes the command's reply, or returns what it would wait for. */
  public @Nullable KeyWait run(
      CommandSpec spec, Args args, Setting newSetting, EffectRecorder recorder, ReplyWriter reply) {
    setting = newSetting;
    client = setting.client();
    effects = recorder;
    wait = null;
    hasReadClock = false;
    ExpiryMode mode = setting.keepsExpired() ? ExpiryMode.REPLAY : ExpiryMode.PRIMARY;
    keyspaces.beginCommand(setting.nowMs(), mode, !client.noTouch || spec.isTouch());
    invoke(spec, args, reply);
    return wait;
  }

  /** Tells the subscribers of a read that another runner has answered, for client tracking. */
  public void noteRead(CommandSpec spec, Args args, ClientState reader) {
    changes.begin(spec, reader);
    changes.ran(spec, args, reader);
  }

  /** The newest record that has changed the key, or 0 if that is committed. */
  public long newestChangeOf(DatabaseKey key) {
    tracker.beginCommand();
    keyspaces.database(key.database()).inspect(key.name().array());
    return tracker.newestTouched();
  }

  /** Whether a change of the stored scripts or libraries has yet to commit. */
  public boolean hasUncommittedScripts() {
    tracker.beginCommand();
    keyspaces.scripts().lookAtLibraries();
    return tracker.newestTouched() > shard.pipeline().committedSequence();
  }

  @Override
  void prepare(CommandSpec spec, Args args) {
    costs.require(spec, args);
  }

  @Override
  CommandError recover(
      CommandSpec spec, Args args, RuntimeException thrown, boolean begun, boolean changed) {
    if (thrown instanceof CommandError error && !changed) {
      return error;
    }
    throw thrown;
  }

  @Override
  public long nowMs() {
    hasReadClock = true;
    return setting.nowMs();
  }

  /** Whether the handler of the last command has asked for the time. */
  public boolean hasReadClock() {
    return hasReadClock;
  }

  @Override
  public EffectRecorder effects() {
    return effects;
  }

  @Override
  public TransactionPort transactions() {
    throw new IllegalStateException("a transaction command as a step");
  }

  @Override
  public ScriptPort scripts() {
    return shard.executor().scriptPortOf(client);
  }

  @Override
  public boolean mayCreate(byte[] named, byte[] other) {
    return mayCreate(client.database, named, other);
  }

  /** Answers as the shard would for a client of the endpoint: scratch databases have no slots. */
  public boolean mayCreate(int database, byte[] named, byte[] other) {
    Keyspaces live = shard.keyspaces();
    if (database != 0 || !live.hasSlots() || live.ownedSlots().size() == SlotSet.COUNT) {
      return true;
    }
    Keyspace keys = live.database(0);
    return keys.slotOf(named, 0, named.length) == keys.slotOf(other, 0, other.length);
  }

  @Override
  public boolean keepsExpired() {
    return setting.keepsExpired();
  }

  @Override
  public boolean inScript() {
    return setting.inScript();
  }

  @Override
  public boolean mayBlock() {
    return setting.mayBlock();
  }

  @Override
  public void block(KeyWait newWait) {
    wait = newWait;
  }
}
