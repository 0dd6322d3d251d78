package io.engramdb.control.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.node.base.TextLines;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** {@code engram api}. */
@CommandLine.Command(
    name = "api",
    description =
        "Calls an action of the control plane, with the same environment variables as the AWS CLI.",
    footerHeading = "%nActions that the AWS CLI lacks (see docs/control-plane.md for all):%n",
    footer = {
      "  AdoptCluster '{\"ClusterName\":\"shop\",\"Directory\":\"/srv/shop\"}'",
      "  CreateAccessKey '{\"Role\":\"read-only\"}'",
      "  RotateAccessKey '{\"AccessKeyId\":\"ENGR...\"}'",
      "  CreateSecurityGroup '{\"SecurityGroupId\":\"sg-app\",\"Cidrs\":[\"10.0.0.0/8\"]}'",
      "  CreateBackupKey '{\"KeyId\":\"backups\"}'",
      "  DescribeAuditLog"
    })
final class ApiCommand implements Callable<Integer> {
  @CommandLine.Parameters(index = "0", paramLabel = "ACTION")
  String action = "";

  @CommandLine.Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "JSON",
      description = "the request; - reads standard input")
  String json = "{}";

  @CommandLine.Mixin ApiOptions api = new ApiOptions();

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!action.matches("[A-Za-z]+")) {
      throw new IOException("ACTION is a name such as DescribeClusters");
    }
    byte[] request =
        json.equals("-") ? TextLines.withoutMarks(System.in.readAllBytes()) : json.getBytes(UTF_8);
    JsonNode body = api.call(Credentials.forApi(), action, request);
    System.out.writeBytes((body.toPrettyString() + "\n").getBytes(UTF_8));
    return 0;
  }
}
