package io.engramdb.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.base.Bytes;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;

/**
 * Lets a primary recognize the nodes of its cluster: endpoints, which may act for any user, and
 * slot imports. A node presents a token on the client port, and announces the token's digest over
 * the log port. Each token is valid at one node only. Thread-safe.
 */
@NullMarked
public final class NodeTrust {
  /** The first byte of an announcement. */
  public static final byte TYPE = 0x70;

  private static final String ALGORITHM = "HmacSHA256";
  private static final int DIGEST_BYTES = 32;

  /** An endpoint whose digest was evicted announces it again. */
  private static final int MAX_DIGESTS = 4096;

  private final byte[] ownKey = new byte[DIGEST_BYTES];
  private final byte[] clusterKey;
  private final String nodeId;
  private final LoginTickets tickets;
  private final LinkedHashSet<Bytes> digests = new LinkedHashSet<>();

  /** Creates the state of one node; the secret is shared by all nodes, or empty. */
  public NodeTrust(String nodeId, String clusterSecret) {
    this.nodeId = nodeId;
    clusterKey = ("endpoint " + clusterSecret).getBytes(UTF_8);
    new SecureRandom().nextBytes(ownKey);
    tickets = new LoginTickets(clusterKey);
  }

  /** The tickets, whose announcements are the longer messages of the same type. */
  public LoginTickets tickets() {
    return tickets;
  }

  /** Stores an announcement if it is authentic. */
  public synchronized void received(byte[] message) {
    if (message.length > 1 + 2 * DIGEST_BYTES) {
      tickets.received(message);
      return;
    }
    byte[] digest = Arrays.copyOfRange(message, 1, 1 + DIGEST_BYTES);
    if (MessageDigest.isEqual(message, signed(digest))) {
      digests.addLast(Bytes.wrap(digest));
      if (digests.size() > MAX_DIGESTS) {
        digests.removeFirst();
      }
    }
  }

  public synchronized boolean accepts(byte[] token) {
    return digests.contains(Bytes.wrap(mac(nodeId.getBytes(UTF_8), token)));
  }

  /** Returns this node's token for the client port of another. */
  public byte[] tokenFor(String targetId, String host, int port) {
    byte[] target = (targetId + " " + host + " " + port).getBytes(UTF_8);
    return HexFormat.of().formatHex(mac(ownKey, target)).getBytes(UTF_8);
  }

  /** Returns the peer message that makes the target accept a token. */
  public byte[] announcement(String targetId, byte[] token) {
    return signed(mac(targetId.getBytes(UTF_8), token));
  }

  private byte[] signed(byte[] digest) {
    return ByteBuffer.allocate(1 + 2 * DIGEST_BYTES)
        .put(TYPE)
        .put(digest)
        .put(mac(clusterKey, digest))
        .array();
  }

  static byte[] mac(byte[] key, byte[] content) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key, ALGORITHM));
      return mac.doFinal(content);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
