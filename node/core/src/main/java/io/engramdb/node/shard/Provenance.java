package io.engramdb.node.shard;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Why an effect was logged, and where it came from. Records that were written before {@code
 * FeatureVersion.supportsRecordOrigin} report {@link #CLIENT} for every effect.
 *
 * @param origin the shard or server that the effect was copied from; empty for this shard
 */
@NullMarked
public record Provenance(Cause cause, String origin) {
  public static final Provenance CLIENT = new Provenance(Cause.CLIENT, "");
  public static final Provenance EXPIRY = new Provenance(Cause.EXPIRY, "");
  public static final Provenance EVICTION = new Provenance(Cause.EVICTION, "");
  public static final Provenance METADATA = new Provenance(Cause.METADATA, "");

  /** The removal of keys whose slots this shard does not own. */
  public static final Provenance SLOT_CLEANUP = new Provenance(Cause.SLOT_MOVE, "");

  private static final String TRANSACTION = "transaction:";

  /** The codes are stored in the log. A new cause needs a new feature version. */
  public enum Cause {
    /** A client's command, transaction or script. */
    CLIENT(0),
    /** Active or lazy expiry of a key or of hash fields. */
    EXPIRY(1),
    EVICTION(2),
    /** The copy or the cleanup of a slot move, which changes nothing that clients see. */
    SLOT_MOVE(3),
    /** The server that this shard replicates from. */
    REPLICATION(4),
    /** State that the shard logs by itself, such as its slots and its copy of the catalog. */
    METADATA(5);

    private final int code;

    Cause(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }

    static Cause of(int code) {
      for (Cause cause : values()) {
        if (cause.code == code) {
          return cause;
        }
      }
      throw new IllegalStateException("the log holds an effect with the unknown cause " + code);
    }
  }

  /** Effects that a slot move copies from the shard with this id. */
  public static Provenance slotMove(String sourceShard) {
    return new Provenance(Cause.SLOT_MOVE, sourceShard);
  }

  /** One shard's part of the transaction across shards that has this id. */
  public static Provenance transaction(String id) {
    return new Provenance(Cause.CLIENT, TRANSACTION + id);
  }

  /** The id that {@link #transaction} was given, or null. */
  public @Nullable String transactionId() {
    return cause == Cause.CLIENT && origin.startsWith(TRANSACTION)
        ? origin.substring(TRANSACTION.length())
        : null;
  }

  /** Effects that REPLICAOF copies from this server. */
  static Provenance replication(String host, long port) {
    return new Provenance(Cause.REPLICATION, host + ":" + port);
  }
}
