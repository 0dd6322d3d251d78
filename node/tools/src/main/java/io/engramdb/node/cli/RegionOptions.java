package io.engramdb.node.cli;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.TextLines;
import io.engramdb.node.orchestration.hosts.BundleDirectory;
import io.engramdb.node.orchestration.hosts.HostCluster;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.LocalRegions;
import io.engramdb.node.regions.RegionAdmin;
import io.engramdb.node.regions.RegionCluster;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code engram region} that name its clusters and their logins. */
@NullMarked
final class RegionOptions {
  private static final List<String> REMOTE_ONLY =
      List.of("--user", "--password-file", "--tls", "--cacert");

  /** A value that may start with the name of the region to which it applies. */
  record Named(@Nullable String name, String value) {
    private static final Pattern FORM = Pattern.compile("([\\w.-]+)=(.*)");

    static Named parse(String text) {
      Matcher parts = FORM.matcher(text);
      return parts.matches() ? new Named(parts.group(1), parts.group(2)) : new Named(null, text);
    }
  }

  @Spec(Spec.Target.MIXEE)
  @Nullable CommandSpec spec;

  @Option(
      names = "--dir",
      paramLabel = "[NAME=]DIR",
      description =
          "a region, by the directory of engram up or engram bundle, or all those of engram up"
              + " --regions; repeatable (default: ./.engram)")
  List<String> directories = new ArrayList<>();

  @Option(
      names = "--cluster",
      paramLabel = "[NAME=]HOST:PORT",
      description = "a region, by client ports separated by commas; repeatable")
  List<String> remotes = new ArrayList<>();

  @Option(
      names = "--user",
      paramLabel = "[NAME=]USER",
      description = "ACL user for every --cluster, or for the one with that name")
  List<String> users = new ArrayList<>();

  @Option(
      names = "--password-file",
      paramLabel = "[NAME=]FILE",
      description = "file with that user's password (default: the variable ENGRAM_PASSWORD)")
  List<String> passwordFiles = new ArrayList<>();

  @Option(names = "--tls", description = "connect to every --cluster with TLS")
  boolean tls;

  @Option(
      names = "--cacert",
      paramLabel = "[NAME=]FILE",
      description = "certificate authority of every --cluster, or of one; implies TLS")
  List<String> authorities = new ArrayList<>();

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      description = "how long one step may go without progress (default: 60)")
  int waitSeconds = 60;

  @Option(names = "--json", description = "short for -o json")
  boolean json;

  RegionAdmin admin(OutputOptions output) {
    if (json) {
      output.format = OutputOptions.Format.json;
    }
    if (waitSeconds < 1) {
      throw usage("--wait-seconds must be at least 1");
    }
    return new RegionAdmin(Duration.ofSeconds(waitSeconds), output::progress);
  }

  /** Returns the clusters in the order of the command line. */
  List<RegionCluster> clusters(RegionAdmin admin) throws CliException {
    checkLogins();
    List<RegionCluster> clusters = new ArrayList<>();
    Iterator<String> nextDirectory = directories().iterator();
    Iterator<String> nextRemote = remotes.iterator();
    for (OptionSpec option : command().commandLine().getParseResult().matchedOptions()) {
      if (option.longestName().equals("--dir")) {
        clusters.addAll(inDirectory(Named.parse(nextDirectory.next()), admin));
      } else if (option.longestName().equals("--cluster")) {
        clusters.add(remote(Named.parse(nextRemote.next())));
      }
    }
    return clusters.isEmpty() ? inDirectory(Named.parse(nextDirectory.next()), admin) : clusters;
  }

  /** Returns those of the directories that {@code engram up --regions} made. */
  List<LocalRegions> localGroups() {
    return directories().stream()
        .map(text -> new LocalRegions(Path.of(Named.parse(text).value())))
        .filter(LocalRegions::exists)
        .toList();
  }

  private List<String> directories() {
    return directories.isEmpty() && remotes.isEmpty()
        ? List.of(new DirectoryOption().path.toString())
        : directories;
  }

  private void checkLogins() {
    for (String option : REMOTE_ONLY) {
      if (remotes.isEmpty() && command().commandLine().getParseResult().hasMatchedOption(option)) {
        throw usage(option + " needs --cluster");
      }
    }
    List<@Nullable String> names = new ArrayList<>();
    remotes.forEach(text -> names.add(Named.parse(text).name()));
    for (List<String> values : List.of(users, passwordFiles, authorities)) {
      for (String text : values) {
        String name = Named.parse(text).name();
        if (name != null && !names.contains(name)) {
          throw usage(
              "no --cluster has the name " + name + "; write --cluster " + name + "=HOST:PORT");
        }
      }
    }
  }

  private List<RegionCluster> inDirectory(Named directory, RegionAdmin admin) throws CliException {
    Path path = Path.of(directory.value());
    LocalRegions regions = new LocalRegions(path);
    if (regions.exists() && directory.name() == null) {
      return LocalGroup.members(regions.requireRegions(), admin);
    }
    BundleDirectory bundles = new BundleDirectory(path);
    Optional<HostCluster> hosts = bundles.stored();
    List<ServerAddress> addresses =
        hosts.isEmpty()
            ? new ClusterDirectory(path).securedDataNodes()
            : addresses(
                String.join(",", hosts.get().seeds()),
                true,
                bundles.authority(),
                hosts.get().settings().user(),
                password(bundles.passwordFile()));
    return List.of(new RegionCluster(directory.name(), addresses, List.of()));
  }

  private RegionCluster remote(Named cluster) throws CliException {
    String name = cluster.name();
    Path authority = valueFor(name, authorities).map(Path::of).orElse(null);
    String user = valueFor(name, users).orElse(null);
    Optional<String> file = valueFor(name, passwordFiles);
    String password =
        file.isPresent()
            ? password(Path.of(file.get()))
            : System.getenv().getOrDefault("ENGRAM_PASSWORD", "");
    List<ServerAddress> addresses =
        addresses(
            cluster.value(),
            tls || authority != null,
            authority,
            user,
            password.isEmpty() && user == null ? null : password);
    return new RegionCluster(name, addresses, List.of());
  }

  private List<ServerAddress> addresses(
      String text,
      boolean secure,
      @Nullable Path authority,
      @Nullable String user,
      @Nullable String password) {
    return endpoints("--cluster", text).stream()
        .map(each -> new ServerAddress(each.host(), each.port(), secure, authority, user, password))
        .toList();
  }

  List<Endpoint> endpoints(String option, String text) {
    return ClusterOption.parse(command(), option, text).stream()
        .map(each -> new Endpoint(each.host(), each.port()))
        .toList();
  }

  /** Prefers the value for this region to the one for all. */
  private static Optional<String> valueFor(@Nullable String name, List<String> values) {
    List<Named> lastFirst = values.reversed().stream().map(Named::parse).toList();
    return lastFirst.stream()
        .filter(each -> Objects.equals(each.name(), name))
        .findFirst()
        .or(() -> lastFirst.stream().filter(each -> each.name() == null).findFirst())
        .map(Named::value);
  }

  private static String password(Path file) throws CliException {
    try {
      return TextLines.read(file).stream()
          .findFirst()
          .map(TextLines::decode)
          .filter(line -> !line.isEmpty())
          .orElseThrow(() -> new CliException(file + " has no password in its first line"));
    } catch (IOException e) {
      throw new CliException("cannot read the password in " + file + ": " + e, e);
    }
  }

  private CommandSpec command() {
    return Objects.requireNonNull(spec);
  }

  ParameterException usage(String message) {
    return new ParameterException(command().commandLine(), message);
  }
}
