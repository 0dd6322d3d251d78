package io.engramdb.node.orchestration.local;

import java.lang.module.ModuleDescriptor.Version;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Orders builds, as far as their version and feature version do. */
public record Release(String version, long featureVersion) {
  private static final String FLAG = "-Dengram.release=";
  private static final Pattern FLAG_PATTERN =
      Pattern.compile(Pattern.quote(FLAG) + "(\\S+)/(\\d{1,18})");

  /** Reads the release from a command line. Earlier releases have none there. */
  static Optional<Release> of(List<String> arguments) {
    return arguments.stream()
        .map(FLAG_PATTERN::matcher)
        .filter(Matcher::matches)
        .map(flag -> new Release(flag.group(1), Long.parseLong(flag.group(2))))
        .findFirst();
  }

  String flag() {
    return FLAG + version + "/" + featureVersion;
  }

  public boolean isNewerThan(Release other) {
    if (featureVersion > other.featureVersion) {
      return true;
    }
    try {
      return Version.parse(version).compareTo(Version.parse(other.version)) > 0;
    } catch (IllegalArgumentException unordered) {
      return false;
    }
  }

  @Override
  public String toString() {
    return version + " (feature version " + featureVersion + ")";
  }
}
