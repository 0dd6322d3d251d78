package io.engramdb.node.region.link;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.extension.ServerFeature;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What must be equal in two regions for an operation to have the same result in both. Size limits
 * are not among it: only the region that takes a write applies them.
 */
public final class LinkTerms {
  private static final String UNSET = "unset";
  private static final String CLUSTER_MODE = "cluster-enabled";

  /** Later versions run operations alike, so regions stay linked while they upgrade in turn. */
  private static final FeatureVersion OPERATIONS_VERSION = FeatureVersion.EXTENSIONS;

  private LinkTerms() {}

  /** The terms of this node, by name. Shard thread only. */
  public static Map<String, String> of(ServerFeature.Host host) {
    Map<String, String> terms = new TreeMap<>();
    terms.put(CLUSTER_MODE, host.peers().isClusterEnabled() ? "yes" : "no");
    int version = host.shard().keyspaces().features().current().number();
    terms.put("feature-version", Integer.toString(Math.min(version, OPERATIONS_VERSION.number())));
    terms.put("databases", Integer.toString(databases(host.shard().keyspaces())));
    return terms;
  }

  public static boolean isClusterMode(Map<String, String> terms) {
    return "yes".equals(terms.get(CLUSTER_MODE));
  }

  /** How many databases a region has. Journals and links find a key's slot by its name alone. */
  public static int databases(Keyspaces keyspaces) {
    return keyspaces.hasSlots() ? 1 : keyspaces.count();
  }

  /** Describes the first difference between two regions, or returns null if there is none. */
  public static @Nullable String mismatch(
      String name, Map<String, String> terms, String otherName, Map<String, String> otherTerms) {
    TreeSet<String> all = new TreeSet<>(terms.keySet());
    all.addAll(otherTerms.keySet());
    for (String term : all) {
      String value = terms.getOrDefault(term, UNSET);
      String otherValue = otherTerms.getOrDefault(term, UNSET);
      if (!value.equals(otherValue)) {
        return "%s is %s in %s, but %s in %s".formatted(term, value, name, otherValue, otherName);
      }
    }
    return null;
  }
}
