package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.net.Link;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The endpoint's end of a link: one client's session on one primary, and the requests in flight.
 * Events of the link only record failures; {@link Dispatcher} acts on them later.
 */
final class Backend implements Link.Listener, FrameReader.Handler {
  /** Why a link has ended. */
  enum End {
    /** Requests in flight may have run. */
    LOST,
    NOT_PRIMARY,
    OUT_OF_MEMORY,
    KILLED
  }

  /** A reply up to this size is included in {@link Operation#OVERHEAD_BYTES}. */
  private static final int TINY_REPLY_BYTES = 32;

  final Route.Node node;
  final ArrayDeque<Request> pending = new ArrayDeque<>();
  final Link link;
  Route route;

  boolean attached;
  boolean untrusted;
  boolean refused;
  boolean paused;
  boolean halfClosed;
  boolean deliversPublished;

  /** Whether the client may have got replies that a failure of this primary would undo. */
  boolean repliedEarly;

  /** Whether the shard has another primary now. */
  boolean replaced;

  /** Endpoint time at which that became known. */
  long replacedMs;

  /** Null unless every unanswered write that has run has a receipt. */
  @Nullable ReceiptPromise promise;

  /** The last report of an untrusted link. */
  @Nullable LoginReport login;

  /** Endpoint time of the first refusal of that link's credentials; 0 before it. */
  long firstRefusalMs;

  /** Set while this link carries the question about a lost one. */
  @Nullable LinkRecovery recovery;

  /** Whether the client has the settings of a request whose reply has not arrived. */
  boolean settingsPrecedeReply;

  @Nullable End end;
  String reason = "the node is not the primary";
  long lastActiveMs;

  /** Until then, requests that can publish wait for the subscribers to reach this primary. */
  long headStartEndMs;

  /** The operation whose output is arriving. */
  @Nullable Operation receiving;

  /** The last operation, in the client's order, with output from this link. Pushes follow it. */
  @Nullable Operation lastOutput;

  private final EndpointService endpoint;
  private final Backends owner;
  private final Dispatcher dispatcher;
  private final ReplyOrder order;
  private final FrameReader reader = new FrameReader(this);
  private final TransactionCursor transaction;
  private @Nullable Request answering;
  private boolean promiseEnds;
  private long retryAtMs;
  private int totalBytes;
  private int receivedBytes;

  Backend(
      Backends owner, Dispatcher dispatcher, Route route, Function<Link.Listener, Link> connect) {
    this.owner = owner;
    this.dispatcher = dispatcher;
    this.route = route;
    endpoint = dispatcher.endpoint;
    order = dispatcher.order;
    node = requireNonNull(route.primary());
    lastActiveMs = endpoint.nowMs();
    link = connect.apply(this);
    transaction = new TransactionCursor(link::send, this::replay, endpoint.memory.budget);
  }

  boolean isReady() {
    return attached && !refused && !halfClosed && end == null && endpoint.nowMs() >= retryAtMs;
  }

  boolean isReadyFor(Operation operation) {
    return isReady() && (endpoint.nowMs() >= headStartEndMs || !canPublish(operation));
  }

  private boolean canPublish(Operation operation) {
    CommandSpec spec = operation.spec;
    return operation.policy == Policy.EXEC
        || (spec != null && (spec.runsScript() || spec.has(CommandFlag.PUBLISHES)))
        || (spec != null && spec.usesData() && endpoint.host.publishesKeyspaceEvents());
  }

  /** Whether the link could end now without costing the client a reply or its connection. */
  boolean isRecoverable() {
    return receiving == null
        && !repliedEarly
        && !halfClosed
        && (!holdsUnrepeatable() || LinkRecovery.isPossible(this));
  }

  boolean holdsUnrepeatable() {
    return pending.stream().anyMatch(each -> !each.isRepeatable() && !each.operation.isComplete());
  }

  /** Whether only this endpoint's other links delay it, which must time nothing out. */
  boolean awaitsItsTurn() {
    return link.isQueued() && endpoint.primaries.isAcceptingLinks(node);
  }

  /** Whether a request needs no controls, and its reply is the next output of the link. */
  boolean takesLocalReads() {
    return isReady()
        && endpoint.nowMs() >= headStartEndMs
        && !replaced
        && pending.isEmpty()
        && transaction.isIdle()
        && reader.isBetweenFrames();
  }

  void send(Request request) {
    Invariant.check(!refused && end == null, "a request overtakes refused or lost ones");
    request.checkSendable();
    Operation operation = request.operation;
    if (pending.isEmpty()) {
      lastActiveMs = endpoint.nowMs();
    }
    transaction.advanceTo(operation);
    request.generation = transaction.generation;
    sendControls(request);
    request.backend = this;
    pending.add(request);
    if (!link.trySubmit(request.args())) {
      operation.retain();
      link.send(request.args());
    } else if (!operation.repeatable
        && promise == null
        && operation.plan == null
        && !ScriptTexts.concerns(operation.spec)
        && link.hasExecuted()) {
      operation.dropArgs();
    }
  }

  private void sendControls(Request request) {
    Operation operation = request.operation;
    preloadScripts(operation.spec, request.args());
    if (operation.caching) {
      link.send(Control.CACHING.with());
    }
    if (request.exact) {
      link.send(Control.EXPECT.with(Words.of(requireNonNull(request.planned).fingerprint())));
    }
    if (operation.policy == Policy.WAIT && dispatcher.hasCrossedShards()) {
      link.send(Control.WRITTEN.with());
    }
    if (operation.deadlineMs != 0) {
      link.send(Control.DEADLINE.with(Words.of(operation.deadlineMs)));
    }
  }

  private void preloadScripts(@Nullable CommandSpec spec, Args args) {
    // Before a login, a primary accepts only short words.
    if (ScriptTexts.concerns(spec) && dispatcher.client.state().authenticated) {
      endpoint.scripts.preload(requireNonNull(spec), args, route, link);
    }
  }

  /** Queues a command again. The client has its reply, so it belongs to a completed operation. */
  private void replay(Transaction.Entry entry) {
    preloadScripts(entry.spec(), entry.args());
    sendIgnoringReply(entry.args());
  }

  void sendIgnoringReply(Args args) {
    pending.add(new Request(Operation.ignored(), Request.NOWHERE));
    link.send(args);
  }

  /** Asks a primary that the client is leaving to confirm its early replies. */
  void confirmIfLeaving() {
    if (repliedEarly
        && (replaced || route.slots().isEmpty())
        && pending.isEmpty()
        && !halfClosed
        && !refused
        && end == null) {
      dispatcher.trackLocalReads();
      sendIgnoringReply(Control.SYNC.with());
    }
  }

  /** Not while the frame arrives, because a local session is then in the middle of its output. */
  void acknowledgePromiseEnd() {
    if (promiseEnds && !halfClosed && end == null) {
      promiseEnds = false;
      link.send(Control.PROMISE_ENDED.with());
    }
  }

  private void countReply() {
    settingsPrecedeReply = false;
    if (promise != null) {
      promise.number++;
    }
  }

  void halfClose() {
    if (!halfClosed) {
      halfClosed = true;
      // Replies that are still on their way may be early, and the link takes nothing later.
      sendIgnoringReply(Control.SYNC.with());
      link.halfClose();
    }
  }

  /** Whether the link takes no more requests and has answered all. */
  boolean isRetired() {
    return (replaced || halfClosed) && pending.isEmpty() && receiving == null;
  }

  /** Lifts the fence after the refused requests have been taken back. */
  void resume(long delayMs) {
    refused = false;
    retryAtMs = endpoint.nowMs() + delayMs;
    transaction.reset();
    link.send(Control.RESUME.with());
  }

  @Override
  public void received(byte[] bytes, int offset, int length) {
    lastActiveMs = endpoint.nowMs();
    try {
      int passed = equals(dispatcher.localBackend) ? passLocalReplies(bytes, offset, length) : 0;
      reader.read(bytes, offset + passed, length - passed);
    } catch (RuntimeException e) {
      dispatcher.client.failed(e);
    }
  }

  /** Gives the client the whole replies to its {@link LocalReads}; returns the bytes consumed. */
  private int passLocalReplies(byte[] bytes, int offset, int length) {
    LocalReads reads = dispatcher.localReads;
    int at = offset;
    int limit = offset + length;
    while (at < limit && !reads.isEmpty()) {
      int replyBytes = Frame.REPLY.wholeLength(bytes, at, limit);
      if (replyBytes < 0 || order.head() != null || end != null) {
        dispatcher.trackLocalReads();
      } else {
        order.pass(bytes, at + Frame.HEADER_BYTES, replyBytes);
        reads.removeFirst();
        countReply();
        at += Frame.HEADER_BYTES + replyBytes;
      }
    }
    return at - offset;
  }

  @Override
  public void readComplete(boolean insideShard) {
    dispatcher.client.outputArrived(insideShard);
  }

  @Override
  public void outputBegins(Frame type, int bytes) {
    totalBytes = bytes;
    receivedBytes = 0;
    if (type == Frame.PUSH) {
      answering = null;
      receiving = order.addPush(lastOutput);
      lastOutput = receiving;
      return;
    }
    Request request = pending.getFirst();
    answering = request;
    receiving = request.operation;
    request.failed = false;
    follow(request.operation);
    if (request.operation.merges()) {
      request.reply = request.operation.isOverflowed() ? null : new CollectedReply(bytes);
    }
  }

  /** Makes further pushes of this link follow the reply of the operation. */
  void follow(Operation operation) {
    if (lastOutput == null || lastOutput.sequence < operation.sequence) {
      lastOutput = operation;
    }
  }

  @Override
  public void output(byte[] bytes, int offset, int length, boolean last) {
    Operation operation = requireNonNull(receiving);
    Request request = answering;
    if (request != null && receivedBytes == 0 && length > 0) {
      request.failed = bytes[offset] == '-';
    }
    if (request == null || !operation.merges()) {
      order.write(operation, bytes, offset, length, totalBytes);
    } else if (request.reply != null) {
      int allocated = request.reply.append(bytes, offset, length);
      order.collected(operation, totalBytes > TINY_REPLY_BYTES ? allocated : 0);
    }
    receivedBytes += length;
    if (!last) {
      return;
    }
    receiving = null;
    answering = null;
    if (request == null) {
      order.complete(operation);
    } else {
      countReply();
      dispatcher.replied(pending.removeFirst(), route);
    }
  }

  @Override
  public void signal(Frame type, byte[] payload) {
    switch (type) {
      case ATTACHED -> owner.attached(this, payload);
      case SETTINGS -> {
        settingsPrecedeReply = true;
        owner.settingsChanged(this, payload);
      }
      case SUBSCRIPTION -> owner.subscriptionChanged(this, payload);
      case BLOCKED -> blocked(pending.getFirst(), Words.unpack(payload));
      case UNTRUSTED -> untrusted = true;
      case REFUSED -> refused = true;
      case EARLY -> repliedEarly = true;
      case COMMITTED -> repliedEarly = false;
      case NOT_PRIMARY -> end(End.NOT_PRIMARY);
      case OUT_OF_MEMORY -> end(End.OUT_OF_MEMORY);
      case KILLED -> end(End.KILLED);
      case PROMISE -> promise = ReceiptPromise.decode(payload);
      case PROMISE_ENDS -> {
        promise = null;
        promiseEnds = true;
      }
      case MARK -> {
        if (promise != null) {
          promise.mark = Numbers.parseLong(payload, 0, payload.length);
        }
      }
      case RECEIPT -> requireNonNull(recovery).add(Receipt.decode(payload));
      case RECEIPTS_COMPLETE -> requireNonNull(recovery).end(LinkRecovery.State.ANSWERED);
      case RECEIPTS_UNKNOWN -> requireNonNull(recovery).end(LinkRecovery.State.UNKNOWN);
      case LOGIN -> {
        login = LoginReport.decode(payload);
        owner.loginReported(this);
      }
      case HEARTBEAT, REPLY, PUSH, LOGIN_REQUIRED, COMMANDS, VIEW -> {}
    }
  }

  private static void blocked(Request request, Args words) {
    request.operation.deadlineMs = words.longAt(0);
    request.operation.waitingSinceMs = 0;
    request.losses = 0;
    if (words.count() > 1) {
      List<byte[]> resolved = Words.list(words, 1);
      resolved.addFirst(request.args().copy(0));
      request.rewritten = Words.args(resolved);
    }
  }

  @Override
  public void closed(String why) {
    if (end == null) {
      reason = why;
      end(refused ? End.NOT_PRIMARY : End.LOST);
      dispatcher.client.advanceSoon();
    }
  }

  void end(End cause) {
    end = cause;
    reader.stop();
  }

  /** Whether the operation needs output of this link. */
  boolean serves(Operation operation) {
    return operation.equals(receiving)
        || operation.parts.stream().anyMatch(part -> equals(part.backend));
  }
}
