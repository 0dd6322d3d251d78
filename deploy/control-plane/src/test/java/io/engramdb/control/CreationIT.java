package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.BusyLoops;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code CreateCluster} with members that crash or get little CPU. */
@Tag("long")
class CreationIT {
  private static final Pattern START = Pattern.compile("starting, process (\\d+)");
  private static final String THREE_ZONES = "NumReplicasPerShard:1, SingleNode:false";

  @TempDir Path directory;

  @Test
  void aMemberThatCrashesIsStartedAgain() throws IOException {
    try (ServeProcess serve = ServeProcess.start(directory)) {
      serve.createCluster("shop", THREE_ZONES);
      killStart(serve, 0);
      serve.awaitCluster("shop", "available");
      assertEquals(4, starts(serve).size());
    }
  }

  @Test
  void theFourthFailedStartFailsTheCreation() throws IOException {
    try (ServeProcess serve = ServeProcess.start(directory)) {
      serve.createCluster("shop", "");
      for (int start = 0; start < 4; start++) {
        killStart(serve, start);
      }
      String reason = serve.awaitCluster("shop", "create-failed").get("StatusReason").asText();
      assertTrue(reason.contains("did not start"), reason);
      assertEquals(4, starts(serve).size());
    }
  }

  @Test
  void aClusterWithTlsIsCreatedBesideBusyLoops() throws IOException {
    try (ServeProcess serve = ServeProcess.start(directory)) {
      serve.call(
          "CreateUser",
          "{UserName:'app', AccessString:'on ~* &* +@all',"
              + " AuthenticationMode:{Type:'password', Passwords:['sixteen characters']}}");
      serve.call("CreateACL", "{ACLName:'apps', UserNames:['app']}");
      try (BusyLoops _ = BusyLoops.start()) {
        serve.createCluster("shop", "ACLName:'apps', TLSEnabled:true, " + THREE_ZONES);
        Await.until(
            "the creation ends",
            BusyLoops.LIMIT,
            () -> {
              Await.passes(Duration.ofSeconds(1));
              return !serve.cluster("shop").get("Status").asText().equals("creating");
            });
      }
      serve.awaitCluster("shop", "available");
      assertEquals(3, starts(serve).size(), serve::output);
      try (RespClient client =
          RespClient.connect(serve.endpoint("shop", "app", "sixteen characters"))) {
        assertTrue(client.call("SET", "greeting", "hello").isOk());
      }
    }
  }

  /** Kills the process of the control plane's start with this index, as soon as it exists. */
  private static void killStart(ServeProcess serve, int index) {
    long pid =
        Await.value(
            "start " + index,
            PlaneClient.LIMIT,
            () ->
                Optional.of(starts(serve))
                    .filter(all -> all.size() > index)
                    .map(all -> all.get(index)));
    assertTrue(ProcessHandle.of(pid).orElseThrow().destroyForcibly());
  }

  private static List<Long> starts(ServeProcess serve) {
    return START
        .matcher(serve.output())
        .results()
        .map(each -> Long.valueOf(each.group(1)))
        .toList();
  }
}
