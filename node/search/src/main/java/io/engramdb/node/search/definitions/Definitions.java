package io.engramdb.node.search.definitions;

import io.engramdb.node.base.LogText;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.CatalogTable;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.schema.StoredDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One shard's index definitions and aliases, including those that a primary has logged itself and
 * has yet to commit. Shard thread only.
 */
public final class Definitions {
  private static final Logger LOG = LoggerFactory.getLogger(Definitions.class);

  static final CatalogKind INDEXES = new CatalogKind("search-index", true, false);
  static final CatalogKind ALIASES = new CatalogKind("search-alias", true, false);

  /** The kinds that the feature must register. */
  public static final List<CatalogKind> KINDS = List.of(INDEXES, ALIASES);

  private final CatalogTable table;
  private final Consumer<IndexDefinition> defined;
  private final Consumer<String> dropped;
  private final Map<String, IndexDefinition> byName = new HashMap<>();

  private Definitions(
      CatalogTable table, Consumer<IndexDefinition> defined, Consumer<String> dropped) {
    this.table = table;
    this.defined = defined;
    this.dropped = dropped;
  }

  /**
   * Starts to follow a shard's catalog. Both listeners run inside a command, commit or load.
   *
   * @param defined receives each new or altered definition
   * @param dropped receives the name of an index that is gone, also before another one replaces it
   */
  public static Definitions follow(
      CatalogTable table, Consumer<IndexDefinition> defined, Consumer<String> dropped) {
    Definitions definitions = new Definitions(table, defined, dropped);
    table.listenToNewest(INDEXES, definitions::changed);
    return definitions;
  }

  private void changed(String name, String stored) {
    IndexDefinition after = stored.isEmpty() ? null : StoredDefinition.decode(name, stored);
    if (after == null && !stored.isEmpty()) {
      LOG.error(
          "Not building the index {}: this release cannot read its definition", LogText.of(name));
    }
    IndexDefinition before = after == null ? byName.remove(name) : byName.put(name, after);
    if (before != null && (after == null || after.id() != before.id())) {
      dropped.accept(name);
    }
    if (after != null) {
      defined.accept(after);
    }
  }

  /**
   * Finds an index by its name or else by an alias, as a read of the running command.
   *
   * @throws CommandError if this release cannot read its definition
   */
  public @Nullable IndexDefinition find(String nameOrAlias) {
    String name = resolve(table::newest, nameOrAlias);
    if (name == null) {
      return null;
    }
    IndexDefinition index = byName.get(name);
    if (index == null) {
      throw unreadable(name);
    }
    return index;
  }

  /** Whether {@link #find} gives an answer that may yet be lost. */
  public boolean isUncommitted(String nameOrAlias) {
    return table.hasProposals()
        && !stored(table::get, nameOrAlias).equals(stored(table::newest, nameOrAlias));
  }

  private static String stored(Entries entries, String nameOrAlias) {
    String name = resolve(entries, nameOrAlias);
    return name == null ? "" : entries.get(INDEXES, name);
  }

  /** Returns a hash that is the same on all nodes, and changes with FT.ALTER. */
  public static long fingerprint(IndexDefinition index) {
    // ALTER only appends fields. Synonyms do not count: each shard expands its own, so searches
    // need not wait until all shards have an update.
    return index.id() * 31 + index.fields().size();
  }

  /** Reads catalog entries; an absent one is empty. */
  @FunctionalInterface
  interface Entries {
    String get(CatalogKind kind, String name);
  }

  /** Returns the name of the existing index that a name or alias stands for. */
  static @Nullable String resolve(Entries entries, String nameOrAlias) {
    return entries.get(INDEXES, nameOrAlias).isEmpty()
        ? aliasTarget(entries, nameOrAlias)
        : nameOrAlias;
  }

  static @Nullable String aliasTarget(Entries entries, String aliasName) {
    String alias = entries.get(ALIASES, aliasName);
    String name = Alias.indexName(alias);
    return Alias.belongsTo(alias, entries.get(INDEXES, name)) ? name : null;
  }

  static CommandError unreadable(String name) {
    return SearchErrors.of("ERR This release cannot read the definition of the index " + name);
  }
}
