package io.engramdb.node.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.replication.SourceLink;
import java.time.InstantSource;
import java.util.Locale;

/**
 * The earliest expiry time that an import has sent for a key or hash field. Until that time, the
 * target cannot have expired anything of the source. In doubt, it is too early. One thread.
 */
final class EarliestExpiry {
  private static final int MS_PER_SECOND = 1000;
  private static final int TIME_PLACE = 2;

  private final InstantSource clock;
  private long earliestMs = Long.MAX_VALUE;

  EarliestExpiry(InstantSource clock) {
    this.clock = clock;
  }

  /** Whether the time has come on a clock that may be slightly ahead of this one. */
  boolean hasPassed() {
    return earliestMs <= clock.millis() + KeyComparer.TOLERANCE_MS;
  }

  void add(long expireAtMs) {
    earliestMs = Math.min(earliestMs, expireAtMs);
  }

  /** Adds the time that a replicated command sets, if any. */
  void add(byte[][] words) {
    if (words.length <= TIME_PLACE) {
      return;
    }
    switch (SourceLink.name(words)) {
      case "EXPIRE", "HEXPIRE", "SETEX" -> add("EX", words[TIME_PLACE]);
      case "PEXPIRE", "HPEXPIRE", "PSETEX" -> add("PX", words[TIME_PLACE]);
      case "EXPIREAT", "HEXPIREAT" -> add("EXAT", words[TIME_PLACE]);
      case "PEXPIREAT", "HPEXPIREAT" -> add("PXAT", words[TIME_PLACE]);
      case "SET" -> addOptions(words, TIME_PLACE + 1);
      case "GETEX", "HGETEX", "HSETEX", "MSETEX", "INCREX" -> addOptions(words, TIME_PLACE);
      // The payload may have times of hash fields.
      case "RESTORE", "RESTORE-ASKING" -> add(0);
      default -> {}
    }
  }

  private void addOptions(byte[][] words, int first) {
    for (int i = first; i + 1 < words.length; i++) {
      if (words[i].length <= "PXAT".length()) {
        add(new String(words[i], ISO_8859_1).toUpperCase(Locale.ROOT), words[i + 1]);
      }
    }
  }

  private void add(String option, byte[] time) {
    switch (option) {
      case "EX" -> add(clock.millis() + number(time) * MS_PER_SECOND);
      case "PX" -> add(clock.millis() + number(time));
      case "EXAT" -> add(number(time) * MS_PER_SECOND);
      case "PXAT" -> add(number(time));
      default -> {}
    }
  }

  /** Limits the number so that no sum overflows. Returns 0 for a word that is no number. */
  private static long number(byte[] word) {
    try {
      return Math.clamp(
          Long.parseLong(new String(word, ISO_8859_1)), 0, Long.MAX_VALUE / MS_PER_SECOND / 2);
    } catch (NumberFormatException e) {
      return 0;
    }
  }
}
