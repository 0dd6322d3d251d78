package io.engramdb.node.engine;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * A feature's kind of catalog entries: named texts that every shard holds. An empty text means that
 * there is no such entry.
 *
 * @param name stored with each entry: lower-case letters, digits and hyphens
 * @param survivesRestore whether a restored cluster starts with the entries
 * @param survivesFlush whether the entries stay when database 0 of the only shard is flushed. With
 *     several shards they always do
 * @param restoreCheck sees each entry of a backup, and may refuse its restore
 */
@NullMarked
public record CatalogKind(
    String name, boolean survivesRestore, boolean survivesFlush, RestoreCheck restoreCheck) {

  /** Throws if an entry with this value shows that the keys beside it must not be restored. */
  public interface RestoreCheck {
    void check(String value) throws IOException;
  }

  private static final RestoreCheck NO_CHECK = _ -> {};

  public CatalogKind(String name, boolean survivesRestore) {
    this(name, survivesRestore, true);
  }

  public CatalogKind(String name, boolean survivesRestore, boolean survivesFlush) {
    this(name, survivesRestore, survivesFlush, NO_CHECK);
  }

  public CatalogKind {
    if (!ReplicatedStates.NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("the catalog kind '" + name + "' has an invalid name");
    }
  }

  /** Whether a stored kind is a feature's. The catalog's own kinds are in upper case. */
  public static boolean isOfFeature(String name) {
    return !name.isEmpty() && Character.isLowerCase(name.charAt(0));
  }
}
