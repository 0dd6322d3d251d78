package io.engramdb.node.search.vector;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteOrder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the fastest kernels when the first vector index is created.
 *
 * <p>The Vector API is an incubator module. Naming it on the command line would make every start
 * print a warning and keep linked classes out of the AOT cache. So this class loads it the way the
 * JVM loads its management agent, which needs {@code
 * --add-exports=java.base/jdk.internal.module=ALL-UNNAMED}, as the launcher passes it.
 */
final class KernelChoice {
  private static final Logger LOG = LoggerFactory.getLogger(KernelChoice.class);
  private static final String MODULE = "jdk.incubator.vector";
  private static final int MIN_VECTOR_BITS = 128;

  static final Kernels BEST = choose();

  private KernelChoice() {}

  private static Kernels choose() {
    try {
      if (!hasOptimizingCompiler()) {
        // Without it, the Vector API is far slower than a plain loop.
        return scalar("the optimizing compiler is off");
      }
      loadModule();
      int bits = SimdKernels.vectorBits();
      if (bits < MIN_VECTOR_BITS || ByteOrder.nativeOrder() != ByteOrder.LITTLE_ENDIAN) {
        return scalar("the CPU has no suitable instructions");
      }
      LOG.info("Vector search uses {}-bit SIMD instructions", bits);
      return new SimdKernels();
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      return scalar("the Vector API is not available: " + e);
    }
  }

  private static Kernels scalar(String reason) {
    LOG.warn("Vector search runs without SIMD instructions, because {}", reason);
    return new Kernels();
  }

  private static boolean hasOptimizingCompiler() {
    var vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    return vm.getVMOption("UseCompiler").getValue().equals("true")
        && vm.getVMOption("TieredStopAtLevel").getValue().equals("4");
  }

  private static void loadModule() throws ReflectiveOperationException {
    if (ModuleLayer.boot().findModule(MODULE).isEmpty()) {
      Class.forName("jdk.internal.module.Modules")
          .getMethod("loadModule", String.class)
          .invoke(null, MODULE);
    }
  }
}
