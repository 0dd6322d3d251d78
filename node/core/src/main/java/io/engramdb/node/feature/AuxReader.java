package io.engramdb.node.feature;

import io.engramdb.node.engine.CatalogRow;
import io.engramdb.snapshot.rdb.ModuleItems;
import java.io.IOException;
import java.util.List;

/**
 * Converts what a Redis module stores in an RDB file outside of keys. Whatever it cannot convert is
 * a warning, so that the keys still load.
 */
@FunctionalInterface
public interface AuxReader {

  /**
   * Something that the module has defined, in the two forms in which it can be imported.
   *
   * @param description names it in messages, such as "the index books"
   * @param database where the source has it. Only database 0 of the target takes definitions
   * @param rows for the catalog of a new cluster
   * @param commands for a running server, on which it may exist already
   */
  record Definition(
      String description, long database, List<CatalogRow> rows, List<byte[][]> commands) {

    /** The warning for a definition that would be outside database 0. */
    public String wrongDatabase() {
      return "skipped " + description + ": it is in database " + database + ", not 0";
    }
  }

  /** Receives the results. */
  interface Sink {
    void define(Definition definition) throws IOException;

    void warn(String message);
  }

  /** Reads one record. It need not read all items. */
  void read(int encodingVersion, ModuleItems items, Sink sink) throws IOException;
}
