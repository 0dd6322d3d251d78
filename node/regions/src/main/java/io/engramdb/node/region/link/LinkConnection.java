package io.engramdb.node.region.link;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.engramdb.node.region.link.v1.Delivery;
import io.engramdb.node.region.link.v1.Hello;
import io.engramdb.node.replication.RespClient;
import java.io.IOException;
import java.util.OptionalLong;

/** The reader's side of {@code CHANGES LINK} and {@code CHANGES PULL}. One thread; it blocks. */
final class LinkConnection {

  /** Requests in flight. At a page every 10 ms, they cover a round trip of 320 ms. */
  private static final int WINDOW = 32;

  private static final int MAX_BYTES = Integer.MAX_VALUE - 8;
  private static final byte[] CHANGES = ascii("CHANGES");

  /** The peer has answered with an error. */
  static final class PeerError extends IOException {
    private static final long serialVersionUID = 1L;

    PeerError(String line) {
      super(line);
    }
  }

  /**
   * The start of a reply, whose segments must be read next.
   *
   * @param skewMs the peer's clock minus this node's, if the reply allows an estimate
   */
  record Head(Delivery delivery, int segmentBytes, OptionalLong skewMs) {}

  private final RespClient client;
  private final byte[] stream;
  private final long roundTripMs;
  private long requested;
  private long received;

  /** Performs the handshake on a connection that has logged in. */
  LinkConnection(RespClient client, Hello hello) throws IOException {
    this.client = client;
    long startNs = System.nanoTime();
    client.send(CHANGES, ascii("LINK"), hello.toByteArray());
    client.flush();
    stream = ascii(line(':'));
    roundTripMs = NANOSECONDS.toMillis(System.nanoTime() - startNs);
  }

  Head next() throws IOException {
    while (requested < received + WINDOW) {
      client.send(CHANGES, ascii("PULL"), stream, ascii(Long.toString(requested++)));
    }
    client.flush();
    long startNs = System.nanoTime();
    if (!line('*').equals("2")) {
      throw new IOException("the peer's reply is malformed");
    }
    // A reply that has waited in a buffer would make the peer's clock seem late.
    boolean isFresh = System.nanoTime() - startNs > MILLISECONDS.toNanos(1);
    received++;
    Delivery delivery = Delivery.parseFrom(client.input().bulk(length()));
    long skewMs = delivery.getTimeMs() + roundTripMs / 2 - System.currentTimeMillis();
    boolean isTimely = received == 1 || (isFresh && !delivery.getBehind());
    return new Head(delivery, length(), isTimely ? OptionalLong.of(skewMs) : OptionalLong.empty());
  }

  byte[] segments(Head head) throws IOException {
    return client.input().bulk(head.segmentBytes());
  }

  private int length() throws IOException {
    long length = RespClient.number(line('$'), MAX_BYTES);
    if (length < 0) {
      throw new IOException("the peer's reply is malformed");
    }
    return (int) length;
  }

  /** Returns the rest of a line that must begin with this type. */
  private String line(char type) throws IOException {
    String line = client.input().line();
    if (line.startsWith("-")) {
      throw new PeerError(line.substring(1));
    }
    if (line.isEmpty() || line.charAt(0) != type) {
      throw new IOException("the peer's reply is malformed");
    }
    return line.substring(1);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(US_ASCII);
  }
}
