package io.engramdb.snapshot.objects.s3;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreFault;
import io.engramdb.snapshot.objects.StoreWarnings;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Tries what backups need of a bucket, on small objects whose names no listing of a store shows.
 */
@NullMarked
final class BucketProbe {
  /** Neither their order of creation nor its reverse is sorted. */
  private static final List<String> NAMES = List.of("2.tmp", "3.tmp", "1.tmp");

  private static final byte[] CONTENT = "Engram tests this store.\n".getBytes(US_ASCII);

  private BucketProbe() {}

  static void run(S3Objects store) throws IOException {
    String prefix = "probe-" + UUID.randomUUID() + "-";
    List<String> created = new ArrayList<>();
    try {
      for (String name : NAMES) {
        store.putWhole(prefix + name, CONTENT, /* onlyNew= */ false);
        created.add(prefix + name);
      }
      try (InputStream in = store.open(created.getFirst(), 0, CONTENT.length)) {
        require(
            Arrays.equals(CONTENT, in.readAllBytes()), store, "returns other bytes than it got");
      }
      List<String> listed = new ArrayList<>();
      store.scan(
          prefix,
          prefix + NAMES.getLast(),
          /* needsOrder= */ true,
          object -> listed.add(object.name()));
      require(listed.equals(created.subList(0, 2)), store, "does not list new objects at once");
    } finally {
      remove(store, created);
    }
  }

  private static void require(boolean condition, S3Objects store, String fault)
      throws StoreException {
    if (!condition) {
      throw new StoreException(StoreFault.REFUSED, store.description() + " " + fault);
    }
  }

  /** A bucket that forbids deletions still takes backups. */
  private static void remove(S3Objects store, List<String> names) {
    try {
      for (String name : names) {
        store.remove(name);
      }
    } catch (StoreException e) {
      StoreWarnings.warn(e.getMessage() + "; retention needs the permission to delete");
    }
  }
}
