package io.engramdb.node.feed;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * The replication ids of feeds, by which a shard recognizes its own data in a source.
 *
 * <p>An id begins with three tags: those of the serving shard, of its source, and of that source's
 * source. Redis serves its replicas under the id of its primary until it is promoted, so it passes
 * the tags on. The rest is random, because offsets count the bytes of one feed, and a replica must
 * not resume on another.
 */
final class ReplicationIds {
  private static final int ID_DIGITS = 40;
  private static final int TAG_DIGITS = 8;
  private static final int TAGS = 3;
  private static final int INHERITED_DIGITS = (TAGS - 1) * TAG_DIGITS;
  private static final SecureRandom RANDOM = new SecureRandom();

  private ReplicationIds() {}

  /**
   * Returns the id of a new feed.
   *
   * @param sourceId the id under which the shard follows a source; anything else if it has none
   */
  static String create(UUID incarnation, String sourceId) {
    byte[] random = new byte[ID_DIGITS / 2];
    RANDOM.nextBytes(random);
    String inherited =
        sourceId.length() == ID_DIGITS ? sourceId.substring(0, INHERITED_DIGITS) : "";
    return (tag(incarnation) + inherited + HexFormat.of().formatHex(random))
        .substring(0, ID_DIGITS);
  }

  /** Whether a server that offers this id gets its data from the shard with this incarnation. */
  static boolean descendsFrom(String id, UUID incarnation) {
    String tag = tag(incarnation);
    return IntStream.range(0, TAGS).anyMatch(i -> id.startsWith(tag, i * TAG_DIGITS));
  }

  private static String tag(UUID incarnation) {
    return HexFormat.of().toHexDigits(incarnation.hashCode());
  }
}
