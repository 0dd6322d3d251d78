package io.engramdb.node.catalog;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.catalog.CatalogMessage.Announcement;
import io.engramdb.node.catalog.CatalogMessage.ShardProgress;
import io.engramdb.node.command.CatalogState;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows the catalog's state to operators, in INFO and in the server log. */
final class CatalogStatus {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogStatus.class);
  private static final int MAX_NAMES = 100;
  private static final int MAX_NAME_LENGTH = 128;

  private String loggedConflicts = "";

  static CatalogState state(
      CatalogStore store, FeatureVersion inForce, @Nullable Announcement announcement) {
    CatalogHead head = store.head();
    CatalogEntry operation = store.find(CatalogKey.OPERATION);
    return new CatalogState(
        head.version(),
        Math.max(inForce.number(), head.featureVersion()),
        head.home(),
        store.summary().shards(),
        store.summary().removedShards(),
        announcement == null
            ? List.of()
            : shards(announcement, shard -> shard.version() < announcement.version()),
        announcement == null ? List.of() : conflictShards(announcement),
        announcement == null ? List.of() : conflictUsers(announcement),
        operation == null ? "" : operation.value());
  }

  static Map<String, Object> info(CatalogState state, List<String> heldBy, boolean announced) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("feature_version", state.featureVersion());
    fields.put("feature_version_supported", MemberVersions.SUPPORTED_FEATURE);
    fields.put("feature_version_held_by", String.join(",", heldBy));
    fields.put("catalog_state", state.version() > 0 ? "active" : "inactive");
    fields.put("catalog_home_shard", state.homeShard());
    fields.put("catalog_version", state.version());
    if (announced) {
      fields.put("catalog_pending_shards", String.join(",", state.pendingShards()));
      fields.put("catalog_conflict_shards", String.join(",", state.conflictShards()));
      fields.put("catalog_conflict_users", String.join(",", state.conflictUsers()));
    }
    return fields;
  }

  void logConflicts(Announcement announcement) {
    String shards = String.join(",", conflictShards(announcement));
    String names = String.join(",", conflictUsers(announcement));
    if (!shards.isEmpty() && !loggedConflicts.equals(shards + names)) {
      loggedConflicts = shards + names;
      LOG.warn(
          "Catalog conflict: shards {} keep their own rules for {}. Define each such user"
              + " with ACL SETUSER name reset ..., or delete it",
          shards,
          names.isEmpty() ? "configured users" : names);
    }
  }

  private static List<String> conflictShards(Announcement announcement) {
    return shards(
        announcement, shard -> shard.configurationDiffers() || !shard.conflicts().isEmpty());
  }

  private static List<String> shards(Announcement announcement, Predicate<ShardProgress> filter) {
    return announcement.exceptions().stream().filter(filter).map(ShardProgress::shard).toList();
  }

  private static List<String> conflictUsers(Announcement announcement) {
    return announcement.exceptions().stream()
        .flatMap(shard -> shard.conflicts().stream())
        .distinct()
        .limit(MAX_NAMES)
        .map(name -> name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)))
        .map(name -> URLEncoder.encode(name, StandardCharsets.ISO_8859_1))
        .toList();
  }
}
