package io.engramdb.node.shard;

import io.engramdb.node.shard.EffectScanner.Item;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives the effects of DATA records that are read from the log, for whoever is no shard. A split
 * run is given with its last part; one that was cut short is not given at all. One thread.
 */
public final class EffectReader {

  /** One effect: a command, its database, and the provenance that the log states for it. */
  public record Effect(int database, byte[][] words, Provenance provenance) {
    /** An effect without a label. */
    public Effect(int database, byte[][] words) {
      this(database, words, Provenance.CLIENT);
    }
  }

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
    EffectScanner scanner = new EffectScanner(body, from);
    for (Item item = scanner.next(); item != Item.END; item = scanner.next()) {
      if (item == Item.COMMAND) {
        byte[][] words = new byte[scanner.args().count()][];
        Arrays.setAll(words, scanner.args()::copy);
        runs.add(List.of(new Effect(scanner.database(), words)));
        continue;
      }
      List<List<Effect>> covered = runs.subList(runs.size() - scanner.span(), runs.size());
      if (item == Item.LABEL) {
        Provenance provenance = scanner.provenance();
        covered.replaceAll(single -> List.of(labeled(single.getFirst(), provenance)));
      } else {
        List<Effect> run = covered.stream().flatMap(List::stream).toList();
        covered.clear();
        runs.add(run);
      }
    }
    return runs;
  }

  private static Effect labeled(Effect effect, Provenance provenance) {
    return new Effect(effect.database(), effect.words(), provenance);
  }
}
