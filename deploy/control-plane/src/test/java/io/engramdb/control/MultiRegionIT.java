package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Multi-Region clusters of two regions with one node each. */
@Tag("long")
class MultiRegionIT {
  private static final String GROUP = "MultiRegionClusterName:'engram-shop'";

  @Test
  void regionsJoinConvergeAndLeave(@TempDir Path directory) throws IOException {
    try (ServeProcess serve = ServeProcess.start(directory)) {
      serve
          .aws(
              "create-multi-region-cluster --multi-region-cluster-name-suffix shop"
                  + " --node-type db.t4g.small --no-tls-enabled")
          .orFail();
      serve.call("CreateSecurityGroup", "{SecurityGroupId:'sg-app', Cidrs:['10.99.0.0/18']}");
      join(serve, "eu", "eu-west-1", ", SecurityGroupIds:['sg-app']");
      serve.awaitCluster("eu", "available");
      call(serve, "eu", "INCRBY", "n", "10");

      join(serve, "us", "us-east-2", ", SecurityGroupIds:['sg-app']");
      PlaneClient.poll(serve::output, log -> log.contains("Registering us-east-2"));
      serve.kill();
      serve.restart();
      serve.awaitCluster("us", "available");
      assertEquals("10", call(serve, "us", "GET", "n"));
      call(serve, "eu", "INCRBY", "n", "7");
      call(serve, "us", "INCRBY", "n", "3");
      awaitValue(serve, "eu", "20");
      awaitValue(serve, "us", "20");
      assertTrue(call(serve, "eu", "REGIONS", "LEAVE", "group", "1").contains("NOPERM"));
      JsonNode group =
          PlaneClient.json(
              serve.aws("describe-multi-region-clusters --show-cluster-details").orFail().out());
      assertEquals(List.of("eu-west-1", "us-east-2"), group.findValuesAsText("Region"));
      assertEquals("available", group.at("/MultiRegionClusters/0/Status").asText());

      call(serve, "eu", "INCRBY", "n", "1");
      serve.call("DeleteCluster", "{ClusterName:'eu', " + GROUP + "}");
      serve.awaitDeletion("eu");
      assertEquals("21", call(serve, "us", "GET", "n"));
      assertEquals("OK", call(serve, "us", "FLUSHALL"), "the last region is an ordinary cluster");
      serve.call("DeleteCluster", "{ClusterName:'us'}");
      serve.awaitDeletion("us");
      serve.call("DeleteMultiRegionCluster", "{" + GROUP + "}");
      assertFalse(Files.exists(directory.resolve("clusters/eu")));
    }
  }

  @Test
  void regionsScaleTogetherAndALostOneIsAbandoned(@TempDir Path directory) throws IOException {
    try (ServeProcess serve = ServeProcess.start(directory)) {
      serve.call(
          "CreateMultiRegionCluster",
          "{MultiRegionClusterNameSuffix:'shop', NodeType:'db.t4g.small'}");
      join(serve, "eu", "eu-west-1", "");
      join(serve, "us", "us-east-2", "");
      serve.awaitCluster("eu", "available");
      serve.awaitCluster("us", "available");

      serve.call("UpdateMultiRegionCluster", "{NodeType:'db.t4g.medium', " + GROUP + "}");
      assertEquals("db.t4g.small", group(serve).get("NodeType").asText());
      JsonNode scaled =
          PlaneClient.poll(
              () -> group(serve), each -> each.get("Status").asText().equals("available"));
      assertEquals("db.t4g.medium", scaled.get("NodeType").asText());
      call(serve, "us", "INCRBY", "n", "5");
      awaitValue(serve, "eu", "5");

      Path lost = directory.resolve("clusters/us");
      PlaneClient.stopCluster(lost);
      Files.writeString(lost.resolve("cluster.json"), "damaged");
      serve.call("DeleteCluster", "{ClusterName:'us'}");
      PlaneClient.poll(
          () -> group(serve).path("StatusReason").asText(),
          reason -> reason.contains("AbandonRegionalCluster"));
      Files.delete(lost.resolve("cluster.json"));
      serve.call("AbandonRegionalCluster", "{ClusterName:'us'}");
      serve.awaitDeletion("us");
      assertEquals("5", call(serve, "eu", "GET", "n"));
      assertEquals("OK", call(serve, "eu", "FLUSHALL"));
    }
  }

  private static void join(ServeProcess serve, String name, String region, String more) {
    serve.callIn(
        region,
        "CreateCluster",
        """
        {ClusterName:'%s', NodeType:'db.t4g.small', ACLName:'open-access', NumReplicasPerShard:0,
         SingleNode:true, %s%s}
        """
            .formatted(name, GROUP, more));
  }

  private static JsonNode group(ServeProcess serve) {
    return serve.call("DescribeMultiRegionClusters", "{}").at("/MultiRegionClusters/0");
  }

  private static void awaitValue(ServeProcess serve, String cluster, String value) {
    PlaneClient.poll(() -> call(serve, cluster, "GET", "n"), value::equals);
  }

  private static String call(ServeProcess serve, String cluster, String... command) {
    try (RespClient client = RespClient.connect(serve.endpoint(cluster, null, null))) {
      Reply reply = client.call(command);
      return reply.isNil() ? "" : reply.text();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
