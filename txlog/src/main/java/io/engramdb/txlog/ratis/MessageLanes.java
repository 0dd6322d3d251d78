package io.engramdb.txlog.ratis;

import io.engramdb.txlog.Invariant;
import io.engramdb.txlog.api.MemberMessages;
import io.engramdb.txlog.wire.FrameListener;
import io.engramdb.txlog.wire.Lane;
import io.engramdb.txlog.wire.Payload;
import io.engramdb.txlog.wire.WireConnection;
import io.engramdb.txlog.wire.WireLink;
import io.engramdb.txlog.wire.WireLoop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Messages between members, over a lane of their own: in frames of at most 1 MiB, without replies.
 * A link is made with the first message for its member and kept from then on; messages wait while
 * it is being made and are dropped when that fails.
 *
 * <p>Everything but the counters belongs to the one thread of the lane, which starts with the first
 * message.
 */
final class MessageLanes implements MemberMessages, FrameListener, AutoCloseable {

  /** A part of a message; more follow. */
  static final byte PART = 1;

  /** The last part, or the only one. */
  static final byte LAST_PART = 2;

  /** Largest part, bytes. */
  static final int PART_BYTES = 1 << 20;

  /** Messages received and not dealt with, above which nothing more is read, bytes. */
  private static final long MAX_UNREAD_BYTES = 16L << 20;

  /** Parts that are sent are smaller, so that none takes a collector region of its own. */
  private static final int SENT_PART_BYTES = 400 << 10;

  /** Messages of several parts that may arrive at once; further ones are dropped. */
  private static final int MAX_GATHERED = 256;

  private final Lane lane;
  private final WireLoop loop;
  private final Map<String, Outgoing> outgoing = new ConcurrentHashMap<>();

  /** Connections that something came over. */
  private final Set<WireConnection> connections = new HashSet<>();

  private final Map<WireConnection, Incoming> incoming = new HashMap<>();
  private final AtomicLong dropped = new AtomicLong();
  private final AtomicLong unreadBytes = new AtomicLong();
  private final AtomicLong gatheredBytes = new AtomicLong();
  private volatile long maxWaitingBytes = MAX_WAITING_BYTES;
  private volatile LongSupplier largestBytes = () -> MAX_MESSAGE_BYTES;
  private volatile Receiver receiver = (from, message, done) -> done.run();
  private boolean paused;

  MessageLanes(Lane lane, String threadName) {
    this.lane = lane;
    loop = new WireLoop(threadName);
  }

  WireLoop loop() {
    return loop;
  }

  /** A member that messages can be sent to, or its new address; any thread. */
  void add(String member, String address, MemberEndpoint endpoint) {
    outgoing
        .computeIfAbsent(member, name -> new Outgoing(name, address, endpoint))
        .link
        .address(address);
  }

  /** A member that will never come back; any thread. */
  void remove(String member) {
    Outgoing gone = outgoing.remove(member);
    if (gone != null) {
      loop.execute(gone.link::close);
    }
  }

  @Override
  public void receive(Receiver newReceiver) {
    receiver = newReceiver;
  }

  @Override
  public void send(String member, byte[] message) {
    offer(member, message);
  }

  @Override
  public boolean offer(String member, byte[] message) {
    Invariant.check(message.length <= MAX_MESSAGE_BYTES, "message of %d bytes", message.length);
    Outgoing to = outgoing.get(member);
    if (to == null) {
      dropped.incrementAndGet();
      return false;
    }
    long waiting = to.waitingBytes.getAndAdd(message.length);
    if (waiting > 0 && waiting + message.length > maxWaitingBytes) {
      to.waitingBytes.addAndGet(-message.length);
      dropped.incrementAndGet();
      return false;
    }
    loop.execute(() -> to.put(message));
    return true;
  }

  @Override
  public void limitMemory(long queueBytes, LongSupplier largest) {
    maxWaitingBytes = Math.min(MAX_WAITING_BYTES, queueBytes);
    largestBytes = largest;
  }

  @Override
  public long heldBytes() {
    // The queues of all members hold the same arrays.
    long waiting = 0;
    for (Outgoing to : outgoing.values()) {
      waiting = Math.max(waiting, to.waitingBytes.get());
    }
    return waiting + gatheredBytes.get() + unreadBytes.get();
  }

  @Override
  public long droppedCount() {
    return dropped.get();
  }

  /** The way to one member. */
  private final class Outgoing implements WireLink.Watcher {
    private final WireLink link;
    private final ArrayDeque<byte[]> queue = new ArrayDeque<>();
    private final AtomicLong waitingBytes = new AtomicLong();

    /** Bytes of the first message that are sent. */
    private int sentBytes;

    Outgoing(String member, String address, MemberEndpoint endpoint) {
      link = new WireLink(loop, endpoint.hello(lane, member), address, endpoint.tls(), this);
    }

    void put(byte[] message) {
      queue.add(message);
      if (link.isUp()) {
        drain();
      } else {
        link.want();
      }
    }

    private void drain() {
      while (!queue.isEmpty() && link.isWritable()) {
        byte[] message = queue.getFirst();
        int part = Math.min(SENT_PART_BYTES, message.length - sentBytes);
        boolean last = sentBytes + part == message.length;
        link.tell(last ? LAST_PART : PART, new Part(message, sentBytes, part));
        sentBytes += part;
        if (last) {
          forgetFirst();
        }
      }
      link.flush();
    }

    private void forgetFirst() {
      waitingBytes.addAndGet(-queue.removeFirst().length);
      sentBytes = 0;
    }

    @Override
    public void up(WireLink connected) {
      drain();
    }

    @Override
    public void ready(WireLink writable) {
      drain();
    }

    @Override
    public void down(WireLink gone, String why) {
      dropped.addAndGet(queue.size());
      while (!queue.isEmpty()) {
        forgetFirst();
      }
      // Once used it is kept, so that a member that comes back misses little.
      link.want();
    }
  }

  private record Part(byte[] message, int offset, int length) implements Payload {
    @Override
    public int sizeBytes() {
      return length;
    }

    @Override
    public void writeTo(ByteBuffer target) {
      target.put(message, offset, length);
    }
  }

  // --- receiving

  /** The message that is arriving over one connection. */
  private final class Incoming {
    private final List<byte[]> parts = new ArrayList<>();
    private int size;
    private boolean tooLarge = incoming.size() >= MAX_GATHERED;

    void add(byte[] part) {
      size += part.length;
      parts.add(part);
      gatheredBytes.addAndGet(part.length);
      tooLarge |= size > Math.max(PART_BYTES, largestBytes.getAsLong());
      if (tooLarge) {
        release();
      }
    }

    /** The whole message, or null if it was dropped. */
    byte @Nullable [] join() {
      if (tooLarge) {
        dropped.incrementAndGet();
        return null;
      }
      ByteBuffer whole = ByteBuffer.allocate(size);
      parts.forEach(whole::put);
      release();
      return whole.array();
    }

    void release() {
      parts.forEach(part -> gatheredBytes.addAndGet(-part.length));
      parts.clear();
    }
  }

  @Override
  public void received(WireConnection from, byte type, long callId, byte[] body) {
    if (type != PART && type != LAST_PART || body.length > PART_BYTES) {
      from.closeAsBroken("frame of type " + type + " on the lane of messages");
      return;
    }
    if (connections.add(from) && paused) {
      from.read(false);
    }
    Incoming begun = incoming.get(from);
    if (begun != null && (long) begun.size + body.length > MAX_MESSAGE_BYTES) {
      from.closeAsBroken("a message of more than " + MAX_MESSAGE_BYTES + " bytes");
      return;
    }
    byte[] whole = type == LAST_PART && begun == null ? body : gathered(from, begun, type, body);
    if (whole != null) {
      deliver(from.hello().from(), whole);
    }
  }

  private byte @Nullable [] gathered(
      WireConnection from, @Nullable Incoming begun, byte type, byte[] body) {
    Incoming message = begun == null ? new Incoming() : begun;
    message.add(body);
    if (type == PART) {
      incoming.put(from, message);
      return null;
    }
    incoming.remove(from);
    return message.join();
  }

  private void deliver(String from, byte[] message) {
    if (unreadBytes.addAndGet(message.length) > MAX_UNREAD_BYTES && !paused) {
      paused = true;
      connections.forEach(connection -> connection.read(false));
    }
    receiver.received(from, message, () -> dealtWith(message.length));
  }

  private void dealtWith(int bytes) {
    long left = unreadBytes.addAndGet(-bytes);
    if (left <= MAX_UNREAD_BYTES / 2 && left + bytes > MAX_UNREAD_BYTES / 2) {
      loop.execute(this::goOn);
    }
  }

  private void goOn() {
    if (paused && unreadBytes.get() <= MAX_UNREAD_BYTES / 2) {
      paused = false;
      connections.forEach(connection -> connection.read(true));
    }
  }

  @Override
  public void closed(WireConnection connection) {
    connections.remove(connection);
    Incoming begun = incoming.remove(connection);
    if (begun != null) {
      begun.release();
    }
  }

  @Override
  public void close() {
    loop.execute(() -> outgoing.values().forEach(each -> each.link.close()));
    loop.close();
  }
}
