package io.engramdb.snapshot.store;

import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.S3Library;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.sealed.KeyFile;
import io.engramdb.snapshot.objects.sealed.SealedObjects;
import java.io.IOException;
import java.nio.file.Path;

/** Opens a store of objects by its address. */
public final class ObjectStores {
  private ObjectStores() {}

  /**
   * Opens a store; nobody is asked yet.
   *
   * @throws IOException if the key can't be read, or S3's libraries are missing
   */
  public static ObjectStore open(StoreUrl url) throws IOException {
    String keyFile = url.option(StoreUrl.KEY_FILE);
    KeyFile keys = keyFile == null ? null : new KeyFile(Path.of(keyFile), StoreUrl.KEY_FILE);
    ObjectStore store =
        url.scheme().equals(StoreUrl.S3)
            ? S3Library.open(url)
            : new DirectoryObjects(Path.of(url.place()));
    return keys == null ? store : new SealedObjects(store, keys::refresh, false);
  }
}
