package io.engramdb.node.transaction.participant;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.command.TrackingState;
import io.engramdb.node.command.TransactionState.WatchedKey;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.LinkedValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.StepRunner;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.ScratchDatabases;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.v1.Caller;
import io.engramdb.node.transaction.v1.Command;
import io.engramdb.node.transaction.v1.Event;
import io.engramdb.node.transaction.v1.Result;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the steps of a call whose keys the draft holds. The live keys stay as they are. */
final class DraftRunner {
  private static final int WORD_BYTES = 48;

  /** A larger difference between two drafts comes from a wrong clock, which must not spread. */
  private static final long MAX_SETBACK_MS = 250;

  private final TransactionHost host;
  private final Shard shard;
  private final ScratchDatabases scratch;
  private final StepRunner live;
  private final LockTable table;

  DraftRunner(TransactionHost host, ScratchDatabases scratch, LockTable table) {
    this.host = host;
    this.scratch = scratch;
    this.table = table;
    shard = host.shard();
    live = StepRunner.live(shard);
  }

  /** Removes what has expired of a key, as a command's look-up would. */
  void expire(DatabaseKey key) {
    if (isDue(shard, key, shard.nowMs())) {
      shard.expireKeys(key.database(), List.of(key.name()));
    }
  }

  /** Whether the live key, or one of its fields, has expired at that time. */
  static boolean isDue(Shard shard, DatabaseKey key, long timeMs) {
    Keyspace database = shard.keyspaces().database(key.database());
    if (database.nextExpiryMs() > timeMs) {
      return false;
    }
    KeyInspector keys = new KeyInspector(database);
    Entry entry = keys.find(key.name().array());
    return entry != null && Math.min(keys.keyDueMs(entry), keys.fieldDueMs(entry)) <= timeMs;
  }

  /** Adds the keys that the call may create or its values refer to. Returns whether one is new. */
  boolean followLinks(Draft draft, DraftCall call) {
    boolean added = call.addCreated(live);
    for (DatabaseKey key : List.copyOf(call.keys)) {
      added |= call.link(key, linksOf(key, liveLinkedValue(key)));
      Draft.Changed changed = draft.changed.get(key);
      if (changed != null) {
        added |= call.link(key, linksOf(key, changed.value()));
      }
    }
    return added;
  }

  private @Nullable Value liveLinkedValue(DatabaseKey key) {
    Keyspace database = shard.keyspaces().database(key.database());
    Entry entry = new KeyInspector(database).find(key.name().array());
    boolean mayLink =
        entry != null
            && entry.type() == ValueType.MODULE
            && database.valueIndex(entry.typeName()) != null;
    return entry != null && mayLink ? entry.peekValue() : null;
  }

  private List<DatabaseKey> linksOf(DatabaseKey key, @Nullable Value value) {
    return value instanceof LinkedValue linked
        ? linked.linkedKeys().stream()
            .map(name -> new DatabaseKey(key.database(), Bytes.wrap(name)))
            .filter(other -> host.shards().serves(RequestKeys.slotOf(other)))
            .toList()
        : List.of();
  }

  /** Returns the results. After an exception, the draft is unusable. */
  List<Result> run(Draft draft, DraftCall call) {
    fixTime(draft, call);
    for (DatabaseKey key : call.keys) {
      draft.newestSeen = Math.max(draft.newestSeen, live.newestChangeOf(key));
      draft.dependsOnTime = draft.dependsOnTime || isDue(shard, key, Long.MAX_VALUE - 1);
    }
    if (call.parts.getFirst().step().hasListing()) {
      return scratch.use(() -> call.parts.stream().map(part -> list(draft, part)).toList());
    }
    return scratch.use(() -> runSteps(draft, call));
  }

  private void fixTime(Draft draft, DraftCall call) {
    for (DraftCall.Part part : call.parts) {
      if (draft.timeMs == 0 && !onlyLocks(part)) {
        draft.timeMs = shard.nowMs() - call.standstillMs;
      }
      // A value that exists at its former shard's time must not expire on its way.
      long expireAtMs = part.step().getExpireAtMs();
      if (expireAtMs > 0 && draft.timeMs - expireAtMs < MAX_SETBACK_MS) {
        draft.timeMs = Math.min(draft.timeMs, expireAtMs - 1);
      }
    }
  }

  private static boolean onlyLocks(DraftCall.Part part) {
    return part.spec() == null && part.step().getInternal();
  }

  private Result list(Draft draft, DraftCall.Part part) {
    StepRunner.Setting setting = setting(part, draft);
    Function<Args, byte[]> read =
        args ->
            scratch
                .runOn(
                    live, Objects.requireNonNull(shard.commandTable().resolve(args)), args, setting)
                .reply();
    try {
      byte[] reply = new DraftListing(shard, draft, part, read).run();
      return Result.newBuilder().setReply(Protos.wrap(reply)).setEpoch(shard.epoch()).build();
    } finally {
      // A listing removes the expired keys that it meets (R5). This ends their batch.
      shard.expireKeys(part.database(), List.of());
      draft.newestSeen = shard.position().sequence();
      draft.listedSlots = shard.keyspaces().ownedSlots();
    }
  }

  private List<Result> runSteps(Draft draft, DraftCall call) {
    Result[] results = new Result[call.parts.size()];
    Set<DatabaseKey> needed = new LinkedHashSet<>();
    long replyBytes = 0;
    // These come first, because the end of a live command may move a lent value to flash.
    for (int i = 0; i < results.length; i++) {
      DraftCall.Part part = call.parts.get(i);
      CommandSpec spec = part.spec();
      if (spec != null && readsLiveValues(part, draft, call)) {
        results[i] =
            resultOf(StepUsage.metered(shard, spec, part, () -> runLive(spec, part, draft)), draft);
        replyBytes = checkSize(replyBytes + results[i].getReply().size());
      } else if (part.spec() != null) {
        needed.addAll(part.keys());
        needed.addAll(call.linked);
        needed.addAll(call.created);
      }
    }
    DraftValues values = new DraftValues(host, scratch, draft, call);
    try {
      shard.keyspaces().beginCommand(draft.timeMs, ExpiryMode.PRIMARY, false);
      needed.forEach(values::load);
      scratch.beginRecording();
      for (int i = 0; i < results.length; i++) {
        DraftCall.Part part = call.parts.get(i);
        if (results[i] == null) {
          results[i] = runOnDraft(part, draft, call);
          replyBytes = checkSize(replyBytes + results[i].getReply().size());
        }
        if (!(call.linked.isEmpty() && needed.isEmpty())
            && part.keys().stream().anyMatch(values::isLinked)) {
          results[i] = results[i].toBuilder().setLinked(true).build();
        }
      }
      if (!call.trial) {
        draft.touched.addAll(scratch.touched);
        table.charge(draft, values.keep());
      }
    } finally {
      values.giveBack();
    }
    return List.of(results);
  }

  private static boolean readsLiveValues(DraftCall.Part part, Draft draft, DraftCall call) {
    if (call.written.isEmpty() && draft.changed.isEmpty()) {
      return !part.writes() && part.step().getEventsCount() == 0;
    }
    Predicate<DatabaseKey> isUnchanged =
        key -> !call.written.contains(key) && !draft.changed.containsKey(key);
    return !part.writes()
        && part.step().getEventsCount() == 0
        && part.keys().stream().allMatch(isUnchanged)
        && call.linked.stream().allMatch(isUnchanged);
  }

  private ScratchDatabases.Output runLive(CommandSpec spec, DraftCall.Part part, Draft draft) {
    Supplier<ScratchDatabases.Output> read =
        () -> scratch.runOn(live, spec, part.args(), setting(part, draft));
    return part.isSilent() ? host.uncounted(() -> host.hub().withoutEvents(read)) : read.get();
  }

  private static StepRunner.Setting setting(DraftCall.Part part, Draft draft) {
    Caller caller = part.step().getCaller();
    return new StepRunner.Setting(
        ScratchDatabases.clientOf(caller, part.database()),
        draft.timeMs,
        false,
        part.step().getMayBlock(),
        caller.getInScript());
  }

  private Result runOnDraft(DraftCall.Part part, Draft draft, DraftCall call) {
    CommandSpec spec = part.spec();
    if (spec == null) {
      return Result.newBuilder().setWatchBroken(isWatchBroken(part, draft)).build();
    }
    StepRunner.Setting setting = setting(part, draft);
    long grownBytes = shard.memory().grownBytes();
    ScratchDatabases.Output output =
        StepUsage.metered(shard, spec, part, () -> scratch.run(spec, part.args(), setting));
    if (setting.client().tracking != null) {
      live.noteRead(spec, part.args(), setting.client());
    }
    List<Command> effects = scratch.effects.take();
    if (!call.trial) {
      draft.growthBytes += shard.memory().grownBytes() - grownBytes;
      draft.dependsOnTime |= scratch.hasReadClock();
      record(draft, withClientOptions(effects, part.step().getCaller()), eventsOf(part));
      StepUsage.countRead(shard, spec, part);
      if (!part.step().getInternal()) {
        scratch.countLookups();
      }
    }
    scratch.events.clear();
    return resultOf(output, draft).toBuilder().setWrote(!call.trial && !effects.isEmpty()).build();
  }

  /** Adds the client's NOLOOP and NO-TOUCH to its effects. */
  private List<Command> withClientOptions(List<Command> effects, Caller caller) {
    ConnectedClient session = host.clients().apply(caller.getClient());
    TrackingState tracking = session == null ? null : session.state().tracking;
    long noLoopClient = tracking != null && tracking.noLoop ? caller.getClient() : 0;
    boolean noTouch = caller.getNoTouch();
    if ((noLoopClient == 0 && !noTouch) || !host.isExtended()) {
      return effects;
    }
    return effects.stream()
        .map(each -> each.toBuilder().setNoLoopClient(noLoopClient).setNoTouch(noTouch).build())
        .toList();
  }

  private List<Event> eventsOf(DraftCall.Part part) {
    return part.step().getHasEvents() || part.isSilent()
        ? part.step().getEventsList()
        : scratch.events.stream().map(Protos::of).toList();
  }

  private void record(Draft draft, List<Command> effects, List<Event> events) {
    draft.writes.addAllEffects(effects).addAllEvents(events);
    draft.writes.setHasEvents(draft.writes.getHasEvents() || scratch.collectsEvents());
    long bytes = events.stream().mapToLong(Event::getSerializedSize).sum();
    long words = 0;
    for (Command effect : effects) {
      bytes += effect.getSerializedSize();
      words += effect.getWordsCount();
    }
    draft.writtenBytes = checkSize(draft.writtenBytes + bytes);
    table.charge(draft, bytes + WORD_BYTES * words);
  }

  private long checkSize(long bytes) {
    if (bytes > host.limitBytes()) {
      throw host.tooLarge();
    }
    return bytes;
  }

  /** A session that has lost a watch, or never had it, counts as broken. */
  private boolean isWatchBroken(DraftCall.Part part, Draft draft) {
    ConnectedClient session = host.clients().apply(part.step().getCaller().getClient());
    if (session == null || session.state().transaction.broken) {
      return true;
    }
    Set<WatchedKey> watched = session.state().transaction.watched();
    return part.keys().stream()
        .anyMatch(
            key ->
                !watched.contains(new WatchedKey(key.database(), key.name()))
                    || draft.touched.contains(key)
                    || scratch.touched.contains(key));
  }

  private static Result resultOf(ScratchDatabases.Output output, Draft draft) {
    Result.Builder result = Result.newBuilder().setReply(Protos.wrap(output.reply()));
    KeyWait wait = output.waitsFor();
    if (wait != null) {
      result.setWait(Protos.waitOf(wait, draft.timeMs));
    }
    return result.build();
  }
}
