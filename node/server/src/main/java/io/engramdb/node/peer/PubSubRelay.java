package io.engramdb.node.peer;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.pubsub.MessageRelay;
import io.engramdb.txlog.api.ClusterMessages;
import io.engramdb.txlog.api.MemberMessages;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries published messages to the other data nodes of the shard, over the connections that the
 * members of its log have with each other, and those of channels that belong to no slot to all
 * other nodes of the cluster as well.
 *
 * <p>A message: one byte (0: a channel, 1: a shard channel), the length of the channel's name in
 * four bytes, big-endian, the name, the payload.
 *
 * <p>Shard thread only.
 */
public final class PubSubRelay implements MessageRelay {

  private static final Logger LOG = LoggerFactory.getLogger(PubSubRelay.class);
  private static final int HEADER_BYTES = 5;
  private static final byte CHANNEL = 0;
  private static final byte SHARD_CHANNEL = 1;

  /** The first bytes of published messages. */
  public static final List<Byte> TAGS = List.of(CHANNEL, SHARD_CHANNEL);

  private final MemberMessages messages;
  private final Supplier<List<String>> others;
  private final ClusterMessages cluster;
  private final Supplier<Set<String>> otherShards;

  /**
   * Whoever takes messages from {@code messages} passes them to {@link #deliver}.
   *
   * @param others names of the other data members, as they are now
   * @param otherShards addresses of all data members of the other shards, as they are now
   */
  public PubSubRelay(
      MemberMessages messages,
      Supplier<List<String>> others,
      ClusterMessages cluster,
      Supplier<Set<String>> otherShards) {
    this.messages = messages;
    this.others = others;
    this.cluster = cluster;
    this.otherShards = otherShards;
  }

  @Override
  public void send(boolean sharded, Bytes channel, byte[] payload) {
    List<String> receivers = others.get();
    Set<String> farReceivers = sharded ? Set.of() : otherShards.get();
    if (receivers.isEmpty() && farReceivers.isEmpty()) {
      return;
    }
    byte[] message = encode(sharded, channel, payload);
    for (String other : receivers) {
      messages.send(other, message);
    }
    for (String address : farReceivers) {
      cluster.send(address, message);
    }
  }

  static byte[] encode(boolean sharded, Bytes channel, byte[] payload) {
    return ByteBuffer.allocate(HEADER_BYTES + channel.length() + payload.length)
        .put(sharded ? SHARD_CHANNEL : CHANNEL)
        .putInt(channel.length())
        .put(channel.array())
        .put(payload)
        .array();
  }

  /** Passes a message with one of the {@link #TAGS} to the local subscribers. */
  public static void deliver(byte[] message, MessageHub hub) {
    int nameBytes = message.length < HEADER_BYTES ? -1 : ByteBuffer.wrap(message).getInt(1);
    if (nameBytes < 0 || nameBytes > message.length - HEADER_BYTES) {
      LOG.warn("Ignoring a malformed published message of {} bytes", message.length);
      return;
    }
    int nameEnd = HEADER_BYTES + nameBytes;
    hub.received(
        message[0] == SHARD_CHANNEL,
        Bytes.copy(message, HEADER_BYTES, nameBytes),
        Arrays.copyOfRange(message, nameEnd, message.length));
  }
}
