package io.engramdb.node.doctor;

import io.engramdb.node.admin.v1.Diagnostics;
import io.engramdb.node.admin.v1.FlashStatus;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.orchestration.ObservedShard;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Set;

/** Whether memory and disks suit the data and leave room for growth. */
final class CapacityRules {
  private static final int WARNING_PERCENT = 80;
  private static final int FULL_PERCENT = 99;

  /** The JVM rounds heap sizes, and machines of one type differ slightly. */
  private static final double HEAP_TOLERANCE = 1.05;

  private static final Set<String> VOLATILE_FILE_SYSTEMS = Set.of("tmpfs", "ramfs");

  private CapacityRules() {}

  static Finding memory(MemberStatus member) {
    if (member.getDiagnostics().getEvictionEnabled()) {
      return Finding.PASS;
    }
    if (!member.getServing()) {
      return Finding.unknown("may not have loaded its data yet", "Wait until it serves.");
    }
    if (member.hasFlash()) {
      return flash(member.getFlash());
    }
    return usage(
        "memory", member.getUsedMemoryBytes(), member.getMaxMemoryBytes(), Remedy.ADD_MEMORY.text);
  }

  /** Full memory is normal with a flash tier. */
  private static Finding flash(FlashStatus flash) {
    if (flash.getDiskFull()) {
      return Finding.fail("the flash tier's disk is full", "Free space there (docs/sizing.md).");
    }
    return usage(
        "memory with flash", Math.round(100 * flash.getFillRatio()), 100, Remedy.ADD_FLASH.text);
  }

  private static Finding usage(String resource, long used, long limit, String remedy) {
    long percent = 100 * used / Math.max(1, limit);
    String message = resource + " is " + percent + " % full";
    if (percent >= FULL_PERCENT) {
      return Finding.fail(message, remedy);
    }
    return percent >= WARNING_PERCENT ? Finding.warn(message, remedy) : Finding.PASS;
  }

  static Finding heaps(ObservedShard shard) {
    LongSummaryStatistics heaps =
        shard.members().stream()
            .filter(member -> member.info().getRole() != MemberRole.LOG_VOTER)
            .mapToLong(member -> member.answer().getHeapBytes())
            .summaryStatistics();
    if (heaps.getMin() == 0) {
      return Finding.unknown("not every member has reported its heap", Remedy.CHECK_AGAIN.text);
    }
    return heaps.getMax() > heaps.getMin() * HEAP_TOLERANCE
        ? Finding.warn(
            String.format(
                Locale.ROOT,
                "heaps range from %d to %d MB",
                heaps.getMin() >> 20,
                heaps.getMax() >> 20),
            Remedy.EQUALIZE_HEAPS.text)
        : Finding.PASS;
  }

  static Finding disk(MemberStatus member) {
    Diagnostics facts = member.getDiagnostics();
    if (VOLATILE_FILE_SYSTEMS.contains(facts.getFileSystem())) {
      return Finding.fail(
          "the log is on " + facts.getFileSystem() + ", which a reboot erases",
          "Move dir to a persistent disk.");
    }
    if (facts.getDiskTotalBytes() == 0) {
      return Finding.unknown("cannot measure its disk", "Check the free space of dir with df.");
    }
    String remedy = "Free space on the disk, or enlarge it.";
    long room = facts.getDiskFreeBytes() - facts.getDiskReserveBytes();
    if (room <= 0) {
      return Finding.fail("free disk space is below log-disk-reserve", remedy);
    }
    if (facts.getFileSystem().equals("overlay")) {
      return Finding.warn(
          "the log is in a container's own file system", "Mount a persistent volume on dir.");
    }
    return usage(
        "the log's disk, including its reserve,",
        facts.getDiskTotalBytes() - room,
        facts.getDiskTotalBytes(),
        remedy);
  }
}
