package io.engramdb.operator.api;

import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.Map;

/** The custom resource. The chart's CRD is generated from this class. */
@Group("engramdb.io")
@Version("v1alpha1")
@ShortNames("engram")
@ValidationRule(
    value = "self.metadata.name.matches('^[a-z][-a-z0-9]{0,39}$')",
    message = "a name has up to 40 letters, digits and hyphens, and starts with a letter")
@AdditionalPrinterColumn(
    name = "Shards",
    jsonPath = ".status.shards",
    type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(
    name = "Available",
    jsonPath = ".status.conditions[?(@.type=='Available')].status")
@AdditionalPrinterColumn(name = "Ready", jsonPath = ".status.conditions[?(@.type=='Ready')].status")
@AdditionalPrinterColumn(
    name = "Reason",
    jsonPath = ".status.conditions[?(@.type=='Ready')].reason")
public final class EngramCluster extends CustomResource<ClusterSpec, ClusterState>
    implements Namespaced {
  /** The scale subresource cannot be read without {@code spec.shards}. */
  @Default("{}")
  @Override
  public ClusterSpec getSpec() {
    return super.getSpec();
  }

  @Override
  protected ClusterSpec initSpec() {
    return ClusterSpec.of(Map.of());
  }
}
