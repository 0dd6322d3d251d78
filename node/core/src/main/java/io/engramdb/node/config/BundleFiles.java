package io.engramdb.node.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The layout of one host's bundle. Its files contain no paths, so it runs from any directory. */
@NullMarked
public record BundleFiles(Path directory) {
  public Path hostFile() {
    return directory.resolve("host.conf");
  }

  /** Returns the file with the variables that the launcher needs. */
  public Path environment() {
    return directory.resolve("engram.env");
  }

  public Path authority() {
    return directory.resolve("ca.crt");
  }

  public Path certificate() {
    return directory.resolve("node.crt");
  }

  public Path key() {
    return directory.resolve("node.key");
  }

  /** Exists only if the cluster encrypts its data with a key that the bundles carry. */
  public Path dataKey() {
    return directory.resolve("data.key");
  }

  /** Returns the configuration files of the members. */
  public List<Path> members() throws ConfigException {
    List<Path> members =
        Files.notExists(hostFile()) ? List.of() : HostFile.read(hostFile()).members();
    if (members.isEmpty()) {
      throw new ConfigException(
          directory + " is not the bundle of a host; engram bundle writes those to bundles/HOST");
    }
    return members;
  }

  /** Returns the flags that locate a member's data and keys. */
  public List<String> flags(Path member, Path data) throws ConfigException {
    String shard = member.getFileName().toString().replaceFirst("\\.conf$", "");
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--dir=" + data.resolve(shard).toAbsolutePath(),
                "--tls-cert-file=" + certificate(),
                "--tls-key-file=" + key(),
                "--tls-ca-cert-file=" + authority(),
                "--tls-cluster-ca-cert-file=" + authority()));
    // The member's file names the key without a directory, so a bundle that lost it is refused.
    Configuration written = ConfigSources.load(ConfigTable.standard(), member, Map.of(), flags);
    if (Path.of(written.text("data-key-file")).equals(dataKey().getFileName())) {
      flags.add("--data-key-file=" + dataKey().toAbsolutePath());
    }
    return flags;
  }

  /** Returns the configuration of each member. */
  public List<Configuration> load(Path data) throws ConfigException {
    List<Configuration> loaded = new ArrayList<>();
    for (Path member : members()) {
      loaded.add(ConfigSources.load(ConfigTable.standard(), member, Map.of(), flags(member, data)));
    }
    return loaded;
  }
}
