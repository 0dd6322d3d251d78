package io.engramdb.control.snapshot;

import io.engramdb.control.model.Snapshot;
import io.engramdb.snapshot.objects.Content;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreFault;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.StoredObject;
import io.engramdb.snapshot.store.ObjectStores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds copies of the sources that a new cluster cannot read where they are.
 *
 * @param clusterKey the key file of the new cluster, for copies that would otherwise be plain
 */
record Staging(StoreUrl root, @Nullable Path clusterKey) {

  boolean isLocal() {
    return root.scheme().equals(StoreUrl.FILE);
  }

  private boolean isReachable(StoreUrl source) {
    return isLocal() || !source.scheme().equals(StoreUrl.FILE);
  }

  /** A restore reads the newest snapshot of a store, so a daily one needs a store of its own. */
  StoreUrl snapshot(Snapshot snapshot) throws IOException {
    StoreUrl source = StoreUrl.parse(snapshot.store());
    if (!snapshot.automated() && isReachable(source)) {
      return source;
    }
    StoreUrl copy = withKey(source.option(StoreUrl.KEY_FILE));
    SnapshotParts.copy(snapshot, copy);
    return copy;
  }

  /** One restore reads all of its files with the same key, so all are copied or none. */
  List<StoreUrl> files(List<StoreUrl> sources) throws IOException {
    boolean copiesAll = clusterKey != null && !sources.stream().allMatch(this::isReachable);
    StoreUrl folder = withKey(null);
    List<StoreUrl> files = new ArrayList<>();
    for (StoreUrl source : sources) {
      if (isReachable(source) && !copiesAll) {
        files.add(source);
      } else {
        String name = (isReachable(source) ? files.size() + "-" : "") + source.lastName();
        copy(source, folder, name);
        files.add(folder.child(name));
      }
    }
    return files;
  }

  private static void copy(StoreUrl source, StoreUrl folder, String name) throws IOException {
    try (ObjectStore from = ObjectStores.open(source.parent());
        ObjectStore to = ObjectStores.open(folder)) {
      StoredObject object = from.find(source.lastName());
      if (object == null) {
        throw new StoreException(StoreFault.NOT_FOUND, "there is no " + source);
      }
      Content content =
          new Content() {
            @Override
            public long sizeBytes() {
              return object.sizeBytes();
            }

            @Override
            public InputStream open(long fromByte) throws IOException {
              return from.open(object.name(), fromByte, object.sizeBytes() - fromByte);
            }
          };
      to.put(name, content, false);
    }
  }

  private StoreUrl withKey(@Nullable String sourceKey) {
    Map<String, String> options = new HashMap<>(root.options());
    options.compute(
        StoreUrl.KEY_FILE,
        (_, _) -> sourceKey == null && clusterKey != null ? clusterKey.toString() : sourceKey);
    return new StoreUrl(root.scheme(), root.place(), root.prefix(), options);
  }

  void clear() throws IOException {
    SnapshotParts.clear(root);
  }
}
