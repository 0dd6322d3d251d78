package io.engramdb.control.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.control.platform.kubernetes.KubernetesSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The flags and the template that select Kubernetes. */
class ProvisionerOptionsTest {
  private static final String KUBERNETES =
      "--provisioner=kubernetes --namespace=db --cluster-image=engram:1 --backup-store=s3://data";

  @TempDir Path directory;

  @Test
  void wrongFlagsAreRefused() {
    assertNull(parse("--cluster-port=7000"));
    Map.of(
            "--provisioner=docker",
            "local or kubernetes",
            "--namespace=db",
            "needs --provisioner kubernetes",
            KUBERNETES + " --cluster-port=7000",
            "needs --provisioner local",
            KUBERNETES.replace("s3://", "file:/"),
            "pods can reach",
            KUBERNETES.replace("=db", "=../db"),
            "--namespace has the invalid value",
            KUBERNETES.replace(" --cluster-image=engram:1", ""),
            "needs --cluster-image",
            KUBERNETES + " --cluster-template=/none",
            "NoSuchFile")
        .forEach(ProvisionerOptionsTest::assertRefused);
  }

  @Test
  void aTemplateHasOnlyFieldsThatTheApiLacks() throws IOException {
    for (String valid :
        new String[] {
          "", "\uFEFFsize: {cpu: 2}\r\n", "{size: {cpu: 2}, dataTiering: {storageClass: nvme}}"
        }) {
      assertEquals("db", parse(withTemplate(valid)).namespace());
    }
    assertRefused(withTemplate("shards: 3"), "shards is not one of");
    assertRefused(withTemplate("size: {memory: 1Gi}"), "size.memory is not one of");
    assertRefused(withTemplate("size: {storage: large}"), "size.storage must be a size");
    assertRefused(withTemplate("pod: {label: {}}"), "there is no field label");
    assertRefused(withTemplate("[a]"), "expected a mapping");
  }

  private String withTemplate(String yaml) throws IOException {
    return KUBERNETES
        + " --cluster-template="
        + Files.writeString(directory.resolve("t.yaml"), yaml);
  }

  private static void assertRefused(String flags, String cause) {
    String message =
        assertThrows(CommandLine.ParameterException.class, () -> parse(flags), flags).getMessage();
    assertTrue(message.contains(cause), message);
  }

  private static KubernetesSettings parse(String flags) {
    ServeCommand serve = new ServeCommand();
    new CommandLine(serve).parseArgs(flags.split(" (?=--)"));
    return serve.provisioner.kubernetes(serve.backupStore);
  }
}
