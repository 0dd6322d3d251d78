package io.engramdb.node.rehearsal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinuxMachineTest {
  private final Path root;
  private final LinuxMachine machine;

  LinuxMachineTest(@TempDir Path root) throws IOException {
    this.root = root;
    machine = new LinuxMachine(root);
    write("proc/self/status", "Threads:\t50\nCpus_allowed_list:\t0,2-3\n");
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  @Test
  void onlyTheAllowedCpusCount() throws IOException {
    write(
        "proc/stat",
        """
        cpu  9 9 9 9999 9999 9
        cpu0 9 9 9 1 2 9
        cpu1 9 9 9 1000 1000 9
        cpu2 9 9 9 10 20 9
        cpu3 9 9 9 100 200 9
        intr 9
        """);
    write("proc/self/stat", "7 (a) b) S 1 7 7 0 -1 4 5 6 7 8 120 30 1 1\n");
    assertEquals(3330, machine.idleMs(machine.allowedCpus()));
    assertEquals(1500, machine.processCpuMs());
  }

  @Test
  void aLimitOfThreadsInAnAncestorGroupIsRespected() throws IOException {
    write("proc/self/fd/0", "");
    write("proc/self/limits", "Max processes             unlimited    unlimited    processes\n");
    write("proc/self/cgroup", "0::/pod/node\n");
    write("sys/fs/cgroup/pod/node/pids.max", "max\n");
    write("sys/fs/cgroup/pod/node/pids.current", "50\n");
    machine.checkLimits();
    write("sys/fs/cgroup/pod/pids.max", "200\n");
    write("sys/fs/cgroup/pod/pids.current", "60\n");
    assertThrows(IOException.class, machine::checkLimits);
  }
}
