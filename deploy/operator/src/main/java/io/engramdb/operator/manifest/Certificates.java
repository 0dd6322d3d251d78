package io.engramdb.operator.manifest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.orchestration.setup.CertificateAuthority;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.api.Regions;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.Site;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Fills and renews the TLS Secrets. Members reload them, so a renewal restarts nothing. */
public record Certificates(Inventory inventory, Instant now) {
  /** Clients have this long to pick up the renewed authority, which keeps its key. */
  private static final Duration AUTHORITY_MARGIN = Duration.ofDays(5 * 365);

  private static final Duration SERVER_MARGIN = Duration.ofDays(365);

  public Secret authority(Secret current) {
    if (current.getData().isEmpty()) {
      return with(current, CertificateAuthority.create(now).pem()).build();
    }
    return expires(current, AUTHORITY_MARGIN)
        ? with(current, CertificateAuthority.of(pem(current)).renewed(now).pem()).build()
        : current;
  }

  public Secret server(Secret current, Secret authority) {
    CertificateAuthority.Pem issuer = pem(authority);
    String revision = Revision.digest(hosts(), issuer.certificate());
    if (revision.equals(Revision.of(current.getMetadata())) && !expires(current, SERVER_MARGIN)) {
      return current;
    }
    return with(
            current,
            CertificateAuthority.of(issuer).issue(inventory.names().members(), hosts(), now))
        .addToData(Names.AUTHORITY_KEY, encode(issuer.certificate()))
        .editMetadata()
        .addToAnnotations(Revision.ANNOTATION, revision)
        .endMetadata()
        .build();
  }

  /** A wildcard covers future members, and the loopback names serve port forwarding. */
  private List<String> hosts() {
    Site site = inventory.site();
    Names names = site.names();
    List<String> hosts =
        new ArrayList<>(List.of("*." + site.host(names.members()), "localhost", "127.0.0.1"));
    for (String service :
        List.of(names.clusterService(), names.endpointService(), names.sentinelService())) {
      String qualified = service + "." + site.namespace();
      Collections.addAll(hosts, service, qualified, qualified + ".svc", site.host(service));
    }
    hosts.addAll(inventory.spec().tls().extraNames());
    Optional.ofNullable(inventory.spec().regions())
        .flatMap(regions -> regions.member(regions.local()))
        .map(Regions.Member::host)
        .filter(host -> !host.isEmpty() && !hosts.contains(host))
        .ifPresent(hosts::add);
    return hosts;
  }

  private boolean expires(Secret secret, Duration margin) {
    return CertificateAuthority.expiry(pem(secret).certificate()).isBefore(now.plus(margin));
  }

  private static SecretBuilder with(Secret secret, CertificateAuthority.Pem pem) {
    return secret
        .edit()
        .withType("kubernetes.io/tls")
        .addToData(Names.CERTIFICATE_KEY, encode(pem.certificate()))
        .addToData(Names.PRIVATE_KEY, encode(pem.key()));
  }

  private static CertificateAuthority.Pem pem(Secret secret) {
    UnaryOperator<String> entry =
        key ->
            new String(Base64.getDecoder().decode(secret.getData().getOrDefault(key, "")), UTF_8);
    return new CertificateAuthority.Pem(
        entry.apply(Names.CERTIFICATE_KEY), entry.apply(Names.PRIVATE_KEY));
  }

  private static String encode(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
