package io.engramdb.node.commands;

import static io.engramdb.node.command.AclCategory.DANGEROUS;
import static io.engramdb.node.command.AclCategory.KEYSPACE;
import static io.engramdb.node.command.CommandFlag.ALWAYS_SYNC;
import static io.engramdb.node.command.CommandFlag.ASKING;
import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.EventClass.GENERIC;
import static io.engramdb.node.command.KeyEvents.events;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.OW;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.RegionRule.reported;
import static io.engramdb.node.command.Replication.EFFECTS;
import static io.engramdb.node.command.Traits.READS;
import static io.engramdb.node.command.Traits.STORES;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents.Shape;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.command.Replaces;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.VersionRefusal;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.LinkedValue;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.rdb.NewerPayloads;
import io.engramdb.node.rdb.ValueDump;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * DUMP and RESTORE: one value in the form in which files have it.
 *
 * <p>Upstream behaviour: Redis 7.2 {@code cluster.c}. Differences from upstream: payloads are
 * always checked in depth; they are written in version 10, so that Redis 7.0 takes them, too.
 */
final class DumpCommands implements CommandFamily {

  private static final CommandError BUSY_KEY =
      new CommandError("BUSYKEY", "Target key name already exists.");
  private static final CommandError WRONG_FOOTER =
      CommandError.err("DUMP payload version or checksum are wrong");
  private static final CommandError WRONG_VALUE = CommandError.err("Bad data format");
  private static final CommandError NEGATIVE_TTL =
      CommandError.err("Invalid TTL value, must be >= 0");
  private static final CommandError NEGATIVE_IDLE =
      CommandError.err("Invalid IDLETIME value, must be >= 0");
  private static final CommandError WRONG_FREQUENCY =
      CommandError.err("Invalid FREQ value, must be >= 0 and <= 255");

  private static final int MAX_FREQUENCY = 255;

  private final ValueLimits limits;

  /**
   * @param limits how values are packed, and how long a string may be
   */
  DumpCommands(ValueLimits limits) {
    this.limits = limits;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.GENERIC, FeatureVersion.INITIAL);
    table.read("dump", "2.6.0", 2, List.of(KeySpec.key(1).with(RO, ACCESS)), this::dump).add(READS);
    table
        .write(
            "restore",
            "2.6.0",
            -4,
            List.of(KeySpec.key(1).with(OW, UPDATE)),
            EFFECTS,
            this::restore)
        // The source of a MIGRATE deletes its key when it gets the reply.
        .flags(DENYOOM, ALWAYS_SYNC)
        .categories(DANGEROUS)
        .add(
            STORES,
            events(Shape.RESTORE, GENERIC, "restore"),
            Replaces.FROM_PAYLOAD,
            reported(Update.RESTORES_VALUE));
    // As MIGRATE of a cluster's node sends it.
    table.group(CommandGroup.SERVER, FeatureVersion.INITIAL);
    table
        .write(
            "restore-asking",
            "3.0.0",
            -4,
            List.of(KeySpec.key(1).with(OW, UPDATE)),
            EFFECTS,
            this::restore)
        .flags(DENYOOM, ASKING, ALWAYS_SYNC)
        .categories(KEYSPACE, DANGEROUS)
        .add(STORES, events(Shape.RESTORE, GENERIC, "restore"), Replaces.FROM_PAYLOAD);
  }

  /** {@code DUMP key} / bulk, null if there is no key / none / O(size of the value). */
  private void dump(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.read(cx, args, 1);
    if (entry == null) {
      reply.nil();
      return;
    }
    PayloadLimit.check(cx, entry);
    Value value = entry.value();
    if (!Exports.defers(cx, args, value)) {
      reply.bulk(Exports.payload(cx, value));
    }
  }

  /**
   * What follows the payload.
   *
   * @param absoluteAt place of the word ABSTTL, 0 if it is not there
   */
  private record Options(boolean replace, int absoluteAt, long idleSeconds, long frequency) {
    static final int NONE = -1;

    static Options parse(Args args) {
      boolean replace = false;
      int absoluteAt = 0;
      long idleSeconds = NONE;
      long frequency = NONE;
      for (int i = 4; i < args.count(); i++) {
        boolean more = i + 1 < args.count();
        if (args.is(i, "REPLACE")) {
          replace = true;
        } else if (args.is(i, "ABSTTL")) {
          absoluteAt = i;
        } else if (args.is(i, "IDLETIME") && more && frequency == NONE) {
          idleSeconds = args.longAt(++i);
          if (idleSeconds < 0) {
            throw NEGATIVE_IDLE;
          }
        } else if (args.is(i, "FREQ") && more && idleSeconds == NONE) {
          frequency = args.longAt(++i);
          if (frequency < 0 || frequency > MAX_FREQUENCY) {
            throw WRONG_FREQUENCY;
          }
        } else {
          throw CommandError.SYNTAX;
        }
      }
      return new Options(replace, absoluteAt, idleSeconds, frequency);
    }
  }

  /**
   * {@code RESTORE key ttl payload [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ counter]}
   *
   * <p>Reply: OK. Effects: itself with an absolute time; DEL if that has passed and there was a
   * key. Cost: O(size of the value).
   */
  private void restore(ExecutionContext cx, Args args, ReplyWriter reply) {
    Options options = Options.parse(args);
    Entry present = Typed.find(cx, args, 1);
    if (present != null && !options.replace) {
      throw BUSY_KEY;
    }
    long ttlMs = args.longAt(2);
    if (ttlMs < 0) {
      throw NEGATIVE_TTL;
    }
    Value value = decode(cx, args);
    byte[] older = NewerPayloads.forLog(payloadOf(args), value, cx.memory());
    // A slow transaction across shards runs again if it has read the clock.
    long expireAtMs =
        ttlMs == 0 ? Entry.NO_EXPIRY : expiry(ttlMs, options.absoluteAt > 0, cx.nowMs());
    if (present != null) {
      cx.db().remove(present);
    }
    // What a replica applies was decided by the primary's clock.
    if (expireAtMs != Entry.NO_EXPIRY && cx.expiresAtOnce(expireAtMs)) {
      if (present != null) {
        EffectWords.delete(cx, args, 1);
      }
      reply.ok();
      return;
    }
    Entry added = cx.db().add(args.array(), args.offset(1), args.length(1), value);
    if (expireAtMs != Entry.NO_EXPIRY) {
      cx.db().expireAt(added, expireAtMs);
    }
    if (options.idleSeconds != Options.NONE) {
      cx.db().setIdleSeconds(added, options.idleSeconds);
    }
    if (options.frequency != Options.NONE) {
      cx.db().setFrequency(added, (int) options.frequency);
    }
    record(cx, args, older, expireAtMs, options, present);
    reply.ok();
  }

  /** A time beyond the end of all times is as good as that end. */
  private static long expiry(long ttlMs, boolean absolute, long nowMs) {
    return absolute || ttlMs > Long.MAX_VALUE - nowMs ? ttlMs : nowMs + ttlMs;
  }

  private static ByteBuffer payloadOf(Args args) {
    return ByteBuffer.wrap(args.array(), args.offset(3), args.length(3));
  }

  private Value decode(ExecutionContext cx, Args args) {
    CommandMemory memory = cx.memory();
    long mark = memory.reservedBytes();
    long valueLimit = memory.budget().valueLimitBytes();
    ByteBuffer payload = payloadOf(args);
    ModuleTypes types = cx.keyspaces().modules().types();
    try {
      Value value =
          cx.replaying()
              ? ValueDump.decode(payload, limits.packing(), types, Long.MAX_VALUE, memory::reserve)
              : ValueDump.decode(payload, limits, types, valueLimit, memory::reserve);
      if (value instanceof ModuleValue module && !cx.replaying()) {
        requireVersion(cx, module.moduleType());
      }
      if (value instanceof LinkedValue linked
          && !cx.isReplicated()
          && linked.leavesShard(cx.db())) {
        throw CommandError.LINK_LEAVES_SHARD;
      }
      memory.releaseTo(mark);
      memory.keep(value.sizeBytes());
      RegionReports.storing(cx, value.sizeBytes());
      // The effect repeats the payload.
      memory.require(value.sizeBytes() + (cx.replaying() ? 0 : args.length(3)));
      return value;
    } catch (ValueDump.WrongFooter e) {
      throw WRONG_FOOTER;
    } catch (ValueDump.WrongValue e) {
      String reason = e.moduleReason();
      throw reason == null
          ? WRONG_VALUE
          : CommandError.err("Bad data format: " + reason + " (key '" + args.briefToZero(1) + "')");
    }
  }

  /** Imports, slot moves and replication from a source also bring such values by RESTORE. */
  private static void requireVersion(ExecutionContext cx, ModuleType type) {
    String subject = "the type " + type.name();
    VersionRefusal.require(subject, type.requiredVersion(), cx.keyspaces().features().current());
    OperationRecorder operations = cx.operations();
    if (operations != null && !operations.supports(type.requiredVersion())) {
      throw VersionRefusal.inRegions(subject, type.requiredVersion());
    }
  }

  private static void record(
      ExecutionContext cx,
      Args args,
      byte @Nullable [] olderPayload,
      long expireAtMs,
      Options options,
      @Nullable Entry replaced) {
    boolean expires = expireAtMs != Entry.NO_EXPIRY;
    boolean idle = options.idleSeconds != Options.NONE;
    boolean counted = options.frequency != Options.NONE;
    int words = 3 + (replaced == null ? 0 : 1) + (expires ? 1 : 0) + (idle || counted ? 2 : 0);
    var effects = cx.effects();
    effects.begin(cx.db().index(), EffectWords.RESTORE, words);
    effects.argument(args, 1);
    effects.argument(expires ? expireAtMs : 0);
    if (olderPayload == null) {
      effects.argument(args, 3);
    } else {
      effects.argument(olderPayload);
    }
    if (replaced != null) {
      effects.argument(EffectWords.REPLACE);
    }
    if (expires && options.absoluteAt > 0) {
      effects.argument(args, options.absoluteAt);
    } else if (expires) {
      effects.argument(EffectWords.ABSTTL);
    }
    if (idle || counted) {
      effects.argument(idle ? EffectWords.IDLETIME : EffectWords.FREQ);
      effects.argument(idle ? options.idleSeconds : options.frequency);
    }
  }
}
