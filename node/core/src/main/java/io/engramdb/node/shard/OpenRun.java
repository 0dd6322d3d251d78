package io.engramdb.node.shard;

import java.util.ArrayList;
import java.util.List;

/**
 * Parts of a split run until the last one is there. They are kept as they come and joined once:
 * growing an array step by step would copy a huge run several times, and nothing else of the
 * process runs while the JVM makes an array of hundreds of megabytes. Shard thread only.
 */
final class OpenRun {

  private static final byte[] NONE = new byte[0];

  private final List<byte[]> records = new ArrayList<>();
  private int bodyBytes;

  /** Receives the parts at once if the run's size is known. */
  private byte[] known = NONE;

  /** Adds a part with its header; the caller gives it away. */
  void add(byte[] record) {
    if (known.length > 0) {
      int length = record.length - EffectCodec.HEADER_BYTES;
      System.arraycopy(record, EffectCodec.HEADER_BYTES, known, bodyBytes, length);
    } else {
      records.add(record);
    }
    bodyBytes = Math.addExact(bodyBytes, record.length - EffectCodec.HEADER_BYTES);
  }

  int bodyBytes() {
    return bodyBytes;
  }

  /** Announces the size of the whole run, so that further parts need not be kept. */
  void expect(int totalBytes) {
    known = joinInto(new byte[totalBytes]);
  }

  /** The effects of the whole run; the parts are given up one by one. */
  byte[] join() {
    return known.length > 0 ? known : joinInto(new byte[bodyBytes]);
  }

  private byte[] joinInto(byte[] body) {
    int end = 0;
    for (int i = 0; i < records.size(); i++) {
      byte[] record = records.set(i, NONE);
      int length = record.length - EffectCodec.HEADER_BYTES;
      System.arraycopy(record, EffectCodec.HEADER_BYTES, body, end, length);
      end += length;
    }
    return body;
  }
}
