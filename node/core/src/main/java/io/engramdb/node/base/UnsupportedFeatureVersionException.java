package io.engramdb.node.base;

import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Data was written under a newer feature version than this build supports. It is not damaged. */
@NullMarked
public final class UnsupportedFeatureVersionException extends IOException {
  private static final long serialVersionUID = 1L;

  UnsupportedFeatureVersionException(int number) {
    super(
        String.format(
            Locale.ROOT,
            "the data has feature version %d, but this build supports only %d; use a newer build",
            number,
            FeatureVersion.LATEST.number()));
  }
}
