package io.engramdb.node.catalog;

import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.shard.Shard;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** One node's {@link CatalogStore} without the protocol, so that a test decides when it writes. */
@NullMarked
public final class StoredCatalog {
  private final Configuration configuration = new Configuration(ConfigTable.standard());
  private final CatalogStore store;

  public StoredCatalog(Shard shard) {
    store = new CatalogStore(shard, UserRegistry.open(), configuration, null);
    store.follow(() -> {});
  }

  public Configuration configuration() {
    return configuration;
  }

  /** Logs the next version. */
  public void setParameter(String name, String value) {
    CatalogHead head =
        store.isActive() ? store.head().next(0, 0) : new CatalogHead(7, "home", 1, 1, 0, List.of());
    CatalogWrite write = CatalogWrite.of(CatalogKey.parameter(name), value);
    CatalogEntry entry = write.toEntry(store.find(write.key()), store.version(), head.version());
    store.write(head, List.of(entry), false);
  }

  public void migrate() {
    store.migrate();
  }

  public boolean canWrite() {
    return store.canWrite();
  }

  public boolean acceptsFeatureEntries() {
    return store.canStore(new CatalogKey("index", "any"));
  }

  /** Returns the version and the entries. */
  public String describe() {
    return store.entriesAfter(0).stream()
        .map(entry -> entry.key().name() + "=" + entry.value())
        .sorted()
        .collect(Collectors.joining(" ", store.version() + ": ", ""));
  }
}
