package io.engramdb.node.orchestration.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class LocalRegionsTest {
  private static final String STORE = "s3://bucket/prefix/?region=eu-west-1";

  @TempDir Path temp;

  @Test
  void aRegionHasItsOwnPortsAndFolderAndAcceptsTls() {
    ClusterSettings common =
        ClusterSettings.builder()
            .metricsPort(9100)
            .directives(Map.of("snapshot-store", STORE, "shared-port", "6379"))
            .build();
    LocalRegion third = new LocalRegion(temp, 3);

    ClusterSettings own = RegionSettings.of(third, common);

    assertEquals(
        List.of(7200, 17200, 9300, 6579, 0),
        List.of(
            own.port(), own.logPort(), own.metricsPort(), own.sharedPort(), own.endpointPort()));
    assertEquals("s3://bucket/prefix/region-3?region=eu-west-1", own.storeUrl());
    assertTrue(own.acceptsTls());
    assertEquals(
        8200,
        third
            .translate(each -> each.toBuilder().endpointPort(8000).build())
            .apply(own)
            .endpointPort());
    third.files().write(ClusterPlan.create(own));
    assertEquals(own, RegionSettings.of(third, RegionSettings.common(third, STORE)));
  }

  @Test
  void overlappingPortsAreRefusedBeforeAnythingIsCreated() {
    Path directory = temp.resolve("new");
    for (SettingsBuilder settings :
        List.of(
            ClusterSettings.builder().metricsPort(7100), ClusterSettings.builder().port(65_500))) {
      AdminException refusal =
          assertThrows(
              AdminException.class,
              () -> new LocalRegions(directory).create(2, settings.build(), Seed.NONE, _ -> {}));
      assertTrue(refusal.getMessage().startsWith("region-2: "), refusal.getMessage());
    }
    assertFalse(Files.exists(directory));
  }
}
