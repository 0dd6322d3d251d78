package io.engramdb.operator;

import io.engramdb.node.net.HttpEndpoint;
import io.engramdb.node.orchestration.Advice;
import io.engramdb.node.server.ProcessDefaults;
import io.engramdb.operator.controller.ClusterController;
import io.engramdb.operator.controller.OperatorSettings;
import io.engramdb.operator.task.DeleteBackupsCommand;
import io.engramdb.operator.task.MarkRemovedCommand;
import io.engramdb.operator.task.PrepareCommand;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfigurationBuilder;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import picocli.CommandLine;

/** {@code engram operator}: runs the operator, or one of the tasks of its pods. */
@CommandLine.Command(
    name = "engram operator",
    description = "Runs the Kubernetes operator. See docs/kubernetes.md.",
    subcommands = {PrepareCommand.class, MarkRemovedCommand.class, DeleteBackupsCommand.class})
public final class OperatorMain implements Callable<Integer> {
  private static final int FAILED = 1;
  private static final int WRONG_USE = 64;

  @CommandLine.Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Shows this help.")
  boolean help;

  public static void main(String[] arguments) {
    ProcessDefaults.apply();
    System.exit(run(Stream.of(arguments).skip(1).toArray(String[]::new)));
  }

  static int run(String... arguments) {
    return new CommandLine(new OperatorMain())
        .setExpandAtFiles(false)
        .setParameterExceptionHandler((failure, _) -> fail(failure, WRONG_USE))
        .setExecutionExceptionHandler(
            (failure, _, _) ->
                fail(failure, failure instanceof IllegalArgumentException ? WRONG_USE : FAILED))
        .execute(arguments);
  }

  private static int fail(Exception failure, int exitCode) {
    String message = "engram: " + (exitCode == WRONG_USE ? failure.getMessage() : failure);
    System.err.println(
        Advice.reword(
            message, Map.of(Advice.CHOOSE_OCCURRENCE, "; choose a time outside that period")::get));
    return exitCode;
  }

  @Override
  public Integer call() throws IOException {
    OperatorSettings settings = OperatorSettings.of(System.getenv());
    // A request that the client repeats later would act on an old observation.
    KubernetesClient client =
        new KubernetesClientBuilder()
            .withConfig(new ConfigBuilder().withRequestRetryBackoffLimit(0).build())
            .build();
    // The SDK ends the process when it loses the lease.
    Operator operator =
        new Operator(
            overrides ->
                overrides
                    .withKubernetesClient(client)
                    // The API server answers 429 while it initializes a CRD that was just created.
                    .withStopOnInformerErrorDuringStartup(false)
                    .withLeaderElectionConfiguration(
                        LeaderElectionConfigurationBuilder.aLeaderElectionConfiguration(
                                settings.lease())
                            .withLeaseNamespace(settings.namespace())
                            .build()));
    operator.register(
        new ClusterController(settings),
        controller -> {
          if (!settings.watchedNamespaces().isEmpty()) {
            controller.settingNamespaces(settings.watchedNamespaces());
          }
        });
    operator.start();
    try (HttpEndpoint _ =
        new HttpEndpoint(
            "0.0.0.0", settings.port(), Map.of("/health/live", () -> health(operator)))) {
      return new CompletableFuture<Integer>().join();
    }
  }

  private static HttpEndpoint.Page health(Operator operator) {
    return operator.getRuntimeInfo().allEventSourcesAreHealthy()
        ? HttpEndpoint.Page.text(200, "alive")
        : HttpEndpoint.Page.text(503, "not watching");
  }
}
