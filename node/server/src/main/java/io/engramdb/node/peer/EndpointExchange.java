package io.engramdb.node.peer;

import io.engramdb.node.base.Endpoint;
import io.engramdb.txlog.api.MemberMessages;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges {@link NodeEndpoints} between the nodes of a shard. Each node sends its own after a
 * change and once a second, and at once to a node that reports that it lacks them. Thread-safe.
 *
 * <p>A message begins like the snapshot message "no such snapshot" for a position that cannot
 * exist. Earlier releases ignore that, whereas they log a warning for each message of unknown type.
 */
@NullMarked
public final class EndpointExchange {
  private static final Logger LOG = LoggerFactory.getLogger(EndpointExchange.class);
  private static final long REPEAT_NS = 1_000_000_000;
  private static final byte[] PREFIX =
      ByteBuffer.allocate(1 + 2 * Long.BYTES).put((byte) 0x26).putLong(-2).putLong(-2).array();

  private final MemberMessages messages;
  private final String self;
  private final Supplier<List<String>> others;
  private final LongSupplier nanoTime;
  private volatile Map<String, NodeEndpoints> known = Map.of();
  private long dueNs;

  /** Creates the exchange of the member {@code self} with the members named by {@code others}. */
  public EndpointExchange(
      MemberMessages messages, String self, Supplier<List<String>> others, LongSupplier nanoTime) {
    this.messages = messages;
    this.self = self;
    this.others = others;
    this.nanoTime = nanoTime;
  }

  /** Returns endpoints by member name, including this node's; the same map until one changes. */
  public Map<String, NodeEndpoints> known() {
    return known;
  }

  /** Sets the endpoints of this node. */
  public synchronized void declare(NodeEndpoints own) {
    remember(self, own);
    dueNs = nanoTime.getAsLong();
  }

  /** Called periodically once the log has started. */
  public synchronized void sendIfDue() {
    long nowNs = nanoTime.getAsLong();
    if (nowNs - dueNs >= 0) {
      dueNs = nowNs + REPEAT_NS;
      others.get().forEach(this::send);
    }
  }

  private void send(String member) {
    NodeEndpoints own = known.get(self);
    if (own == null) {
      return;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.write(PREFIX);
      out.writeBoolean(!known.containsKey(member));
      own.internal().writeTo(out);
      own.announced().writeTo(out);
      own.asReplica().writeTo(out);
      out.writeUTF(own.hostname());
      out.writeShort(own.sentinelPort());
      out.writeShort(own.endpointPort());
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    messages.send(member, bytes.toByteArray());
  }

  /** Returns whether a message is for {@link #received}. */
  public static boolean takes(byte[] message) {
    return Arrays.mismatch(message, PREFIX) == PREFIX.length;
  }

  /** Records the endpoints of the sender. */
  public synchronized void received(String from, byte[] message) {
    if (!others.get().contains(from)) {
      return;
    }
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(message))) {
      in.skipNBytes(PREFIX.length);
      boolean wantsReply = in.readBoolean();
      remember(
          from,
          new NodeEndpoints(
              Endpoint.readFrom(in),
              Endpoint.readFrom(in),
              Endpoint.readFrom(in),
              in.readUTF(),
              optionalPort(in),
              optionalPort(in)));
      if (wantsReply) {
        send(from);
      }
    } catch (IOException e) {
      LOG.warn("Ignoring unreadable endpoints from {}: {}", from, e.toString());
    }
  }

  /** Messages of earlier builds end before the ports. */
  private static int optionalPort(DataInputStream in) throws IOException {
    return in.available() > 0 ? in.readUnsignedShort() : 0;
  }

  private void remember(String member, NodeEndpoints endpoints) {
    if (!endpoints.equals(known.get(member))) {
      Map<String, NodeEndpoints> next = new HashMap<>(known);
      next.keySet().removeIf(name -> !name.equals(self) && !others.get().contains(name));
      next.put(member, endpoints);
      known = Map.copyOf(next);
    }
  }
}
