package io.engramdb.node.base;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sizing rule, and the launcher's copy of it. */
@NullMarked
class MemorySizingTest {
  private static final long MB = 1 << 20;
  private static final String DENSE = "3683m";
  private static final String ROOMY = "3571m";

  @TempDir Path directory;

  private static List<Long> limitsMb() {
    List<Long> limits = new ArrayList<>(List.of(569L, 570L, 571L, 1024L, 4096L));
    for (long limit = 384; limit < 1 << 20; limit += limit / 5) {
      limits.add(limit);
    }
    return limits;
  }

  private String bash(String script) throws IOException {
    Path functions = Path.of("../../deploy/launcher/heap.sh").toAbsolutePath();
    Process process =
        new ProcessBuilder("bash", "-uc", ". \"$0\"; " + script, functions.toString())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(directory.resolve(file).getParent());
    Files.writeString(directory.resolve(file), text);
  }

  /** The heap of a node with that command line under a limit of 4 GB. */
  private String automatic(String environment, String arguments) throws IOException {
    write("proc/meminfo", "MemTotal: 8388608 kB\n");
    write("proc/self/cgroup", "0::/\n");
    write("sys/fs/cgroup/memory.max", 4096 * MB + "\n");
    return bash(environment + " automatic_heap . node " + arguments);
  }

  @Test
  void theLauncherComputesTheSameHeaps() throws IOException {
    StringBuilder script = new StringBuilder();
    List<String> expected = new ArrayList<>();
    for (long limitMb : limitsMb()) {
      script.append(
          "for pool in '' roomy 100; do heap_for_limit_mb " + limitMb + " node $pool; done;");
      expected.add("" + MemorySizing.heapBytes(limitMb * MB) / MB);
      expected.add("" + MemorySizing.roomyHeapBytes(limitMb * MB) / MB);
      expected.add("" + MemorySizing.heapBytes(limitMb * MB, 100 * MB) / MB);
    }
    assertEquals(expected, bash(script.toString()).lines().toList());
  }

  @Test
  void theHeapIsNeverSmallerThanInEarlierReleasesAndLeavesItsPool() {
    for (long limitMb : limitsMb()) {
      long limit = limitMb * MB;
      long heap = MemorySizing.heapBytes(limit);
      long roomy = MemorySizing.roomyHeapBytes(limit);
      assertTrue(heap >= roomy);
      assertFalse(MemorySizing.leavesSmallPool(limit, roomy));
      if (heap > roomy) {
        assertTrue(MemorySizing.leavesSmallPool(limit, Math.ceilDiv(heap, 2 * MB) * 2 * MB));
        assertTrue(NativeBudget.shareOf(limit, heap, 1) >= MemorySizing.poolBytes(limit));
        assertTrue(Math.abs(limit - MemorySizing.limitBytes(heap)) <= 2 * MB);
      }
    }
  }

  @Test
  void regionsGrowWithTheHeap() throws IOException {
    String script = "for heap in 128 8192 8193 32768 131072 999999; do region_mb $heap; done";
    assertEquals(List.of("2", "2", "4", "8", "32", "32"), bash(script).lines().toList());
  }

  @Test
  void aNodeKeepsTheRuleThatItBeganWith() throws IOException {
    assertEquals(DENSE, automatic("", "--dir new"));
    write("new/log/segment", "");
    assertEquals(DENSE, automatic("", "--dir=new"));

    write("earlier/log/segment", "");
    assertEquals(ROOMY, automatic("", "--dir earlier"));
    assertEquals(ROOMY, automatic("ENGRAM_DIR=earlier", ""));
    assertEquals(DENSE, automatic("ENGRAM_NATIVE_POOL_SIZE=96mb", "--dir earlier"));
  }

  @Test
  void theLauncherReadsDirectivesAsTheServerDoes() throws IOException {
    write("old data/log/segment", "");
    write("etc/a.conf", "dir wrong\n# flash-size 1gb\ninclude more/*.conf\nflash-size 0\n");
    write("etc/more/b.conf", "  DIR\t\"old data\"\r\n");
    write("etc/flash.conf", "include a.conf\nflash-size 1GB");

    assertEquals(ROOMY, automatic("", "etc/a.conf"));
    assertEquals(DENSE, automatic("ENGRAM_DIR=wrong", "etc/a.conf --dir new"));
    assertEquals(ROOMY, automatic("", "etc/flash.conf --dir new"));
    assertEquals("3275m", automatic("", "etc/a.conf --native-pool-size 512mb"));
    assertTrue(automatic("", "--native-pool-size 4gb").contains("native-pool-size leaves less"));
  }
}
