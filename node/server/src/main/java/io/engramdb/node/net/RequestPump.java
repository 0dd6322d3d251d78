package io.engramdb.node.net;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.resp.RespRequestDecoder;
import io.engramdb.node.resp.RespRequestDecoder.Outcome;
import io.engramdb.node.session.RequestHandler;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns one connection's bytes into requests and submits them to its session, in order. Bytes that
 * follow a request which has to wait go to the backlog. Event loop only.
 */
final class RequestPump {

  private static final Logger LOG = LoggerFactory.getLogger(RequestPump.class);

  /** Backlog that is executed before other connections are served again. */
  private static final int SLICE_BYTES = 256 * 1024;

  private final RespServer server;
  private final ConnectionHandler connection;
  private final InputBacklog backlog;
  private final RespRequestDecoder decoder = new RespRequestDecoder();
  private final RequestInput input;

  /** What the decoder has found and the session has not taken. */
  private @Nullable Outcome held;

  private boolean running;
  private boolean runAgain;
  private boolean sliceScheduled;
  private boolean stopped;

  RequestPump(
      RespServer server, InputBudget budget, ConnectionHandler connection, InputBacklog backlog) {
    this.server = server;
    this.connection = connection;
    this.backlog = backlog;
    input = new RequestInput(decoder, server.scratch(), budget, connection::resume);
  }

  /** Consumes the bytes of one read. */
  void received(RequestHandler session, ByteBuf bytes) {
    if (isDrained()) {
      run(session, bytes);
    }
    if (!stopped) {
      backlog.add(bytes);
    }
    session.batchEnded();
  }

  /** Continues with the requests that have waited. */
  void resume(RequestHandler session) {
    if (running) {
      runAgain = true;
    } else {
      run(session, null);
      session.batchEnded();
    }
  }

  private void run(RequestHandler session, @Nullable ByteBuf read) {
    running = true;
    try {
      if (read == null) {
        submitWindow(session);
        submitBacklog(session);
      } else {
        while (needsBytes()
            && read.isReadable()
            && input.fill(read, server.limits().inputBytes(), session)) {
          submitWindow(session);
        }
      }
    } finally {
      running = false;
      if (stopped) {
        stop();
      }
    }
  }

  private boolean needsBytes() {
    return !stopped && held == null;
  }

  private void submitBacklog(RequestHandler session) {
    int submitted = 0;
    for (ByteBuf chunk = backlog.first(); chunk != null && needsBytes(); chunk = backlog.first()) {
      if (submitted > SLICE_BYTES) {
        scheduleSlice();
        return;
      }
      int before = chunk.readableBytes();
      if (!input.fill(chunk, server.limits().inputBytes(), session)) {
        return;
      }
      int taken = before - chunk.readableBytes();
      backlog.consumed(taken);
      submitted += taken;
      submitWindow(session);
    }
  }

  private void scheduleSlice() {
    if (!sliceScheduled) {
      sliceScheduled = true;
      server.schedule(
          () -> {
            sliceScheduled = false;
            connection.resume();
          },
          0);
    }
  }

  /** Submits the complete requests in the decoder's window, as far as the session takes them. */
  private void submitWindow(RequestHandler session) {
    try {
      while (!stopped) {
        Outcome outcome = held != null ? held : decode(session);
        runAgain = false;
        held = submit(session, outcome) ? null : outcome;
        if (outcome == Outcome.INCOMPLETE || (held != null && !runAgain)) {
          break;
        }
      }
    } finally {
      input.settle();
    }
    if (!stopped && input.pendingBytes() > server.limits().requests().maxRequestBytes()) {
      server.metrics().queryLimitDisconnections++;
      LOG.warn("client {} closed: its query buffer exceeds the limit", session.state().address);
      connection.close();
    }
  }

  private Outcome decode(RequestHandler session) {
    Outcome outcome = decoder.next(session.state().authenticated, server.limits().requests());
    int decoded = decoder.batchSize();
    if (decoded > 0) {
      input.requestEnded();
    }
    if (decoded > 1) {
      session.preview(decoder.batch(), decoded);
    }
    return outcome;
  }

  /** Returns false if the session cannot take the outcome yet. */
  private boolean submit(RequestHandler session, Outcome outcome) {
    switch (outcome) {
      case REQUEST -> {
        if (connection.withholds(session)) {
          return false;
        }
        Args request = decoder.args();
        return connection.serves(session, request) ? session.submit(request) : reject(session);
      }
      case SKIPPED, ERROR -> {
        if (!session.readyForError()) {
          return false;
        }
        if (outcome == Outcome.SKIPPED) {
          session.skipped(decoder.skippedName(), CommandError.OOM);
        } else {
          connection.discardInput();
          session.refused(CommandError.err(decoder.error()));
        }
      }
      case FOREIGN_PROTOCOL -> {
        LOG.warn(
            "client {} closed: it sent the words POST or Host:, as a browser does that is misused"
                + " to send commands",
            session.state().address);
        connection.close();
      }
      case INCOMPLETE -> {}
    }
    return true;
  }

  private boolean reject(RequestHandler session) {
    if (!session.readyForError()) {
      return false;
    }
    server.metrics().connectionsRejected++;
    connection.discardInput();
    session.refused(CommandError.err("max number of clients reached"));
    return true;
  }

  /** See {@link RequestInput#skipIfOverdue}. */
  void skipIfOverdue(RequestHandler session, long elapsedMs, boolean mayDropData) {
    Overdue overdue = needsBytes() ? input.skipIfOverdue(elapsedMs, mayDropData) : null;
    if (overdue != null) {
      LOG.warn("a request of client {} gets -OOM: {}", session.state().address, overdue.reason);
      connection.resume();
    }
  }

  /** Whether every complete request that has arrived is submitted. */
  boolean isDrained() {
    return held == null && !running && backlog.isEmpty();
  }

  /** Whether received bytes wait for memory or for their slice, rather than for the session. */
  boolean waitsForServer() {
    return held == null && !backlog.isEmpty();
  }

  long unparsedBytes() {
    return input.unparsedBytes() + backlog.sizeBytes();
  }

  /** Buffered bytes that follow the request which is being submitted. */
  long bytesAfterRequest() {
    return decoder.bytesAfterRequest() + backlog.sizeBytes();
  }

  long freeBytes() {
    return input.freeBytes();
  }

  /** Drops all input for good. The request that is executing keeps its bytes until it returns. */
  void stop() {
    stopped = true;
    if (!running) {
      input.clear();
      backlog.clear();
    }
  }
}
