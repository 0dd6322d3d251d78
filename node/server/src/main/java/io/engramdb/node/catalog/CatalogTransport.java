package io.engramdb.node.catalog;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.peer.ClusterCipher;
import io.engramdb.txlog.api.MemberMessages;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Frames catalog messages. With TLS the cluster lane admits more peers than may write a log, so
 * messages between shards then need a shared secret.
 */
public final class CatalogTransport {
  /** The first byte of a catalog message. */
  public static final byte TYPE = 0x63;

  private final MemberMessages members;
  private final MemberMessages cluster;
  private final @Nullable ClusterCipher cipher;
  private final boolean crossesShards;
  private final Supplier<FeatureVersion> version;

  /**
   * Creates the transport of one node.
   *
   * @param secret shared by all nodes, or empty
   * @param trustedLane whether the cluster lane is as hard to reach as a shard's log
   */
  public CatalogTransport(
      MemberMessages members,
      MemberMessages cluster,
      String secret,
      boolean trustedLane,
      Supplier<FeatureVersion> version) {
    this.version = version;
    this.members = members;
    this.cluster = cluster;
    cipher = secret.isEmpty() ? null : new ClusterCipher(secret);
    crossesShards = trustedLane || cipher != null;
  }

  @Nullable ClusterCipher cipher() {
    return cipher;
  }

  boolean crossesShards() {
    return crossesShards;
  }

  void sendToMembers(Collection<String> names, CatalogMessage message) {
    byte[] frame = frame(message, null);
    names.forEach(name -> members.send(name, frame));
  }

  void sendToCluster(Collection<String> addresses, CatalogMessage message) {
    if (crossesShards && !addresses.isEmpty()) {
      byte[] frame = frame(message, cipher);
      addresses.forEach(address -> cluster.send(address, frame));
    }
  }

  @Nullable CatalogMessage readFromMember(byte[] frame) {
    return read(frame, null);
  }

  /** Returns null unless the message is authentic and well-formed. */
  @Nullable CatalogMessage readFromCluster(byte[] frame) {
    return crossesShards ? read(frame, cipher) : null;
  }

  private byte[] frame(CatalogMessage message, @Nullable ClusterCipher cipher) {
    Fields.Writer out = new Fields.Writer();
    message.write(out);
    byte[] body =
        cipher == null ? out.bytes() : cipher.encrypt(new byte[0], out.bytes(), version.get());
    return ByteBuffer.allocate(1 + body.length).put(TYPE).put(body).array();
  }

  private static @Nullable CatalogMessage read(byte[] frame, @Nullable ClusterCipher cipher) {
    byte[] body = Arrays.copyOfRange(frame, 1, frame.length);
    byte[] plain = cipher == null ? body : cipher.decrypt(body);
    return plain == null ? null : CatalogMessage.decode(plain);
  }
}
