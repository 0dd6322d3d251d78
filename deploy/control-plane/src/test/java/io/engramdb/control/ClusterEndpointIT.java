package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.api.Json;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Builds;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.SampleService;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** What applications can do with the cluster's endpoint and a key, without the control plane. */
@Tag("long")
class ClusterEndpointIT {
  @TempDir Path directory;

  @Test
  void theSampleServiceStartsAndWorksWithEachNodeKilledInTurn() throws IOException {
    try (ServeProcess serve = ServeProcess.start(directory)) {
      serve.call(
          "CreateUser",
          "{UserName:'app', AccessString:'on ~* &* +@all', AuthenticationMode:{Type:'password',"
              + " Passwords:[%s]}}".formatted(Json.write(PlaneClient.PASSWORD)));
      serve.call("CreateACL", "{ACLName:'apps', UserNames:['app']}");
      int port = FreePorts.consecutive(6);
      serve.createCluster(
          "shop",
          "ACLName:'apps', TLSEnabled:true, NumShards:2, NumReplicasPerShard:1, SingleNode:false,"
              + " Port:"
              + port);
      serve.awaitCluster("shop", "available");
      assertEquals(port, serve.port("shop"));
      Path authority = Path.of(serve.health("shop").get("CaFile").asText());
      List<JsonNode> nodes = dataNodes(serve);
      assertEquals(4, nodes.size());
      serve.kill();

      List<String> customers = new ArrayList<>();
      for (JsonNode node : nodes) {
        assertFalse(node.get("Port").asInt() == port);
        kill(node);
        try (SampleService service =
            SampleService.start(List.of(port), "app", PlaneClient.PASSWORD, authority)) {
          for (int i = 0; i < 12; i++) {
            SampleService.Answer answer =
                service.post(Map.of("name", "Ada", "email", "ada@example.org"));
            assertEquals(201, answer.status(), answer::toString);
            customers.add(answer.body().get("id").asText());
          }
          for (String id : customers) {
            assertEquals(200, service.get("/customers/" + id).status());
          }
        }
        serve.engram("up", "--dir=" + directory.resolve("clusters/shop")).orFail();
      }
    }
  }

  @Test
  void afterTheUpdateOfAReleasedClusterItsPortFollowsThePrimary() throws IOException {
    Path cluster = directory.resolve("shop");
    int port = FreePorts.consecutive(4);
    try (ServeProcess serve = ServeProcess.start(directory.resolve("plane"))) {
      String released = Builds.previous(directory).toString();
      serve
          .run(
              PlaneClient.LIMIT,
              List.of(
                  released,
                  "up",
                  "--dir=" + cluster,
                  "--port=" + port,
                  "--replicas=1",
                  "--heap=256m"))
          .orFail();
      serve.call(
          "AdoptCluster", Json.write(Map.of("ClusterName", "shop", "Directory", "" + cluster)));
      serve.awaitEvent("shop", "ServiceUpdateAvailable");
      serve.call(
          "BatchUpdateCluster",
          "{ClusterNames:['shop'], ServiceUpdate:{ServiceUpdateNameToApply:%s}}"
              .formatted(
                  serve.call("DescribeServiceUpdates", "{}").findValue("ServiceUpdateName")));
      serve.awaitEvent("shop", "ServiceUpdateComplete");
      serve.awaitCluster("shop", "available");
      Endpoint endpoint = serve.endpoint("shop", null, null);
      assertEquals(port, serve.port("shop"));
      List<JsonNode> nodes = dataNodes(serve);
      serve.kill();

      for (JsonNode node : nodes) {
        kill(node);
        Await.until("a plain client writes", PlaneClient.LIMIT, () -> writes(endpoint));
        serve.engram("up", "--dir=" + cluster).orFail();
        for (int i = 0; i < 20; i++) {
          assertTrue(writes(endpoint), "a replica took the connection");
        }
      }
    } finally {
      PlaneClient.stopCluster(cluster);
    }
  }

  @Test
  void nodesAdmitALoginKeyOnlyAsItsUsers() throws IOException {
    try (ServeProcess serve = ServeProcess.start(directory)) {
      for (String user : List.of("app", "other")) {
        serve.call(
            "CreateUser",
            "{UserName:'%s', AccessString:'on +@all', AuthenticationMode:{Type:'iam'}}"
                .formatted(user));
      }
      serve.call("CreateACL", "{ACLName:'apps', UserNames:['app', 'other']}");
      serve.createCluster("shop", "ACLName:'apps', TLSEnabled:true");
      serve.createCluster("blog", "ACLName:'apps', TLSEnabled:true");
      AwsCredentials key =
          PlaneClient.key(
              serve.call(
                  "CreateAccessKey", "{Role:'login', ClusterNames:['shop'], UserNames:['app']}"));
      serve.awaitCluster("shop", "available");
      serve.awaitCluster("blog", "available");
      Endpoint shop = serve.endpoint("shop", null, null);
      Endpoint blog = serve.endpoint("blog", null, null);
      serve.kill();
      assertTrue(logsIn(shop, "app", token(key, "shop", "app")));
      assertFalse(logsIn(shop, "other", token(key, "shop", "other")));
      assertFalse(logsIn(blog, "app", token(key, "blog", "app")));
      String ofAdministrator =
          serve.engram("token", "--cluster=Blog", "--user=other").orFail().out();
      assertTrue(logsIn(blog, "other", ofAdministrator.strip()));

      serve.restart();
      String id = "AccessKeyId:'" + key.accessKeyId() + "'";
      serve.call("UpdateAccessKey", "{" + id + ", UserNames:['other']}");
      serve.awaitCluster("shop", "available");
      assertFalse(logsIn(shop, "app", token(key, "shop", "app")));
      assertTrue(logsIn(shop, "other", token(key, "shop", "other")));
      serve.call("DeleteAccessKey", "{" + id + "}");
      serve.awaitCluster("shop", "available");
      assertFalse(logsIn(shop, "other", token(key, "shop", "other")));
      serve.engram("audit", "verify").orFail();
    }
  }

  private static List<JsonNode> dataNodes(ServeProcess serve) {
    return serve.health("shop").findParents("Role").stream()
        .filter(member -> member.get("Role").asText().matches("primary|replica"))
        .toList();
  }

  private static void kill(JsonNode node) {
    ProcessHandle process = ProcessHandle.of(node.get("ProcessId").asLong()).orElseThrow();
    process.destroyForcibly();
    Await.until("the node has ended", PlaneClient.LIMIT, () -> !process.isAlive());
  }

  private static boolean writes(Endpoint endpoint) {
    try (RespClient client = RespClient.connect(endpoint)) {
      return !client.call("SET", "customer", "Ada").isError();
    } catch (IOException refused) {
      return false;
    }
  }

  private static String token(AwsCredentials key, String cluster, String user) {
    return Cli.run(
            "token",
            "--cluster=" + cluster,
            "--user=" + user,
            "--access-key-id=" + key.accessKeyId(),
            "--secret-access-key=" + key.secretAccessKey())
        .out()
        .strip();
  }

  private static boolean logsIn(Endpoint endpoint, String user, String token) throws IOException {
    try (RespClient client = RespClient.connect(endpoint)) {
      return !client.call("AUTH", user, token).isError();
    }
  }
}
