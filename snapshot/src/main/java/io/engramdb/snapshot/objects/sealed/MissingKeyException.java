package io.engramdb.snapshot.objects.sealed;

import java.io.IOException;
import java.util.stream.Collectors;

/** Data is encrypted with a key that the reader lacks. The data is not damaged. */
public final class MissingKeyException extends IOException {
  private static final long serialVersionUID = 1L;

  MissingKeyException(String what, long keyId, KeyRing present) {
    super(
        "%s is encrypted with key %s, but %s".formatted(what, SealKey.name(keyId), lack(present)));
  }

  private static String lack(KeyRing present) {
    return present.first() == null
        ? "no data-key-file is given"
        : "the data-key-file holds only "
            + present.ids().stream().map(SealKey::name).collect(Collectors.joining(", "));
  }
}
