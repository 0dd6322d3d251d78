package io.engramdb.operator.api;

import java.util.Map;

/**
 * The names and labels of a cluster's objects. Every name has a suffix, so no two clusters collide.
 */
public record Names(String cluster) {
  public static final String CLUSTER_LABEL = "engramdb.io/cluster";
  public static final String SHARD_LABEL = "engramdb.io/shard";
  public static final String MEMBER_LABEL = "engramdb.io/member";
  public static final String ROLE_LABEL = "engramdb.io/role";
  public static final String MANAGER_LABEL = "engramdb.io/manager";
  public static final String COMPONENT_LABEL = "app.kubernetes.io/component";
  public static final String ADMIN_USER = "engram_admin";
  public static final String USERNAME_KEY = "username";
  public static final String PASSWORD_KEY = "password";
  public static final String DATA_KEY = "key";
  public static final String AUTHORITY_KEY = "ca.crt";
  public static final String CERTIFICATE_KEY = "tls.crt";
  public static final String PRIVATE_KEY = "tls.key";

  public Map<String, String> labels() {
    return Map.of("app.kubernetes.io/name", "engram", CLUSTER_LABEL, cluster);
  }

  public String accessLabel() {
    return "access.engramdb.io/" + cluster;
  }

  public String shard(int number) {
    return cluster + "-s" + number;
  }

  /** Names a member's StatefulSet and its volume claim. */
  public String member(int shard, int number) {
    return shard(shard) + "-m" + number;
  }

  /** Names the headless Service and the NetworkPolicy. */
  public String members() {
    return cluster + "-members";
  }

  public String clusterService() {
    return cluster + "-cluster";
  }

  public String endpointService() {
    return cluster + "-endpoint";
  }

  public String sentinelService() {
    return cluster + "-sentinel";
  }

  public String connection() {
    return cluster + "-connection";
  }

  /** Names the ConfigMap with the certificate that clients trust. */
  public String ca() {
    return cluster + "-ca";
  }

  public String inventory() {
    return cluster + "-inventory";
  }

  public String authSecret() {
    return cluster + "-auth";
  }

  public String adminSecret() {
    return cluster + "-admin";
  }

  public String authoritySecret() {
    return cluster + "-authority";
  }

  public String tlsSecret() {
    return cluster + "-tls";
  }

  public String storeTask() {
    return cluster + "-store";
  }
}
