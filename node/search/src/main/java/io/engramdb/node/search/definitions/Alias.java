package io.engramdb.node.search.definitions;

import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.schema.StoredDefinition;

/**
 * The value of an alias's catalog entry: the id of its index, a space, and the index's name. The id
 * keeps an alias that raced with a drop from applying to a later index of the same name.
 */
final class Alias {
  private Alias() {}

  static String to(IndexDefinition index) {
    return index.id() + " " + index.name();
  }

  static String indexName(String alias) {
    return alias.substring(alias.indexOf(' ') + 1);
  }

  /** Whether the alias belongs to the stored definition of its {@link #indexName}. */
  static boolean belongsTo(String alias, String stored) {
    return !stored.isEmpty() && alias.startsWith(StoredDefinition.idOf(stored) + " ");
  }
}
