package io.engramdb.txlog.api;

import java.security.SecureRandom;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * Names of members that bootstrap themselves. A seat is a configured place in a shard; the disk
 * that holds it is the member {@code SEAT.GENERATION}.
 */
@NullMarked
public final class Seats {
  /** Leaves room for the generation in a name of 64 characters. */
  public static final int MAX_LENGTH = 55;

  private static final SecureRandom RANDOM = new SecureRandom();

  private Seats() {}

  /** Returns a member name with a random generation. */
  public static String newMember(String seat) {
    return String.format(Locale.ROOT, "%s.%08x", seat, RANDOM.nextInt());
  }

  /** Returns the seat of a member, or its name if that has no generation. */
  public static String of(String member) {
    return member.replaceFirst("\\.[0-9a-f]{8}$", "");
  }
}
