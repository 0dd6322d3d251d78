package io.engramdb.txlog.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A thread that borrows a loop excludes it, and their frames keep one order. */
@NullMarked
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(OS.LINUX)
class BorrowedLoopTest {
  private static final int FRAMES = 150;

  private final WireLoop loop = new WireLoop("test", true);
  private Socket peer;
  private Channel channel;
  private WireConnection connection;
  private int sent;

  private record Bytes(ByteBuffer body) implements Payload {
    @Override
    public int sizeBytes() {
      return body.remaining();
    }

    @Override
    public void writeTo(ByteBuffer target) {
      target.put(body.duplicate());
    }
  }

  @BeforeEach
  void connect() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      channel =
          new Bootstrap()
              .group(loop.group())
              .channel(WireLoop.channelType())
              .option(ChannelOption.SO_SNDBUF, 16 << 10)
              .option(ChannelOption.TCP_NODELAY, true)
              .handler(new ChannelInboundHandlerAdapter())
              .connect(server.getLocalSocketAddress())
              .sync()
              .channel();
      peer = server.accept();
    }
    Hello hello = new Hello(Lane.APPENDS, new UUID(0, 1), new UUID(0, 2), "a", "b");
    connection = new WireConnection(channel, hello, (_, _, _, _) -> {}, new FrameBudget());
    inLoop(() -> channel.pipeline().replace(channel.pipeline().first(), "frames", connection));
  }

  @AfterEach
  void close() throws Exception {
    loop.close();
    peer.close();
  }

  private void inLoop(Runnable task) {
    CompletableFuture.runAsync(task, loop).join();
  }

  private void borrowed(Runnable task) {
    FutureTask<Boolean> outcome = new FutureTask<>(task, true);
    while (!loop.tryRun(outcome)) {
      LockSupport.parkNanos(10_000);
    }
    assertDoesNotThrow(() -> outcome.get());
  }

  private static byte[] body(int number) {
    Random random = new Random(number);
    byte[] body = new byte[random.nextInt(number % 10 == 9 ? 200_000 : 300)];
    random.nextBytes(body);
    return body;
  }

  private void sendNext() {
    connection.send((byte) 1, sent, new Bytes(ByteBuffer.wrap(body(sent))));
    sent++;
  }

  private void sendAndFlush() {
    sendNext();
    connection.flush();
  }

  private void expect(int number) throws Exception {
    DataInputStream in = new DataInputStream(peer.getInputStream());
    assertEquals(body(number).length, in.readInt());
    assertEquals(1, in.readByte());
    assertEquals(number, in.readLong());
    assertArrayEquals(body(number), in.readNBytes(body(number).length));
  }

  @Test
  void framesKeepTheirOrderAlthoughTheSocketTakesOnlyParts() throws Exception {
    Random random = new Random(1);
    int read = 0;
    while (sent < FRAMES) {
      switch (random.nextInt(8)) {
        case 0 -> inLoop(this::sendNext);
        case 1 -> inLoop(this::sendAndFlush);
        case 2 -> borrowed(this::sendNext);
        case 3 -> {
          borrowed(this::sendAndFlush);
          while (read < sent) {
            expect(read++);
          }
        }
        default -> borrowed(this::sendAndFlush);
      }
    }
    inLoop(connection::flush);
    while (read < sent) {
      expect(read++);
    }
  }

  @Test
  void aBorrowerSendsWhileTheLoopCanNeitherRunTasksNorCloseItsSocket() throws Exception {
    CompletableFuture<Boolean> task = new CompletableFuture<>();
    borrowed(
        () -> {
          assertFalse(loop.tryRun(() -> {}));
          assertDoesNotThrow(peer::shutdownOutput);
          loop.execute(() -> task.complete(true));
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
          assertFalse(task.isDone());
          assertTrue(channel.isOpen());
          sendAndFlush();
          assertDoesNotThrow(() -> expect(0));
        });
    assertTrue(task.get());
    var _ = channel.closeFuture().sync();
    borrowed(this::sendAndFlush);
    assertEquals(-1, peer.getInputStream().read());
  }

  @Test
  void aBusyOrEndedLoopIsNotLentAndOthersMayNotSend() {
    assertThrows(AssertionError.class, this::sendNext);
    Semaphore running = new Semaphore(0);
    Semaphore mayEnd = new Semaphore(0);
    loop.execute(
        () -> {
          running.release();
          mayEnd.acquireUninterruptibly();
        });
    running.acquireUninterruptibly();
    assertFalse(loop.tryRun(() -> {}));
    mayEnd.release();
    loop.close();
    assertFalse(loop.tryRun(() -> {}));
  }
}
