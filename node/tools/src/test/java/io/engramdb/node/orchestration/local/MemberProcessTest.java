package io.engramdb.node.orchestration.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.orchestration.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A number in a file is not enough to be taken for a member. */
class MemberProcessTest {
  @TempDir Path temp;

  private final ClusterMember member = ClusterPlan.create(Samples.settings(2)).members().getFirst();

  private Optional<ProcessHandle> findWithPid(String text) throws IOException {
    ClusterDirectory files = new ClusterDirectory(temp);
    Files.createDirectories(files.of(member));
    Files.writeString(files.pidFile(member), text);
    return new MemberProcess(files, member).find();
  }

  private Process sleeping(String... words) throws IOException {
    // The shell keeps its own words in its command line while it waits for the sleep.
    String[] command = new String[words.length + 4];
    command[0] = "sh";
    command[1] = "-c";
    command[2] = "sleep 60; true";
    command[3] = "name";
    System.arraycopy(words, 0, command, 4, words.length);
    return new ProcessBuilder(command).start();
  }

  private static void end(Process process) {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
    assertTrue(MemberProcess.awaitExit(process.toHandle(), Duration.ofSeconds(10)));
  }

  @Test
  void aProcessWithTheMembersFileInItsCommandLineIsTheMember() throws IOException {
    Process process = sleeping(new ClusterDirectory(temp).configFile(member).toString());
    try {
      assertEquals(
          process.pid(), findWithPid(process.pid() + "\n").map(ProcessHandle::pid).orElse(-1L));
    } finally {
      end(process);
    }
    assertTrue(findWithPid(process.pid() + "\n").isEmpty());
  }

  @Test
  void anotherProcessOfThatNumberIsNot() throws IOException {
    Process process = sleeping(temp + "/node-b/engram.conf");
    try {
      assertTrue(findWithPid(Long.toString(process.pid())).isEmpty());
    } finally {
      end(process);
    }
  }

  @Test
  void neitherOurselvesNorNonsenseIsAMember() throws IOException {
    assertTrue(findWithPid(Long.toString(ProcessHandle.current().pid())).isEmpty());
    assertTrue(findWithPid("").isEmpty());
    assertTrue(findWithPid("-1").isEmpty());
    assertTrue(findWithPid("abc").isEmpty());
    assertFalse(MemberProcess.isOurs(ProcessHandle.current(), temp));
  }

  @Test
  void withoutAPidFileOnlyAServerIsTheMember() throws IOException {
    ClusterDirectory files = new ClusterDirectory(temp);
    Process editor = sleeping(files.configFile(member).toString());
    Process server = sleeping("/opt/engram", "node", files.configFile(member).toString());
    try {
      assertTrue(
          Poll.until(
              Duration.ofSeconds(10),
              () ->
                  new MemberProcess(files, member).find().equals(Optional.of(server.toHandle()))));
    } finally {
      end(editor);
      end(server);
    }
  }
}
