package io.engramdb.node.search.results;

import io.engramdb.node.command.ReplyWriter;
import java.nio.charset.StandardCharsets;

/** The parts that FT.SEARCH and FT.AGGREGATE share in the shape {@link ReplyShape#MAPS}. */
public final class ResultMap {
  private static final byte[] ATTRIBUTES = ascii("attributes");
  private static final byte[] FORMAT = ascii("format");
  private static final byte[] STRING = ascii("STRING");
  private static final byte[] RESULTS = ascii("results");
  private static final byte[] TOTAL_RESULTS = ascii("total_results");
  private static final byte[] WARNING = ascii("warning");
  private static final byte[] EXTRA_ATTRIBUTES = ascii("extra_attributes");
  private static final byte[] VALUES = ascii("values");

  private ResultMap() {}

  /** The rows follow, each a map, and then {@link #end}. */
  public static void begin(ReplyWriter reply, int rows) {
    reply.map(5);
    reply.simple(ATTRIBUTES);
    reply.array(0);
    reply.simple(FORMAT);
    reply.simple(STRING);
    reply.simple(RESULTS);
    reply.array(rows);
  }

  /** Writes the entry of a row's map that holds its names and values, which follow. */
  public static void beginFields(ReplyWriter reply, int pairs) {
    reply.simple(EXTRA_ATTRIBUTES);
    reply.map(pairs);
  }

  /** Writes the last entry of a row's map. */
  public static void endRow(ReplyWriter reply) {
    reply.simple(VALUES);
    reply.array(0);
  }

  public static void end(ReplyWriter reply, long total) {
    reply.simple(TOTAL_RESULTS);
    reply.integer(total);
    reply.simple(WARNING);
    reply.array(0);
  }

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
