package io.engramdb.control.tag;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.MultiRegionCluster;
import io.engramdb.control.model.MultiRegionParameterGroup;
import io.engramdb.control.model.RegionalCluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.store.Named;
import io.engramdb.control.store.Table;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Assigns ARNs and keeps the tags of resources. */
public final class Tags {
  public static final String ACCOUNT = "000000000000";

  private static final Pattern ARN =
      Pattern.compile("arn:aws[a-z-]*:memorydb:[^:]*:[^:]*:([a-z]+)/(.+)");
  private static final int MAX_TAGS = 200;
  private static final int MAX_KEY_CHARS = 128;
  private static final int MAX_VALUE_CHARS = 256;

  record TagSet(String name, Map<String, String> tags) implements Named {}

  record Add(String resourceArn, List<Tag> tags) {}

  record Remove(String resourceArn, List<String> tagKeys) {}

  record Describe(String resourceArn) {}

  record Response(List<Tag> tagList) {}

  private final Map<String, Table<?>> taggable;
  private final Table<TagSet> sets;
  private final Table<RegionalCluster> regionalClusters;
  private final String region;

  public Tags(Resources resources, String region) {
    this.taggable =
        Map.of(
            "cluster",
            resources.clusters(),
            "snapshot",
            resources.snapshots(),
            "user",
            resources.users(),
            "acl",
            resources.acls(),
            "parametergroup",
            resources.parameterGroups(),
            "subnetgroup",
            resources.subnetGroups(),
            "multiregioncluster",
            resources.multiRegionClusters(),
            "multiregionparametergroup",
            resources.multiRegionParameterGroups());
    this.regionalClusters = resources.regionalClusters();
    this.sets = new Table<>(resources.store(), "Tags", TagSet.class);
    this.region = region;
  }

  public void register(ActionDispatcher api) {
    api.write("TagResource", Add.class, this::tag);
    api.write("UntagResource", Remove.class, this::untag);
    api.read("ListTags", Describe.class, request -> response(resolve(request.resourceArn())));
  }

  public String arn(Named resource) {
    return "arn:aws:memorydb:%s:%s:%s".formatted(regionOf(resource), ACCOUNT, path(resource));
  }

  private String regionOf(Named resource) {
    return switch (resource) {
      case MultiRegionCluster _, MultiRegionParameterGroup _ -> "";
      case Cluster _ ->
          regionalClusters.find(resource.name()).map(RegionalCluster::region).orElse(region);
      default -> region;
    };
  }

  public List<Tag> of(Named resource) {
    return load(resource).entrySet().stream()
        .map(tag -> new Tag(tag.getKey(), tag.getValue()))
        .toList();
  }

  public void add(Named resource, @Nullable List<Tag> added) {
    if (added == null) {
      return;
    }
    Map<String, String> tags = load(resource);
    for (Tag tag : added) {
      String value = requireNonNullElse(tag.value(), "");
      require(
          !tag.key().isEmpty()
              && tag.key().codePoints().count() <= MAX_KEY_CHARS
              && value.codePoints().count() <= MAX_VALUE_CHARS,
          String.format(
              Locale.ROOT,
              "A tag's key has 1 to %d characters and its value at most %d.",
              MAX_KEY_CHARS,
              MAX_VALUE_CHARS));
      tags.put(tag.key(), value);
    }
    if (tags.size() > MAX_TAGS) {
      throw new ApiException(
          "TagQuotaPerResourceExceeded", "A resource has at most " + MAX_TAGS + " tags.");
    }
    sets.put(new TagSet(path(resource), tags));
  }

  public void removeAll(Named resource) {
    sets.delete(path(resource));
  }

  private Response tag(Add request) {
    Named resource = resolve(request.resourceArn());
    add(resource, request.tags());
    return response(resource);
  }

  private Response untag(Remove request) {
    Named resource = resolve(request.resourceArn());
    Map<String, String> tags = load(resource);
    for (String key : new TreeSet<>(request.tagKeys())) {
      if (tags.remove(key) == null) {
        throw new ApiException("TagNotFoundFault", resource.name() + " has no tag " + key + ".");
      }
    }
    sets.put(new TagSet(path(resource), tags));
    return response(resource);
  }

  private Response response(Named resource) {
    return new Response(of(resource));
  }

  private Map<String, String> load(Named resource) {
    return new TreeMap<>(sets.find(path(resource)).map(TagSet::tags).orElse(Map.of()));
  }

  private Named resolve(String arn) {
    Matcher parts = ARN.matcher(arn);
    Table<?> table = parts.matches() ? taggable.get(parts.group(1)) : null;
    if (table == null) {
      throw new ApiException("InvalidARNFault", arn + " is not the ARN of a MemoryDB resource.");
    }
    return table.get(parts.group(2));
  }

  /** The records of the model are named as the resource types in ARNs. */
  private static String path(Named resource) {
    return resource.getClass().getSimpleName().toLowerCase(Locale.ROOT) + "/" + resource.name();
  }
}
