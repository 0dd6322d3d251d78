package io.engramdb.operator.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.operator.SampleClusters;
import io.engramdb.operator.inventory.Inventory;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class StorageDiagnosisTest {
  private static final Instant CREATED = Instant.parse("2026-01-01T00:00:00Z");
  private static final Inventory CLUSTER =
      SampleClusters.planned("dataTiering: {size: 1Gi, storageClass: fast}");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
               | Pending | none     | 20  | unbound immediate PersistentVolumeClaims | no default
          fast | Pending | none     | 20  | unbound immediate PersistentVolumeClaims | not exist
          fast | Pending | at once  | 20  | unbound immediate PersistentVolumeClaims | WaitForFirst
          fast | Pending | for node | 200 | -                                        | provisioner
          fast | Pending | none     | 20  | find available persistent volumes to bind | no free
          fast | Bound   | at once  | 1   | had volume node affinity conflict        | WaitForFirst
          fast | Bound   | at once  | 1   | match PersistentVolume's node affinity   | WaitForFirst
          fast | Pending | at once  | 2   | unbound immediate PersistentVolumeClaims |
          fast | Pending | for node | 60  | -                                        |
          fast | Pending | none     | 900 | Insufficient memory                      |
          fast | Bound   | at once  | 900 | Insufficient memory                      |
               | Bound   | none     | 900 | Insufficient memory                      |
          fast | Bound   | for node | 900 | had volume node affinity conflict        |
          """)
  void reportsOnlyAClassThatBlocksThePod(
      String name, String phase, String provisioning, int ageSeconds, String verdict, String text) {
    PersistentVolumeClaim claim = claim(name, phase, provisioning);
    Pod pod =
        SampleClusters.parse(
            "metadata: {name: p}, spec: {}, status: {conditions: [{reason: Unschedulable, "
                + ("message: \"" + verdict + "\"}]}"),
            Pod.class);
    for (boolean flash : List.of(false, true)) {
      Workload workload =
          new Workload(
              CLUSTER,
              CLUSTER.roster().members().getFirst(),
              null,
              new PodState(pod),
              flash ? claim("data", "Bound", "for node") : claim);
      String message =
          new StorageDiagnosis(
                  wanted -> Optional.of(claim).filter(_ -> flash && wanted.equals("p-flash")),
                  CREATED.plusSeconds(ageSeconds))
              .of(List.of(workload))
              .map(Finding::message)
              .orElse("");
      assertEquals(text == null, message.isEmpty(), message);
      assertTrue(text == null || message.contains(text), message);
      assertEquals(-1, message.indexOf(flash ? "size.storageClass" : "dataTiering"), message);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "none,    storage class 'data' or 'fast' does not exist",
    "at once, the provisioner of storage class 'fast' has not"
  })
  void claimThatOnlyWaitsForThePodIsNotBlamedAlone(String flashProvisioning, String expected) {
    Pod pod =
        SampleClusters.parse(
            """
            metadata: {name: p}, spec: {}, status: {conditions: [
              {reason: Unschedulable, message: pod has unbound immediate PersistentVolumeClaims}]}
            """,
            Pod.class);
    Workload workload =
        new Workload(
            CLUSTER,
            CLUSTER.roster().members().getFirst(),
            null,
            new PodState(pod),
            claim("data", "Pending", "none"));
    String message =
        new StorageDiagnosis(
                _ -> Optional.of(claim("fast", "Pending", flashProvisioning)),
                CREATED.plusSeconds(20))
            .of(List.of(workload))
            .orElseThrow()
            .message();
    assertTrue(message.startsWith(expected), message);

    PersistentVolumeClaim younger = claim("fast", "Pending", flashProvisioning);
    younger.getMetadata().setCreationTimestamp(CREATED.plusSeconds(11).toString());
    assertTrue(
        new StorageDiagnosis(_ -> Optional.of(younger), CREATED.plusSeconds(20))
            .of(List.of(workload))
            .isEmpty());
  }

  private static PersistentVolumeClaim claim(String name, String phase, String provisioning) {
    String provisioner = "volume.kubernetes.io/storage-provisioner: disks";
    String annotations =
        switch (provisioning) {
          case "at once" -> provisioner;
          case "for node" -> provisioner + ", volume.kubernetes.io/selected-node: node-a";
          default -> "";
        };
    return SampleClusters.parse(
        """
        metadata: {creationTimestamp: '%s', annotations: {%s}},
        spec: {storageClassName: %s}, status: {phase: %s}
        """
            .formatted(CREATED, annotations, name, phase),
        PersistentVolumeClaim.class);
  }
}
