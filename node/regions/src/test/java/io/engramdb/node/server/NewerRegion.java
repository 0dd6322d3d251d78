package io.engramdb.node.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.engramdb.node.region.link.v1.Delivery;
import io.engramdb.node.region.link.v1.SegmentHead;
import io.engramdb.node.region.link.v1.StampData;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Accepts every link, and sends it an operation of an unknown kind with a mark of this moment. */
@NullMarked
final class NewerRegion implements AutoCloseable {
  /** Database 0, and an effect of one word. */
  private static final String OPERATION = "\0\1\13REGION.NEXT";

  private final ServerSocket listening = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
  private final int id;

  NewerRegion(int id) throws IOException {
    this.id = id;
    Thread.ofVirtual().start(this::serve);
  }

  int port() {
    return listening.getLocalPort();
  }

  private void serve() {
    while (!listening.isClosed()) {
      try (Socket link = listening.accept()) {
        link.getOutputStream().write(replies().getBytes(ISO_8859_1));
        link.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException closed) {
        // The link has given up, or the test has ended.
      }
    }
  }

  /** To the login, the handshake and the first request for a page. */
  private String replies() throws IOException {
    long nowMs = System.currentTimeMillis();
    ByteString.Output head = ByteString.newOutput();
    SegmentHead.newBuilder()
        .addAllSlots(List.of(0, 16_383))
        .setMark(StampData.newBuilder().setMs(nowMs).setRegion(id))
        .setSize(OPERATION.length())
        .build()
        .writeDelimitedTo(head);
    Delivery delivery = Delivery.newBuilder().setCursor("next").setTimeMs(nowMs).build();
    return "+OK\r\n:1\r\n*2\r\n"
        + bulk(delivery.toByteString().toString(ISO_8859_1))
        + bulk(head.toByteString().toString(ISO_8859_1) + OPERATION);
  }

  private static String bulk(String bytes) {
    return "$" + bytes.length() + "\r\n" + bytes + "\r\n";
  }

  @Override
  public void close() throws IOException {
    listening.close();
  }
}
