package io.engramdb.control.platform.kubernetes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.engramdb.control.model.Cluster;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.setup.DataKeyRules;
import io.engramdb.snapshot.objects.StoreUrl;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.TreeMap;

/** Gives the pods of one cluster access to stores. Key files become Secrets. */
record PodStores(KubernetesApi api, String credentialsSecret, Cluster cluster) {
  static final String KEY_ENTRY = "key";

  /** A restore may need another key than the cluster's own backups. */
  enum Use {
    BACKUP,
    RESTORE
  }

  /** Returns the URL without the key file, which pods do not have. */
  static String url(StoreUrl store) {
    if (store.toString().contains("?")) {
      throw new AdminException(
          Reason.INVALID_ARGUMENT, "pods cannot read " + store + ", because its name contains '?'");
    }
    StringJoiner options = new StringJoiner("&", "?", "").setEmptyValue("");
    new TreeMap<>(store.options())
        .forEach(
            (name, value) -> {
              if (!name.equals(StoreUrl.KEY_FILE)) {
                options.add(name + "=" + value);
              }
            });
    return store.toString() + options;
  }

  ObjectNode access(StoreUrl store, Use use) {
    return ClusterSpecs.noFields()
        .put("credentialsSecret", credentialsSecret)
        .put("keySecret", store.option(StoreUrl.KEY_FILE) == null ? "" : secretName(use));
  }

  /** Creates the Secret that {@link #access} names, if any. */
  void publishKey(StoreUrl store, Use use) {
    String file = store.option(StoreUrl.KEY_FILE);
    if (file == null || api.find(Secret.class, secretName(use)).isPresent()) {
      return;
    }
    api.create(secret(use, Path.of(file)));
  }

  /**
   * Passes a rotation of the cluster's key on to its pods. The Secret is created anew, because
   * earlier releases made it immutable, and pods do not follow such a one.
   */
  void refreshKey(Path file) {
    DataKeyRules.read(file);
    Secret wanted = secret(Use.BACKUP, file);
    if (api.find(Secret.class, secretName(Use.BACKUP))
        .filter(found -> !Boolean.TRUE.equals(found.getImmutable()))
        .filter(found -> found.getData().equals(wanted.getData()))
        .isEmpty()) {
      api.delete(Secret.class, secretName(Use.BACKUP));
      api.create(wanted);
    }
  }

  private Secret secret(Use use, Path file) {
    try {
      return new SecretBuilder()
          .withNewMetadata()
          .withName(secretName(use))
          .endMetadata()
          .addToData(KEY_ENTRY, Base64.getEncoder().encodeToString(Files.readAllBytes(file)))
          .build();
    } catch (IOException e) {
      throw new AdminException(Reason.FAILED_PRECONDITION, "cannot read the backup key", e);
    }
  }

  void deleteKeys() {
    for (Use use : Use.values()) {
      api.delete(Secret.class, secretName(use));
    }
  }

  String secretName(Use use) {
    return "%s-%s-key-%.8s"
        .formatted(cluster.name(), use.name().toLowerCase(Locale.ROOT), cluster.id());
  }
}
