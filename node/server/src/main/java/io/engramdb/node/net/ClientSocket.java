package io.engramdb.node.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** A socket as the shard thread uses it, whichever thread reads and writes it. */
@NullMarked
interface ClientSocket {

  /** The events of a socket, in their order. */
  interface Listener {
    /** Requests may follow. With optional TLS, it is called again after the handshake. */
    void opened();

    /** The listener must release the buffer. */
    void received(ByteBuf bytes);

    /** {@link #isWritable} has become true. */
    void writable();

    /** The peer has closed its side. It may be called twice. */
    void inputEnded();

    void failed(Throwable cause);

    /** The last event. It may be called twice. */
    void closed();
  }

  /** For its addresses, descriptor and allocator. */
  Channel channel();

  /** Takes the buffer over. It leaves at the next flush. */
  void write(ByteBuf bytes);

  void flush();

  /** False from the high to the low mark of {@link ReplyOutput#CHANNEL_BYTES}. */
  boolean isWritable();

  /** The written bytes that the kernel has yet to take. */
  long pendingBytes();

  /** Call it with false only from {@link Listener#received}. Some input may still arrive. */
  void setReading(boolean wanted);

  /** Flushes, and later reports whether the kernel has taken all that was written until now. */
  void whenSent(Consumer<Boolean> done);

  void shutdownOutput();

  void close();
}
