package io.engramdb.node.commands;

import io.engramdb.node.base.FieldDigest;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.IdempotentMessages;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.ValueLimits;
import org.jspecify.annotations.Nullable;

/**
 * A message that an idempotent producer sends with XADD: its name and the id by which the message
 * is known if it comes again.
 *
 * <p>Whether it did come again is decided by the primary. What is remembered is part of the effect.
 */
final class IdempotentMessage {

  final ByteRange producer;
  final ByteRange id;

  /** What was set just now for how long the stream remembers; null if that goes without saying. */
  @Nullable IdempotentMessages configured;

  IdempotentMessage(ByteRange producer, ByteRange id) {
    this.producer = producer;
    this.id = id;
  }

  /** The message of a request, or null if it has none. */
  static @Nullable IdempotentMessage of(Args args, StreamOptions options) {
    if (options.producerWord == 0) {
      return null;
    }
    return new IdempotentMessage(
        Typed.range(args, options.producerWord),
        options.messageWord == 0
            ? ByteRange.of(digest(args, options.idWord + 1))
            : Typed.range(args, options.messageWord));
  }

  private static byte[] digest(Args args, int firstField) {
    FieldDigest digest = new FieldDigest();
    byte[] array = args.array();
    for (int i = firstField; i + 1 < args.count(); i += 2) {
      digest.add(
          array, args.offset(i), args.length(i), array, args.offset(i + 1), args.length(i + 1));
    }
    return digest.bytes();
  }

  /** The entry that it became when it came first, or null if it did not yet. */
  @Nullable StreamId entryBefore(ExecutionContext cx, @Nullable StreamValue stream) {
    IdempotentMessages messages = stream == null ? null : stream.messages();
    if (messages == null) {
      return null;
    }
    StreamId before = messages.entryOf(producer, id, cx.nowMs());
    if (before != null) {
      messages.duplicate();
    }
    return before;
  }

  /** Notes which entry it becomes; to be called before the stream gets that. */
  void remember(ExecutionContext cx, StreamValue stream, StreamId entry, ValueLimits limits) {
    cx.keyspaces().meetValueOfRedis88();
    boolean isFirst = stream.messages() == null;
    IdempotentMessages messages = stream.ownMessages();
    if (isFirst && !cx.replaying()) {
      messages.configure(limits.idempotenceSeconds, limits.idempotenceMessages);
      boolean isUsual =
          messages.seconds() == IdempotentMessages.DEFAULT_SECONDS
              && messages.maxMessages() == IdempotentMessages.DEFAULT_MESSAGES;
      configured = isUsual ? null : messages;
    }
    // An id that begins a millisecond behind all others was taken from the clock.
    boolean isFirstOfMs = Long.compareUnsigned(entry.seq(), LateEntries.SEQUENCE_MODULUS) < 0;
    if (isFirstOfMs && Long.compareUnsigned(entry.ms(), stream.lastId().ms()) > 0) {
      messages.forgetOver(entry.ms());
    }
    messages.remember(producer, id, entry);
  }
}
