package io.engramdb.node.commands;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.IdempotentMessages;
import io.engramdb.node.engine.value.PendingEntry;
import io.engramdb.node.engine.value.StreamConsumer;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What changes of a consumer group are logged as: its results, in the words in which upstream tells
 * them to its replicas.
 */
final class StreamEffects {

  private static final byte[] CREATECONSUMER = ascii("CREATECONSUMER");
  private static final byte[] ENTRIESREAD = ascii("ENTRIESREAD");
  private static final byte[] EQUALS = ascii("=");
  private static final byte[] FORCE = ascii("FORCE");
  private static final byte[] IDMP = ascii("IDMP");
  private static final byte[] IDS = ascii("IDS");
  private static final byte[] IDMP_DURATION = ascii("IDMP-DURATION");
  private static final byte[] IDMP_MAXSIZE = ascii("IDMP-MAXSIZE");
  private static final byte[] JUSTID = ascii("JUSTID");
  private static final byte[] MAXLEN = ascii("MAXLEN");
  private static final byte[] RETRYCOUNT = ascii("RETRYCOUNT");
  private static final byte[] SETID = ascii("SETID");
  private static final byte[] SILENT = ascii("SILENT");
  private static final byte[] TIME = ascii("TIME");

  /** MAXLEN = length. */
  private static final int TRIM_WORDS = 3;

  /** Words of XCLAIM that are not ids. */
  private static final int CLAIM_WORDS = 10;

  /** Words of XNACK that are not ids. */
  private static final int RELEASE_WORDS = 8;

  private StreamEffects() {}

  private static byte[] ascii(String word) {
    return word.getBytes(StandardCharsets.US_ASCII);
  }

  private static EffectRecorder begin(
      ExecutionContext cx, byte[] command, int words, Args args, int keyWord) {
    EffectRecorder effects = cx.effects();
    effects.begin(cx.db().index(), command, words);
    effects.argument(args, keyWord);
    return effects;
  }

  /**
   * {@code XADD key [IDMP producer message] [MAXLEN = length] id field value ...}.
   *
   * @param trimmed whether the first entries were removed
   * @param length entries that are left
   */
  static void add(
      ExecutionContext cx,
      Args args,
      StreamId id,
      int fieldsWord,
      boolean trimmed,
      long length,
      @Nullable IdempotentMessage message) {
    IdempotentMessages configured = message == null ? null : message.configured;
    boolean remembers = message != null && configured == null;
    int words = 2 + args.count() - fieldsWord + (trimmed ? TRIM_WORDS : 0);
    EffectRecorder effects = begin(cx, EffectWords.XADD, remembers ? words + 3 : words, args, 1);
    if (message != null && remembers) {
      effects.argument(IDMP);
      argument(effects, message.producer);
      argument(effects, message.id);
    }
    if (trimmed) {
      cx.db().announce(args.array(), args.offset(1), args.length(1), "xtrim");
      trim(effects, length);
    }
    id(effects, id);
    for (int i = fieldsWord; i < args.count(); i++) {
      effects.argument(args, i);
    }
    if (message != null && configured != null) {
      configure(cx, args, configured.seconds(), configured.maxMessages());
      effects = begin(cx, EffectWords.XIDMPRECORD, 4, args, 1);
      argument(effects, message.producer);
      argument(effects, message.id);
      id(effects, id);
    }
  }

  private static void argument(EffectRecorder effects, ByteRange word) {
    effects.argument(word.array(), word.offset(), word.length());
  }

  private static void trim(EffectRecorder effects, long length) {
    effects.argument(MAXLEN);
    effects.argument(EQUALS);
    effects.argument(length);
  }

  /** {@code XTRIM key MAXLEN = length}. */
  static void trim(ExecutionContext cx, Args args, long length) {
    trim(begin(cx, EffectWords.XTRIM, 1 + TRIM_WORDS, args, 1), length);
  }

  /** {@code XDEL key id ...}. */
  static void delete(ExecutionContext cx, Args args, List<StreamId> ids) {
    EffectRecorder effects = begin(cx, EffectWords.XDEL, 1 + ids.size(), args, 1);
    ids.forEach(id -> id(effects, id));
  }

  /** {@code XCFGSET key IDMP-DURATION seconds IDMP-MAXSIZE messages}. */
  static void configure(ExecutionContext cx, Args args, int seconds, int maxMessages) {
    EffectRecorder effects = begin(cx, EffectWords.XCFGSET, 5, args, 1);
    effects.argument(IDMP_DURATION);
    effects.argument(seconds);
    effects.argument(IDMP_MAXSIZE);
    effects.argument(maxMessages);
  }

  private static void id(EffectRecorder effects, StreamId id) {
    byte[] text = new byte[StreamIds.MAX_TEXT_BYTES];
    effects.argument(text, 0, StreamIds.write(id.ms(), id.seq(), text));
  }

  /** {@code XGROUP CREATECONSUMER key group consumer}. */
  static void createConsumer(
      ExecutionContext cx, Args args, int keyWord, Bytes group, Bytes consumer) {
    EffectRecorder effects = cx.effects();
    effects.begin(cx.db().index(), EffectWords.XGROUP, 4);
    cx.db()
        .announce(
            args.array(), args.offset(keyWord), args.length(keyWord), "xgroup-createconsumer");
    effects.argument(CREATECONSUMER);
    effects.argument(args, keyWord);
    effects.argument(group.array());
    effects.argument(consumer.array());
  }

  /**
   * XGROUP CREATE or SETID as it was asked for, but with the entries that the group has read.
   *
   * @param countWord the word that says how many; 0 if none does
   */
  static void setGroup(ExecutionContext cx, Args args, int countWord, long entriesRead) {
    EffectRecorder effects = cx.effects();
    effects.begin(cx.db().index(), EffectWords.XGROUP, args.count() - 1);
    for (int i = 1; i < args.count(); i++) {
      if (i == countWord) {
        effects.argument(entriesRead);
      } else {
        effects.argument(args, i);
      }
    }
  }

  /** {@code XGROUP SETID key group id ENTRIESREAD n}. */
  static void setId(ExecutionContext cx, Args args, int keyWord, StreamGroup group) {
    EffectRecorder effects = cx.effects();
    effects.begin(cx.db().index(), EffectWords.XGROUP, 6);
    effects.argument(SETID);
    effects.argument(args, keyWord);
    effects.argument(group.name().array());
    id(effects, group.lastId);
    effects.argument(ENTRIESREAD);
    effects.argument(group.entriesRead);
  }

  /** One XCLAIM for entries that were delivered together, for the first time each. */
  static void deliver(
      ExecutionContext cx,
      Args args,
      int keyWord,
      StreamGroup group,
      Bytes consumer,
      List<StreamId> ids) {
    EffectRecorder effects = begin(cx, EffectWords.XCLAIM, CLAIM_WORDS + ids.size(), args, keyWord);
    effects.argument(group.name().array());
    effects.argument(consumer.array());
    effects.argument(0);
    for (int i = 0; i < ids.size(); i++) {
      id(effects, ids.get(i));
    }
    claimOptions(effects, cx.nowMs(), 1);
  }

  /** One XCLAIM for {@link UndeliveredEntries}. */
  static void keepUndelivered(
      ExecutionContext cx, Args args, int keyWord, StreamGroup group, List<StreamId> ids) {
    EffectRecorder effects = begin(cx, EffectWords.XCLAIM, CLAIM_WORDS + ids.size(), args, keyWord);
    effects.argument(group.name().array());
    effects.argument(UndeliveredEntries.HOLDER.array());
    effects.argument(0);
    ids.forEach(id -> id(effects, id));
    claimOptions(effects, 0, 0);
  }

  /** {@code XCLAIM key group consumer 0 id TIME ms RETRYCOUNT n FORCE JUSTID}. */
  static void claim(
      ExecutionContext cx,
      Args args,
      int keyWord,
      StreamGroup group,
      StreamConsumer consumer,
      PendingEntry entry) {
    EffectRecorder effects = begin(cx, EffectWords.XCLAIM, CLAIM_WORDS + 1, args, keyWord);
    effects.argument(group.name().array());
    effects.argument(consumer.name().array());
    effects.argument(0);
    id(effects, entry.id());
    claimOptions(effects, entry.deliveredMs(), entry.deliveryCount());
  }

  private static void claimOptions(EffectRecorder effects, long deliveredMs, long count) {
    effects.argument(TIME);
    effects.argument(deliveredMs);
    effects.argument(RETRYCOUNT);
    effects.argument(count);
    effects.argument(FORCE);
    effects.argument(JUSTID);
  }

  /** {@code XNACK key group SILENT IDS count id ... RETRYCOUNT n FORCE}. */
  static void release(
      ExecutionContext cx, Args args, StreamGroup group, List<StreamId> ids, long deliveryCount) {
    EffectRecorder effects = begin(cx, EffectWords.XNACK, RELEASE_WORDS + ids.size(), args, 1);
    effects.argument(group.name().array());
    effects.argument(SILENT);
    effects.argument(IDS);
    effects.argument(ids.size());
    ids.forEach(id -> id(effects, id));
    effects.argument(RETRYCOUNT);
    effects.argument(deliveryCount);
    effects.argument(FORCE);
  }

  /** {@code XACK key group id ...}. */
  static void acknowledge(
      ExecutionContext cx, Args args, StreamGroup group, Collection<StreamId> ids) {
    EffectRecorder effects = begin(cx, EffectWords.XACK, 2 + ids.size(), args, 1);
    effects.argument(group.name().array());
    ids.forEach(id -> id(effects, id));
  }
}
