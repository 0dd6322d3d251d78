package io.engramdb.snapshot.objects;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/** The first bytes of an encrypted object, by which readers tell a missing key from damage. */
@NullMarked
public final class EncryptionMarker {
  public static final String MAGIC = "ENGSEAL";

  private EncryptionMarker() {}

  /** Fails, naming the missing option, if these first bytes of an object are still encrypted. */
  public static void requireDecrypted(byte[] start, ObjectStore store, String name)
      throws StoreException {
    int length = Math.min(start.length, MAGIC.length());
    if (new String(start, 0, length, StandardCharsets.US_ASCII).equals(MAGIC)) {
      throw new StoreException(
          StoreFault.DENIED,
          "%s in %s is encrypted: add the option key-file=FILE to the address"
              .formatted(name, store.description()));
    }
  }
}
