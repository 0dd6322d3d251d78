package io.engramdb.snapshot.store;

import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** The folders that a cluster's shards have in its store. */
@NullMarked
public final class ShardFolders {
  /** In the order of names what comes right behind a slash. */
  private static final char BEHIND_SLASH = '/' + 1;

  private ShardFolders() {}

  /** Lists their names, with one request each. */
  public static NavigableSet<String> names(StoreUrl url) throws IOException {
    String prefix = SnapshotStore.SHARDS;
    TreeSet<String> folders = new TreeSet<>();
    try (ObjectStore store = ObjectStores.open(url)) {

      String[] after = {""};
      boolean[] more = {true};
      while (more[0]) {
        more[0] = false;
        store.each(
            prefix,
            after[0],
            object -> {
              int slash = object.name().indexOf('/');
              if (slash > 0
                  && object.name().substring(0, slash).matches(prefix + "[1-9][0-9]{0,5}")) {
                folders.add(object.name().substring(0, slash));
              }
              after[0] =
                  slash < 0 ? object.name() : object.name().substring(0, slash) + BEHIND_SLASH;
              more[0] = true;
              return false;
            });
      }
    }
    return folders;
  }
}
