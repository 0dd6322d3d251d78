package io.engramdb.operator.controller;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.Endpoint;
import io.engramdb.node.regions.RegionCluster;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.api.Ports;
import io.engramdb.operator.api.Regions;
import io.engramdb.operator.inventory.Inventory;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * How the operator and the other regions reach one region.
 *
 * @param authority in PEM; empty for the certificates that Java trusts
 */
@NullMarked
record RegionLogin(
    String name,
    Endpoint address,
    Endpoint linkAddress,
    boolean tls,
    String authority,
    String user,
    String password) {

  /** Fails with NOT_FOUND while a Secret or the authority is missing. */
  static RegionLogin read(
      ClusterObjects objects, Inventory inventory, Regions regions, Regions.Member member) {
    String cluster =
        member.name().equals(regions.local()) ? inventory.site().name() : member.cluster();
    Endpoint host = new Endpoint(member.host(), member.port());
    boolean tls = inventory.spec().tls().enabled();
    if (cluster.isEmpty()) {
      return fromSecret(objects, member, host);
    }
    Names names = new Names(cluster);
    Endpoint service = new Endpoint(inventory.site().host(names.clusterService()), Ports.CLIENT);
    String password = new Secrets(objects).text(names.adminSecret(), Names.PASSWORD_KEY);
    return new RegionLogin(
        member.name(),
        service,
        member.host().isEmpty() ? service : host,
        tls,
        tls ? authority(objects, names) : "",
        Names.ADMIN_USER,
        password);
  }

  private static RegionLogin fromSecret(
      ClusterObjects objects, Regions.Member member, Endpoint host) {
    if (member.secret().isEmpty()) {
      throw new AdminException(
          Reason.NOT_FOUND, "the first region needs a secret for " + member.name());
    }
    Map<String, byte[]> secret = new Secrets(objects).read(member.secret(), Names.PASSWORD_KEY);
    UnaryOperator<String> entry =
        key ->
            new String(secret.getOrDefault(key, new byte[0]), UTF_8).replaceFirst("\r?\n\\z", "");
    String user = entry.apply(Names.USERNAME_KEY);
    return new RegionLogin(
        member.name(),
        host,
        host,
        /* tls= */ true,
        entry.apply(Names.AUTHORITY_KEY),
        user.isEmpty() ? Names.ADMIN_USER : user,
        entry.apply(Names.PASSWORD_KEY));
  }

  private static String authority(ClusterObjects objects, Names names) {
    return objects
        .find(ConfigMap.class, names.ca())
        .map(map -> map.getData().get(Names.AUTHORITY_KEY))
        .orElseThrow(
            () ->
                new AdminException(
                    Reason.NOT_FOUND,
                    "ConfigMap " + names.ca() + " is missing; does that cluster have TLS?"));
  }

  /** Writes the authority into a directory, since clients read it from a file. */
  RegionCluster toCluster(Path directory) throws IOException {
    Path file =
        authority.isEmpty() ? null : Files.writeString(directory.resolve(name + ".crt"), authority);
    return new RegionCluster(
        name,
        List.of(new ServerAddress(address.host(), address.port(), tls, file, user, password)),
        List.of(linkAddress));
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return name;
  }
}
