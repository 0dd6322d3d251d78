package io.engramdb.node.transaction.common;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.ServerIdentity;
import io.engramdb.node.command.TrackingState;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.KeyspaceStats;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.pubsub.KeyEvent;
import io.engramdb.node.shard.KeyChangeListener;
import io.engramdb.node.shard.StepRunner;
import io.engramdb.node.transaction.v1.Caller;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Databases in which commands run on values that the caller puts there, and that record what the
 * commands do. They are empty between two uses.
 */
public final class ScratchDatabases implements KeyChangeListener {
  private static final byte[] DEL = Resp.ascii("del");
  private static final byte[] HDEL = Resp.ascii("hdel");

  /** A command's reply in RESP, which is empty if it would wait. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Output(byte[] reply, @Nullable KeyWait waitsFor) {}

  public final EffectList effects = new EffectList();
  public final List<KeyEvent> events = new ArrayList<>();
  public final Set<DatabaseKey> changed = new LinkedHashSet<>();

  /** The changed keys whose watches break. */
  public final Set<DatabaseKey> touched = new HashSet<>();

  public final Set<DatabaseKey> missed = new LinkedHashSet<>();

  private final TransactionHost host;
  private final StepRunner runner;
  private final Set<DatabaseKey> added = new HashSet<>();
  private @Nullable KeyChangeListener eventCollector;

  public ScratchDatabases(TransactionHost host) {
    this.host = host;
    runner = StepRunner.scratch(host.shard());
    runner.changes().subscribe(this);
  }

  /** The stand-in for a client on another node. */
  public static ClientState clientOf(Caller caller, int database) {
    ClientState client = new ClientState(caller.getClient(), "", "", 0);
    client.authenticated = true;
    client.database = database;
    client.protocol = caller.getProtocol();
    client.noTouch = caller.getNoTouch();
    client.libraryName = Bytes.wrap(caller.getLibrary().toByteArray());
    client.identity = () -> ServerIdentity.of(caller.getIdentity());
    if (caller.getTracks()) {
      client.tracking = new TrackingState(0, false, TrackingState.Choice.ALL, false);
    }
    return client;
  }

  /**
   * Does work that uses these databases, under the memory limits of a client's command.
   *
   * @throws CommandError if it does not fit
   */
  public <T> T use(Supplier<T> work) {
    Keyspaces keyspaces = runner.keyspaces();
    keyspaces.features().set(host.shard().keyspaces().features().current());
    keyspaces.access().policy = host.shard().keyspaces().access().policy;
    keyspaces.beginCommand(host.shard().nowMs(), ExpiryMode.REPLAY, false);
    host.shard().memory().begin(() -> false, true);
    try {
      return work.get();
    } catch (MemoryBudget.Exceeded exceeded) {
      throw CommandError.DOES_NOT_FIT;
    } finally {
      clear();
      host.shard().memory().end();
    }
  }

  /** Removes all keys, and leaves their values as they are. */
  public void clear() {
    if (eventCollector != null) {
      runner.changes().unsubscribe(eventCollector);
      eventCollector = null;
    }
    runner.keyspaces().endCommand();
    for (DatabaseKey key : added) {
      Entry entry = find(key);
      if (entry != null) {
        database(key).remove(entry);
        // Lets the queue drop the key, since nobody does upkeep here.
        var _ = database(key).nextForUpkeep();
      }
    }
    runner.keyspaces().endCommand();
    runner.keyspaces().modules().releaseShared();
    added.clear();
    forgetHistory();
  }

  private void forgetHistory() {
    effects.take();
    events.clear();
    changed.clear();
    touched.clear();
    missed.clear();
  }

  private Keyspace database(DatabaseKey key) {
    return runner.keyspaces().database(key.database());
  }

  public void put(DatabaseKey key, Value value, long expireAtMs) {
    Entry entry = database(key).add(key.name().array(), 0, key.name().length(), value);
    if (expireAtMs != Entry.NO_EXPIRY) {
      database(key).expireAt(entry, expireAtMs);
    }
    runner.keyspaces().endCommand();
  }

  /** Adds a key whose live value is lent. An edit first parts it from a running snapshot. */
  public void putLent(DatabaseKey key, Value value, long expireAtMs) {
    Keyspaces live = host.shard().keyspaces();
    if (value instanceof ModuleValue module) {
      runner.keyspaces().modules().share(module, () -> live.modules().unshare(module));
    }
    put(key, value, expireAtMs);
  }

  /** Gives a key that was just added the idle time or frequency of a live entry. */
  public void copyAccess(DatabaseKey key, Keyspace live, Entry original) {
    Entry entry = Objects.requireNonNull(find(key));
    database(key).setIdleSeconds(entry, live.idleSeconds(original));
    database(key).setFrequency(entry, live.frequency(original));
  }

  public @Nullable Entry find(DatabaseKey key) {
    return new KeyInspector(database(key)).find(key.name().array());
  }

  public boolean isLinked(DatabaseKey key) {
    Entry entry = find(key);
    return entry != null && !database(key).linkedKeys(entry).isEmpty();
  }

  public long expireAtMs(DatabaseKey key, Entry entry) {
    return entry.expires() ? database(key).expireAtMs(entry) : Entry.NO_EXPIRY;
  }

  /** The keys are in place: records what happens to them from now on. */
  public void beginRecording() {
    forgetHistory();
    eventCollector = host.hub().collectEvents(runner.keyspaces(), events::add);
    if (eventCollector != null) {
      runner.changes().subscribe(eventCollector);
    }
  }

  public boolean collectsEvents() {
    return eventCollector != null;
  }

  public Output run(CommandSpec spec, Args args, StepRunner.Setting setting) {
    runner.keyspaces().stats().hits = 0;
    runner.keyspaces().stats().misses = 0;
    return runOn(runner, spec, args, setting);
  }

  /** Whether the handler of the last {@link #run} has asked for the time. */
  public boolean hasReadClock() {
    return runner.hasReadClock();
  }

  /** Adds the hits and misses of the last {@link #run} to the shard's statistics. */
  public void countLookups() {
    KeyspaceStats live = host.shard().keyspaces().stats();
    live.hits += runner.keyspaces().stats().hits;
    live.misses += runner.keyspaces().stats().misses;
  }

  /**
   * Runs a command with this or another runner.
   *
   * @throws CommandError if its reply is too large
   */
  public Output runOn(StepRunner other, CommandSpec spec, Args args, StepRunner.Setting setting) {
    ReplyBuffer buffer = new ReplyBuffer();
    buffer.limit(host.limitBytes());
    KeyWait wait;
    try {
      ReplyWriter writer = host.writers().writer(setting.client().protocol, buffer);
      wait = other.run(spec, args, setting, effects, writer);
    } catch (CommandError error) {
      throw buffer.overflowed() ? host.tooLarge() : error;
    }
    if (buffer.overflowed()) {
      throw host.tooLarge();
    }
    return new Output(Arrays.copyOfRange(buffer.array(), buffer.start(), buffer.end()), wait);
  }

  @Override
  public void added(int database, Entry entry) {
    added.add(DatabaseKey.of(database, entry));
  }

  @Override
  public void changing(int database, Entry entry) {
    DatabaseKey key = DatabaseKey.of(database, entry);
    changed.add(key);
    touched.add(key);
    for (byte[] linked : database(key).linkedKeys(entry)) {
      touched.add(new DatabaseKey(database, Bytes.wrap(linked)));
    }
  }

  @Override
  public void changingUnwatched(int database, Entry entry) {
    changed.add(DatabaseKey.of(database, entry));
  }

  @Override
  public void missed(int database, byte[] buffer, int offset, int length) {
    missed.add(new DatabaseKey(database, Bytes.copy(buffer, offset, length)));
  }

  @Override
  public void expired(int database, byte[] key) {
    effects.record(database, DEL, key);
  }

  @Override
  public void fieldsExpired(int database, byte[] key, List<byte[]> fields, boolean all) {
    effects.begin(database, all ? DEL : HDEL, 1 + fields.size());
    effects.argument(key);
    fields.forEach(effects::argument);
  }
}
