package io.engramdb.node.replication;

import io.engramdb.node.base.FieldDigest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An XADD or XTRIM as a source replicates it, in words that a client may use as well. Servers
 * accept from each other what they refuse clients: the limit of a trim that has been decided, and
 * the id of an idempotent producer's entry. One thread, for one command.
 */
public final class SourceEntry {

  private final byte[][] words;
  private final List<byte[]> said = new ArrayList<>();
  private byte @Nullable [] producer;
  private byte @Nullable [] message;
  private boolean staysInStream = true;
  private byte[] minId = {'0'};

  private SourceEntry(byte[][] words) {
    this.words = words;
  }

  /** The commands that a client would use; the same one if it is about something else. */
  public static List<byte[][]> asClient(byte[][] words) {
    String name = SourceLink.name(words);
    boolean adds = name.equals("XADD");
    return adds || name.equals("XTRIM") ? new SourceEntry(words).translated(adds) : only(words);
  }

  private static List<byte[][]> only(byte[][] command) {
    return Collections.singletonList(command);
  }

  private static String text(byte[] word) {
    return new String(word, StandardCharsets.ISO_8859_1);
  }

  private List<byte[][]> translated(boolean adds) {
    said.add(words[0]);
    said.add(words[1]);
    int at = 2;
    boolean isOption = true;
    while (isOption && at < words.length) {
      int next = option(at);
      isOption = next > at;
      at = next;
    }
    byte[] id = at < words.length ? words[at] : new byte[0];
    said.addAll(Arrays.asList(words).subList(at, words.length));
    byte[] sender = producer;
    if (!adds || sender == null) {
      return only(said.toArray(byte[][]::new));
    }
    if (text(id).equals("*")) {
      // It had come before.
      return List.of();
    }
    List<byte[][]> commands = new ArrayList<>(only(said.toArray(byte[][]::new)));
    if (staysInStream && milliseconds(minId) < milliseconds(id)) {
      byte[] sent = message == null ? digest(at + 1) : message;
      commands.add(new byte[][] {SourceLink.ascii("XIDMPRECORD"), words[1], sender, sent, id});
    }
    return commands;
  }

  private static long milliseconds(byte[] id) {
    String digits = text(id).split("-", 2)[0];
    return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : Long.MAX_VALUE;
  }

  /** Takes an option over, or not; returns the word behind it, or the same one if it is none. */
  private int option(int at) {
    int left = words.length - at;
    switch (text(words[at]).toUpperCase(Locale.ROOT)) {
      case "LIMIT" -> {
        return Math.min(words.length, at + 2);
      }
      case "IDMP" -> {
        producer = left > 2 ? words[at + 1] : null;
        message = left > 2 ? words[at + 2] : null;
        return Math.min(words.length, at + 3);
      }
      case "IDMPAUTO" -> {
        producer = left > 1 ? words[at + 1] : null;
        return Math.min(words.length, at + 2);
      }
      case "MAXLEN", "MINID" -> {
        int threshold = at + 1;
        if (threshold < words.length && text(words[threshold]).matches("[=~]")) {
          threshold++;
        }
        int end = Math.min(words.length, threshold + 1);
        said.addAll(Arrays.asList(words).subList(at, end));
        boolean byLength = text(words[at]).equalsIgnoreCase("MAXLEN");
        staysInStream = !(byLength && text(words[end - 1]).equals("0"));
        minId = byLength ? minId : words[end - 1];
        return end;
      }
      case "NOMKSTREAM", "KEEPREF", "DELREF", "ACKED" -> {
        said.add(words[at]);
        return at + 1;
      }
      default -> {
        return at;
      }
    }
  }

  private byte[] digest(int firstField) {
    FieldDigest digest = new FieldDigest();
    for (int i = firstField; i + 1 < words.length; i += 2) {
      digest.add(words[i], 0, words[i].length, words[i + 1], 0, words[i + 1].length);
    }
    return digest.bytes();
  }
}
