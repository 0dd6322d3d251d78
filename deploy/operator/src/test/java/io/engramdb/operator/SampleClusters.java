package io.engramdb.operator;

import io.engramdb.node.orchestration.Phase;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.inventory.Defaults;
import io.engramdb.operator.inventory.Desired;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.Site;
import io.engramdb.operator.manifest.MemberPod;
import io.engramdb.operator.manifest.Revision;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Clusters in three zones, from specs in YAML's flow style. */
public final class SampleClusters {
  private static final KubernetesSerialization YAML = new KubernetesSerialization();

  private SampleClusters() {}

  public static <T> T parse(String fields, Class<T> type) {
    return YAML.unmarshal("---\n{" + fields + "}", type);
  }

  public static Desired desired(String fields) {
    ClusterSpec spec = parse(fields, ClusterSpec.class);
    return new Desired(
        spec,
        spec.image().isEmpty() ? "engram:1" : spec.image(),
        spec.zones().isEmpty() ? List.of("a", "b", "c") : spec.zones());
  }

  public static Inventory planned(String fields) {
    return Inventory.create(new Site("shop", "prod", "cluster.local"), "uid", desired(fields), 1);
  }

  public static Inventory planned(String fields, Defaults defaults) {
    Desired plain = desired(fields);
    return planned(fields).with(new Desired(plain.spec(), plain.image(), plain.zones(), defaults));
  }

  public static Inventory running(String fields) {
    Inventory planned = planned(fields);
    return planned.with(
        planned
            .roster()
            .mapShards(shard -> shard.in(Phase.ACTIVE))
            .mapMembers(
                member ->
                    member.provenWith(
                        Revision.of(
                            new MemberPod(planned, member.asPrepared())
                                .template()
                                .getMetadata()))));
  }

  public static PodTemplateSpec pod(Inventory inventory, int member) {
    return new MemberPod(inventory, inventory.roster().members().get(member)).template();
  }

  /** Writes a pod's configuration file, with its absolute paths moved under a directory. */
  public static Path writeConfiguration(PodTemplateSpec pod, Path root) throws IOException {
    Files.writeString(Files.createDirectories(root).resolve("login.conf"), "");
    return Files.writeString(
        root.resolve("engram.conf"),
        pod.getMetadata()
            .getAnnotations()
            .get(MemberPod.CONFIG_ANNOTATION)
            .replace("/etc/engram/admin", root.toString())
            .replace("/var/lib/engram", root.toString()));
  }
}
