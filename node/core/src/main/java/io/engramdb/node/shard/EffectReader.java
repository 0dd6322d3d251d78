package io.engramdb.node.shard;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives the effects of DATA records that are read from the log, for whoever is no shard. A split
 * run is given with its last part; one that was cut short is not given at all. One thread.
 */
public final class EffectReader {

  /** One effect: a command and its database. */
  public record Effect(int database, byte[][] words) {}

  private @Nullable OpenRun openRun;
  private long openRunEpoch;

  /**
   * The effects that end in a record, in their order; those of one transaction, script or command
   * together.
   *
   * @param epoch the record's epoch
   * @param record belongs to this reader from here on
   */
  public List<List<Effect>> read(long epoch, byte[] record) {
    if (!EffectCodec.isReadable(record)) {
      throw new IllegalStateException("a record of unknown format");
    }
    if (openRun != null && openRunEpoch != epoch) {
      openRun = null;
    }
    int parts = EffectCodec.parts(record);
    if (parts == EffectCodec.WHOLE) {
      return effects(record, EffectCodec.HEADER_BYTES);
    }
    if ((parts & EffectCodec.FIRST_PART) != 0) {
      openRun = new OpenRun();
      openRunEpoch = epoch;
    }
    OpenRun run = openRun;
    if (run == null) {
      throw new IllegalStateException("a part of a run whose beginning is missing");
    }
    run.add(record);
    if ((parts & EffectCodec.LAST_PART) == 0) {
      return List.of();
    }
    openRun = null;
    return effects(run.join(), 0);
  }

  /** Bytes of the run that has begun and not ended. */
  public int openRunBytes() {
    return openRun == null ? 0 : openRun.bodyBytes();
  }

  /** Whether the record that was read last belongs to a run that goes on. */
  public boolean isWithinRun() {
    return openRun != null;
  }

  private static List<List<Effect>> effects(byte[] body, int from) {
    List<List<Effect>> runs = new ArrayList<>();
    int at = from;
    while (at < body.length) {
      int database = EffectCodec.readVarint(body, at);
      at += EffectCodec.varintLength(database);
      byte[][] words = new byte[EffectCodec.readVarint(body, at)][];
      at += EffectCodec.varintLength(words.length);
      if (words.length == 0) {
        // A bracket, and what looks like a database is how many it holds.
        List<List<Effect>> last = runs.subList(runs.size() - database, runs.size());
        List<Effect> run = last.stream().flatMap(List::stream).toList();
        last.clear();
        runs.add(run);
        continue;
      }
      for (int i = 0; i < words.length; i++) {
        int length = EffectCodec.readVarint(body, at);
        at += EffectCodec.varintLength(length);
        words[i] = Arrays.copyOfRange(body, at, at + length);
        at += length;
      }
      runs.add(List.of(new Effect(database, words)));
    }
    return runs;
  }
}
