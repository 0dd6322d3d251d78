package io.engramdb.node.config;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Collects the errors of a configuration, so that one start reports all of them. */
@NullMarked
public final class ConfigErrors {
  private static final int MAX_SHOWN = 100;
  private static final int MAX_LINE_CHARS = 1000;

  private final List<String> shown = new ArrayList<>();
  private long omitted;

  /** Records an error as one printable line. */
  public void add(ConfigException error) {
    if (shown.size() == MAX_SHOWN) {
      omitted++;
      return;
    }
    String line = String.valueOf(error.getMessage());
    shown.add(
        line.substring(0, Math.min(line.length(), MAX_LINE_CHARS)).replaceAll("\\p{Cntrl}", "?"));
  }

  boolean isEmpty() {
    return shown.isEmpty();
  }

  /** Fails with one line per error, if there is any. */
  public void throwIfAny() throws ConfigException {
    if (!shown.isEmpty()) {
      throw new ConfigException(
          String.join("\n", shown) + (omitted == 0 ? "" : "\nand " + omitted + " more errors"));
    }
  }
}
