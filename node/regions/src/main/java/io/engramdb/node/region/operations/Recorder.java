package io.engramdb.node.region.operations;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClusterDatabases;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.VersionRefusal;
import io.engramdb.node.commands.SortedSetSweep;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.OperationCommand;
import io.engramdb.node.region.OperationSink;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.WriteRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Turns each successful write of a primary into operations: the request itself if it is a {@link
 * Requests self-contained one} or a conditional {@link Replacements replacement}, else what its
 * handler reports, else a PUT of every key that it has changed. The last rule makes any command
 * converge. Shard thread only.
 */
public final class Recorder implements WriteRecorder {

  /** An operation is held as its body and in the log. */
  private static final int COPIES = 2;

  private static final int MAX_BATCH_EVICTIONS = 1 << 20;

  /**
   * Reservations halve as a millisecond's stamps are used, which then last for millions of batches.
   * A stamp of the next millisecond would give the peers another deadline for a relative TTL.
   */
  private static final int STAMPS_PER_HALVING = 1 << 27;

  /** A PUT holds a value as payload, as operation and in the log. */
  private static final int PUT_COPIES = 3;

  /** A larger replacement is a PUT if memory is short, because no journal keeps that. */
  private static final int SMALL_REQUEST_BYTES = 64 << 10;

  private static final int COPIES_OF_REPLACEMENT = 6;

  private static final long UNKNOWN = -1;

  private final Keyspaces keyspaces;
  private final CommandMemory memory;
  private final int region;
  private final OperationSink sink;
  private final Requests requests = new Requests();
  private final GroupProgress groups;
  private final OversizedKeys oversized;

  private final List<Change> changes = new ArrayList<>();
  private final ChangedKeys changedKeys = new ChangedKeys();
  private final List<Operation> operations = new ArrayList<>();

  private boolean inCommand;
  private int database;
  private long changeCountAtStart;
  private boolean deletes;

  /** See {@link #shrinkingTo}. */
  private long remainingBytes = UNKNOWN;

  /** There is no room for the key's old value, so the command's reports are ignored. */
  private boolean putsResult;

  /** The next change is an expiry or an eviction, and so not the command's. */
  private boolean skipsChange;

  /** The stamp before that of the running batch's next eviction; null outside a batch. */
  private @Nullable Stamp reserved;

  private record Change(OperationCommand command, Bytes key, Args request) {}

  /** Install it with {@link FeatureShard#recordOperations}. */
  public Recorder(FeatureShard shard, int region, OperationSink sink) {
    keyspaces = shard.keyspaces();
    memory = shard.memory();
    this.region = region;
    this.sink = sink;
    groups = new GroupProgress(keyspaces, sink);
    oversized = new OversizedKeys(keyspaces, memory.budget());
  }

  @Override
  public int region() {
    return region;
  }

  public GroupProgress groups() {
    return groups;
  }

  @Override
  public @Nullable CommandError refuse(CommandSpec spec) {
    if (spec.isWrite() && !supports(spec.requiredVersion())) {
      return VersionRefusal.inRegions("'" + spec.fullName() + "'", spec.requiredVersion());
    }
    if (!spec.has(CommandFlag.CHANGES_ALL_KEYS)) {
      return null;
    }
    return CommandError.err(
        "'"
            + spec.fullName()
            + "' is not allowed in a region, because other regions can only follow changes of"
            + " named keys. Use SCAN and UNLINK to empty a database");
  }

  @Override
  public void starting(CommandSpec spec, Args args, int selected) {
    if (spec.onlyReads() || spec.isExec() || spec.runsScript()) {
      return;
    }
    CommandError refusal = refuse(spec);
    if (refusal != null) {
      throw refusal;
    }
    if (selected != 0 && keyspaces.hasSlots() && spec.isWrite()) {
      // The client has selected it before the cluster became a region.
      throw ClusterDatabases.IN_REGION;
    }
    oversized.check(spec, args, selected);
    inCommand = true;
    database = selected;
    changeCountAtStart = keyspaces.changeCount();
    if (spec.isWrite()) {
      memory.require(COPIES * args.sizeBytes());
      OperationCommand command = requests.selfContained(spec, args, keyspaces.nowMs());
      if (command != null) {
        add(command, args);
      } else if (supportsExtendedOperations()) {
        startReplacement(spec, args);
      }
    }
  }

  private void startReplacement(CommandSpec spec, Args args) {
    long nowMs = keyspaces.nowMs();
    long size = args.sizeBytes();
    if (Replacements.isUnconditional(spec, args, nowMs)) {
      deleting(args.copy(1));
    } else if (size <= SMALL_REQUEST_BYTES
        || COPIES_OF_REPLACEMENT * size <= memory.budget().availableBytes()) {
      for (Args request :
          Replacements.operations(spec, args, keyspaces.database(database), nowMs)) {
        remainingBytes = request.sizeBytes();
        report(request);
      }
    }
  }

  @Override
  public boolean supportsExtendedOperations() {
    return sink.groupVersion().supportsExtendedOperations();
  }

  @Override
  public boolean supportsSeriesHistory() {
    return sink.groupVersion().supportsSeriesHistory();
  }

  @Override
  public void shrinkingTo(long bytes) {
    remainingBytes = bytes;
  }

  @Override
  public void report(Args request) {
    memory.require(COPIES * request.sizeBytes());
    OperationCommand command =
        OperationCommand.find(request.array(), request.offset(0), request.length(0));
    add(Objects.requireNonNull(command), request);
  }

  @Override
  public void amend(@Nullable Args request) {
    Change reported = changes.removeLast();
    if (request != null) {
      changes.add(new Change(reported.command, reported.key, request));
    }
  }

  private void add(OperationCommand command, Args request) {
    if (putsResult) {
      return;
    }
    Bytes key = request.bytes(command.keyWord());
    List<byte[]> members =
        command.isSweep()
            ? SortedSetSweep.members(command.sweep(request), valueOf(key))
            : command.members(request, keyspaces.nowMs());
    if (remainingBytes == UNKNOWN || !changes.isEmpty()) {
      sink.beforeChange(database, key.array(), members);
    } else if (!sink.beforeRemoval(database, key.array(), members, remainingBytes)) {
      putsResult = PUT_COPIES * remainingBytes < sizeOf(key);
      if (putsResult) {
        memory.require(PUT_COPIES * remainingBytes);
        return;
      }
      sink.beforeChange(database, key.array(), members);
    }
    changes.add(new Change(command, key, request));
  }

  /** The handler has loaded the value. */
  private @Nullable Value valueOf(Bytes key) {
    Entry entry = keyspaces.database(database).inspect(key.array());
    return entry == null ? null : entry.peekValue();
  }

  private long sizeOf(Bytes key) {
    Entry entry = keyspaces.database(database).inspect(key.array());
    return entry == null ? 0 : entry.sizeBytes();
  }

  @Override
  public void deleting(byte[] key) {
    deletes = true;
    changedKeys.add(database, ByteRange.of(key));
  }

  @Override
  public void changing(int changedDatabase, Entry entry) {
    if (inCommand && !skipsChange && changes.isEmpty()) {
      changedKeys.add(changedDatabase, entry.keyRange());
    }
    skipsChange = false;
  }

  @Override
  public void changingUnwatched(int changedDatabase, Entry entry) {
    if (inCommand) {
      groups.changing(changedDatabase, entry);
    }
  }

  @Override
  public void expired(int expiredDatabase, byte[] key) {
    skipsChange = true;
  }

  @Override
  public void fieldsExpired(int expiredDatabase, byte[] key, List<byte[]> fields, boolean all) {
    skipsChange = true;
  }

  @Override
  public int reserveEvictions() {
    int count = MAX_BATCH_EVICTIONS >> (sink.nextStamp().counter() / STAMPS_PER_HALVING);
    reserved = sink.reserveStamps(count);
    return count;
  }

  @Override
  public void releaseEvictions() {
    reserved = null;
  }

  private Stamp evictionStamp() {
    if (reserved == null) {
      return sink.nextStamp();
    }
    reserved = new Stamp(reserved.logTime(), reserved.counter() + 1, region);
    return reserved;
  }

  @Override
  public void evicted(int evictedDatabase, byte[] key) {
    skipsChange = true;
    // Only the owner of a slot may stamp its operations.
    if (!keyspaces.database(evictedDatabase).isHidden(key)) {
      sink.record(
          supportsExtendedOperations()
              ? Operation.eviction(evictionStamp(), evictedDatabase, key)
              : Operation.delete(evictionStamp(), evictedDatabase, key));
    }
  }

  @Override
  public void succeeded() {
    if (!inCommand) {
      return;
    }
    for (int i = 0; i < changes.size(); i++) {
      Change change = changes.get(i);
      operations.add(
          Operation.of(
              sink.nextStamp(), database, change.key.array(), change.command, change.request));
    }
    if (changes.isEmpty() && (deletes || keyspaces.changeCount() != changeCountAtStart)) {
      for (DatabaseKey key : changedKeys.all()) {
        operations.add(put(key));
      }
    }
  }

  private Operation put(DatabaseKey key) {
    Keyspace keyspace = keyspaces.database(key.database());
    Entry entry = keyspace.inspect(key.array());
    Stamp stamp = sink.nextStamp();
    if (entry == null) {
      return Operation.delete(stamp, key.database(), key.array());
    }
    long expireAtMs = keyspace.expireAtMs(entry);
    if (entry.isShortString()) {
      ByteRange string = entry.stringRange();
      return Operation.putString(stamp, key.database(), key.array(), string, expireAtMs);
    }
    Value value = entry.peekValueForCommand();
    if (value instanceof StringValue string) {
      memory.force(string.length());
      return Operation.putString(stamp, key.database(), key.array(), string, expireAtMs);
    }
    byte[] payload = ValueDump.encode(value, memory);
    memory.force(payload.length);
    return Operation.putValue(stamp, key.database(), key.array(), payload, expireAtMs);
  }

  @Override
  public void ended() {
    if (!inCommand) {
      return;
    }
    inCommand = false;
    deletes = false;
    remainingBytes = UNKNOWN;
    putsResult = false;
    changes.clear();
    changedKeys.clear();
    for (int i = 0; i < operations.size(); i++) {
      sink.record(operations.get(i));
    }
    operations.clear();
  }
}
