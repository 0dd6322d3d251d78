package io.engramdb.operator.controller;

import io.engramdb.node.base.MemorySizing;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.inventory.Defaults;
import io.engramdb.operator.inventory.Desired;
import io.engramdb.operator.manifest.MemberPod;
import io.fabric8.kubernetes.api.model.Node;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses a cluster's {@link Defaults}. Those of a running cluster change only together with the
 * fields that they belong to, so they cause no restart or interruption of their own.
 *
 * @param nodes lists the nodes that the spec's pods may use; none if the operator may not list them
 */
@NullMarked
record DefaultsChoice(OperatorSettings settings, ClusterSpec spec, Supplier<List<Node>> nodes) {
  Defaults forNewCluster() {
    // Another image may refuse the directives atomic-multi-key and atomic-multi-key-strict.
    boolean hasOwnImage = spec.image().isEmpty() || spec.image().equals(settings.image());
    boolean sharesRestore = spec.restore() != null && spec.shards() > 1;
    return new Defaults(
        canSelectArchitecture(nodes.get()) ? settings.architecture() : "",
        settings.platformUserIds(),
        true,
        true,
        hasOwnImage,
        hasOwnImage,
        hasOwnImage || choosesPool(),
        sharesRestore ? System.currentTimeMillis() : 0,
        true);
  }

  /**
   * The user ids stay, because they own the files.
   *
   * @param machines the names of the nodes that the members run on
   */
  Defaults forRunningCluster(Desired before, String image, Set<String> machines) {
    Defaults kept = before.defaults();
    boolean restarts = !image.equals(before.image()) || !spec.pod().equals(before.spec().pod());
    return new Defaults(
        restarts ? architecture(kept.architecture(), machines) : kept.architecture(),
        kept.platformUserIds(),
        kept.keepsClientAddresses() || !spec.network().equals(before.spec().network()),
        kept.largeHeap() || !spec.size().memory().equals(before.spec().size().memory()),
        kept.atomicMultiKey(),
        kept.strictMultiKey(),
        kept.denseHeap() || choosesPool(),
        0,
        kept.delaysStop() || restarts);
  }

  /** An earlier cluster opts in to the larger heap by naming the pool that it leaves. */
  private boolean choosesPool() {
    return spec.parameters().keySet().stream()
        .anyMatch(MemorySizing.POOL_DIRECTIVE::equalsIgnoreCase);
  }

  /** A member's volume may be tied to its machine, which must therefore remain eligible. */
  private String architecture(String previous, Set<String> machines) {
    List<Node> eligible = nodes.get();
    boolean staysInPlace =
        previous.equals(settings.architecture())
            || (!machines.isEmpty()
                && eligible.stream()
                    .filter(this::hasArchitecture)
                    .map(node -> node.getMetadata().getName())
                    .toList()
                    .containsAll(machines));
    return staysInPlace && canSelectArchitecture(eligible) ? settings.architecture() : "";
  }

  /** A spec that selects only nodes of another CPU must have an image for them. */
  private boolean canSelectArchitecture(List<Node> eligible) {
    return !spec.pod().nodeSelector().containsKey(MemberPod.ARCHITECTURE_LABEL)
        && (eligible.isEmpty() || eligible.stream().anyMatch(this::hasArchitecture));
  }

  private boolean hasArchitecture(Node node) {
    return settings
        .architecture()
        .equals(node.getMetadata().getLabels().get(MemberPod.ARCHITECTURE_LABEL));
  }
}
