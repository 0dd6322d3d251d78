package io.engramdb.operator.controller;

import io.engramdb.operator.api.Names;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.manifest.MemberObjects;
import io.engramdb.operator.manifest.NetworkObjects;
import io.engramdb.operator.manifest.Revision;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Maintains the objects that belong to no single member. */
final class SharedObjects {
  /** How soon an edited or deleted object is restored. */
  private static final long RESYNC_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final ClusterObjects objects;
  private final String operatorNamespace;
  private final Map<String, String> appliedRevisions = new HashMap<>();
  private long resyncedNanos = System.nanoTime();

  SharedObjects(ClusterObjects objects, String operatorNamespace) {
    this.objects = objects;
    this.operatorNamespace = operatorNamespace;
  }

  void apply(Inventory inventory, Problems problems) {
    if (System.nanoTime() - resyncedNanos > RESYNC_NANOS) {
      resyncedNanos = System.nanoTime();
      appliedRevisions.clear();
    }
    problems.attempt(() -> whenChanged("secrets", inventory.spec(), () -> applySecrets(inventory)));
    Runnable checkMounted = () -> new Secrets(objects).checkMounted(inventory.spec());
    problems.attempt(() -> whenChanged("mounted", inventory.spec(), checkMounted));
    problems.attempt(() -> whenChanged("network", inventory.spec(), () -> applyNetwork(inventory)));
    List<PodDisruptionBudget> budgets = new MemberObjects(inventory).budgets();
    problems.attempt(() -> whenChanged("budgets", budgets, () -> applyBudgets(budgets)));
  }

  private void whenChanged(String part, Object input, Runnable apply) {
    String revision = Revision.digest(input);
    if (!revision.equals(appliedRevisions.remove(part))) {
      apply.run();
    }
    appliedRevisions.put(part, revision);
  }

  private void applySecrets(Inventory inventory) {
    Secrets secrets = new Secrets(objects);
    secrets.generate(inventory);
    if (inventory.spec().tls().enabled()) {
      objects.apply(
          new ConfigMapBuilder()
              .withNewMetadata()
              .withName(inventory.names().ca())
              .endMetadata()
              .addToData(
                  Names.AUTHORITY_KEY, secrets.text(inventory.tlsSecret(), Names.AUTHORITY_KEY))
              .build());
    }
  }

  private void applyNetwork(Inventory inventory) {
    new NetworkObjects(inventory, operatorNamespace).all().forEach(objects::apply);
    if (!inventory.spec().network().policy()) {
      objects.delete(NetworkPolicy.class, inventory.names().members());
    }
  }

  private void applyBudgets(List<PodDisruptionBudget> budgets) {
    Set<String> obsolete = new HashSet<>(objects.ofShards(PodDisruptionBudget.class).keySet());
    for (PodDisruptionBudget budget : budgets) {
      objects.apply(budget);
      obsolete.remove(budget.getMetadata().getName());
    }
    obsolete.forEach(name -> objects.delete(PodDisruptionBudget.class, name));
  }
}
