package io.engramdb.control.platform.kubernetes;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;

/** Calls the API server, and fails with {@link AdminException} as drivers do. */
record KubernetesApi(KubernetesClient client, String namespace) {
  private static final int UNPROCESSABLE = 422;

  /** The client's default namespace is that of the clusters. */
  <T> T call(Function<KubernetesClient, T> request) {
    try {
      return request.apply(client);
    } catch (KubernetesClientException e) {
      throw e.getStatus() == null
          ? new AdminException(reason(e), "Kubernetes does not answer", e)
          : new AdminException(reason(e), "Kubernetes refused: " + e.getStatus().getMessage());
    }
  }

  private static Reason reason(KubernetesClientException failure) {
    return switch (failure.getCode()) {
      case HttpURLConnection.HTTP_BAD_REQUEST, UNPROCESSABLE -> Reason.INVALID_ARGUMENT;
      case HttpURLConnection.HTTP_FORBIDDEN -> Reason.PERMISSION_DENIED;
      case HttpURLConnection.HTTP_NOT_FOUND -> Reason.NOT_FOUND;
      case HttpURLConnection.HTTP_CONFLICT -> Reason.FAILED_PRECONDITION;
      default -> Reason.UNAVAILABLE;
    };
  }

  <T extends HasMetadata> Optional<T> find(Class<T> type, String name) {
    return call(api -> Optional.ofNullable(api.resources(type).withName(name).get()));
  }

  void create(HasMetadata object) {
    call(api -> api.resource(object).create());
  }

  /** Does nothing if there is no such object. */
  void delete(Class<? extends HasMetadata> type, String name) {
    call(api -> api.resources(type).withName(name).delete());
  }

  /** The client's own call would first wait for the pod to be ready, which a sick one is not. */
  String podLog(String pod, int lines, int maxBytes) {
    String path =
        "/api/v1/namespaces/%s/pods/%s/log?tailLines=%s&limitBytes=%s"
            .formatted(namespace, pod, lines, maxBytes);
    return call(api -> Optional.ofNullable(api.raw(path)))
        .orElseThrow(() -> new AdminException(Reason.NOT_FOUND, "there is no pod " + pod));
  }

  byte[] secretEntry(String name, String key) {
    return find(Secret.class, name)
        .map(secret -> secret.getData().get(key))
        .map(Base64.getDecoder()::decode)
        .orElseThrow(
            () ->
                new AdminException(
                    Reason.UNAVAILABLE, "Secret " + name + " is missing, or has no entry " + key));
  }
}
