package io.engramdb.node.catalog;

import io.engramdb.node.catalog.CatalogMessage.Announcement;
import io.engramdb.node.catalog.CatalogMessage.ShardProgress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows the catalog's state to operators, in INFO and in the server log. */
final class CatalogStatus {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogStatus.class);
  private static final int MAX_NAMES = 100;
  private static final int MAX_NAME_LENGTH = 128;

  private String loggedConflicts = "";

  static Map<String, Object> info(CatalogHead head, @Nullable Announcement announcement) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("feature_version", head.featureVersion());
    fields.put("feature_version_supported", MemberVersions.SUPPORTED_FEATURE);
    fields.put("catalog_state", head.version() > 0 ? "active" : "inactive");
    fields.put("catalog_home_shard", head.home());
    fields.put("catalog_version", head.version());
    if (announcement != null) {
      fields.put(
          "catalog_pending_shards",
          shards(announcement, shard -> shard.version() < announcement.version()));
      fields.put("catalog_conflict_shards", conflictShards(announcement));
      fields.put("catalog_conflict_users", conflictUsers(announcement));
    }
    return fields;
  }

  void logConflicts(Announcement announcement) {
    String shards = conflictShards(announcement);
    String names = conflictUsers(announcement);
    if (!shards.isEmpty() && !loggedConflicts.equals(shards + names)) {
      loggedConflicts = shards + names;
      LOG.warn(
          "Catalog conflict: shards {} keep their own rules for {}. Define each such user"
              + " with ACL SETUSER name reset ..., or delete it",
          shards,
          names.isEmpty() ? "configured users" : names);
    }
  }

  private static String conflictShards(Announcement announcement) {
    return shards(
        announcement, shard -> shard.configurationDiffers() || !shard.conflicts().isEmpty());
  }

  private static String shards(Announcement announcement, Predicate<ShardProgress> filter) {
    return announcement.exceptions().stream()
        .filter(filter)
        .map(ShardProgress::shard)
        .collect(Collectors.joining(","));
  }

  private static String conflictUsers(Announcement announcement) {
    return announcement.exceptions().stream()
        .flatMap(shard -> shard.conflicts().stream())
        .distinct()
        .limit(MAX_NAMES)
        .map(name -> name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)))
        .map(name -> URLEncoder.encode(name, StandardCharsets.ISO_8859_1))
        .collect(Collectors.joining(","));
  }
}
