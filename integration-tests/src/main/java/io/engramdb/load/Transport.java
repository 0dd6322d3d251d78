package io.engramdb.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** Moves the bytes of one connection without blocking. */
interface Transport {
  /** Appends what has arrived to {@code in}. Returns false if the server has closed the socket. */
  boolean read(ByteBuffer in) throws IOException;

  /** Sends what the socket accepts of {@code out}. Returns whether everything has been sent. */
  boolean write(ByteBuffer out) throws IOException;

  /** TCP without encryption. */
  record Plain(SocketChannel channel) implements Transport {
    @Override
    public boolean read(ByteBuffer in) throws IOException {
      return channel.read(in) >= 0;
    }

    @Override
    public boolean write(ByteBuffer out) throws IOException {
      if (out.hasRemaining()) {
        channel.write(out);
      }
      return !out.hasRemaining();
    }
  }
}
