package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.QueuedSettings;
import io.engramdb.node.command.ReceiptWriter;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.session.Session;
import io.engramdb.node.shard.Shard;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Makes and keeps the {@link ReceiptPromise} of one link, on the primary. */
@NullMarked
final class LinkReceipts implements ReceiptWriter {
  /** A link without requests gets a mark only with every so many heartbeats. */
  private static final int IDLE_HEARTBEATS = 4;

  /** The states follow each other in a cycle. */
  private enum State {
    OFF,
    PROMISED,
    /** Receipts continue, because the endpoint relies on them until it has acknowledged the end. */
    ENDING
  }

  private final ReceiptLog log;
  private final Shard shard;
  private final Session session;
  private final ClientState client;
  private final Supplier<byte[]> reportedSettings;
  private final ParkedReplies parked;
  private State state = State.OFF;

  /** Null while OFF. */
  private @Nullable ReceiptPromise promise;

  private long tag;
  private int numberAtMark;
  private long heartbeats;
  private boolean closed;

  // The last command and its classes, because a pipeline tends to repeat one command.
  private @Nullable CommandSpec classified;
  private boolean classifiedWrites;
  private boolean classifiedLogsReply;

  // These describe the current request.
  private int slot = Request.NO_SLOT;
  private boolean writes;
  private boolean logsReply;
  private boolean changesSettings;
  private boolean hasReceipt;

  LinkReceipts(ReceiptLog log, Shard shard, Session session, Supplier<byte[]> reportedSettings) {
    this.log = log;
    this.shard = shard;
    this.session = session;
    this.reportedSettings = reportedSettings;
    client = session.state();
    parked = new ParkedReplies(session, shard.memory().budget());
    heartbeats = client.id;
  }

  /** Begins or ends the promise if that is due. Returns the frame that announces it, or null. */
  byte @Nullable [] review() {
    boolean wanted = log.isEnabled() && !client.isAsync();
    if (state == State.PROMISED && !wanted) {
      state = State.ENDING;
      return Frame.PROMISE_ENDS.encode();
    }
    if (state != State.OFF || !wanted || session.hasPendingCommand() || client.settling) {
      return null;
    }
    ReceiptPromise made = log.newPromise();
    if (made == null) {
      return null;
    }
    state = State.PROMISED;
    promise = made;
    tag = made.tag();
    client.receipts = this;
    return Frame.PROMISE.encode(made.encode());
  }

  void endAcknowledged() {
    if (state != State.ENDING) {
      throw new IllegalStateException("the endpoint acknowledges an end in the state " + state);
    }
    state = State.OFF;
    promise = null;
    client.receipts = null;
    parked.clear();
  }

  /** Whether this node leads another epoch than the promised one, so that no request may run. */
  boolean isOutdated() {
    return promise != null && shard.state().leads() && shard.epoch() != promise.epoch;
  }

  /** The request is submitted next. */
  void begin(@Nullable CommandSpec spec, Args args) {
    if (promise == null) {
      return;
    }
    if (promise.bindTo(client)) {
      tag = promise.tag();
    }
    slot = Request.NO_SLOT;
    writes = false;
    logsReply = true;
    changesSettings = false;
    if (spec != null && !client.transaction.open) {
      slot = ReceiptRules.slotOf(spec, args, client.database);
      include(spec);
    } else if (spec != null && spec.isExec()) {
      // A failed transaction has dropped commands that the endpoint still counts.
      slot = client.transaction.failed ? Request.SEVERAL_SLOTS : Request.NO_SLOT;
      for (TransactionState.Queued queued : client.transaction.queue()) {
        slot = ReceiptRules.slotWith(slot, queued.spec(), queued.args(), client.database);
        changesSettings |= queued.spec().routing().policy().changesConnection();
        include(queued.spec());
      }
    }
  }

  private void include(CommandSpec spec) {
    if (!spec.equals(classified)) {
      classified = spec;
      classifiedWrites = !Policies.isRepeatable(spec) && ReceiptRules.covers(spec);
      classifiedLogsReply = ReceiptRules.mayLogReply(spec);
    }
    writes |= classifiedWrites;
    logsReply &= classifiedLogsReply;
  }

  /** Counts a reply, which is the end of the session's output and gets its header next. */
  void replied(int headerBytes, int replyBytes) {
    if (promise == null) {
      return;
    }
    if (slot != Request.NO_SLOT && logsReply && !hasReceipt && replyBytes > 0 && !closed) {
      parked.add(promise.number, slot, session.outputEnd() - replyBytes + headerBytes, replyBytes);
    }
    promise.number++;
    hasReceipt = false;
  }

  @Override
  public void ran(int replyBytes) {
    if (writes && fits(replyBytes)) {
      write(
          Receipt.Kind.REPLY, 0, session.copyOutput(session.outputEnd() - replyBytes, replyBytes));
    } else {
      write(Receipt.Kind.REPLY_LOST, 0, Receipt.NONE);
    }
  }

  @Override
  public void ranPartly() {
    write(Receipt.Kind.INCOMPLETE, 0, Receipt.NONE);
  }

  @Override
  public boolean mayCommit() {
    return (!closed || log.orphans.mayCommit(tag)) && !isOutdated();
  }

  @Override
  public void decided(
      long attempt, @Nullable List<byte[]> reply, @Nullable QueuedSettings settings) {
    // The session itself changes its settings only after the commit.
    QueuedSettings current = QueuedSettings.of(client);
    if (settings != null) {
      settings.applyTo(client);
    }
    if (reply == null) {
      write(Receipt.Kind.INCOMPLETE, 0, Receipt.NONE);
    } else if (fits(reply.stream().mapToLong(piece -> piece.length).sum())) {
      ByteArrayOutputStream joined = new ByteArrayOutputStream();
      reply.forEach(joined::writeBytes);
      write(Receipt.Kind.REPLY, attempt, joined.toByteArray());
    } else {
      write(Receipt.Kind.REPLY_LOST, attempt, Receipt.NONE);
    }
    current.applyTo(client);
  }

  private boolean fits(long replyBytes) {
    return logsReply && replyBytes <= Receipt.MAX_REPLY_BYTES;
  }

  private void write(Receipt.Kind kind, long attempt, byte[] reply) {
    // A read may have effects too, such as an expiry, and can still be repeated.
    if (!writes) {
      return;
    }
    Invariant.check(!isOutdated(), "a link writes outside its promised epoch");
    int number = requireNonNull(promise).number;
    byte[] settings = changedSettings();
    Receipt own =
        settings.length <= Receipt.MAX_REPLY_BYTES
            ? new Receipt(tag, number, kind, attempt, settings, reply)
            : new Receipt(tag, number, Receipt.Kind.INCOMPLETE, 0, Receipt.NONE, Receipt.NONE);
    logParked(Receipt.MAX_REPLY_BYTES - reply.length);
    shard.pipeline().logReceipt(own.encode());
    hasReceipt = true;
  }

  private void logParked(int maxBytes) {
    for (Receipt earlier : parked.take(tag, slot, maxBytes)) {
      shard.pipeline().logReceipt(earlier.encode());
    }
  }

  private byte[] changedSettings() {
    if (!changesSettings) {
      return Receipt.NONE;
    }
    byte[] current = ClientSettings.encode(client);
    return Arrays.equals(current, reportedSettings.get()) ? Receipt.NONE : current;
  }

  /** Queues a new mark after the parked replies, so that the endpoint receives those first. */
  void heartbeat() {
    parked.trim();
    if (promise == null || awaitsReply() || log.committedIndex() <= promise.mark) {
      return;
    }
    if (promise.number != numberAtMark || ++heartbeats % IDLE_HEARTBEATS == 0) {
      numberAtMark = promise.number;
      promise.mark = log.committedIndex();
      session.signal(Frame.MARK.encode(Words.of(promise.mark)));
    }
  }

  /** Whether a request has its receipt before its reply, as after a decision across shards. */
  private boolean awaitsReply() {
    return hasReceipt;
  }

  /** A request that is executing still logs its receipt. */
  void close() {
    closed = true;
    boolean mayContinue =
        shard.executor().isExecuting() || (session.hasPendingCommand() && !session.blocked());
    if (promise != null && mayContinue) {
      log.orphans.add(tag);
    }
    parked.clear();
  }
}
