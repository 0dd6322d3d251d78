package io.engramdb.txlog.wire;

import io.engramdb.txlog.Invariant;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection whose hello was answered: frames in both directions. Only on the thread of its lane;
 * {@link #send} and {@link #flush} also inside {@link WireLoop#tryRun}.
 *
 * <p>A body is copied once on its way in, from the socket's buffer to the array that the listener
 * gets, and once on its way out. The array for a large body grows with what has arrived, so that a
 * length alone costs little memory.
 */
public final class WireConnection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(WireConnection.class);

  /** Body of the largest frame: an append of Ratis is at most 4 MB and what surrounds it. */
  public static final int MAX_BODY_BYTES = 5 << 20;

  /** Type of a reply that says that its request failed. */
  public static final byte FAILURE = 0;

  static final int HEAD_BYTES = 4 + 1 + 8;

  /** Allocated at once for a body; more as it arrives. An append of the largest record fits. */
  private static final int FIRST_BODY_BYTES = 320 << 10;

  private static final int MAX_REASON_BYTES = 1 << 10;

  static final AttributeKey<@Nullable PeerCertificate> CERTIFICATE =
      AttributeKey.valueOf(WireConnection.class, "certificate");

  private final Channel channel;
  private final Hello hello;
  private final FrameListener listener;
  private final FrameBudget budget;
  private final DirectOutput direct;
  private final byte[] head = new byte[HEAD_BYTES];
  private int headFilled;
  private byte type;
  private long callId;
  private int bodyBytes;
  private byte[] body = head;
  private int bodyFilled;
  private int reservedBytes;
  private boolean closed;

  WireConnection(Channel channel, Hello hello, FrameListener listener, FrameBudget budget) {
    this.channel = channel;
    this.hello = hello;
    this.listener = listener;
    this.budget = budget;
    this.direct = new DirectOutput(channel, this);
  }

  /** The certificate of the member that connected; null without TLS. */
  public @Nullable PeerCertificate certificate() {
    return channel.attr(CERTIFICATE).get();
  }

  /** Who is at the ends. */
  public Hello hello() {
    return hello;
  }

  /** Whether more may be written; if not, {@link FrameListener#writable} tells when. */
  public boolean isWritable() {
    return channel.isWritable();
  }

  /** Whether nothing goes over it any more. */
  public boolean isClosed() {
    return closed || !channel.isActive();
  }

  /** Bytes that wait to be sent. */
  public long waitingBytes() {
    var buffer = channel.unsafe().outboundBuffer();
    return buffer == null ? 0 : buffer.totalPendingWriteBytes();
  }

  /** Stops or resumes reading: so a listener that has enough slows its peer down. */
  public void read(boolean more) {
    channel.config().setAutoRead(more);
  }

  /** Puts a frame into the buffer of what is to be sent; on a closed connection nothing happens. */
  public void send(byte frameType, long frameCallId, Payload payload) {
    boolean borrowed = isBorrowed();
    if (isClosed()) {
      return;
    }
    int size = payload.sizeBytes();
    Invariant.check(size <= MAX_BODY_BYTES, "frame of %d bytes", size);
    if (borrowed) {
      encode(frameType, frameCallId, payload, direct.reserve(HEAD_BYTES + size));
      return;
    }
    ByteBuf buffer = channel.alloc().directBuffer(HEAD_BYTES + size, HEAD_BYTES + size);
    try {
      encode(frameType, frameCallId, payload, buffer);
    } catch (RuntimeException e) {
      buffer.release();
      throw e;
    }
    direct.moveToChannel();
    channel.write(buffer, channel.voidPromise());
  }

  private boolean isBorrowed() {
    if (channel.eventLoop().inEventLoop()) {
      return false;
    }
    Invariant.check(WireLoop.isBorrowed(channel.eventLoop()), "frame from a foreign thread");
    return true;
  }

  /** Appends a whole frame to the buffer, or nothing. */
  private static void encode(byte frameType, long frameCallId, Payload payload, ByteBuf buffer) {
    int size = payload.sizeBytes();
    int bodyStart = buffer.writerIndex() + HEAD_BYTES;
    try {
      payload.writeTo(buffer.internalNioBuffer(bodyStart, size));
    } catch (IOException e) {
      throw new IllegalStateException("a frame can't be written", e);
    }
    buffer.writeInt(size).writeByte(frameType).writeLong(frameCallId).writerIndex(bodyStart + size);
  }

  /** Answers that a request failed. */
  public void sendFailure(long frameCallId, String reason) {
    byte[] all = reason.getBytes(StandardCharsets.UTF_8);
    byte[] text = Arrays.copyOf(all, Math.min(all.length, MAX_REASON_BYTES));
    send(FAILURE, frameCallId, new Text(text));
  }

  private record Text(byte[] bytes) implements Payload {
    @Override
    public int sizeBytes() {
      return bytes.length;
    }

    @Override
    public void writeTo(ByteBuffer target) {
      target.put(bytes);
    }
  }

  static String reason(byte[] body) {
    return printable(
        new String(body, 0, Math.min(body.length, MAX_REASON_BYTES), StandardCharsets.UTF_8));
  }

  /** What a stranger says, fit for a log. */
  static String printable(String text) {
    return text.replaceAll("[^\\x20-\\x7e]", "?");
  }

  /** Sends what was put in. */
  public void flush() {
    if (isBorrowed()) {
      direct.flush();
    } else {
      direct.moveToChannel();
      channel.flush();
    }
  }

  /** Ends it; {@link FrameListener#closed} follows. */
  public void close() {
    channel.close();
  }

  /** The same because of what the peer sent. */
  public void closeAsBroken(String why) {
    LOG.warn("connection with {} ends: {}", printable(peer()), printable(why));
    close();
  }

  private String peer() {
    return hello.from() + " > " + hello.to() + " " + hello.lane();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf in = (ByteBuf) message;
    try {
      while (!closed && in.isReadable() && channel.isOpen()) {
        if (headFilled < HEAD_BYTES ? readHead(in) : readBody(in)) {
          byte[] whole = body;
          headFilled = 0;
          releaseBody();
          listener.received(this, type, callId, whole);
        }
      }
    } finally {
      in.release();
    }
  }

  /** Returns whether the frame is whole, which it is after its head if the body is empty. */
  private boolean readHead(ByteBuf in) {
    int count = Math.min(HEAD_BYTES - headFilled, in.readableBytes());
    in.readBytes(head, headFilled, count);
    headFilled += count;
    if (headFilled < HEAD_BYTES) {
      return false;
    }
    ByteBuffer fields = ByteBuffer.wrap(head);
    bodyBytes = fields.getInt();
    type = fields.get();
    callId = fields.getLong();
    if (bodyBytes < 0 || bodyBytes > MAX_BODY_BYTES) {
      closeAsBroken("a frame of " + Integer.toUnsignedString(bodyBytes) + " bytes");
      closed = true;
      return false;
    }
    int room = Math.min(bodyBytes, FIRST_BODY_BYTES);
    if (!reserve(room)) {
      return false;
    }
    body = new byte[room];
    bodyFilled = 0;
    return bodyBytes == 0;
  }

  private boolean readBody(ByteBuf in) {
    int count = Math.min(bodyBytes - bodyFilled, in.readableBytes());
    if (bodyFilled + count > body.length) {
      int room = Math.min(bodyBytes, Math.max(4 * body.length, bodyFilled + count));
      if (!reserve(room)) {
        return false;
      }
      body = Arrays.copyOf(body, room);
    }
    in.readBytes(body, bodyFilled, count);
    bodyFilled += count;
    return bodyFilled == bodyBytes;
  }

  /** Raises the reservation for the body to this size, or ends the connection. */
  private boolean reserve(int room) {
    if (!budget.reserve(room - reservedBytes)) {
      closeAsBroken("the incomplete frames of its lane take too much memory");
      closed = true;
      return false;
    }
    reservedBytes = room;
    return true;
  }

  private void releaseBody() {
    body = head;
    budget.release(reservedBytes);
    reservedBytes = 0;
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (!closed) {
      listener.drained(this);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (!closed && channel.isWritable()) {
      listener.writable(this);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    closed = true;
    releaseBody();
    direct.release();
    listener.closed(this);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof IOException) {
      LOG.debug("connection {}", peer(), cause);
    } else {
      LOG.error("connection with {} ends", printable(peer()), cause);
    }
    context.close();
  }
}
