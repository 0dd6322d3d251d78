package io.engramdb.node.sim;

import io.engramdb.node.command.Args;
import io.engramdb.node.session.ReassignableConnection;
import io.engramdb.node.session.RequestHandler;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The server's end of a connection: submits requests in order, and collects the output. */
@NullMarked
abstract class SimPipe implements ReassignableConnection {
  final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final ArrayDeque<Args> input = new ArrayDeque<>();
  private @Nullable RequestHandler handler;
  private boolean submitting;

  final boolean hasHandler() {
    return handler != null;
  }

  final void submit(List<Args> requests) {
    boolean waits = !input.isEmpty();
    input.addAll(requests);
    if (!waits) {
      resume();
    }
  }

  final void end() {
    if (handler != null) {
      handler.closed();
    }
  }

  @Override
  public final void replaceHandler(RequestHandler newHandler) {
    handler = newHandler;
  }

  @Override
  public final void resume() {
    if (submitting || handler == null) {
      return;
    }
    submitting = true;
    while (!input.isEmpty() && handler.submit(input.getFirst())) {
      input.removeFirst();
    }
    submitting = false;
    handler.batchEnded();
  }

  @Override
  public final void write(byte[] bytes, int offset, int length) {
    output.write(bytes, offset, length);
  }

  @Override
  public final long unsentBytes() {
    return 0;
  }

  @Override
  public final void closeAfterFlush() {
    flush();
    close();
  }
}
