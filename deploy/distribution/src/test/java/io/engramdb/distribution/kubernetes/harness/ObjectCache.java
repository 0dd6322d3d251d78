package io.engramdb.distribution.kubernetes.harness;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.cache.Store;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** Watches the objects of all namespaces, so that polling them costs no requests. */
@NullMarked
final class ObjectCache {
  private static final String SERVICE_NAME = "kubernetes.io/service-name";

  private final KubernetesClient client;
  private final Map<Class<?>, Store<?>> stores = new ConcurrentHashMap<>();

  ObjectCache(KubernetesClient client) {
    this.client = client;
  }

  KubernetesClient client() {
    return client;
  }

  <T extends HasMetadata> List<T> all(Class<T> type) {
    return store(type).list().stream().map(type::cast).toList();
  }

  /** Finds an object in the namespace of another one. */
  <T extends HasMetadata> Optional<T> find(Class<T> type, HasMetadata neighbour, String name) {
    return Optional.ofNullable(
            store(type).getByKey(neighbour.getMetadata().getNamespace() + "/" + name))
        .map(type::cast);
  }

  /** Matches by label, as kube-proxy does: the API server's own slice has no owner. */
  List<EndpointSlice> slices(Service service) {
    ObjectMeta wanted = service.getMetadata();
    return all(EndpointSlice.class).stream()
        .filter(slice -> wanted.getNamespace().equals(slice.getMetadata().getNamespace()))
        .filter(slice -> wanted.getName().equals(slice.getMetadata().getLabels().get(SERVICE_NAME)))
        .toList();
  }

  private Store<?> store(Class<? extends HasMetadata> type) {
    return stores.computeIfAbsent(
        type, _ -> client.resources(type).inAnyNamespace().inform().getStore());
  }
}
