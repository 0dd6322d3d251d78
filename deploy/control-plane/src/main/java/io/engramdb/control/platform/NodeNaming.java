package io.engramdb.control.platform;

import io.engramdb.control.model.NodeNames;
import io.engramdb.control.model.Resources;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives members the names that MemoryDB would: {@code shop-0001-001}. A member keeps its name for
 * life, and a new one takes the lowest free number of its shard.
 */
public final class NodeNaming {
  /** A whole word that is not a part of a path. */
  private static final Pattern WORD = Pattern.compile("(?<![\\w/.-])\\w[\\w-]*+(?![/])");

  private final Resources resources;
  private final String cluster;

  /** Includes members that have left, because messages may still mention them. */
  private final Map<String, String> known = new ConcurrentHashMap<>();

  NodeNaming(Resources resources, String cluster) {
    this.resources = resources;
    this.cluster = cluster;
  }

  public static String name(String cluster, String shard, int number) {
    return String.format(Locale.ROOT, "%s-%s-%03d", cluster, shard, number);
  }

  public String of(String member) {
    return known.getOrDefault(member, member);
  }

  /** Replaces the names of members in a message. */
  String translate(String text) {
    return WORD.matcher(text).replaceAll(word -> Matcher.quoteReplacement(of(word.group())));
  }

  /** Takes the store's lock, so the caller must hold no other. */
  void learn(Topology topology) {
    if (topology.members().stream().allMatch(member -> known.containsKey(member.name()))) {
      return;
    }
    resources
        .store()
        .atomically(
            () -> {
              Optional<NodeNames> stored = resources.nodeNames().find(cluster);
              if (stored.isEmpty()) {
                topology.members().forEach(each -> known.putIfAbsent(each.name(), each.name()));
                return;
              }
              NodeNames names = assign(stored.get(), topology);
              resources.nodeNames().put(names);
              known.putAll(stored.get().byMember());
              known.putAll(names.byMember());
            });
  }

  static NodeNames assign(NodeNames before, Topology topology) {
    Map<String, String> names = new HashMap<>(before.byMember());
    names.keySet().retainAll(topology.members().stream().map(Topology.Member::name).toList());
    for (Topology.Shard shard : topology.shards()) {
      for (Topology.Member member : shard.members()) {
        if (!names.containsKey(member.name())) {
          String group =
              switch (member.role()) {
                case PRIMARY, REPLICA -> shard.name();
                case LOG_VOTER -> shard.name() + "-log";
                case SNAPSHOTTER -> shard.name() + "-snapshotter";
              };
          names.put(
              member.name(),
              Stream.iterate(1, number -> number + 1)
                  .map(number -> name(before.name(), group, number))
                  .filter(candidate -> !names.containsValue(candidate))
                  .findFirst()
                  .orElseThrow());
        }
      }
    }
    return new NodeNames(before.name(), names);
  }
}
