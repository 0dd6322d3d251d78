package io.engramdb.operator.controller;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.Roster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the inventory in a ConfigMap that outlives the resource. A write from an outdated read
 * fails.
 */
final class InventoryStore {

  private final ClusterObjects objects;
  private @Nullable ConfigMap stored;
  private @Nullable Inventory inventory;

  InventoryStore(ClusterObjects objects) {
    this.objects = objects;
  }

  void load() {
    inventory = null;
    stored = objects.findOwn(ConfigMap.class, objects.names().inventory()).orElse(null);
    if (stored != null) {
      Inventory found = Inventory.decode(stored.getData());
      // A copy would connect to the members of the original.
      if (!found.site().namespace().equals(objects.namespace())
          || !found.names().equals(objects.names())) {
        throw new AdminException(
            Reason.FAILED_PRECONDITION,
            "the inventory was copied from another cluster; restore a backup instead");
      }
      inventory = found;
    }
  }

  boolean exists() {
    return inventory != null;
  }

  Inventory get() {
    return requireNonNull(inventory);
  }

  void put(Inventory next) {
    if (!next.equals(inventory)) {
      ConfigMapBuilder map =
          stored == null
              ? new ConfigMapBuilder()
                  .withNewMetadata()
                  .withName(objects.names().inventory())
                  .endMetadata()
              : stored.edit();
      stored = objects.save(map.addToData(next.encode()).build());
      inventory = next;
    }
  }

  void put(Roster roster) {
    put(get().with(roster));
  }
}
