package io.engramdb.node.importer;

import static io.engramdb.node.replication.SourceLink.ascii;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.replication.CommandTarget;
import io.engramdb.node.replication.SourceLink;
import io.engramdb.node.replication.StreamPlayer.Command;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a snapshot's short-lived keys alive in the target, because a later command of the source
 * may extend their lives, and restores their expiry times at the end of the import. That matters if
 * the target grants no hold on expiry, or the hold fails.
 *
 * <p>A temporary time does not identify a key: many keys get the same one, and the source may set
 * it too. This class therefore follows each key through the source's commands. One thread.
 */
final class PostponedExpiries {
  static final long GRACE_MS = 600_000;
  static final int MAX_KEYS = 1 << 16;
  private static final long MAX_NAME_BYTES = 8 << 20;

  /** The comparison skips a key that a command has deleted, persisted or overwritten. */
  private static final byte[] RESTORE_TIME =
      ascii(
          "if redis.call('PEXPIRETIME', KEYS[1]) == tonumber(ARGV[1]) then"
              + " redis.call('PEXPIREAT', KEYS[1], ARGV[2]) end return 1");

  private record Times(long temporaryMs, long originalMs) {}

  private final InstantSource clock;
  private final Map<Integer, Map<Bytes, Times>> databases = new HashMap<>();
  private int keyCount;
  private long nameBytes;

  PostponedExpiries(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns the expiry time that a key of the snapshot gets in the target. */
  long postpone(int database, byte[] name, long expireAtMs) {
    long temporaryMs = clock.millis() + GRACE_MS;
    boolean postponed =
        expireAtMs < temporaryMs && add(database, name, new Times(temporaryMs, expireAtMs));
    return postponed ? temporaryMs : expireAtMs;
  }

  /**
   * Accounts for a command, and returns what the target must run for it. A source replicates only
   * the commands that have succeeded.
   */
  List<Command> follow(Command command) {
    int database = command.database();
    byte[][] words = command.words();
    if (keyCount == 0 || words.length < 3) {
      return List.of(command);
    }
    switch (SourceLink.name(words)) {
      case "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT" -> {
        if (remove(database, words[1]) != null) {
          // GT would compare the new time with the temporary one.
          return List.of(new Command(database, Arrays.copyOf(words, 3)));
        }
      }
      case "SETEX", "PSETEX", "RESTORE", "RESTORE-ASKING" -> remove(database, words[1]);
      case "SET" -> overwrite(command, 1, 1);
      case "MSETEX" -> overwrite(command, 2, number(words[1]));
      case "RENAME", "RENAMENX" -> {
        return transfer(command, remove(database, words[1]), database, words[2]);
      }
      case "MOVE" -> {
        return transfer(command, remove(database, words[1]), number(words[2]), words[1]);
      }
      case "COPY" -> {
        Times times = keysOf(database).get(Bytes.wrap(words[1]));
        return transfer(command, times, ModuleFilter.destinationDatabase(command), words[2]);
      }
      case "SWAPDB" -> swap(number(words[1]), number(words[2]));
      default -> {}
    }
    return List.of(command);
  }

  /** Restores the expiry times that the source has not changed. */
  void restore(CommandTarget target) throws IOException {
    for (Map.Entry<Integer, Map<Bytes, Times>> database : databases.entrySet()) {
      for (Map.Entry<Bytes, Times> key : database.getValue().entrySet()) {
        byte[] name = key.getKey().array();
        target.sendOfKey(
            name, false, database.getKey(), target.sentOffset(), restoration(name, key.getValue()));
      }
    }
  }

  private static byte[][] restoration(byte[] name, Times times) {
    return new byte[][] {
      ascii("EVAL"),
      RESTORE_TIME,
      ascii("1"),
      name,
      ascii(Long.toString(times.temporaryMs)),
      ascii(Long.toString(times.originalMs))
    };
  }

  /** The command has {@code count} pairs of key and value from {@code first} on, then options. */
  private void overwrite(Command command, int first, int count) {
    byte[][] words = command.words();
    int options = (int) Math.min(words.length, first + 2L * count);
    for (int i = options; i < words.length; i++) {
      if (new String(words[i], ISO_8859_1).equalsIgnoreCase("KEEPTTL")) {
        return;
      }
    }
    for (int i = first; i < options; i += 2) {
      remove(command.database(), words[i]);
    }
  }

  /** A destination for which there is no room gets its original time at once. */
  private List<Command> transfer(Command command, @Nullable Times times, int database, byte[] to) {
    remove(database, to);
    return times == null || add(database, to, times)
        ? List.of(command)
        : List.of(command, new Command(database, restoration(to, times)));
  }

  private void swap(int one, int other) {
    Map<Bytes, Times> first = keysOf(one);
    databases.put(one, keysOf(other));
    databases.put(other, first);
  }

  private boolean add(int database, byte[] name, Times times) {
    if (keyCount >= MAX_KEYS || nameBytes >= MAX_NAME_BYTES) {
      return false;
    }
    if (keysOf(database).put(Bytes.wrap(name), times) == null) {
      keyCount++;
      nameBytes += name.length;
    }
    return true;
  }

  private @Nullable Times remove(int database, byte[] name) {
    Times times = keysOf(database).remove(Bytes.wrap(name));
    if (times != null) {
      keyCount--;
      nameBytes -= name.length;
    }
    return times;
  }

  private Map<Bytes, Times> keysOf(int database) {
    return databases.computeIfAbsent(database, _ -> new HashMap<>());
  }

  /** Returns 0 for a word that is no number. The target then refuses the command. */
  private static int number(byte[] word) {
    String digits = new String(word, ISO_8859_1);
    return digits.matches("\\d{1,9}") ? Integer.parseInt(digits) : 0;
  }
}
