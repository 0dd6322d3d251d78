package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.MaintenanceNotices;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.proxy.MemoryQueues.Verdict;
import io.engramdb.node.session.Connection;
import io.engramdb.node.session.RequestHandler;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection to the endpoint: admits its requests, applies backpressure, and ends it. */
final class EndpointClient implements RequestHandler, MemoryQueues.Waiter {
  private static final Logger LOG = LoggerFactory.getLogger(EndpointClient.class);

  /** Output that may wait for the socket, or for an earlier reply, before links are paused. */
  private static final int OUTPUT_BYTES = 128 << 10;

  /** The same while the buffers of all clients take much memory. */
  private static final int SCARCE_OUTPUT_BYTES = 16 << 10;

  /** Memory beyond this is requested from the budget. */
  private static final int SMALL_BYTES = 8 << 10;

  /** Replaces OUTPUT_BYTES while the {@link MemoryPolicy} finds replies scarce. */
  private static final int LEAST_OUTPUT_BYTES = 8 << 10;

  /** For so long, the blocking request of a client that has closed may wait for a primary. */
  private static final long CLOSED_WAIT_MS = 100;

  private final EndpointService endpoint;
  private final Connection connection;
  private final ClientMirror mirror;
  private final Planner planner;
  final ReplyOrder order;
  private final Dispatcher dispatcher;
  private final EndpointMemory.Share memory;
  private final MemoryQueues queues;
  private final SpanWait spanWait;

  /** Null on a node's endpoint. */
  private final @Nullable ClientGate gate;

  private @Nullable Operation barrier;

  /** Null until the node stops. */
  private @Nullable EndpointDrain drain;

  /** The cost of the request that waits for its turn to start; 0 if none does. */
  private long wantedBytes;

  /** The oldest operation waits for its turn to collect more replies. */
  private boolean waitsToCollect;

  /** The connection waits for {@link Connection#resume}. */
  private boolean held;

  /** The connection will submit a request again that is already taken. */
  private boolean alreadyTaken;

  private boolean slowReader;
  private boolean peerClosed;

  /** No more requests are taken, and the connection closes after the last reply. */
  private boolean finishing;

  private boolean closed;
  private boolean advancing;
  private boolean advanceAgain;
  private boolean advanceScheduled;

  EndpointClient(EndpointService endpoint, Connection connection, ClientState state) {
    this.endpoint = endpoint;
    this.connection = connection;
    ClientLogin login = endpoint.host.newLogin(state);
    mirror = new ClientMirror(state, login);
    gate = login == null ? null : new ClientGate(endpoint, login, state);
    planner = new Planner(endpoint, mirror);
    order =
        new ReplyOrder(
            connection, endpoint.pages(), this::fits, endpoint.memory.policy::areRepliesScarce);
    memory = endpoint.memory.open(connection, this::dropReplies, this::disconnect);
    queues = endpoint.memory.queues;
    spanWait = new SpanWait(endpoint, planner);
    dispatcher = new Dispatcher(endpoint, this, connection, mirror, planner, order);
  }

  @Override
  public ClientState state() {
    return mirror.state;
  }

  @Override
  public void loggedIn() {
    if (gate == null) {
      dispatcher.backends.shareLogin();
    } else {
      gate.hasCertificate = true;
    }
  }

  @Nullable ClientLogin login() {
    return mirror.login;
  }

  private boolean waitsAtGate() {
    return gate != null && gate.isWaiting();
  }

  @Override
  public @Nullable ChunkPool chunksForNextWord(Args incomplete) {
    return endpoint.chunksForNextWord(incomplete);
  }

  @Override
  public void preview(Args[] batch, int count) {
    List<Backend> backends = dispatcher.backends.all;
    for (int i = 0; i < backends.size() && accepts(); i++) {
      if (backends.get(i).link instanceof LocalLink local) {
        local.preview(batch, count);
      }
    }
  }

  private boolean accepts() {
    return (barrier == null || barrier.isComplete())
        && !dispatcher.hasUnsent()
        && !slowReader
        && !spanWait.isWaiting()
        && !waitsAtGate()
        && order.requestBytes() < endpoint.memory.windowBytes();
  }

  @Override
  public boolean submit(Args args) {
    try {
      return take(args);
    } catch (RuntimeException e) {
      failed(e);
      return true;
    }
  }

  private boolean take(Args args) {
    if (finishing) {
      return true;
    }
    held = !accepts();
    if (held || alreadyTaken) {
      alreadyTaken &= held;
      return !held;
    }
    if (gate != null && !gate.isPassed() && stopsAtGate(gate, args)) {
      return !held;
    }
    CommandSpec spec = endpoint.resolve(args);
    if (spec != null && hasPlainState() && dispatcher.readLocally(spec, args)) {
      return true;
    }
    if (endpoint.sharedLinks.serves(spec) && !planner.inTransaction() && awaitsEarlierRequest()) {
      held = true;
      return false;
    }
    long bytes = Operation.bytesOf(args);
    Operation operation = new Operation(spec, endpoint.policyOf(spec, args), args);
    Verdict span = spanWait.ask(operation);
    Verdict verdict = span == Verdict.PROCEED ? admit(operation, bytes) : span;
    held = verdict == Verdict.WAIT;
    if (held) {
      return false;
    }
    stopWaitingToStart();
    if (verdict == Verdict.REFUSE) {
      skipped(args, span == Verdict.REFUSE ? CommandError.LOADING : CommandError.DOES_NOT_FIT);
      return true;
    }
    operation.costBytes += bytes;
    operation.silent = mirror.state.silencesReply();
    start(operation);
    // The decoder applies stricter limits before a login, so it must not read past one.
    alreadyTaken = !mirror.state.authenticated && !operation.isComplete();
    if (alreadyTaken) {
      barrier = operation;
      held = true;
    }
    return !held;
  }

  /** Makes an unanswered request the barrier, because a shared link would overtake it. */
  private boolean awaitsEarlierRequest() {
    dispatcher.trackLocalReads();
    for (Operation next = order.head(); next != null; next = next.next) {
      if (!next.isComplete() && !next.push) {
        barrier = next;
        return true;
      }
    }
    return false;
  }

  private boolean stopsAtGate(ClientGate closedGate, Args args) {
    Verdict verdict = closedGate.ask(args);
    held = verdict == Verdict.WAIT;
    if (verdict == Verdict.REFUSE) {
      answer(Operation.output(), closedGate.reply());
      finishing = closedGate.endsConnection();
    }
    return verdict != Verdict.PROCEED;
  }

  /** Whether the next request is independent of all earlier ones. */
  private boolean hasPlainState() {
    return mirror.state.authenticated
        && mirror.state.replyMode == ClientState.ReplyMode.ON
        && !mirror.caching
        && !planner.hasTransaction()
        && wantedBytes == 0;
  }

  private void start(Operation operation) {
    dispatcher.trackLocalReads();
    finishing = operation.policy == Policy.QUIT;
    // The primary must know that the target of a REDIRECT is gone before that client does.
    if (finishing && !mirror.listens) {
      answer(operation, Words.of("+OK\r\n"));
      return;
    }
    try {
      planner.plan(operation);
    } catch (CommandError error) {
      planner.rejected(operation.spec, error);
      answer(operation, EncodedReply.error(error));
      return;
    }
    if (!planner.inTransaction()) {
      queues.endTransaction(this);
    }
    Invariant.check(barrier == null || barrier.isComplete(), "a request passes a barrier");
    Invariant.check(
        operation.barrier || !(operation.plan instanceof ConnectionPlan),
        "a change of the connection is no barrier");
    barrier = operation.barrier ? operation : null;
    order.add(operation);
    if (endpoint.sharedLinks.prefetch(
        operation, mirror, dispatcher.backends, connection, () -> startPrefetched(operation))) {
      return;
    }
    dispatcher.start(operation);
    if (peerClosed) {
      abandonWait();
    }
  }

  private void startPrefetched(Operation operation) {
    if (closed) {
      return;
    }
    try {
      dispatcher.start(operation);
    } catch (RuntimeException e) {
      failed(e);
    }
    advance();
  }

  private Verdict admit(Operation operation, long argumentBytes) {
    long splitBytes = planner.splitBytes(operation);
    long transactionBytes = planner.inTransaction() ? planner.heapBytes() : 0;
    boolean grows =
        isLargeRequest(argumentBytes + splitBytes)
            || (transactionBytes > SMALL_BYTES
                && (operation.spec == null || TransactionState.queues(operation.spec)));
    if (!grows) {
      return Verdict.PROCEED;
    }
    // One copy stays for a repetition and one goes to the link, as may the whole transaction.
    wantedBytes = 2 * argumentBytes + splitBytes + transactionBytes;
    account();
    return askForTurn();
  }

  private boolean isLargeRequest(long bytes) {
    return bytes > SMALL_BYTES
        || (bytes > endpoint.memory.policy.scarceRequestBytes()
            && endpoint.memory.areRequestsScarce());
  }

  private Verdict askForTurn() {
    if (!planner.inTransaction()) {
      return queues.start(this, wantedBytes);
    }
    endpoint.memory.makeRoom(wantedBytes);
    return queues.addToTransaction(this, wantedBytes);
  }

  private void stopWaitingToStart() {
    if (wantedBytes != 0) {
      wantedBytes = 0;
      queues.endStart(this);
    }
  }

  private boolean dropReplies() {
    long before = order.bufferedBytes();
    for (Operation next = order.head(); next != null; next = next.next) {
      if (next.collectsData() && next.collectedBytes > 0) {
        dispatcher.overflow(next);
      }
    }
    account();
    advanceSoon();
    return order.bufferedBytes() < before;
  }

  /** Whether the budget has room for that much more. */
  private boolean fits(long bytes) {
    account();
    return endpoint.memory.fits(bytes);
  }

  private void account() {
    memory.updateSocketHeap(endpoint.memory.policy.socketBytes(dispatcher.backends.all.size()));
    memory.update(
        order.requestBytes(),
        order.bufferedBytes(),
        mirror.heapBytes() + planner.heapBytes() + dispatcher.heapBytes());
  }

  private void answer(Operation operation, byte[] reply) {
    dispatcher.trackLocalReads();
    order.add(operation);
    order.write(operation, reply);
    order.complete(operation);
  }

  @Override
  public boolean readyForError() {
    held = !finishing && !accepts();
    return !held;
  }

  @Override
  public void skipped(Args name, CommandError error) {
    planner.rejected(endpoint.resolve(name), error);
    if (!finishing && !mirror.state.silencesReply()) {
      answer(
          Operation.output(), gate == null ? EncodedReply.error(error) : ClientGate.explain(error));
    }
  }

  @Override
  public void refused(CommandError error) {
    if (!finishing && blocked()) {
      disconnect();
    } else if (!finishing) {
      answer(Operation.output(), EncodedReply.error(error));
      finishing = true;
      advanceSoon();
    }
  }

  /** Takes no more requests, and closes after the last reply. */
  void closeAfterReplies() {
    finishing = true;
  }

  @Override
  public void batchEnded() {
    advance();
  }

  void outputArrived(boolean insideShard) {
    if (insideShard) {
      try {
        order.flush();
      } catch (RuntimeException e) {
        failed(e);
      }
      advanceSoon();
    } else {
      advance();
    }
  }

  @Override
  public void wake() {
    advanceSoon();
  }

  void advanceSoon() {
    if (!advanceScheduled) {
      advanceScheduled = true;
      endpoint
          .scheduler()
          .execute(
              () -> {
                advanceScheduled = false;
                advance();
              });
    }
  }

  /** Does everything that has become possible. */
  void advance() {
    advanceAgain = true;
    if (advancing) {
      return;
    }
    advancing = true;
    try {
      while (advanceAgain && !closed) {
        advanceAgain = false;
        step();
      }
    } catch (RuntimeException e) {
      failed(e);
    } finally {
      advancing = false;
    }
  }

  private void step() {
    if (peerClosed) {
      abandonWait();
    }
    if (finishing) {
      dispatcher.trackLocalReads();
    }
    if (drain != null && drain.dropsRemainder()) {
      finish();
      return;
    }
    dispatcher.advance();
    if (closed) {
      return;
    }
    boolean connected = dispatcher.backends.connect(endpoint.routes());
    order.deliver();
    order.flush();
    if (drain != null) {
      drain.cancelBlocked();
    }
    serveLinks();
    account();
    endpoint.memory.enforce();
    if (order.isDeliverable()) {
      advanceSoon();
    }
    if (finishing || !accepts()) {
      stopWaitingToStart();
    }
    if (finishing && order.head() == null) {
      finish();
    } else if (held && accepts() && !waitsToStart()) {
      held = false;
      connection.resume();
    } else if (!connected
        || dispatcher.hasUnsent()
        || dispatcher.isRecovering()
        || holdsRequest()
        || waitsToCollect) {
      endpoint.retrySoon(this);
    }
    if (!held && !advanceAgain && !dispatcher.hasUnsent()) {
      dispatcher.drained();
    }
  }

  private boolean holdsRequest() {
    return wantedBytes != 0 || spanWait.isWaiting() || waitsAtGate();
  }

  private boolean waitsToStart() {
    return wantedBytes != 0 && askForTurn() == Verdict.WAIT;
  }

  private void serveLinks() {
    slowReader = isSlowReader();
    Operation head = order.head();
    waitsToCollect = !mayCollect(head);
    // An unsent head may wait until all other replies are in.
    boolean crowded =
        head != null
            && !waitsToCollect
            && isLarge(order.bufferedBytes())
            && head.parts.stream().noneMatch(Request::isUnsent);
    for (Backend backend : dispatcher.backends.all) {
      boolean waits = waitsToCollect || (crowded && !backend.serves(requireNonNull(head)));
      backend.paused = backend.attached && (slowReader || (waits && backend.recovery == null));
      backend.link.pause(backend.paused);
      backend.link.flush();
    }
  }

  private boolean isSlowReader() {
    long bytes = connection.unsentBytes() - connection.outputAllowanceBytes();
    if (bytes > LEAST_OUTPUT_BYTES
        && bytes <= OUTPUT_BYTES
        && endpoint.memory.policy.areRepliesScarce()) {
      // The socket reports no progress below its own, higher limit.
      endpoint.retrySoon(this);
      return true;
    }
    return bytes > OUTPUT_BYTES;
  }

  private boolean isLarge(long bufferedBytes) {
    return bufferedBytes > OUTPUT_BYTES
        || (bufferedBytes > SCARCE_OUTPUT_BYTES && queues.areRepliesScarce());
  }

  /** A client that does not read gives up its turn, because it would keep the others waiting. */
  private boolean mayCollect(@Nullable Operation head) {
    if (head != null && !slowReader && isLarge(head.collectedBytes) && head.collectsData()) {
      account();
      Verdict verdict = queues.collect(this);
      if (verdict != Verdict.REFUSE) {
        return verdict == Verdict.PROCEED;
      }
      dispatcher.overflow(head);
    }
    queues.endCollecting(this);
    return true;
  }

  void routesChanged() {
    dispatcher.backends.compare(endpoint.routes());
  }

  void tick() {
    if (closed) {
      account();
      return;
    }
    try {
      dispatcher.trackLocalReads();
      dispatcher.localReads.release();
      dispatcher.backends.tick();
    } catch (RuntimeException e) {
      failed(e);
    }
    advance();
  }

  @Override
  public void peerClosed() {
    peerClosed = true;
    advance();
  }

  /**
   * A client that has closed must not be handed a job. The primary still runs a blocking command
   * that need not wait, and ends the session otherwise.
   */
  private void abandonWait() {
    if (barrier == null || !blocked() || closed) {
      return;
    }
    boolean delayed =
        barrier.waitingSinceMs != 0
            && endpoint.nowMs() - barrier.waitingSinceMs > CLOSED_WAIT_MS
            && barrier.parts.stream().anyMatch(dispatcher.backends::lacksLink);
    if (barrier.deadlineMs != 0 || delayed) {
      abort();
      return;
    }
    for (Request part : barrier.parts) {
      if (part.backend != null) {
        part.backend.halfClose();
      }
    }
  }

  @Override
  public void inputClosed() {
    finishing = true;
    peerClosed();
  }

  @Override
  public boolean inTransaction() {
    return planner.inTransaction();
  }

  @Override
  public void drain() {
    drain = new EndpointDrain(order, endpoint::nowMs);
    finishing = true;
    advance();
  }

  /** Whether its requests may still wait for a primary. */
  boolean mayWait() {
    return drain == null || !drain.isOverdue();
  }

  /** The notice that the client can follow now. It would lose subscriptions and transactions. */
  MaintenanceNotices followedNotices() {
    boolean changesState = barrier != null && !barrier.isComplete() && !barrier.blocking;
    boolean bound = changesState || planner.hasTransaction() || mirror.awaitsMessages();
    return finishing || bound || mirror.state.protocol == 2
        ? MaintenanceNotices.OFF
        : mirror.notices;
  }

  /** Sends a message of the endpoint itself, ahead of the outstanding replies. */
  void push(byte[] message) {
    Operation push = order.addPush(null);
    order.write(push, message);
    order.complete(push);
    advance();
  }

  long receivedBytes() {
    return connection.receivedBytes();
  }

  /** Closes without answering the outstanding requests. */
  void abort() {
    endpoint.abortedClients++;
    if (slowReader && drain == null) {
      disconnect();
    } else {
      finish();
    }
  }

  /** Ends this client only. Its requests may have run, so none is repeated or gets an error. */
  void failed(RuntimeException cause) {
    LOG.error("Closing an endpoint client after an unexpected failure", cause);
    closed = true;
    finishing = true;
    dispatcher.backends.all.forEach(backend -> backend.end(Backend.End.LOST));
    release();
    // The local session may be in the middle of writing its output.
    endpoint
        .scheduler()
        .execute(
            () -> {
              dispatcher.backends.close();
              disconnect();
            });
  }

  private void finish() {
    order.flush();
    release();
    connection.closeAfterFlush();
  }

  private void disconnect() {
    closed();
    connection.close();
  }

  private void release() {
    if (!closed) {
      closed = true;
      finishing = true;
      dispatcher.backends.close();
    }
    stopWaitingToStart();
    queues.endCollecting(this);
    queues.endTransaction(this);
    dispatcher.localReads.release();
    order.release();
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void closed() {
    release();
    memory.close();
    endpoint.remove(this);
  }

  @Override
  public void writable() {
    advanceSoon();
  }

  @Override
  public void inputGrew() {
    // The connection charges its input to the budget itself.
  }

  @Override
  public long outputBytes() {
    return order.bufferedBytes() + connection.unsentBytes();
  }

  @Override
  public boolean exemptFromTimeout() {
    boolean awaitsServer = (order.head() != null || holdsRequest()) && !slowReader;
    return !closed && (awaitsServer || mirror.awaitsMessages());
  }

  @Override
  public boolean blocked() {
    return barrier != null && barrier.blocking && !barrier.isComplete();
  }

  @Override
  public boolean blockedOnKeys() {
    return barrier != null && blocked() && barrier.deadlineMs != 0;
  }

  @Override
  public boolean paused() {
    return false;
  }
}
