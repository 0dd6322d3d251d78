package io.engramdb.node.orchestration.local;

import static io.engramdb.node.orchestration.setup.SettingRules.require;

import io.engramdb.snapshot.objects.StoreUrl;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Converts between the settings on the command line and those of one region. */
@NullMarked
final class RegionSettings {
  static final int PORT_DISTANCE = 100;

  private RegionSettings() {}

  /** Gives a region its own ports and folder in the store, and TLS for the links. */
  static ClusterSettings of(LocalRegion region, ClusterSettings common) {
    Map<String, String> directives = new HashMap<>(common.directives());
    directives.computeIfPresent(
        ClusterSettings.SNAPSHOT_STORE, (_, store) -> StoreUrl.within(store, region.name()));
    if (!common.tls()) {
      directives.putIfAbsent(ClusterSettings.TLS_OPTIONAL, "yes");
    }
    ClusterSettings own =
        shift(common.toBuilder().directives(directives).build(), region.portOffset());
    require(own.acceptsTls(), "--regions needs --tls or tls-optional, because links use TLS");
    return own;
  }

  /** The inverse of {@link #of}, given the store that all regions share. */
  static ClusterSettings common(LocalRegion region, @Nullable String store) {
    ClusterSettings own = region.files().read().settings();
    Map<String, String> directives = new HashMap<>(own.directives());
    directives.compute(ClusterSettings.SNAPSHOT_STORE, (_, _) -> store);
    return shift(own.toBuilder().directives(directives).build(), -region.portOffset());
  }

  /** Moves every range of ports that is in use. */
  static ClusterSettings shift(ClusterSettings settings, int offset) {
    IntUnaryOperator moved = port -> port == 0 ? 0 : port + offset;
    Map<String, String> directives = new HashMap<>(settings.directives());
    directives.computeIfPresent(
        ClusterSettings.SHARED_PORT,
        (_, _) -> Integer.toString(moved.applyAsInt(settings.sharedPort())));
    return settings.toBuilder()
        .port(moved.applyAsInt(settings.port()))
        .logPort(moved.applyAsInt(settings.logPort()))
        .metricsPort(moved.applyAsInt(settings.metricsPort()))
        .endpointPort(moved.applyAsInt(settings.endpointPort()))
        .sentinelPort(moved.applyAsInt(settings.sentinelPort()))
        .directives(directives)
        .build();
  }
}
