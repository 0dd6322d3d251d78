package io.engramdb.node.server;

import io.engramdb.node.base.BuildInfo;
import io.engramdb.node.base.Installation;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.RecentValue;
import io.engramdb.node.command.ProcessStatus;
import io.engramdb.node.config.Configuration;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;

/**
 * Facts about this process, from the JVM and, on Linux, from {@code /proc}. Many clients send INFO
 * when they connect, so no file is read for each request. Any thread.
 */
final class LocalProcess implements ProcessStatus {

  private static final int RUN_ID_BYTES = 20;

  private static final int PAGE_BYTES = 4096;
  private static final int USEC_PER_TICK = 10_000;

  /** Places of the times behind the command's name in {@code /proc/self/stat}. */
  private static final int USER_TICKS_AT = 11;

  private static final int SYSTEM_TICKS_AT = 12;

  private record CpuTime(long userUsec, long systemUsec) {}

  /** Found on first use, because the JVM's management would delay the start. */
  private static final class Beans {
    static final MemoryMXBean MEMORY = ManagementFactory.getMemoryMXBean();
    static final List<BufferPoolMXBean> BUFFER_POOLS =
        ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class);
  }

  private final RecentValue<Long> resident =
      new RecentValue<>(Duration.ofMillis(100), LocalProcess::readResidentBytes);
  private final RecentValue<Long> systemMemory =
      new RecentValue<>(Duration.ofMinutes(1), LocalProcess::readSystemMemoryBytes);
  private final RecentValue<CpuTime> cpuTime =
      new RecentValue<>(Duration.of(USEC_PER_TICK, ChronoUnit.MICROS), LocalProcess::readCpuTime);
  private final String executable =
      Installation.launcher()
          .orElseGet(() -> Path.of(System.getProperty("java.home"), "bin", "java"))
          .toString();

  private final Configuration configuration;
  private final MemoryBudget budget;
  private final String runId;
  private final long startedMs;

  LocalProcess(Configuration configuration, MemoryBudget budget) {
    this.budget = budget;
    this.configuration = configuration;
    byte[] random = new byte[RUN_ID_BYTES];
    new SecureRandom().nextBytes(random);
    runId = HexFormat.of().formatHex(random);
    startedMs = System.currentTimeMillis();
  }

  @Override
  public long processId() {
    return ProcessHandle.current().pid();
  }

  @Override
  public String runId() {
    return runId;
  }

  @Override
  public long startedMs() {
    return startedMs;
  }

  @Override
  public String version() {
    return BuildInfo.version();
  }

  @Override
  public String configFile() {
    Path file = configuration.file();
    return file == null ? "" : file.toAbsolutePath().toString();
  }

  @Override
  public String executable() {
    return executable;
  }

  @Override
  public int port() {
    return (int) configuration.number("port");
  }

  @Override
  public int tlsPort() {
    return (int) configuration.number("tls-port");
  }

  @Override
  public long heapUsedBytes() {
    return Beans.MEMORY.getHeapMemoryUsage().getUsed();
  }

  @Override
  public long heapMaxBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  @Override
  public MemoryBudget budget() {
    return budget;
  }

  @Override
  public long directBytes() {
    long bytes = Math.max(0, PlatformDependent.usedDirectMemory());
    for (BufferPoolMXBean pool : Beans.BUFFER_POOLS) {
      if (pool.getName().equals("direct")) {
        bytes += pool.getMemoryUsed();
      }
    }
    return bytes;
  }

  @Override
  public long residentBytes() {
    return resident.get();
  }

  @Override
  public long systemMemoryBytes() {
    return systemMemory.get();
  }

  @Override
  public long cpuUserUsec() {
    return cpuTime.get().userUsec();
  }

  @Override
  public long cpuSystemUsec() {
    return cpuTime.get().systemUsec();
  }

  private static long readResidentBytes() {
    try {
      String[] pages = Files.readString(Path.of("/proc/self/statm")).split(" ");
      return Long.parseLong(pages[1]) * PAGE_BYTES;
    } catch (IOException | NumberFormatException unknown) {
      return 0;
    }
  }

  private static long readSystemMemoryBytes() {
    return ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean system
        ? system.getTotalMemorySize()
        : 0;
  }

  private static CpuTime readCpuTime() {
    try {
      String stat = Files.readString(Path.of("/proc/self/stat"));
      // The name stands in brackets and may hold blanks.
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
      return new CpuTime(
          Long.parseLong(fields[USER_TICKS_AT]) * USEC_PER_TICK,
          Long.parseLong(fields[SYSTEM_TICKS_AT]) * USEC_PER_TICK);
    } catch (IOException | NumberFormatException unknown) {
      return new CpuTime(0, 0);
    }
  }
}
