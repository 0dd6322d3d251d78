package io.engramdb.control.snapshot;

import static io.engramdb.control.api.ApiException.require;

import io.engramdb.control.auth.AccessKeys;
import io.engramdb.snapshot.objects.ObjectNames;
import io.engramdb.snapshot.objects.StoreUrl;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Chooses the URLs of stores. Each cluster and each manual snapshot gets a store of its own. */
public record BackupStores(String root, BackupKeys keys, @Nullable URI s3Endpoint, String region) {
  private static final int MAX_FOLDER_NAME_CHARS = 100;

  public String forCluster(String name, @Nullable String kmsKeyId) {
    return allocate("clusters", name, kmsKeyId == null ? null : keys.resolve(kmsKeyId).toString());
  }

  /** For an adopted cluster without a store. Its backups are encrypted if its disks are. */
  public String forAdopted(String name, @Nullable Path dataKeyFile) {
    return allocate("clusters", name, dataKeyFile == null ? null : dataKeyFile.toString());
  }

  /** Without a key id, a snapshot has the key of the store that it is made from. */
  String forSnapshot(String name, @Nullable String kmsKeyId, String origin) {
    return allocate(
        "snapshots",
        name,
        kmsKeyId == null
            ? StoreUrl.parse(origin).option(StoreUrl.KEY_FILE)
            : keys.resolve(kmsKeyId).toString());
  }

  /** Never parses the key, so that a question mark in it cannot add options. */
  StoreUrl s3Object(String bucket, String key) {
    require(bucket.matches("[A-Za-z0-9][A-Za-z0-9._-]{2,254}"), "The bucket name is invalid.");
    require(
        key.length() <= 1024 && ObjectNames.isReadable(key),
        "The object name is too long, or has an empty, '.' or '..' segment.");
    return new StoreUrl(StoreUrl.S3, bucket, key + "/", s3Options());
  }

  private Map<String, String> s3Options() {
    return s3Endpoint == null
        ? Map.of("region", region)
        : Map.of("region", region, "endpoint", s3Endpoint.toString());
  }

  private String allocate(String kind, String name, @Nullable String keyFile) {
    String folder =
        name.substring(0, Math.min(name.length(), MAX_FOLDER_NAME_CHARS))
            + "-"
            + AccessKeys.randomSecret(6);
    StoreUrl url = StoreUrl.parse(root).child(kind).child(folder);
    Map<String, String> options =
        new TreeMap<>(url.scheme().equals(StoreUrl.S3) ? s3Options() : Map.of());
    options.putAll(url.options());
    if (keyFile != null) {
      options.put(StoreUrl.KEY_FILE, keyFile);
    }
    String query =
        options.entrySet().stream()
            .map(option -> option.getKey() + "=" + option.getValue())
            .collect(Collectors.joining("&"));
    return query.isEmpty() ? url.toString() : url + "?" + query;
  }
}
