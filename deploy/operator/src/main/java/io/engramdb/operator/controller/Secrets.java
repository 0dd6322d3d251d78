package io.engramdb.operator.controller;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.setup.MemberDirectives;
import io.engramdb.node.orchestration.setup.RandomIds;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.manifest.Certificates;
import io.engramdb.operator.manifest.MemberConfiguration;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Reads Secrets, and generates the cluster's passwords and certificates. They outlive the resource.
 */
record Secrets(ClusterObjects objects) {
  /** Returns the entries of a Secret that must have this key. */
  Map<String, byte[]> read(String name, String key) {
    return objects
        .find(Secret.class, name)
        .map(Secret::getData)
        .filter(data -> !data.getOrDefault(key, "").isEmpty())
        .orElseThrow(
            () ->
                new AdminException(
                    Reason.NOT_FOUND, "Secret " + name + " is missing, or has no entry " + key))
        .entrySet()
        .stream()
        .collect(
            Collectors.toMap(
                Map.Entry::getKey, entry -> Base64.getDecoder().decode(entry.getValue())));
  }

  String text(String name, String key) {
    return new String(requireNonNull(read(name, key).get(key)), UTF_8);
  }

  /** Fails if a Secret that the spec has the members mount would keep them from starting. */
  void checkMounted(ClusterSpec spec) {
    if (!spec.tls().clusterCaSecret().isEmpty()) {
      read(spec.tls().clusterCaSecret(), Names.AUTHORITY_KEY);
    }
    ClusterSpec.Encryption encryption = spec.encryption();
    if (encryption != null) {
      String name = encryption.keySecret();
      try {
        KeyRing.decode(requireNonNull(read(name, Names.DATA_KEY).get(Names.DATA_KEY)));
      } catch (IllegalArgumentException e) {
        throw new AdminException(
            Reason.NOT_FOUND, "the entry key of Secret " + name + " is no data key", e);
      }
    }
  }

  void generate(Inventory inventory) {
    Names names = inventory.names();
    if (objects.findOwn(Secret.class, names.adminSecret()).isEmpty()) {
      String password = RandomIds.secret();
      objects.save(
          login(names.adminSecret(), Names.ADMIN_USER, password)
              .withImmutable(true)
              .addToStringData(MemberConfiguration.SECRET_FILE, RandomIds.secret())
              .addToStringData(
                  MemberConfiguration.LOGIN_FILE,
                  new MemberDirectives("Login").login(Names.ADMIN_USER, password).text())
              .build());
    }
    if (inventory.spec().authentication() == ClusterSpec.Authentication.PASSWORD
        && objects.find(Secret.class, names.authSecret()).isEmpty()) {
      objects.save(
          login(names.authSecret(), AccessPolicy.DEFAULT_USER, RandomIds.secret()).build());
    }
    if (inventory.spec().tls().enabled() && inventory.spec().tls().secret().isEmpty()) {
      Certificates certificates = new Certificates(inventory, Instant.now());
      Secret authority = update(names.authoritySecret(), certificates::authority);
      update(names.tlsSecret(), current -> certificates.server(current, authority));
    }
  }

  private Secret update(String name, UnaryOperator<Secret> change) {
    Secret current = objects.findOwn(Secret.class, name).orElseGet(() -> named(name).build());
    Secret next = change.apply(current);
    return next.equals(current) ? current : objects.save(next);
  }

  private static SecretBuilder login(String name, String user, String password) {
    return named(name)
        .addToStringData(Names.USERNAME_KEY, user)
        .addToStringData(Names.PASSWORD_KEY, password);
  }

  private static SecretBuilder named(String name) {
    return new SecretBuilder().withNewMetadata().withName(name).endMetadata();
  }
}
