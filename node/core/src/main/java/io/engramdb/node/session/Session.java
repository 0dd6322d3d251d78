package io.engramdb.node.session;

import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.AsyncReply;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.PushMessage;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.SpanningReply;
import io.engramdb.node.shard.ClientPrefetch;
import io.engramdb.node.shard.CommandExecutor;
import io.engramdb.node.shard.Outcome;
import io.engramdb.node.shard.ReadBarrier;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardClient;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.shard.ShardTier;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One client. Takes its requests in order, and holds each reply back until what it says is durable;
 * replies leave in the order of the requests. Shard thread only.
 */
public final class Session implements ConnectedClient, ShardClient, RequestHandler {

  /**
   * Replies that wait or have not left, above which this client's requests are not taken, bytes.
   */
  static final int OUTPUT_HIGH_WATER_BYTES = 4 << 20;

  /** The same while the replies of all clients take much memory. */
  private static final int SCARCE_HIGH_WATER_BYTES = 256 << 10;

  /** The start of a reply that holds any error code. */
  private static final int ERROR_CODE_BYTES = 32;

  /** The state of the client's side of the connection. */
  private enum Input {
    OPEN,
    /** Closed, but requests may remain to be submitted. */
    CLOSED,
    /** Closed, and the last request is submitted. */
    DRAINED
  }

  final Connection connection;
  final ClientMemory.Share memoryShare = new ClientMemory.Share();

  /** Shard time at which its output exceeded the soft limit; 0 if it is below. */
  long overSoftLimitSinceMs;

  private final ClientState client;
  private final ReplyQueue replies;
  private final EarlyReplies earlyReplies;
  private final Shard shard;
  private final CommandExecutor executor;
  private final ReplyWriters writers;
  private final SessionRegistry registry;
  private final @Nullable ReadGate readGate;
  private final @Nullable ClientPrefetch prefetch;

  /** Null unless the client is connected through an endpoint. */
  private @Nullable Relay relay;

  private WaitReason waitReason = WaitReason.NONE;
  private @Nullable PendingCommand pending;
  private @Nullable MemoryWait memoryWait;
  private Input input = Input.OPEN;
  private boolean doomed; // replies were thrown away: nothing may run or leave any more
  private boolean closed; // the connection is gone
  private boolean activeInTurn; // the shard will call endTurn
  private boolean registered; // the pipeline will call recordCommitted
  private boolean executing;
  private boolean closeAfterRedirect;
  private int countedBytes; // of replies, in the shard's budget

  /** Newest record that this session waits for because of a push; 0 if none in this epoch. */
  private long pushAwaited;

  Session(
      Shard shard,
      Connection connection,
      ReplyWriters writers,
      SessionRegistry registry,
      ClientState client) {
    this.connection = connection;
    this.client = client;
    this.replies = new ReplyQueue(registry.pages());
    this.earlyReplies = new EarlyReplies(shard, client, replies, registry.asyncMetrics);
    this.shard = shard;
    this.executor = shard.executor();
    this.writers = writers;
    this.registry = registry;
    closeAfterRedirect = registry.sentinelClients().mayBeMisdirected();
    readGate = registry.newReadGate(connection, this::resume);
    prefetch =
        shard.tier() instanceof ShardTier tier
            ? new ClientPrefetch(tier, client, this::resume)
            : null;
  }

  @Override
  public ClientState state() {
    return client;
  }

  @Override
  public int socketDescriptor() {
    return connection.socketDescriptor();
  }

  @Override
  public long inputBytes() {
    return connection.inputBytes();
  }

  @Override
  public long inputFreeBytes() {
    return connection.inputFreeBytes();
  }

  @Override
  public long outputBytes() {
    return replies.sizeBytes() + connection.unsentBytes();
  }

  /** Whether the connection is closed or about to close without further replies. */
  boolean hasEnded() {
    return closed || doomed;
  }

  /** Whether a reply waits for the log. */
  boolean isParked() {
    return replies.isWaiting();
  }

  @Override
  public boolean blocked() {
    return pending != null && pending.blocks();
  }

  /** Whether a command has begun and not replied yet. */
  public boolean hasPendingCommand() {
    return pending != null;
  }

  @Override
  public boolean paused() {
    return waitReason.countsAsBlocked();
  }

  /** Whether a command such as BLPOP waits for a key. */
  @Override
  public boolean blockedOnKeys() {
    return pending != null && shard.blocked().contains(this);
  }

  /** Whether {@code timeout} spares this client: it only listens, or it waits for the server. */
  @Override
  public boolean exemptFromTimeout() {
    return pending != null
        || waitReason.isCausedByServer()
        || client.settling
        || isParked()
        || client.monitoring
        || client.isProtected()
        || kind() != Kind.NORMAL;
  }

  /** Bytes of a request have arrived that is not complete yet. */
  @Override
  public void inputGrew() {
    if (!hasEnded() && !executing) {
      registry.memory().changed(this);
    }
  }

  /** Ends the connection at once: waiting replies are dropped, further requests ignored. */
  void doom() {
    doomed = true;
    if (!executing) {
      releaseMemory();
    }
    countParked(0);
    connection.close();
  }

  private void releaseMemory() {
    replies.clear();
    client.transaction.dropQueue();
  }

  /** Whether its command is running, and so in the middle of a reply. */
  boolean isExecuting() {
    return executing;
  }

  private int highWaterBytes() {
    return registry.pages().isScarce() ? SCARCE_HIGH_WATER_BYTES : OUTPUT_HIGH_WATER_BYTES;
  }

  /** Ends the connection if its waiting output exceeds the limits for replies. */
  void checkOutput(long bytes) {
    if (!doomed
        && registry.limits().exceededByReply(kind(), bytes, this, shard.time().steadyMs())) {
      doom();
    }
  }

  // --- requests

  /**
   * Runs one request, unless something holds this client back.
   *
   * @return false if it was not taken: keep it and submit it again when {@link Connection#resume}
   *     is called
   */
  @Override
  public boolean submit(Args args) {
    if (hasEnded() || client.closeAfterReply) {
      return true;
    }
    if (waitsFor(sessionWait())) {
      return false;
    }
    if (!executing) {
      client.request.begin(client.commandCount);
    }
    CommandSpec spec = registry.commandFor(client, executor.resolve(args));
    if ((spec == null || spec.has(CommandFlag.NO_AUTH))
        && registry.loginHold().holds(spec, args, client, this::resume)) {
      waitReason = WaitReason.LOGIN;
      return false;
    }
    if (isConsumedByRelay(spec, args)) {
      return true;
    }
    if (shard.busyDesk().isOpen()) {
      boolean answered =
          BusyAnswers.answer(shard, this, spec, args, registry.busyWriters(), replies);
      waitsFor(answered ? WaitReason.NONE : WaitReason.SCRIPT);
      release();
      return answered;
    }
    if (executor.isExecuting()) {
      // A slow script has released earlier replies, which ended this client's backpressure.
      waitReason = WaitReason.SCRIPT;
      shard.resumeSoon(this);
      return false;
    }
    if (!waitsFor(shardWait(spec, args))) {
      ReadBarrier barrier = barrierFor(spec, args);
      if (!waitsFor(executionWait(spec, args, barrier))) {
        beginActivity();
        run(spec, args, barrier);
      }
    }
    if (input != Input.OPEN) {
      abandonIfBlocked();
    }
    return waitReason == WaitReason.NONE;
  }

  /** Records the reason, and returns whether the request has to wait. */
  private boolean waitsFor(WaitReason reason) {
    // The comparison spares each request the collector's write barrier.
    if (waitReason != reason) {
      waitReason = reason;
    }
    return reason != WaitReason.NONE;
  }

  /** Returns why this session can take no request at all. */
  private WaitReason sessionWait() {
    if (pending != null || client.settling) {
      return WaitReason.PREVIOUS_COMMAND;
    }
    if (memoryWait != null && memoryWait.isPending()) {
      return waitReason == WaitReason.BLOCKING_COMMAND ? waitReason : WaitReason.MEMORY;
    }
    return outputBytes() > highWaterBytes() + connection.outputAllowanceBytes()
        ? WaitReason.OUTPUT
        : WaitReason.NONE;
  }

  /** Returns why the shard cannot take the request, and then registers to be resumed. */
  private WaitReason shardWait(@Nullable CommandSpec spec, Args args) {
    boolean paused = registry.isPaused(spec, args, client);
    if (!shard.admits(spec, client) || paused || registry.awaitsPrimary(spec, args, client)) {
      shard.clients().stall(this);
      if (paused) {
        return WaitReason.PAUSE;
      }
      return shard.state() != ShardState.LEADING && isBlocking(spec)
          ? WaitReason.BLOCKING_COMMAND
          : WaitReason.ADMISSION;
    }
    if (shard.heldKeys().holdBack(spec, args, client)) {
      shard.heldKeys().await(this);
      return WaitReason.HELD_KEYS;
    }
    return shard.turnLimiter().postpones(spec, client, this)
        ? WaitReason.ADMISSION
        : WaitReason.NONE;
  }

  /** Returns what an admitted request still lacks. Each source of a wait resumes the session. */
  private WaitReason executionWait(
      @Nullable CommandSpec spec, Args args, @Nullable ReadBarrier barrier) {
    if (barrier != null && !barrier.isDone()) {
      return WaitReason.READ_BARRIER;
    }
    if (barrier != null && shard.heldKeys().holdBack(spec, args, client)) {
      // Another shard may have shown its part of a transaction that is only prepared here.
      shard.heldKeys().await(this);
      return WaitReason.HELD_KEYS;
    }
    if (prefetch != null && prefetch.holdsBack(spec, args)) {
      return WaitReason.PREFETCH;
    }
    return shard.scripts().postpones(spec, client, this) ? WaitReason.SCRIPT : WaitReason.NONE;
  }

  private static boolean isBlocking(@Nullable CommandSpec spec) {
    return spec != null && spec.has(CommandFlag.BLOCKING);
  }

  /**
   * Whether it is the turn of an error that replaces the next request. If not, {@link
   * Connection#resume} follows.
   */
  @Override
  public boolean readyForError() {
    if (shard.busyDesk().isOpen() || executor.isExecuting()) {
      waitReason = WaitReason.SCRIPT;
      shard.resumeSoon(this);
      return false;
    }
    return !waitsFor(pending == null ? WaitReason.NONE : WaitReason.PREVIOUS_COMMAND);
  }

  /** Answers a request that the connection has skipped; only if {@link #readyForError}. */
  @Override
  public void skipped(Args name, CommandError error) {
    if (hasEnded() || client.closeAfterReply) {
      return;
    }
    beginActivity();
    executor.skipped(executor.resolve(name), client, error);
    if (relay != null) {
      relay.skipped();
    } else if (!client.silencesReply()) {
      answer(error);
    }
  }

  /** These requests will be submitted next, one by one. */
  @Override
  public @Nullable ChunkPool chunksForNextWord(Args incomplete) {
    return executor.chunksForNextWord(incomplete);
  }

  @Override
  public void preview(Args[] batch, int count) {
    shard.preview(batch, count, client.database);
    if (prefetch != null) {
      prefetch.preview(batch, count);
    }
  }

  /** Announces the requests that are queued because {@link #submit} did not take the first. */
  public void previewQueued(Collection<Args> queued) {
    if (prefetch != null) {
      prefetch.previewQueued(queued);
    }
  }

  private boolean isConsumedByRelay(@Nullable CommandSpec spec, Args args) {
    if (relay != null) {
      return relay.intercepts(spec, args);
    }
    return spec == null
        && client.commandCount == 0
        && !client.onSentinelPort
        && registry.handshake().accepts(connection, client, args);
  }

  /** Makes this the session of an endpoint's client; call before the first request. */
  public void relayThrough(Relay newRelay) {
    relay = newRelay;
  }

  /** Sends a frame of the relay after all earlier output. */
  public void signal(byte[] frame) {
    if (hasEnded()) {
      return;
    }
    replies.buffer().appendAlways(frame);
    if (executor.isExecuting()) {
      release();
    } else {
      beginActivity();
    }
  }

  /** The position of the first output byte that has not left. */
  public long outputStart() {
    return replies.endPosition() - replies.sizeBytes();
  }

  /** The position of the next output byte. */
  public long outputEnd() {
    return replies.endPosition();
  }

  /** Copies output that has not left. */
  public byte[] copyOutput(long position, int bytes) {
    return replies.buffer().copy((int) (position - outputStart()), bytes);
  }

  /** Holds all further output until the replies that may have left early are committed. */
  public void awaitEarlyReplies() {
    earlyReplies.fence(replies.endPosition());
  }

  /** Makes the reply of the running always-sync command wait for the early replies of all. */
  void includeEarlyRepliesOfOthers() {
    earlyReplies.include(shard.lossWindow().uncommittedSequence());
  }

  private void beginActivity() {
    shard.beginTurn();
    if (!activeInTurn) {
      activeInTurn = true;
      shard.clients().activate(this);
    }
  }

  private @Nullable ReadBarrier barrierFor(@Nullable CommandSpec spec, Args args) {
    client.request.inLinearizableRead = false;
    return shard.state() != ShardState.FOLLOWING || readGate == null || spec == null
        ? null
        : readGate.barrierFor(spec, args, client);
  }

  private void run(@Nullable CommandSpec spec, Args args, @Nullable ReadBarrier barrier) {
    long start = replies.endPosition();
    ReplyWriter writer = writers.writer(client.protocol, replies.buffer());
    int mark = writer.mark();
    // What a transaction queues reads nothing yet.
    boolean reads = !client.transaction.open;
    long limitBytes = reads ? registry.limits().replyBytes(spec, this) : Long.MAX_VALUE;
    client.request.mayWaitForMemory = memoryWait == null || !memoryWait.isOver();
    beginExecution(limitBytes);
    if (barrier == null) {
      executor.execute(spec, args, client, writer);
    } else {
      executor.executeAfter(barrier, spec, args, client, writer);
    }
    endExecution();
    Outcome outcome = executor.outcome();
    shard.turnLimiter().charge(outcome.elapsedNanos);
    if (outcome.missingBytes > 0) {
      awaitMemory(spec, outcome.missingBytes);
      return;
    }
    memoryWait = null;
    if (closed) {
      // An undone transaction has got its watches back.
      executor.end(client);
    }
    if (outcome.metLock) {
      waitReason = WaitReason.HELD_KEYS;
      shard.resumeSoon(this);
      return;
    }
    client.request.releaseLockedCall();
    DeferredReply deferred = outcome.deferred;
    if (deferred != null) {
      if (outcome.alwaysSync) {
        awaitEarlyReplies();
      }
      defer(deferred);
      return;
    }
    if (outcome.blocked != null) {
      pending = PendingCommand.BLOCKED_ON_KEYS;
      shard.block(this, client, relay == null ? outcome.blocked : relay.blocking(outcome.blocked));
      return;
    }
    if (closeAfterRedirect
        && outcome.error != null
        && registry.sentinelClients().closesInsteadOf(outcome.error, spec, client)) {
      writer.rewind(mark);
      client.closeAfterReply = true;
    }
    close(start, writer, mark);
    shard.serveBlocked();
  }

  private void beginExecution(long replyLimitBytes) {
    executing = true;
    replies.buffer().limit(replyLimitBytes);
  }

  private void endExecution() {
    executing = false;
    client.request.mayWaitForMemory = false;
    replies.buffer().unlimited();
  }

  private void awaitMemory(@Nullable CommandSpec spec, long missingBytes) {
    waitReason = isBlocking(spec) ? WaitReason.BLOCKING_COMMAND : WaitReason.MEMORY;
    if (memoryWait == null) {
      memoryWait = registry.newMemoryWait(this);
    }
    memoryWait.await(missingBytes, spec != null && spec.onlyReads());
  }

  /** Closes the reply of what the executor ran last. */
  private void close(long start, ReplyWriter writer, int mark) {
    Outcome outcome = executor.outcome();
    boolean silenced = client.silencesReply() && !client.request.pushed;
    if (silenced) {
      writer.rewind(mark);
    }
    long needed = Math.max(outcome.neededSequence, neededByMessages(outcome));
    boolean early = earlyReplies.admit(outcome, needed, relay);
    if (outcome.alwaysSync) {
      earlyReplies.fence(start);
    }
    if (outcome.catalogCalls != null) {
      awaitCatalog(new CatalogReplies(replies, start, mark, outcome.catalogCalls), start, silenced);
    } else {
      frameReply(start, outcome);
    }
    long barrier = 0;
    if (outcome.needsLease) {
      shard.leaseKeeper().want();
      barrier = shard.pipeline().openSequence();
    }
    if (early) {
      replies.closeEarly(start, needed, barrier);
    } else {
      replies.close(start, needed, barrier);
    }
    client.settling |= outcome.changesWhenCommitted;
    shard.runEnded();
    if (registry.limits().limitsReplies()) {
      // What overflows is not written in the first place: it might not fit into memory.
      checkOutput(replies.buffer().overflowed() ? Long.MAX_VALUE : outputBytes());
    }
    if (hasEnded()) {
      releaseMemory();
    } else if (client.transaction.open) {
      registry.memory().count(this);
    }
    if (closeAfterRedirect
        && outcome.error != null
        && SentinelClients.closesAfter(outcome.error, client)) {
      client.closeAfterReply = true;
    }
  }

  /** Answers with an error that needs no record. */
  private void answer(CommandError error) {
    long start = replies.endPosition();
    writers.writer(client.protocol, replies.buffer()).error(error);
    frameReply(start, replies.endPosition() - start, null);
    replies.close(start, 0, 0);
  }

  /** Frames the reply that an executor has just written, if the session is relayed. */
  void frameReply(long start, Outcome outcome) {
    if (relay != null) {
      frameReply(start, replies.endPosition() - start, outcome.rejected ? outcome.error : null);
    }
  }

  private void frameReply(long start, long bytes, @Nullable CommandError rejection) {
    if (relay != null) {
      replies.insert(start, relay.replyHeader((int) bytes, rejection));
    }
  }

  private void awaitCatalog(CatalogReplies gaps, long start, boolean silenced) {
    long written = replies.endPosition() - start;
    client.settling = true;
    CatalogPort catalog = Objects.requireNonNull(shard.services().catalog());
    catalog.submit(
        client,
        gaps.changes(),
        results -> {
          CatalogReplies.report(results, writers, executor, client);
          if (!hasEnded()) {
            long before = replies.endPosition();
            gaps.fill(silenced ? List.of() : results, writers, client.protocol);
            frameReply(start, written + replies.endPosition() - before, null);
            release();
          }
        });
  }

  /** The record for the reply of PUBLISH: its count holds once the message has left. */
  private long neededByMessages(Outcome outcome) {
    return outcome.needsLease || outcome.neededSequence > 0 ? 0 : shard.neededByMessages();
  }

  @Override
  public boolean executeAgain(CommandSpec spec, Args request) {
    // The client is gone: it must not take an element that nobody receives.
    return hasEnded() || answerWait(spec, request);
  }

  @Override
  public void waitedInVain() {
    if (!hasEnded()) {
      answerWait(null, null);
    }
  }

  private boolean answerWait(@Nullable CommandSpec spec, @Nullable Args request) {
    beginActivity();
    long start = replies.endPosition();
    ReplyWriter writer = writers.writer(client.protocol, replies.buffer());
    int mark = writer.mark();
    if (spec == null || request == null) {
      executor.waitedInVain(client);
      writer.nilArray();
    } else {
      beginExecution(Long.MAX_VALUE);
      executor.executeAgain(spec, request, client, writer);
      endExecution();
    }
    if (executor.outcome().blocked != null) {
      return false;
    }
    pending = null;
    close(start, writer, mark);
    shard.resumeSoon(this);
    return true;
  }

  @Override
  public void unblockedByDemotion() {
    boolean repeated = relay != null && relay.repeatsWait();
    client.closeAfterReply |= !repeated;
    cancelDeferred(CommandError.UNBLOCKED);
  }

  // --- pushes

  @Override
  public void push(PushMessage message, long neededSequence) {
    if (hasEnded() || client.closeAfterReply) {
      return;
    }
    beginActivity();

    long start = replies.endPosition();
    writers.append(message, client.protocol, replies.buffer());
    if (relay != null) {
      replies.insert(start, relay.pushHeader((int) (replies.endPosition() - start)));
    }
    replies.close(start, neededSequence, 0);
    if (neededSequence > pushAwaited) {
      // Ahead of whoever wrote: its reply must not be first to tell of the write.
      pushAwaited = neededSequence;
      shard.pipeline().awaitAhead(neededSequence, this);
    }
    if (registry.limits().exceeded(kind(), outputBytes(), this, shard.time().steadyMs())) {
      doom();
    } else {
      registry.memory().changed(this);
    }
  }

  private void defer(DeferredReply deferred) {
    if (deferred instanceof SpanningReply spanning) {
      pending = PendingCommand.ofAsync(spanning);
      spanning.onBlocking(wait -> relay == null ? wait : relay.blocking(wait));
      shard.deferrals().addAsync(this, spanning, () -> finishSpanning(spanning));
    } else if (deferred instanceof AsyncReply async) {
      pending = PendingCommand.ofAsync(async);
      shard.deferrals().addAsync(this, async, () -> finish(async));
    } else {
      pending = PendingCommand.of(deferred);
      shard.deferrals().add(this, client, deferred, expired -> attempt(deferred, expired));
    }
  }

  /** Whether a request runs as a transaction across shards, and has not been answered. */
  public boolean awaitsOtherShards() {
    return pending != null && pending.spansShards() && !hasEnded();
  }

  private void finishSpanning(SpanningReply result) {
    if (result.end() == SpanningReply.End.UNKNOWN) {
      kill();
    }
    if (hasEnded()) {
      return;
    }
    beginActivity();
    pending = null;
    if (result.end() == SpanningReply.End.ABANDONED) {
      abandonRequests();
      return;
    }
    long start = replies.endPosition();
    ReplyWriter writer = writers.writer(client.protocol, replies.buffer());
    int mark = writer.mark();
    if (result.end() == SpanningReply.End.NOT_RUN) {
      writer.error(CommandError.CLUSTER_DOWN);
      frameReply(start, replies.endPosition() - start, CommandError.CLUSTER_DOWN);
      replies.close(start, 0, 0);
      return;
    }
    executing = true;
    executor.finishSpanning(result, client, writer);
    executing = false;
    close(start, writer, mark);
  }

  private void finish(AsyncReply result) {
    if (hasEnded()) {
      return;
    }
    beginActivity();
    long start = replies.endPosition();
    ReplyWriter writer = writers.writer(client.protocol, replies.buffer());
    int mark = writer.mark();
    beginExecution(registry.limits().replyBytes(client.lastCommand, this));
    executor.finish(result, client, writer);
    endExecution();
    pending = null;
    close(start, writer, mark);
  }

  private boolean attempt(DeferredReply deferred, boolean expired) {
    if (replies.isWaiting()) {
      // Replies before it come first; a time-out must not overtake them either.
      return false;
    }
    ReplyWriter writer = writers.writer(client.protocol, replies.buffer());
    int mark = writer.mark();
    long start = replies.endPosition();
    if (!deferred.tryComplete(writer, expired)) {
      return false;
    }
    executor.answeredLater(
        client, 0, () -> copyOutput(start, (int) Math.min(outputEnd() - start, ERROR_CODE_BYTES)));
    if (client.silencesReply()) {
      writer.rewind(mark);
    }
    frameReply(start, replies.endPosition() - start, null);
    pending = null;
    beginActivity();
    resume();
    return true;
  }

  /** The request can't be understood or taken: answers with the error and closes. */
  @Override
  public void refused(CommandError error) {
    beginActivity();
    if (!client.closeAfterReply) {
      answer(error);
    }
    abandonRequests();
  }

  /**
   * The client has closed its side, possibly with requests that are not submitted yet. They run up
   * to the first that blocks: a close looks like a half-close, and a closed client must take no
   * job.
   */
  @Override
  public void peerClosed() {
    if (input == Input.OPEN) {
      input = Input.CLOSED;
    }
    abandonIfBlocked();
  }

  private void abandonIfBlocked() {
    if (pending != null && pending.spansShards()) {
      shard.deferrals().abandon(this);
    } else if (waitReason.countsAsBlocked() || (pending != null && pending.needsPeer())) {
      abandonRequests();
      closeIfDone();
    }
  }

  /** Ends the current wait and ignores further requests; earlier replies still leave. */
  private void abandonRequests() {
    shard.blocked().forget(this);
    shard.deferrals().forget(this);
    pending = null;
    if (waitReason.countsAsBlocked()) {
      // The connection still holds the request, which is dropped when it is submitted again.
      waitReason = WaitReason.ADMISSION;
    }
    client.closeAfterReply = true;
  }

  /** The client has closed its side and its last request is submitted; replies still leave. */
  @Override
  public void inputClosed() {
    input = Input.DRAINED;
    abandonIfBlocked();
    closeIfDone();
  }

  @Override
  public boolean inTransaction() {
    return client.transaction.open && relay == null;
  }

  @Override
  public void drain() {
    if (relay != null) {
      relay.draining();
    }
    waitReason = WaitReason.NONE;
    // This also ends the pushes, which could keep the output from ever becoming empty.
    client.closeAfterReply |= pending == null;
    inputClosed();
  }

  /** What was sent has left; a client that was too slow may go on. */
  @Override
  public void writable() {
    if (!executing) {
      registry.memory().count(this);
    }
    if (waitReason == WaitReason.OUTPUT
        && outputBytes() <= highWaterBytes() / 2 + connection.outputAllowanceBytes()) {
      waitReason = WaitReason.NONE;
      connection.resume();
    }
    closeIfDone();
  }

  /** The connection is gone. */
  @Override
  public void closed() {
    if (closed) {
      return;
    }
    closed = true;
    if (!executing) {
      releaseMemory();
    }
    registry.farewell().accept(this);
    executor.end(client);
    countParked(0);
    shard.leave(this);
    registry.remove(this);
    if (relay != null) {
      relay.closed(doomed || (client.closeAfterReply && input == Input.OPEN));
    }
  }

  /** Ends the connection for CLIENT KILL, at once and not only when the socket is closed. */
  public void kill() {
    if (!closed) {
      doom();
    }
  }

  // --- the shard's side

  @Override
  public void endTurn(boolean leaseValid) {
    activeInTurn = false;
    if (hasEnded()) {
      return;
    }
    if (leaseValid) {
      replies.leaseSeen();
    } else if (replies.isWaiting()) {
      shard.clients().awaitLease(this);
    }
    release();
    registry.memory().changed(this);
  }

  @Override
  public void leaseRegained() {
    if (!closed) {
      replies.leaseSeen();
      release();
    }
  }

  @Override
  public void recordCommitted() {
    registered = false;
    if (!closed) {
      release();
    }
  }

  private void release() {
    if (doomed) {
      return;
    }
    long committed = shard.pipeline().committedSequence();
    int bytes = earlyReplies.releasable(committed);
    if (bytes > 0) {
      send(bytes);
    }
    if (bytes > ON_ITS_WAY_BYTES) {
      registry.memory().count(this);
    }
    if (replies.isWaiting() && !registered) {
      registered = true;
      shard.pipeline().await(replies.awaited(committed), this);
    }
    countParked(replies.sizeBytes());
    if (client.settling && !replies.isWaiting() && !replies.isHeld()) {
      client.settling = false;
      shard.resumeSoon(this);
    }
    if (waitReason == WaitReason.OUTPUT) {
      writable();
    }
    closeIfDone();
  }

  private void send(int bytes) {
    replies.take(bytes, connection);
    connection.flush();
  }

  private void countParked(int bytes) {
    shard.clients().addParkedBytes(bytes - countedBytes);
    countedBytes = bytes;
  }

  private void closeIfDone() {
    boolean waits = pending != null || waitReason != WaitReason.NONE;
    boolean done = client.closeAfterReply || (input == Input.DRAINED && !waits);
    if (done && !closed && replies.isEmpty() && !activeInTurn) {
      if (relay == null && closeAfterRedirect) {
        connection.closeWithoutReset();
      } else if (relay == null || !relay.addsLastFrame()) {
        connection.closeAfterFlush();
      }
    }
  }

  @Override
  public void resume() {
    if (waitReason.isCausedByServer() && !closed) {
      waitReason = WaitReason.NONE;
      connection.resume();
      closeIfDone();
    }
  }

  @Override
  public void leadershipLost() {
    if (relay != null) {
      relay.leadershipLost();
    }
    registered = false;
    pushAwaited = 0;
    activeInTurn = false;
    if (client.transaction.open) {
      client.transaction.failed = true;
    }
    closeAfterRedirect = true;
    int settled = replies.releasable(shard.pipeline().committedSequence());
    if (earlyReplies.mayBeLost() || replies.isWaiting()) {
      // What waits may or may not be in the log: the client must not take silence for an answer.
      // That holds for a client that wants no replies as well: its later writes may depend on it.
      doom();
    } else if (settled > 0) {
      send(settled);
    }
    if (pending != null && pending.needsPrimary() && relay == null && !doomed) {
      // As under Redis Sentinel: job workers reconnect after a close, but exit after an error.
      abandonRequests();
      closeIfDone();
    }
    countParked(replies.sizeBytes());
  }

  @Override
  public void cancelDeferred(CommandError error) {
    if (pending == null || hasEnded()) {
      return;
    }
    pending = null;
    beginActivity();
    executor.waitFailed(client, error);
    if (!client.silencesReply() && (relay == null || !relay.repeatsWait())) {
      answer(error);
    }
    resume();
  }
}
