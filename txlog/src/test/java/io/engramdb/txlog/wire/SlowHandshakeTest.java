package io.engramdb.txlog.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.ratis.TestAuthority;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections to a member whose event loop gets too little CPU. */
class SlowHandshakeTest {
  private static final String HOST = "127.0.0.1";

  @TempDir Path directory;

  @Test
  void aHeldUpLoopStillGivesAPeerItsTimeButNoMore() {
    try (WireLoop control = new WireLoop("control")) {
      EmbeddedChannel channel = new EmbeddedChannel(new HelloGate(listener(null, control)));
      channel.freezeTime();
      pass(channel, 70_000);
      for (int i = 0; i < 38; i++) {
        pass(channel, 250);
      }
      assertTrue(channel.isOpen());
      pass(channel, 250);
      assertFalse(channel.isOpen());
    }
  }

  private static void pass(EmbeddedChannel channel, long ms) {
    channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
  }

  @Test
  void anAbandonedHandshakeIsNamed() throws IOException {
    try (WireTls tls = tls()) {
      EmbeddedChannel server = new EmbeddedChannel(tls.accepting(UnpooledByteBufAllocator.DEFAULT));
      EmbeddedChannel client =
          new EmbeddedChannel(tls.towards(UnpooledByteBufAllocator.DEFAULT, HOST, 7100));
      var _ = client.close();
      DecoderException failure =
          assertThrows(
              DecoderException.class,
              () -> server.writeInbound(client.outboundMessages().toArray()));
      String text = ConnectionFailures.describe(failure);
      assertTrue(text.startsWith("the peer gave up during the TLS handshake"), text);
    }
  }

  @Test
  void otherFailuresShowEachCauseOnce() {
    Exception inner = new IOException("Unexpected exception", new ClosedChannelException());
    assertEquals(
        "Unexpected exception: java.nio.channels.ClosedChannelException",
        ConnectionFailures.describe(new DecoderException(inner)));
  }

  @Test
  @Tag("long")
  void aLinkWaitsLongerAfterEachTimeout() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    try (WireTls tls = tls();
        WireLoop control = new WireLoop("control");
        WireLoop caller = new WireLoop("caller");
        WireListener listener = listener(tls, control)) {
      listener.open(List.of(InetAddress.getLoopbackAddress()), 0);
      control.execute(resumed::join);
      try {
        UUID id = UUID.randomUUID();
        WireLink link =
            new WireLink(
                caller,
                new Hello(Lane.CONTROL, id, id, "a", "a"),
                HOST + ":" + listener.address().getPort(),
                tls,
                new Reconnector(events));
        caller.execute(link::want);
        assertEquals("it did not answer within 5000 ms", events.poll(1, TimeUnit.MINUTES));
        assertEquals("it did not answer within 10000 ms", events.poll(1, TimeUnit.MINUTES));
        // Beyond Netty's own limit for a handshake.
        assertEquals(null, events.poll(11, TimeUnit.SECONDS));
      } finally {
        resumed.complete(null);
      }
      assertEquals("up", events.poll(1, TimeUnit.MINUTES));
    }
  }

  private record Reconnector(BlockingQueue<String> events) implements WireLink.Watcher {
    @Override
    public void up(WireLink link) {
      events.add("up");
    }

    @Override
    public void down(WireLink link, String why) {
      events.add(why);
      link.want();
    }

    @Override
    public void ready(WireLink link) {}
  }

  private WireTls tls() throws IOException {
    return new WireTls(
        new TestAuthority(directory.resolve("ca"))
            .issue("a", "/CN=a", 1, "subjectAltName=IP:" + HOST),
        new Member("a", HOST, 7100, Member.Role.DATA));
  }

  private static WireListener listener(WireTls tls, WireLoop control) {
    // A link ignores connections that are not its own.
    UUID id = UUID.randomUUID();
    FrameListener idle =
        new WireLink(
            control, new Hello(Lane.CONTROL, id, id, "a", "b"), "", null, WireLink.Watcher.NOBODY);
    return new WireListener(
        tls, (_, _) -> "", Map.of(Lane.CONTROL, new WireListener.Reader(control, idle)));
  }
}
