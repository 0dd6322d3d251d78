package io.engramdb.node.resharding;

import static io.engramdb.node.replication.SourceLink.ascii;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.LibraryHead;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.Provenance;
import io.engramdb.node.shard.Shard;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the source's function libraries during an import and installs them near its end.
 * Installing them as they arrive would fail a client's FUNCTION LOAD to all primaries with "already
 * exists".
 *
 * <p>The source's limit on script texts bounds the memory. The import thread owns this object, and
 * waits while the shard thread runs {@link #install}.
 */
@NullMarked
final class LibraryCopy {
  private static final Logger LOG = LoggerFactory.getLogger(LibraryCopy.class);
  private static final byte[] FUNCTION = ascii("FUNCTION");

  private final Map<Bytes, Bytes> source = new LinkedHashMap<>();
  private final Map<Bytes, Bytes> installed = new HashMap<>();

  /** Applies a FUNCTION effect of the source. */
  void apply(byte[][] effect) throws ImportException {
    byte[] last = effect[effect.length - 1];
    String subcommand = new String(effect[1], StandardCharsets.US_ASCII).toUpperCase(Locale.ROOT);
    switch (subcommand) {
      case "LOAD" -> source.put(LibraryHead.of(last).name(), Bytes.wrap(last));
      case "DELETE" -> source.remove(Bytes.wrap(last));
      case "FLUSH" -> source.clear();
      default -> throw new ImportException("the source sent an unknown FUNCTION " + subcommand);
    }
  }

  /**
   * Loads the missing libraries. In a conflict, a shard that serves slots keeps its own code, which
   * its clients use. A shard without slots takes the source's version of a library.
   *
   * @throws ImportException if a shard without slots cannot load a library
   */
  void install(Shard shard, String sourceShard) throws ImportException {
    Provenance provenance = Provenance.slotMove(sourceShard);
    boolean empty = SlotSet.NONE.equals(shard.keyspaces().slots().owned());
    Map<Bytes, Bytes> present = shard.keyspaces().scripts().libraries();
    // Outdated versions go first, because a function may have moved between two libraries.
    for (Map.Entry<Bytes, Bytes> library : Map.copyOf(present).entrySet()) {
      Bytes name = library.getKey();
      boolean followsSource =
          library.getValue().equals(installed.get(name)) || (empty && source.containsKey(name));
      if (followsSource && !library.getValue().equals(source.get(name))) {
        run(shard, provenance, "DELETE", name);
      }
    }
    for (Map.Entry<Bytes, Bytes> library : source.entrySet()) {
      Bytes name = library.getKey();
      if (present.containsKey(name)) {
        continue;
      }
      CommandError error = run(shard, provenance, "LOAD", library.getValue());
      if (error == null) {
        installed.put(name, library.getValue());
      } else if (empty) {
        throw new ImportException(
            "cannot copy function library " + name + ": " + error.getMessage());
      } else {
        LOG.warn("cannot copy function library {}: {}", name, error.getMessage());
      }
    }
  }

  private static @Nullable CommandError run(
      Shard shard, Provenance provenance, String subcommand, Bytes argument) {
    Effect command = new Effect(0, new byte[][] {FUNCTION, ascii(subcommand), argument.array()});
    return shard.callInTurn(
        () -> shard.replicated().runFor(provenance, List.of(command), shard.nowMs()));
  }
}
