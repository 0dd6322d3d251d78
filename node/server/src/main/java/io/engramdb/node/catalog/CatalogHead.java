package io.engramdb.node.catalog;

import java.util.ArrayList;
import java.util.List;

/**
 * The identity and position of a catalog.
 *
 * @param id random, and 0 while there is no catalog
 * @param home id of the shard that orders the changes
 * @param featureVersion what all data nodes supported at the activation
 * @param version counts the changes
 * @param prunedVersion tombstones up to this version are dropped unless they are permanent
 * @param requests ids of the requests that made the newest versions, oldest first
 */
record CatalogHead(
    long id,
    String home,
    long featureVersion,
    long version,
    long prunedVersion,
    List<Long> requests) {

  /** Versions for which a repeated proposal is recognized. An older proposal is rejected. */
  static final int WINDOW = 64;

  static final CatalogHead NONE = new CatalogHead(0, "", 0, 0, 0, List.of());

  /** Returns the next head, given the version that all shards have. */
  CatalogHead next(long request, long commonVersion) {
    List<Long> recent = new ArrayList<>(requests);
    recent.add(request);
    if (recent.size() > WINDOW) {
      recent.removeFirst();
    }
    long pruned = Math.max(prunedVersion, Math.min(commonVersion, version - WINDOW));
    return new CatalogHead(id, home, featureVersion, version + 1, pruned, recent);
  }

  /** Returns the version that a recent request made, or 0. */
  long versionOf(long request) {
    int index = requests.indexOf(request);
    return index < 0 ? 0 : version - (requests.size() - 1 - index);
  }

  void write(Fields.Writer out) {
    out.number(id);
    out.text(home);
    out.number(featureVersion);
    out.number(version);
    out.number(prunedVersion);
    out.list(requests, out::number);
  }

  static CatalogHead read(Fields.Reader in) {
    return new CatalogHead(
        in.number(), in.text(), in.number(), in.number(), in.number(), in.list(in::number));
  }
}
