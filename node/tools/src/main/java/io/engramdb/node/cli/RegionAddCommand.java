package io.engramdb.node.cli;

import io.engramdb.node.regions.GroupStatus;
import io.engramdb.node.regions.RegionAdmin;
import io.engramdb.node.regions.RegionCluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code engram region add}. */
@Command(
    name = "add",
    description = {
      "Link empty clusters to a group of regions, and wait until they have copied its data.",
      "List every member and the new clusters; a new one needs a NAME. If none is a member yet, the"
          + " first one founds the group and may hold data.",
      "Repeating the command completes an interrupted one."
    },
    mixinStandardHelpOptions = true)
@NullMarked
final class RegionAddCommand implements Callable<Integer> {
  @Mixin RegionOptions options = new RegionOptions();
  @Mixin OutputOptions output = new OutputOptions();

  @Option(
      names = "--link-address",
      paramLabel = "NAME=HOST:PORT",
      description =
          "where the other regions reach this one; separate several by commas (default: the"
              + " addresses that this command uses)")
  Map<String, String> linkAddresses = new LinkedHashMap<>();

  @Option(
      names = "--allow-plain-links",
      description = "accept a cluster without TLS; its data and link passwords travel unencrypted")
  boolean allowPlainLinks;

  @Override
  public Integer call() throws CliException {
    RegionAdmin admin =
        allowPlainLinks ? options.admin(output).allowingPlainLinks() : options.admin(output);
    List<RegionCluster> clusters = withLinkAddresses(options.clusters(admin));
    GroupStatus group = RegionCommand.ask(() -> admin.add(clusters));
    output.result(RegionStatusCommand.Result.of(group), GroupText.render(group));
    return ExitCode.OK;
  }

  private List<RegionCluster> withLinkAddresses(List<RegionCluster> given) {
    Map<String, String> unused = new LinkedHashMap<>(linkAddresses);
    List<RegionCluster> clusters = new ArrayList<>();
    for (RegionCluster cluster : given) {
      String text = unused.remove(cluster.name());
      clusters.add(
          text == null
              ? cluster
              : new RegionCluster(
                  cluster.name(), cluster.addresses(), options.endpoints("--link-address", text)));
    }
    if (!unused.isEmpty()) {
      throw options.usage(
          "--link-address: no --dir or --cluster has the name "
              + String.join(", ", unused.keySet()));
    }
    return clusters;
  }
}
