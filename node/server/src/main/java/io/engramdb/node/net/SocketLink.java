package io.engramdb.node.net;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ChunkedWord;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.node.resp.Resp2ReplyWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@link Link} to the client port of another node. Large requests leave page by page. */
@NullMarked
@SuppressWarnings("FutureReturnValueIgnored") // Failures arrive as channel events.
final class SocketLink extends ChannelInboundHandlerAdapter implements Link, ReplyBuffer.Sink {
  private static final Logger LOG = LoggerFactory.getLogger(SocketLink.class);

  private final RespServer server;
  private final Listener listener;
  private final byte[] scratch;
  private final ReplyBuffer requests;
  private final Resp2ReplyWriter writer = new Resp2ReplyWriter();
  private @Nullable ChannelHandlerContext context;
  private @Nullable ReplyOutput output;
  private ConnectQueue.@Nullable Attempt attempt;
  private ReceiveWindows.@Nullable Window window;
  private boolean paused;
  private boolean halfCloseDue;
  private boolean closed;

  SocketLink(RespServer server, ReplyPages pages, byte[] scratch, Listener listener) {
    this.server = server;
    this.listener = listener;
    this.scratch = scratch;
    requests = new ReplyBuffer(pages);
    writer.target(requests);
  }

  /** The attempt ends with the peer's first answer, or with this link. */
  void submit(ConnectQueue.Attempt next) {
    if (!closed) {
      attempt = next;
      next.submit();
    }
  }

  @Override
  public boolean isQueued() {
    return attempt != null && attempt.isWaiting();
  }

  private void endAttempt() {
    if (attempt != null) {
      attempt.end();
      attempt = null;
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
    if (closed) {
      added.close();
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext active) {
    output = new ReplyOutput(new DirectSocket(active.channel()));
    window = server.windows().ofBounded(KernelBuffers.ofLink(active.channel()));
    flush();
  }

  @Override
  public void channelRead(ChannelHandlerContext reading, Object message) {
    endAttempt();
    ByteBuf bytes = (ByteBuf) message;
    if (window != null && !paused && !closed) {
      window.received(bytes.readableBytes());
    }
    try {
      while (bytes.isReadable()) {
        int length = Math.min(bytes.readableBytes(), scratch.length);
        bytes.readBytes(scratch, 0, length);
        listener.received(scratch, 0, length);
      }
    } finally {
      bytes.release();
    }
    listener.readComplete(false);
    // Reading stops only here, where no read is in flight that io_uring would have to cancel.
    if (paused && !closed) {
      reading.channel().config().setAutoRead(false);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext changed) {
    if (changed.channel().isWritable()) {
      flush();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext inactive) {
    failed("the connection was closed");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext failing, Throwable cause) {
    if (cause instanceof Error error) {
      server.failed(error);
    } else if (!(cause instanceof IOException || cause.getCause() instanceof IOException)) {
      LOG.error("closing a connection to a primary after an unexpected failure", cause);
    }
    failed(String.valueOf(cause.getMessage()));
  }

  void failed(String reason) {
    if (!closed) {
      close();
      listener.closed(reason);
    }
  }

  @Override
  public void send(Args request) {
    if (closed) {
      return;
    }
    writer.array(request.count());
    for (int i = 0; i < request.count(); i++) {
      ChunkedWord word = request.chunks(i);
      if (word != null) {
        writer.bulk(word.bytes(), 0, request.length(i));
      } else {
        writer.bulk(request.array(), request.offset(i), request.length(i));
      }
    }
  }

  @Override
  public void flush() {
    if (output == null || context == null || closed) {
      return;
    }
    if (requests.sizeBytes() > 0 || output.isWaiting()) {
      requests.take(requests.sizeBytes(), this);
      output.flush();
    }
    if (halfCloseDue && !output.isWaiting()) {
      halfCloseDue = false;
      DuplexChannel channel = (DuplexChannel) context.channel();
      context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> channel.shutdownOutput());
    }
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    requireNonNull(output).write(bytes, offset, length);
  }

  @Override
  public void writePage(ReplyPages.Page page) {
    requireNonNull(output).writePage(page);
  }

  @Override
  public boolean isBacklogged() {
    return requireNonNull(output).isBacklogged();
  }

  @Override
  public void pause(boolean pause) {
    if (paused && !pause && context != null && !closed) {
      context.channel().config().setAutoRead(true);
    }
    paused = pause;
  }

  @Override
  public void halfClose() {
    halfCloseDue = true;
  }

  @Override
  public void close() {
    closed = true;
    endAttempt();
    requests.release();
    if (window != null) {
      window.close();
    }
    if (output != null) {
      output.clear();
    }
    if (context != null) {
      context.close();
    }
  }
}
