package io.engramdb.node.timeseries;

import io.engramdb.node.command.CommandError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** One shard's part of a label query: its series, with their labels and rows as far as needed. */
public final class Matches {
  /** The objects of one series, without their arrays' content. */
  static final int BYTES_PER_SERIES = 192;

  @SuppressWarnings("ArrayRecordComponent") // Matches are never compared.
  record Match(byte[] key, Labels labels, Rows rows) {}

  final List<Match> all = new ArrayList<>();

  Matches() {}

  /** The form that travels to another node. */
  public byte[] encode(Effort effort) {
    long size = 0;
    for (Match match : all) {
      size += 4L * Integer.BYTES + match.key.length + match.labels.packed.length;
      size += match.rows.bytesOf(match.rows.size);
    }
    if (size > Integer.MAX_VALUE / 2) {
      throw CommandError.DOES_NOT_FIT;
    }
    effort.reserve(size);
    ByteBuffer out = ByteBuffer.allocate((int) size);
    for (Match match : all) {
      Rows rows = match.rows;
      out.putInt(match.key.length).put(match.key);
      out.putInt(match.labels.packed.length).put(match.labels.packed);
      out.putInt(rows.width).putInt(rows.size);
      for (int row = 0; row < rows.size; row++) {
        out.putLong(rows.times[row]);
      }
      for (int at = 0; at < rows.size * rows.width; at++) {
        out.putDouble(rows.values[at]);
      }
    }
    return out.array();
  }

  public static Matches decode(byte[] encoded, Effort effort) {
    Matches matches = new Matches();
    ByteBuffer in = ByteBuffer.wrap(encoded);
    while (in.hasRemaining()) {
      byte[] key = readString(in, effort);
      Labels labels = new Labels(readString(in, effort));
      Rows rows = new Rows(in.getInt(), effort);
      int size = in.getInt();
      effort.reserve(BYTES_PER_SERIES);
      effort.spend(size);
      rows.expect(size);
      for (int row = 0; row < size; row++) {
        rows.add(in.getLong());
      }
      for (int at = 0; at < size * rows.width; at++) {
        rows.values[at] = in.getDouble();
      }
      matches.all.add(new Match(key, labels, rows));
    }
    return matches;
  }

  private static byte[] readString(ByteBuffer in, Effort effort) {
    int length = in.getInt();
    effort.reserve(length);
    byte[] string = new byte[length];
    in.get(string);
    return string;
  }
}
