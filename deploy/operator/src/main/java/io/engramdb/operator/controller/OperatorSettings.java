package io.engramdb.operator.controller;

import io.engramdb.operator.api.ClusterSpec.PodOptions;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The operator's environment variables.
 *
 * @param watchedNamespaces empty for all
 * @param architecture the CPU that images need; empty for any
 */
public record OperatorSettings(
    String image,
    String namespace,
    Set<String> watchedNamespaces,
    String domain,
    int port,
    String lease,
    String architecture,
    boolean platformUserIds) {
  public static OperatorSettings of(Map<String, String> environment) {
    String ownCpu = System.getProperty("os.arch").equals("aarch64") ? "arm64" : "amd64";
    return new OperatorSettings(
        read(environment, "ENGRAM_IMAGE", "", "\\S+"),
        read(environment, "ENGRAM_OPERATOR_NAMESPACE", "", "[-a-z0-9]+"),
        Stream.of(read(environment, "ENGRAM_WATCH_NAMESPACES", "", "[-a-z0-9, ]*").split("[, ]"))
            .filter(name -> !name.isEmpty())
            .collect(Collectors.toSet()),
        read(environment, "ENGRAM_CLUSTER_DOMAIN", "cluster.local", "[-a-z0-9.]*[a-z0-9]"),
        Integer.parseInt(read(environment, "ENGRAM_OPERATOR_PORT", "8080", "\\d{1,5}")),
        read(environment, "ENGRAM_OPERATOR_LEASE", SharedLease.NAME, "[a-z0-9][-a-z0-9.]*"),
        read(environment, "ENGRAM_IMAGE_ARCHITECTURE", ownCpu, "amd64|arm64|any")
            .replace("any", ""),
        read(environment, "ENGRAM_POD_USER_IDS", PodOptions.FIXED_IDS, "Fixed|Platform")
            .equals(PodOptions.PLATFORM_IDS));
  }

  private static String read(
      Map<String, String> environment, String name, String fallback, String pattern) {
    String value = environment.getOrDefault(name, fallback);
    if (!value.matches(pattern)) {
      throw new IllegalArgumentException(
          name + (value.isEmpty() ? " is not set" : " has the invalid value '" + value + "'"));
    }
    return value;
  }
}
