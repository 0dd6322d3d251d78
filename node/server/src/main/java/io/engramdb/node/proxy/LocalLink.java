package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.node.command.ReplyPages.Page;
import io.engramdb.node.net.Link;
import io.engramdb.node.session.Connection;
import io.engramdb.node.shard.ShardScheduler;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A link to the endpoint's own shard. Requests run as they were parsed, on the caller's stack.
 *
 * <p>Like a socket, it delivers about one page between two calls of {@link #pause}. Further output
 * stays in the shard's shared pages and counts as unsent, which applies backpressure to the
 * session.
 */
final class LocalLink implements Link, Connection {
  private final Listener listener;
  private final Connection client;
  private final ShardScheduler scheduler;
  private final ArrayDeque<Args> waiting = new ArrayDeque<>(0);
  private final ArrayDeque<Page> output = new ArrayDeque<>(0);
  private long outputBytes;
  private long deliveredBytes;
  private boolean closeWhenDelivered;
  private @Nullable RelayedSession relayed;
  private boolean submitting;
  private boolean held;
  private boolean paused;
  private boolean halfClosed;
  private boolean closed;
  private boolean hasOutput;

  LocalLink(Listener listener, Connection client, ShardScheduler scheduler) {
    this.listener = listener;
    this.client = client;
    this.scheduler = scheduler;
  }

  void attach(RelayHost host, ClientState state) {
    relayed = host.attach(this, state.id, state.address, state.localAddress, null);
    drain();
  }

  void preview(Args[] batch, int count) {
    if (relayed != null && !held && !submitting) {
      relayed.session.preview(batch, count);
    }
  }

  @Override
  public boolean trySubmit(Args request) {
    return waiting.isEmpty() && submit(request);
  }

  private boolean submit(Args request) {
    if (relayed == null || submitting || held || paused || closed) {
      return false;
    }
    submitting = true;
    held = !relayed.session.submit(request);
    submitting = false;
    return !held;
  }

  @Override
  public boolean hasExecuted() {
    return requireNonNull(relayed).hasExecuted();
  }

  @Override
  public void send(Args request) {
    if (!trySubmit(request)) {
      waiting.add(request);
    }
  }

  private void drain() {
    while (!waiting.isEmpty() && submit(waiting.getFirst())) {
      waiting.removeFirst();
    }
    if (held && relayed != null) {
      relayed.session.previewQueued(waiting);
    }
  }

  @Override
  public void resume() {
    held = false;
    drain();
  }

  @Override
  public void pause(boolean pause) {
    paused = pause;
    deliveredBytes = 0;
    while (!output.isEmpty() && !paused && deliveredBytes < ReplyPages.PAGE_BYTES) {
      Page page = output.removeFirst();
      outputBytes -= page.length();
      deliver(page);
    }
    if (closeWhenDelivered && output.isEmpty()) {
      close();
    }
    if (!pause && relayed != null && !closed && !waiting.isEmpty()) {
      relayed.session.writable();
      drain();
    }
  }

  @Override
  public void halfClose() {
    if (relayed != null && !halfClosed) {
      halfClosed = true;
      relayed.session.peerClosed();
    }
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    hasOutput = true;
    deliveredBytes += length;
    listener.received(bytes, offset, length);
  }

  @Override
  public void writePage(Page page) {
    if (closed) {
      page.release();
    } else if (isBacklogged()) {
      hasOutput = true;
      output.add(page);
      outputBytes += page.length();
    } else {
      deliver(page);
    }
  }

  private void deliver(Page page) {
    write(page.bytes(), 0, page.length());
    page.release();
  }

  @Override
  public boolean isBacklogged() {
    return paused || deliveredBytes >= ReplyPages.PAGE_BYTES || !output.isEmpty();
  }

  @Override
  public void flush() {
    if (hasOutput) {
      hasOutput = false;
      listener.readComplete(true);
    }
  }

  /** The output limits of the session apply to the client's socket. */
  @Override
  public long unsentBytes() {
    return outputBytes + client.unsentBytes();
  }

  @Override
  public long outputAllowanceBytes() {
    return client.outputAllowanceBytes();
  }

  @Override
  public int socketDescriptor() {
    return client.socketDescriptor();
  }

  @Override
  public void closeAfterFlush() {
    closeWhenDelivered = true;
    if (output.isEmpty()) {
      close();
    }
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    output.forEach(Page::release);
    output.clear();
    outputBytes = 0;
    listener.closed("the session was closed");
    if (relayed != null) {
      // The session may be on the stack. Until the task runs, it must not be handed a job.
      scheduler.execute(relayed.session::closed);
      if (relayed.session.blocked()) {
        halfClose();
      }
    }
  }
}
