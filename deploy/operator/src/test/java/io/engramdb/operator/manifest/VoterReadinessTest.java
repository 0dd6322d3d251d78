package io.engramdb.operator.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.operator.SampleClusters;
import io.fabric8.kubernetes.api.model.Container;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VoterReadinessTest {
  @TempDir Path directory;

  @Test
  void theVotersPodUsesTheProbe() {
    Container voter =
        SampleClusters.pod(SampleClusters.running("replicas: 1"), 2)
            .getSpec()
            .getContainers()
            .getFirst();
    assertTrue(voter.getCommand().contains("log-voter"));
    assertEquals(
        VoterReadiness.command(MemberConfiguration.DIRECTORY),
        voter.getReadinessProbe().getExec().getCommand());
  }

  @Test
  void onlyAVoterThatCanVoteIsReady() throws Exception {
    assertFalse(passes(), "the voter has not started");
    assertTrue(passes("{\"leader\":\"a\",\"recovering\":false,\"ready\":true}"));
    assertFalse(passes("{\"leader\":\"a\",\"recovering\":false,\"ready\":false}"));
  }

  @Test
  void understandsTheStatusOfEarlierImages() throws Exception {
    assertTrue(passes("{\"leader\":\"a\",\"recovering\":false}"));
    assertFalse(passes("{\"leader\":null,\"recovering\":false}"));
    assertFalse(passes("{\"leader\":\"a\",\"recovering\":true}"));
  }

  private boolean passes(String status) throws Exception {
    Files.writeString(directory.resolve("status.json"), status + "\n");
    return passes();
  }

  private boolean passes() throws Exception {
    return new ProcessBuilder(VoterReadiness.command(directory)).start().waitFor() == 0;
  }
}
