package io.engramdb.node.cli;

import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.ClusterConnection;
import io.engramdb.node.orchestration.Progress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that select a remote cluster instead of a local directory. */
final class ClusterOption {

  private static final Pattern ADDRESS =
      Pattern.compile("(?:\\[([0-9a-fA-F:.]+)]|([\\w.-]+)):(\\d{1,5})");
  private static final List<String> REMOTE_ONLY =
      List.of("--user", "--password", "--tls", "--cacert", "--cert", "--key", "--with");

  @Spec(Spec.Target.MIXEE)
  @Nullable CommandSpec spec;

  @Option(
      names = "--cluster",
      paramLabel = "HOST:PORT",
      description =
          "client or admin port of a member, instead of --dir; separate several by commas")
  @Nullable String addresses;

  @Option(names = "--user", paramLabel = "NAME", description = "ACL user for --cluster")
  @Nullable String user;

  @Option(
      names = "--password",
      paramLabel = "SECRET",
      description = "password for --cluster (default: the variable ENGRAM_PASSWORD)")
  @Nullable String password;

  @Option(names = "--tls", description = "connect to --cluster with TLS")
  boolean tls;

  @Option(names = "--cacert", paramLabel = "FILE", description = "certificate authority to trust")
  @Nullable Path authority;

  @Option(names = "--cert", paramLabel = "FILE", description = "client certificate")
  @Nullable Path certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "key of the client certificate")
  @Nullable Path key;

  /** Returns whether --cluster was given, and rejects options of the other mode. */
  boolean isRemote() {
    for (String option : addresses == null ? REMOTE_ONLY : List.of("--dir")) {
      if (Objects.requireNonNull(spec).commandLine().getParseResult().hasMatchedOption(option)) {
        throw usage(option + (addresses == null ? " needs" : " conflicts with") + " --cluster");
      }
    }
    return addresses != null;
  }

  ClusterConnection connect() {
    AdminCredentials credentials = credentials();
    return new ClusterConnection(seeds(), credentials);
  }

  List<HostPort> seeds() {
    return parse(Objects.requireNonNull(spec), "--cluster", Objects.requireNonNull(addresses));
  }

  /** Parses an option's value: addresses separated by commas. */
  static List<HostPort> parse(CommandSpec command, String option, String value) {
    return Stream.of(value.split(",", -1)).map(text -> address(command, option, text)).toList();
  }

  AdminCredentials credentials() {
    if (key != null && certificate == null) {
      throw usage("--key needs --cert");
    }
    String secret =
        password == null ? System.getenv().getOrDefault("ENGRAM_PASSWORD", "") : password;
    return new AdminCredentials(
        user, secret.isEmpty() ? null : secret, tls, authority, certificate, key);
  }

  /** Returns the remote cluster, or else the one in the directory. */
  ClusterAccess open(DirectoryOption directory, Progress progress) {
    return isRemote() ? connect() : directory.cluster(progress).access();
  }

  /** Removes advice that applies only to local clusters. */
  String adapt(String text) {
    return isRemote() ? text.replace(StatusText.LOCAL_HINT, "") : text;
  }

  Duration timeout(long waitSeconds) {
    if (waitSeconds < 1) {
      throw usage("--wait-seconds must be at least 1");
    }
    return Duration.ofSeconds(waitSeconds);
  }

  private static HostPort address(CommandSpec command, String option, String text) {
    Matcher parts = ADDRESS.matcher(text.strip());
    int port = parts.matches() ? Integer.parseInt(parts.group(3)) : 0;
    if (port < 1 || port > 65_535) {
      // The text is not repeated, because a URL may contain a password.
      throw new ParameterException(
          command.commandLine(),
          option + " takes HOST:PORT or [IPv6]:PORT, with a port from 1 to 65535");
    }
    return new HostPort(Objects.requireNonNullElse(parts.group(1), parts.group(2)), port);
  }

  private ParameterException usage(String message) {
    return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
  }
}
