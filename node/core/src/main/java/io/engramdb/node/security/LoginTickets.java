package io.engramdb.node.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Signs and verifies the tickets that carry a login from one link of {@code engram endpoint} to the
 * next. Each process signs with its own key, and announces that key's seed and all revocations over
 * the log ports. Nothing is stored. Thread-safe.
 *
 * <pre>
 * ticket:       key id, login number, time of issue, end of the login (8 bytes each), MAC
 * announcement: type, seed, time before which all is revoked, (subject, time) pairs, MAC
 * </pre>
 */
@NullMarked
public final class LoginTickets {
  public static final long LIFETIME_MS = 60_000;

  private static final int MAC_BYTES = 32;
  private static final int SEED_BYTES = 32;
  private static final int FIELD_BYTES = 4 * Long.BYTES;
  private static final int HEAD_BYTES = 1 + SEED_BYTES + Long.BYTES;
  private static final int MAX_KEYS = 4096;

  /** Beyond this, all earlier tickets are revoked instead. */
  private static final int MAX_REVOCATIONS = 4096;

  /**
   * One successful AUTH, on all links that continue it.
   *
   * @param number random, and the subject of its revocation
   * @param expiresMs see {@link io.engramdb.node.command.ClientState#loginExpiresMs}
   */
  public record Login(long number, long expiresMs) {}

  private final byte[] clusterKey;
  private final SecureRandom random = new SecureRandom();
  private final byte[] ownSeed = new byte[SEED_BYTES];
  private final byte[] ownKey;
  private final long ownKeyId;
  private final LinkedHashMap<Long, byte[]> otherKeys = new LinkedHashMap<>();

  /** The times of revocation, by the number of a login or the hash of a user's name. */
  private final Map<Long, Long> revocations = new HashMap<>();

  private long allRevokedMs;
  private long lastIssuedMs;
  private long announcementsReceived;

  LoginTickets(byte[] clusterKey) {
    this.clusterKey = clusterKey;
    random.nextBytes(ownSeed);
    ownKey = derive("key", ownSeed);
    ownKeyId = idOf(ownKey);
  }

  /** Returns a digest that all nodes of the cluster compute alike. */
  public byte[] derive(String purpose, byte[] content) {
    return NodeTrust.mac(NodeTrust.mac(clusterKey, purpose.getBytes(UTF_8)), content);
  }

  private long idOf(byte[] key) {
    return ByteBuffer.wrap(derive("key id", key)).getLong();
  }

  private long subjectOf(String user) {
    return ByteBuffer.wrap(derive("user", user.getBytes(ISO_8859_1))).getLong();
  }

  public Login newLogin(long expiresMs) {
    return new Login(random.nextLong(), expiresMs);
  }

  public synchronized byte[] issue(long clientId, User user, Login login, long nowMs) {
    lastIssuedMs = nowMs;
    ByteBuffer ticket = ByteBuffer.allocate(FIELD_BYTES + MAC_BYTES);
    ticket.putLong(ownKeyId).putLong(login.number()).putLong(nowMs).putLong(login.expiresMs());
    return ticket.put(sign(ownKey, ticket.array(), clientId, user)).array();
  }

  /** Covers the user's credentials, so only a connection that outlives their change continues. */
  private static byte[] sign(byte[] key, byte[] ticket, long clientId, User user) {
    String content =
        String.join(
            " ",
            HexFormat.of().formatHex(ticket, 0, FIELD_BYTES),
            Long.toString(clientId),
            user.name(),
            Boolean.toString(user.enabled()),
            Boolean.toString(user.anyPassword()),
            user.passwords().stream()
                .map(PasswordHash::hex)
                .sorted()
                .collect(Collectors.joining()));
    return NodeTrust.mac(key, content.getBytes(ISO_8859_1));
  }

  /** Returns the login of a ticket that is valid for this client and user, or null. */
  public synchronized @Nullable Login verify(byte[] ticket, long clientId, User user, long nowMs) {
    if (ticket.length != FIELD_BYTES + MAC_BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(ticket);
    long keyId = in.getLong();
    long number = in.getLong();
    long issuedMs = in.getLong();
    Login login = new Login(number, in.getLong());
    byte[] key = keyId == ownKeyId ? ownKey : otherKeys.get(keyId);
    byte[] mac = Arrays.copyOfRange(ticket, FIELD_BYTES, ticket.length);
    boolean valid =
        key != null
            && MessageDigest.isEqual(mac, sign(key, ticket, clientId, user))
            && Math.abs(nowMs - issuedMs) < LIFETIME_MS
            && !isRevoked(login, user.name(), issuedMs);
    return valid ? login : null;
  }

  public synchronized boolean isRevoked(Login login, String user, long issuedMs) {
    return issuedMs <= allRevokedMs
        || (!revocations.isEmpty()
            && (revocations.containsKey(login.number())
                || issuedMs <= revocations.getOrDefault(subjectOf(user), 0L)));
  }

  public synchronized void revoke(Login login, long nowMs) {
    add(login.number(), nowMs);
  }

  /** Revokes all tickets that a user has now. */
  public synchronized void revoke(String user, long nowMs) {
    if (lastIssuedMs != 0 || !otherKeys.isEmpty()) {
      add(subjectOf(user), nowMs);
    }
  }

  private void add(long subject, long atMs) {
    if (atMs > allRevokedMs || revocations.size() < MAX_REVOCATIONS) {
      revocations.merge(subject, atMs, Math::max);
    }
    if (revocations.size() > MAX_REVOCATIONS) {
      allRevokedMs = Math.max(allRevokedMs, Collections.max(revocations.values()));
      revocations.clear();
    }
  }

  /** Forgets what no valid ticket depends on. Returns whether other nodes still need the rest. */
  public synchronized boolean prune(long nowMs) {
    // Twice the lifetime, because the clock of a ticket's issuer may be ahead.
    long oldestMs = nowMs - 2 * LIFETIME_MS;
    revocations.values().removeIf(atMs -> atMs < oldestMs);
    return !revocations.isEmpty() || Math.max(lastIssuedMs, allRevokedMs) >= oldestMs;
  }

  public synchronized byte[] announcement() {
    int bytes = HEAD_BYTES + 2 * Long.BYTES * revocations.size();
    ByteBuffer out = ByteBuffer.allocate(bytes + MAC_BYTES);
    out.put(NodeTrust.TYPE).put(ownSeed).putLong(allRevokedMs);
    revocations.forEach((subject, atMs) -> out.putLong(subject).putLong(atMs));
    return out.put(derive("announcement", Arrays.copyOf(out.array(), bytes))).array();
  }

  synchronized void received(byte[] message) {
    int bytes = message.length - MAC_BYTES;
    byte[] mac = Arrays.copyOfRange(message, bytes, message.length);
    if (bytes < HEAD_BYTES
        || !MessageDigest.isEqual(mac, derive("announcement", Arrays.copyOf(message, bytes)))) {
      return;
    }
    announcementsReceived++;
    byte[] key = derive("key", Arrays.copyOfRange(message, 1, 1 + SEED_BYTES));
    otherKeys.putLast(idOf(key), key);
    if (otherKeys.size() > MAX_KEYS) {
      otherKeys.pollFirstEntry();
    }
    ByteBuffer in = ByteBuffer.wrap(message, 0, bytes).position(1 + SEED_BYTES);
    allRevokedMs = Math.max(allRevokedMs, in.getLong());
    while (in.remaining() >= 2 * Long.BYTES) {
      add(in.getLong(), in.getLong());
    }
  }

  /** Grows while other nodes serve such links. */
  public synchronized long announcementsReceived() {
    return announcementsReceived;
  }
}
