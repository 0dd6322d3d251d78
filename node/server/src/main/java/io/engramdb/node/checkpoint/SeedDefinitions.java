package io.engramdb.node.checkpoint;

import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.feature.AuxReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Collects what modules have defined in the files of a seed. Each file of a cluster repeats the
 * definitions, so the first one of a name counts.
 */
@NullMarked
final class SeedDefinitions implements AuxReader.Sink {
  private static final int MAX_WARNINGS = 10_000;
  private static final long MAX_BYTES = 64 << 20;

  private final Set<String> defined = new HashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final List<byte[]> rows = new ArrayList<>();
  private long bytes;

  @Override
  public void define(AuxReader.Definition definition) {
    if (definition.database() != 0) {
      warn(definition.wrongDatabase());
    } else if (bytes > MAX_BYTES) {
      warn("skipped " + definition.description() + ": the definitions exceed 64 MiB");
    } else if (defined.add(definition.description())) {
      for (CatalogRow row : definition.rows()) {
        rows.add(row.encode());
        bytes += rows.getLast().length;
      }
    }
  }

  @Override
  public void warn(String message) {
    if (warnings.size() < MAX_WARNINGS) {
      warnings.add(message);
    }
  }

  long count() {
    return defined.size();
  }

  /** Returns the encoded rows for the catalog. */
  List<byte[]> rows() {
    return rows;
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }
}
