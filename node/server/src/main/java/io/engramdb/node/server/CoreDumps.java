package io.engramdb.node.server;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Switches off the process's core dumps, which would hold all data and the data key. */
@NullMarked
final class CoreDumps {
  private static final Logger LOG = LoggerFactory.getLogger(CoreDumps.class);

  /** The same on Linux and macOS. */
  private static final int RLIMIT_CORE = 4;

  private CoreDumps() {}

  @SuppressWarnings("restricted")
  static void disable() {
    Linker linker = Linker.nativeLinker();
    try (Arena arena = Arena.ofConfined()) {
      int result =
          (int)
              linker
                  .downcallHandle(
                      linker.defaultLookup().findOrThrow("setrlimit"),
                      FunctionDescriptor.of(
                          ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS))
                  .invokeExact(RLIMIT_CORE, arena.allocateFrom(ValueLayout.JAVA_LONG, 0, 0));
      if (result != 0) {
        LOG.warn("Cannot switch off core dumps: setrlimit has failed");
      }
    } catch (Throwable e) {
      LOG.warn("Cannot switch off core dumps: {}", e.toString());
    }
  }
}
