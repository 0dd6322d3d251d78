package io.engramdb.node.net;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.node.session.ReassignableConnection;
import io.engramdb.node.session.RequestHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection: bytes of the channel to requests of its session, replies of the session to the
 * channel. Event loop only.
 *
 * <p>The {@link RequestPump} submits requests, and the {@link ReadThrottle} decides whether the
 * socket is read while one of them waits.
 */
final class ConnectionHandler implements ClientSocket.Listener, ReassignableConnection {

  private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

  /** How long a refused client's input is still read and thrown away, milliseconds. */
  private static final long LINGER_MS = 1000;

  /** A refused client that takes none of its remaining replies for this long is closed. */
  private static final long REFUSED_SECONDS = 5;

  /** Input that may still arrive after reading was turned off, from reads that were under way. */
  private static final int LATE_BYTES = 2 * RequestInput.MAX_READ_BYTES;

  /** Unread replies that close a client which has not logged in. */
  private static final int OUTPUT_BYTES_BEFORE_LOGIN = 128 * 1024;

  private static final CommandError BACKLOG_FULL =
      new CommandError(
          "OOM",
          "pending requests exceed the available memory or client-query-buffer-limit;"
              + " this and all later commands were not executed");

  private enum Stage {
    /** Not connected, or TLS is still being negotiated. */
    OPENING,
    SERVING,
    /** Broke the protocol or a limit: its input is thrown away so that it can read why. */
    REFUSED,
    /** Delivers its last replies. Its input is discarded, and it closes without a reset. */
    DRAINING,
    CLOSED
  }

  private final RespServer server;
  private final SessionFactory sessions;
  private final InputBudget budget;
  private final InputBacklog backlog;
  private final RequestPump pump;
  private final ReadThrottle throttle;
  private final ClientSocket socket;
  private final ReplyOutput output;
  private final ReceiveWindows.Window window;

  private @Nullable RequestHandler session;
  private Stage stage = Stage.OPENING;

  private boolean reading = true;
  private boolean inputEnded;

  /** False while it is in the {@link ManagerReserve}. */
  private boolean admitted;

  /** Closes once everything has been given to the channel. */
  private boolean closeWhenSent;

  private boolean closing;
  private boolean lingering;

  /** Set once the node stops, or the connection is {@link Stage#DRAINING} for another reason. */
  private @Nullable ConnectionDrain drain;

  private boolean tickScheduled;
  private long lateBytes;
  private long receivedBytes;
  private long flushedBytes;

  /** Totals at the last sweep that found no request waiting. */
  private long receivedMark;

  private long flushedMark;

  /** Traffic in both directions as of the last sweep, and the sweeps since it last changed. */
  private long sweptBytes = -1;

  private long idleSeconds;

  ConnectionHandler(RespServer server, SessionFactory sessions, ClientSocket socket) {
    this.socket = socket;
    output = new ReplyOutput(socket);
    this.sessions = sessions;
    this.server = server;
    budget = server.inputBudget(sessions);
    backlog = new InputBacklog(budget);
    pump = new RequestPump(server, budget, this, backlog);
    throttle = new ReadThrottle(server, budget, backlog);
    window = server.windows().ofClient(KernelBuffers.ofClient(socket.channel()));
  }

  // --- channel events

  /** Counts the connection among the server's. */
  void join() {
    admitted = server.joined(this);
  }

  void admit() {
    admitted = true;
  }

  /** Whether {@code maxclients} lets this request run. */
  boolean serves(RequestHandler current, Args request) {
    return admitted || server.servesBeyondLimit(this, current.state(), request);
  }

  @Override
  public void opened() {
    // With optional TLS, the session was opened before the handshake.
    if (stage == Stage.OPENING) {
      stage = Stage.SERVING;
      Channel channel = socket.channel();
      session =
          sessions.open(this, SocketAddresses.remote(channel), SocketAddresses.local(channel));
    }
    if (stage == Stage.SERVING
        && session != null
        && server.logsIn(session.state(), socket.channel())) {
      session.loggedIn();
    }
  }

  @Override
  public void received(ByteBuf bytes) {
    try {
      server.metrics().socketReads++;
      server.metrics().netInputBytes += bytes.readableBytes();
      RequestHandler current = session;
      if (stage == Stage.SERVING && current != null) {
        received(current, bytes);
      } else if (drain != null) {
        drain.expectClose();
      }
    } finally {
      bytes.release();
    }
  }

  private void received(RequestHandler current, ByteBuf bytes) {
    if (!current.state().authenticated && unsentBytes() > OUTPUT_BYTES_BEFORE_LOGIN) {
      server.metrics().outputLimitDisconnections++;
      close();
      return;
    }
    receivedBytes += bytes.readableBytes();
    window.received(bytes.readableBytes());
    lateBytes = reading ? 0 : lateBytes + bytes.readableBytes();
    server.metrics().clientInput.sample(inputBytes() + bytes.readableBytes());
    pump.received(current, bytes);
    // After a client has closed, native transports deliver its whole socket buffer unasked.
    if (stage == Stage.SERVING && lateBytes > LATE_BYTES && budget.isOverdrawn()) {
      overflow(current);
    }
    // Reading stops only here, where no read is in flight that io_uring would have to cancel.
    if (stage == Stage.SERVING && !throttle.wantsInput(current)) {
      setReading(false);
    }
    inputChanged(current);
    if (inputBytes() > 0) {
      current.inputGrew();
    }
  }

  /** Applies the throttle, and reports the end of the input once all of it is submitted. */
  private void inputChanged(RequestHandler current) {
    if (stage != Stage.SERVING) {
      return;
    }
    if (backlog.isEmpty()) {
      throttle.reset();
    } else if (throttle.hasOverflowed(current)) {
      overflow(current);
      return;
    }
    setReading(reading || throttle.wantsInput(current));
    if (!tickScheduled && (!reading || backlog.sizeBytes() > LATE_BYTES)) {
      tickScheduled = true;
      server.schedule(() -> tick(current), ReadThrottle.TICK_MS);
    }
    if (inputEnded && pump.isDrained()) {
      current.inputClosed();
    }
  }

  private void tick(RequestHandler current) {
    tickScheduled = false;
    if (!backlog.isEmpty()) {
      // An endpoint pauses its links on purpose, and reads them without sending everything first.
      boolean outputWaits = unsentBytes() > 0 && !current.state().viaEndpoint;
      throttle.tick(flushedBytes - unsentBytes(), outputWaits);
      // The output allowance may have grown.
      current.writable();
    }
    inputChanged(current);
  }

  private void overflow(RequestHandler current) {
    server.metrics().queryLimitDisconnections++;
    LOG.warn(
        "client {} refused: {} bytes of its requests are pending and no more fit",
        current.state().address,
        backlog.sizeBytes());
    discardInput();
    // In a task, because a script may be in the middle of its reply.
    server.schedule(
        () -> {
          if (stage == Stage.REFUSED) {
            current.refused(BACKLOG_FULL);
          }
        },
        0);
  }

  /** Reads and drops all further input, so that the client gets to read its error. */
  void discardInput() {
    stage = Stage.REFUSED;
    idleSeconds = 0;
    pump.stop();
    setReading(true);
  }

  /** Whether the node stops, so that the request which is being submitted must not run. */
  boolean withholds(RequestHandler current) {
    return drain != null && drain.withholds(current, requestEnd());
  }

  /**
   * Ends the connection because the node stops. Called repeatedly until it has closed.
   *
   * @param patient whether the client may still complete a transaction or pipeline
   */
  void drain(boolean patient) {
    RequestHandler current = session;
    if (current == null) {
      close();
    } else if (stage == Stage.SERVING) {
      boolean unfinished = ensureDrain().isUnfinished(current, !pump.isDrained());
      if (!patient || !unfinished) {
        startDraining();
        current.drain();
      }
    }
  }

  private ConnectionDrain ensureDrain() {
    if (drain == null) {
      drain = new ConnectionDrain(receivedBytes);
    }
    return drain;
  }

  private void startDraining() {
    ConnectionDrain started = ensureDrain();
    if (!pump.isDrained() || output.isBacklogged()) {
      started.expectClose();
    }
    stage = Stage.DRAINING;
    pump.stop();
    setReading(true);
  }

  @Override
  public void closeWithoutReset() {
    if (stage == Stage.SERVING) {
      startDraining();
    }
    closeAfterFlush();
  }

  @Override
  public void writable() {
    if (output.isWaiting()) {
      output.flush();
    }
    if (closeWhenSent && !output.isWaiting()) {
      closeAfterFlush();
    }
    RequestHandler current = session;
    if (current != null && stage != Stage.CLOSED) {
      current.writable();
    }
  }

  @Override
  public void inputEnded() {
    if (inputEnded) {
      return;
    }
    inputEnded = true;
    RequestHandler current = session;
    if (current == null || lingering) {
      close();
    } else if (stage == Stage.SERVING) {
      current.peerClosed();
      inputChanged(current);
    }
  }

  @Override
  public void failed(Throwable cause) {
    if (cause instanceof Error error) {
      server.failed(error);
    } else if (cause instanceof IOException
        || cause instanceof DecoderException
        || stage != Stage.SERVING) {
      // Lost connections and failed handshakes are a matter of the client.
      LOG.debug("connection lost: {}", cause.toString());
    } else {
      LOG.error("closing a connection after an unexpected failure", cause);
    }
    close();
  }

  @Override
  public void closed() {
    stage = Stage.CLOSED;
    pump.stop();
    output.clear();
    window.close();
    server.left(this);
    RequestHandler current = session;
    session = null;
    if (current != null) {
      current.closed();
    }
  }

  // --- the session's side

  @Override
  public void write(byte[] bytes, int offset, int length) {
    if (stage != Stage.CLOSED && !closing) {
      output.write(bytes, offset, length);
    }
  }

  @Override
  public void writePage(ReplyPages.Page page) {
    if (stage != Stage.CLOSED && !closing) {
      output.writePage(page);
    } else {
      page.release();
    }
  }

  @Override
  public boolean isBacklogged() {
    return output.isBacklogged();
  }

  @Override
  public long directBytes() {
    return stage == Stage.CLOSED ? 0 : output.directBytes();
  }

  @Override
  public void flush() {
    if (stage != Stage.CLOSED) {
      long accepted = output.takeAcceptedBytes();
      flushedBytes += accepted;
      server.metrics().netOutputBytes += accepted;
      server.metrics().socketWrites++;
      output.flush();
    }
  }

  @Override
  public long unsentBytes() {
    return stage == Stage.CLOSED ? 0 : output.unsentBytes();
  }

  @Override
  public long inputBytes() {
    return pump.unparsedBytes();
  }

  @Override
  public long receivedBytes() {
    return receivedBytes;
  }

  @Override
  public long requestEnd() {
    return receivedBytes - pump.bytesAfterRequest();
  }

  @Override
  public long inputFreeBytes() {
    return pump.freeBytes();
  }

  @Override
  public int socketDescriptor() {
    return SocketAddresses.descriptor(socket.channel());
  }

  /** Where replies are much smaller than requests, executing a backlog saves memory. */
  @Override
  public long outputAllowanceBytes() {
    long executedBytes = receivedBytes - receivedMark - backlog.sizeBytes();
    return backlog.isEmpty() || executedBytes < 2 * (flushedBytes - flushedMark)
        ? 0
        : Math.min(backlog.sizeBytes() / 2, budget.maxOutputAllowanceBytes());
  }

  @Override
  public void replaceHandler(RequestHandler handler) {
    Objects.requireNonNull(session).closed();
    session = handler;
  }

  private void setReading(boolean wanted) {
    if (stage != Stage.CLOSED && wanted != reading) {
      reading = wanted;
      socket.setReading(wanted);
    }
  }

  @Override
  public void resume() {
    RequestHandler current = session;
    if (stage == Stage.SERVING && current != null) {
      pump.resume(current);
      inputChanged(current);
    }
  }

  @Override
  public void closeAfterFlush() {
    if (stage == Stage.CLOSED) {
      return;
    }
    output.flush();
    if (output.isWaiting()) {
      closeWhenSent = true;
      return;
    }
    closeWhenSent = false;
    if (closing) {
      return;
    }
    closing = true;
    socket.whenSent(
        sent -> {
          if (sent && !inputEnded && (stage == Stage.REFUSED || stage == Stage.DRAINING)) {
            linger();
          } else {
            close();
          }
        });
  }

  /**
   * Ends our side and reads on for a while: closing with unread input would reset the connection,
   * and the client might lose the error that it is being told.
   */
  private void linger() {
    lingering = true;
    socket.shutdownOutput();
    if (drain == null) {
      server.schedule(this::close, LINGER_MS);
    } else {
      drain.linger(server, this::close);
    }
  }

  @Override
  public void close() {
    if (stage != Stage.CLOSED) {
      stage = Stage.CLOSED;
      pump.stop();
      output.clear();
      socket.close();
    }
  }

  /**
   * Closes the connection if the allow list excludes it; a pending CONFIG SET is answered first.
   */
  void enforceAllowList() {
    if (server.admits(socket.channel())) {
      return;
    }
    if (session != null && session.state().settling) {
      session.state().closeAfterReply = true;
    } else {
      close();
    }
  }

  /** Called while any request waits for memory. */
  void skipOverdueRequest(long elapsedMs) {
    if (session != null) {
      pump.skipIfOverdue(session, elapsedMs, window.mayDropData());
    }
  }

  /**
   * Samples the buffers and closes the connection if it is idle; called once a second. As in Redis,
   * taking replies counts as activity.
   *
   * @param timeoutSeconds 0 for none
   */
  void sweep(long timeoutSeconds) {
    RequestHandler current = session;
    if (current != null) {
      server.metrics().clientInput.sample(inputBytes() + inputFreeBytes());
      server.metrics().clientOutput.sample(current.outputBytes());
    }
    if (pump.isDrained()) {
      receivedMark = receivedBytes;
      flushedMark = flushedBytes;
    }
    boolean refused = stage == Stage.REFUSED;
    boolean exempt =
        refused
            ? unsentBytes() == 0
            : stage == Stage.OPENING
                || pump.waitsForServer()
                || (current != null
                    && (current.exemptFromTimeout() || current.state().viaEndpoint));
    long traffic = (refused ? 0 : receivedBytes) + flushedBytes - unsentBytes();
    idleSeconds = exempt || traffic != sweptBytes ? 0 : idleSeconds + 1;
    sweptBytes = traffic;
    long limit = refused ? REFUSED_SECONDS : timeoutSeconds;
    if (limit > 0 && idleSeconds >= limit) {
      LOG.debug("closing idle client");
      close();
    }
  }
}
