package io.engramdb.node.engine.value;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.dict.DictNode;
import io.engramdb.node.engine.dict.Dictionary;
import org.jspecify.annotations.Nullable;

/**
 * What the producers of a stream have sent lately, each under an id of its choice, and which entry
 * it became: whoever sends a message again gets that entry's id instead of another entry.
 *
 * <p>A message is remembered for some time and together with a limited number of others of its
 * producer. The time is that in the entry's id. Whether it is over for a client is for the primary
 * alone to say, by its clock; what is over is forgotten when an entry with a later time is added,
 * by the log's times alone, so that a replica forgets the same. Shard thread only.
 */
public final class IdempotentMessages {

  /** Seconds for which a message is remembered if nobody says otherwise. */
  public static final int DEFAULT_SECONDS = 100;

  /** Messages of a producer that are remembered if nobody says otherwise. */
  public static final int DEFAULT_MESSAGES = 100;

  /** For how long messages can be remembered at most. */
  public static final int MAX_SECONDS = 86_400;

  /** How many messages of a producer can be remembered at most. */
  public static final int MAX_MESSAGES = 10_000;

  private static final int OWN_BYTES =
      56 + Dictionary.OBJECT_BYTES + ReferenceWidth.widening(IdempotentMessages.class);
  private static final int PRODUCER_BYTES =
      40 + Dictionary.OBJECT_BYTES + ReferenceWidth.widening(Producer.class);
  private static final int MESSAGE_BYTES = 40 + ReferenceWidth.widening(Message.class);

  /** A message; the key is its idempotent id. */
  private static final class Message extends DictNode {
    private final long ms;
    private final long seq;
    private @Nullable Message newer;

    Message(byte[] id, StreamId entry) {
      super(id, ByteHash.of(id, 0, id.length));
      ms = entry.ms();
      seq = entry.seq();
    }

    StreamId entry() {
      return new StreamId(ms, seq);
    }
  }

  /** A producer with at least one message; the key is its name. */
  private static final class Producer extends DictNode {
    private final Dictionary<Message> messages = new Dictionary<>();
    private @Nullable Message oldest;
    private @Nullable Message newest;

    /** Neighbours in the order of their newest messages. */
    private @Nullable Producer before;

    private @Nullable Producer after;

    Producer(byte[] name) {
      super(name, ByteHash.of(name, 0, name.length));
    }

    long sizeBytes() {
      return PRODUCER_BYTES
          + HeapSize.ofArray(key.length)
          + HeapSize.ofReferences(messages.weighedBuckets());
    }
  }

  private final Dictionary<Producer> producers = new Dictionary<>();
  private @Nullable Producer first;
  private @Nullable Producer last;
  private int seconds = DEFAULT_SECONDS;
  private int maxMessages = DEFAULT_MESSAGES;
  private long added;
  private long duplicates;

  /** Bytes of producers and messages. */
  private long contentBytes;

  @Nullable ValueLoan loan;

  /** For how long a message is remembered. */
  public int seconds() {
    return seconds;
  }

  /** How many messages of a producer are remembered. */
  public int maxMessages() {
    return maxMessages;
  }

  /** Messages that were ever remembered. */
  public long added() {
    return added;
  }

  /** Messages that ever came again; known exactly only to the primary that was asked. */
  public long duplicates() {
    return duplicates;
  }

  /** Sets the counters, as a file has them. */
  public void count(long newAdded, long newDuplicates) {
    saveCounters();
    added = newAdded;
    duplicates = newDuplicates;
  }

  /** A message came again. */
  public void duplicate() {
    saveCounters();
    duplicates++;
  }

  /** Sets for how long and how much is remembered; if that is new, everything is forgotten. */
  public void configure(int newSeconds, int newMaxMessages) {
    if (newSeconds != seconds || newMaxMessages != maxMessages) {
      saveCounters();
      seconds = newSeconds;
      maxMessages = newMaxMessages;
      while (first != null) {
        remove(first);
      }
    }
  }

  private void saveCounters() {
    if (loan != null) {
      loan.saveOnce(this, this::captureCounters);
    }
  }

  private Runnable captureCounters() {
    int oldSeconds = seconds;
    int oldMaxMessages = maxMessages;
    long oldAdded = added;
    long oldDuplicates = duplicates;
    return () -> {
      seconds = oldSeconds;
      maxMessages = oldMaxMessages;
      added = oldAdded;
      duplicates = oldDuplicates;
    };
  }

  // --- asking

  private @Nullable Producer producer(ByteRange name) {
    int hash = ByteHash.of(name.array(), name.offset(), name.length());
    return producers.find(hash, name.array(), name.offset(), name.length());
  }

  private static @Nullable Message message(@Nullable Producer producer, ByteRange id) {
    int hash = ByteHash.of(id.array(), id.offset(), id.length());
    return producer == null
        ? null
        : producer.messages.find(hash, id.array(), id.offset(), id.length());
  }

  private boolean isOver(Message message, long nowMs) {
    return Long.compareUnsigned(message.ms, nowMs) < 0 && nowMs - message.ms > seconds * 1000L;
  }

  /** The entry that a producer's message became, or null if it is not, or no more, remembered. */
  public @Nullable StreamId entryOf(ByteRange producer, ByteRange id, long nowMs) {
    Message message = message(producer(producer), id);
    return message == null || isOver(message, nowMs) ? null : message.entry();
  }

  /** How much is remembered at some time: producers and messages. */
  public record Tracked(long producers, long messages) {}

  /** What clients would find. O(messages). */
  public Tracked trackedAt(long nowMs) {
    long someProducers = 0;
    long messages = 0;
    for (Producer producer = first; producer != null; producer = producer.after) {
      long before = messages;
      for (Message each = producer.oldest; each != null; each = each.newer) {
        messages += isOver(each, nowMs) ? 0 : 1;
      }
      someProducers += messages > before ? 1 : 0;
    }
    return new Tracked(someProducers, messages);
  }

  /** Sees the messages of one producer after the other. */
  public interface Visitor {
    void producer(byte[] name, int messages);

    void message(byte[] id, StreamId entry);
  }

  /** Shows everything that is here, the oldest first. */
  public void visit(Visitor visitor) {
    for (Producer producer = first; producer != null; producer = producer.after) {
      visitor.producer(producer.key, producer.messages.size());
      for (Message each = producer.oldest; each != null; each = each.newer) {
        visitor.message(each.key, each.entry());
      }
    }
  }

  // --- remembering

  /** Remembers which entry a message became, whatever was remembered of it before. */
  public void remember(ByteRange producerName, ByteRange id, StreamId entry) {
    Producer producer = producer(producerName);
    if (producer == null) {
      producer = new Producer(producerName.copy());
      index(producer);
    } else {
      unlink(producer);
    }
    link(producer, last);
    Message present = message(producer, id);
    if (present != null) {
      forget(producer, present);
    }
    insert(producer, producer.newest, new Message(id.copy(), entry));
    while (producer.messages.size() > maxMessages && producer.oldest != null) {
      forget(producer, producer.oldest);
    }

    saveCounters();
    added++;
  }

  private static long sizeOf(Message message) {
    return MESSAGE_BYTES + HeapSize.ofArray(message.key.length);
  }

  /** Forgets one message; the producer stays. */
  private void forget(Producer producer, Message message) {
    Message older = null;
    for (Message each = producer.oldest; each != message && each != null; each = each.newer) {
      older = each;
    }
    extract(producer, older, message);
  }

  private void insert(Producer producer, @Nullable Message older, Message message) {
    if (loan != null) {
      loan.record(() -> extract(producer, older, message), () -> insert(producer, older, message));
    }
    if (older == null) {
      message.newer = producer.oldest;
      producer.oldest = message;
    } else {
      message.newer = older.newer;
      older.newer = message;
    }
    if (message.newer == null) {
      producer.newest = message;
    }
    contentBytes -= producer.sizeBytes();
    producer.messages.add(message);
    contentBytes += producer.sizeBytes() + sizeOf(message);
  }

  private void extract(Producer producer, @Nullable Message older, Message message) {
    if (loan != null) {
      loan.record(() -> insert(producer, older, message), () -> extract(producer, older, message));
    }
    if (older == null) {
      producer.oldest = message.newer;
    } else {
      older.newer = message.newer;
    }
    if (producer.newest == message) {
      producer.newest = older;
    }
    contentBytes -= producer.sizeBytes() + sizeOf(message);
    producer.messages.remove(message);
    contentBytes += producer.sizeBytes();
  }

  /**
   * Forgets what is over at that time: of the producer that sent something last, and whole
   * producers that have sent nothing since. Ids need not grow from one producer to the next, so the
   * last one may have nothing left while the first one has.
   */
  public void forgetOver(long nowMs) {
    Producer silent = first;
    while (silent != null && silent.newest != null && isOver(silent.newest, nowMs)) {
      remove(silent);
      silent = first;
    }
    Producer recent = last;
    if (recent != null && recent.oldest != null && isOver(recent.oldest, nowMs)) {

      while (recent.oldest != null && isOver(recent.oldest, nowMs)) {
        forget(recent, recent.oldest);
      }
      if (recent.oldest == null) {
        remove(recent);
      }
    }
  }

  private void remove(Producer producer) {
    unlink(producer);
    unindex(producer);
  }

  private void index(Producer producer) {
    if (loan != null) {
      loan.record(() -> unindex(producer), () -> index(producer));
    }
    producers.add(producer);
    contentBytes += sizeWithMessages(producer);
  }

  private void unindex(Producer producer) {
    if (loan != null) {
      loan.record(() -> index(producer), () -> unindex(producer));
    }
    producers.remove(producer);
    contentBytes -= sizeWithMessages(producer);
  }

  private static long sizeWithMessages(Producer producer) {
    long bytes = producer.sizeBytes();
    for (Message each = producer.oldest; each != null; each = each.newer) {
      bytes += sizeOf(each);
    }
    return bytes;
  }

  private void link(Producer producer, @Nullable Producer before) {
    if (loan != null) {
      loan.record(() -> unlink(producer), () -> link(producer, before));
    }
    Producer after = before == null ? first : before.after;
    producer.before = before;
    producer.after = after;
    if (before == null) {
      first = producer;
    } else {
      before.after = producer;
    }
    if (after == null) {
      last = producer;
    } else {
      after.before = producer;
    }
  }

  private void unlink(Producer producer) {
    Producer before = producer.before;
    Producer after = producer.after;
    if (loan != null) {
      loan.record(() -> link(producer, before), () -> unlink(producer));
    }

    if (before == null) {
      first = after;
    } else {
      before.after = after;
    }
    if (after == null) {
      last = before;
    } else {
      after.before = before;
    }
  }

  // --- as a part of a value

  public long sizeBytes() {
    return OWN_BYTES + HeapSize.ofReferences(producers.weighedBuckets()) + contentBytes;
  }

  IdempotentMessages copy() {
    IdempotentMessages copy = new IdempotentMessages();
    copy.seconds = seconds;
    copy.maxMessages = maxMessages;
    for (Producer producer = first; producer != null; producer = producer.after) {
      ByteRange name = ByteRange.of(producer.key);
      for (Message each = producer.oldest; each != null; each = each.newer) {
        copy.remember(name, ByteRange.of(each.key), each.entry());
      }
    }
    copy.count(added, duplicates);
    return copy;
  }

  void validate() {
    producers.validate();
    int count = 0;
    long bytes = 0;
    Producer before = null;
    for (Producer producer = first; producer != null; producer = producer.after) {
      producer.messages.validate();
      Invariant.check(producer.before == before, "producers are out of order");
      int messages = 0;
      Message newest = null;
      for (Message each = producer.oldest; each != null; each = each.newer) {
        messages++;
        bytes += sizeOf(each);
        newest = each;
      }
      Invariant.check(
          newest != null && newest == producer.newest && messages == producer.messages.size(),
          "a producer of %d messages has %d",
          messages,
          producer.messages.size());
      bytes += producer.sizeBytes();
      before = producer;
      count++;
    }
    Invariant.check(before == last && count == producers.size(), "%d producers are lost", count);
    Invariant.check(bytes == contentBytes, "%d bytes, counted %d", bytes, contentBytes);
  }

  void writeTo(ValueOutput out) {
    out.number(seconds);
    out.number(maxMessages);
    out.number(producers.size());
    for (Producer producer = first; producer != null; producer = producer.after) {
      out.bytes(producer.key);
      out.number(producer.messages.size());
      for (Message each = producer.oldest; each != null; each = each.newer) {
        out.bytes(each.key);
        out.id(each.entry());
      }
    }
    out.number(added);
    out.number(duplicates);
  }

  static IdempotentMessages readFrom(ValueInput in) {
    IdempotentMessages read = new IdempotentMessages();
    read.configure(in.count(), in.count());
    for (int producersLeft = in.count(); producersLeft > 0; producersLeft--) {
      ByteRange name = ByteRange.of(in.bytes());
      for (int left = in.count(); left > 0; left--) {
        read.remember(name, ByteRange.of(in.bytes()), in.id());
      }
    }
    read.count(in.number(), in.number());
    return read;
  }
}
