package io.engramdb.node.durability;

import io.engramdb.node.rdb.SeedFilter;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.snapshot.rdb.RdbReader;
import io.engramdb.snapshot.rdb.RdbWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Restricts a {@link ReplicaFeed} to the slots that another shard imports. One thread. */
@NullMarked
public final class SlotFilter {
  /** The AUX field that holds one loaded script, as in RDB files of Redis 6. */
  private static final byte[] SCRIPT = "lua".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] KEEP_ALIVE = "keep-alive".getBytes(StandardCharsets.US_ASCII);

  private final Predicate<byte[]> moves;
  private final Function<byte[][], List<byte[]>> keysOf;

  /**
   * Creates a filter.
   *
   * @param moves whether a key belongs to the imported slots
   * @param keysOf the keys of a command
   */
  public SlotFilter(Predicate<byte[]> moves, Function<byte[][], List<byte[]>> keysOf) {
    this.moves = moves;
    this.keysOf = keysOf;
  }

  /** Effects without keys pass: the importer needs flushes, scripts and slot ownership. */
  boolean accepts(Effect effect) {
    List<byte[]> keys = keysOf.apply(effect.words());
    return keys.isEmpty() || keys.stream().anyMatch(moves);
  }

  /**
   * Copies the moving keys, the function libraries and the loaded scripts of a snapshot.
   *
   * @param keepAliveDue polled between keys; skipping many of them could otherwise outlast the
   *     importer's read timeout
   */
  void copy(RdbReader from, RdbWriter to, BooleanSupplier keepAliveDue) throws IOException {
    SeedFilter filter = new SeedFilter(List.of(to), 1, 0);
    filter.route(key -> moves.test(key.name()) ? 0 : -1);
    filter.onAux(
        (name, value) -> {
          byte[] script = SnapshotHead.scriptOf(name, value);
          if (script != null) {
            to.aux(SCRIPT, script);
          }
        });
    filter.listen(
        _ -> {
          if (keepAliveDue.getAsBoolean()) {
            to.aux(KEEP_ALIVE, new byte[0]);
            to.flush();
          }
        });
    from.read(filter);
  }
}
