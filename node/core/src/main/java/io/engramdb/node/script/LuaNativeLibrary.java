package io.engramdb.node.script;

import io.engramdb.node.base.Installation;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads LuaJIT from {@code lib/native} beside the node's jar, where the build has unpacked it.
 * Nothing is written at run time, so read-only and noexec temporary directories do no harm.
 */
final class LuaNativeLibrary {

  private static final Logger LOG = LoggerFactory.getLogger(LuaNativeLibrary.class);
  private static final @Nullable SymbolLookup SYMBOLS = open();

  private LuaNativeLibrary() {}

  /** Loads the library on the first call; a failure is logged once. */
  static boolean load() {
    return SYMBOLS != null;
  }

  static MemorySegment find(String name) {
    return Objects.requireNonNull(SYMBOLS).findOrThrow(name);
  }

  private static @Nullable SymbolLookup open() {
    String name = System.getProperty("os.arch").equals("aarch64") ? "luajitarm64" : "luajit64";
    try {
      Path file = Installation.libraries().resolve("native", System.mapLibraryName(name));
      SymbolLookup symbols = SymbolLookup.libraryLookup(file, Arena.global());
      if (symbols.find(LuaLayout.VERSION_SYMBOL).isEmpty()) {
        throw new IOException(file + " is not " + LuaLayout.VERSION_SYMBOL);
      }
      return symbols;
    } catch (IOException | IllegalArgumentException e) {
      LOG.error("scripts and functions are disabled: {}", e.getMessage());
      return null;
    }
  }
}
