package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Terraform's AWS provider manages all six resource types. It idles for five minutes after
 * DeleteCluster; {@code -Dengram.test.terraform.destroy=0} ends the test before that.
 */
@Tag("long")
class TerraformIT {
  private static final Duration LIMIT = Duration.ofMinutes(15);

  @Test
  void applyPlanUpdateAndDestroy(@TempDir Path directory) throws IOException {
    try (ServeProcess serve = ServeProcess.start(directory);
        InputStream configuration = getClass().getResourceAsStream("/memorydb.tf")) {
      Files.copy(configuration, directory.resolve("main.tf"));
      serve.call("CreateSecurityGroup", "{SecurityGroupId:'sg-app', Cidrs:['127.0.0.0/8']}");
      serve.call("CreateBackupKey", "{KeyId:'vault'}");
      terraform(serve, "init", "-plugin-dir=" + plugins());
      assertTrue(terraform(serve, "apply", "-auto-approve").contains("6 added, 0 changed"));
      terraform(serve, "plan", "-detailed-exitcode");

      Files.writeString(directory.resolve("terraform.tfvars"), "updated = true\n");
      assertTrue(
          terraform(serve, "apply", "-auto-approve").contains("0 added, 6 changed, 0 destroyed"));
      terraform(serve, "plan", "-detailed-exitcode");
      assertEquals(1, serve.cluster("shop").findValue("NumberOfNodes").asInt());

      if (Settings.size("terraform.destroy", 1) == 1) {
        assertTrue(terraform(serve, "destroy", "-auto-approve").contains("6 destroyed"));
        assertEquals(0, serve.call("DescribeClusters", "{}").get("Clusters").size());
        assertEquals(0, serve.call("DescribeSnapshots", "{}").get("Snapshots").size());
        assertFalse(Files.exists(directory.resolve("clusters/shop")));
      }
    }
  }

  /** The API deletes the regional clusters here, because the provider would idle afterwards. */
  @Test
  void multiRegionCluster(@TempDir Path directory) throws IOException {
    try (ServeProcess serve = ServeProcess.start(directory);
        InputStream configuration = getClass().getResourceAsStream("/multi-region.tf")) {
      Files.copy(configuration, directory.resolve("main.tf"));
      terraform(serve, "init", "-plugin-dir=" + plugins());
      assertTrue(terraform(serve, "apply", "-auto-approve").contains("3 added, 0 changed"));
      terraform(serve, "plan", "-detailed-exitcode");
      assertEquals(
          List.of("eu-west-1", "us-east-2"),
          serve
              .call("DescribeMultiRegionClusters", "{ShowClusterDetails:true}")
              .findValuesAsText("Region"));

      List<String> clusters = List.of("shop-eu-west-1", "shop-us-east-2");
      clusters.forEach(name -> serve.call("DeleteCluster", "{ClusterName:'" + name + "'}"));
      clusters.forEach(serve::awaitDeletion);
      assertTrue(terraform(serve, "destroy", "-auto-approve").contains("1 destroyed"));
      assertEquals(List.of(), serve.call("DescribeMultiRegionClusters", "{}").findValues("ARN"));
    }
  }

  private static String terraform(ServeProcess serve, String command, String flag) {
    return serve
        .run(LIMIT, List.of("terraform", command, flag, "-no-color", "-input=false"))
        .orFail()
        .out();
  }

  /** The provider is installed beside Terraform, so that nothing is downloaded. */
  private static Path plugins() throws IOException {
    Path program =
        Stream.of(System.getenv("PATH").split(":", -1))
            .map(folder -> Path.of(folder, "terraform"))
            .filter(Files::isExecutable)
            .findFirst()
            .orElseThrow(
                () -> new AssertionError("terraform is missing; run ./engram test --long"));
    return program.toRealPath().getParent().resolveSibling("plugins");
  }
}
