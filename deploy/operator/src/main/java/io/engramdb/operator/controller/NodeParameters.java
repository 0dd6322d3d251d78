package io.engramdb.operator.controller;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Parameter;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.MemberSettings;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Restores the spec's per-node parameters where CONFIG SET has changed them in a running pod. */
final class NodeParameters {
  private static final ConfigTable TABLE = ConfigTable.standard();

  private NodeParameters() {}

  /** Returns the parameters that a running node can change. */
  static Map<String, String> changeable(Map<String, String> perNode) {
    Map<String, String> live = new TreeMap<>(perNode);
    live.keySet().removeIf(name -> requireNonNull(TABLE.find(name)).use() != Parameter.Use.LIVE);
    return live;
  }

  /** Returns the names whose values had changed. */
  static Set<String> restore(MemberClient client, Map<String, String> wanted) {
    Set<String> restored = new TreeSet<>();
    MemberSettings.readDirectives(client, wanted.keySet())
        .forEach(
            (name, present) -> {
              String value = wanted.getOrDefault(name, present);
              if (!value.equals(present)) {
                client.call("CONFIG", "SET", name, value);
                // A node may print a value differently, or show only a part of it.
                if (!MemberSettings.readDirectives(client, Set.of(name)).containsValue(present)) {
                  restored.add(name);
                }
              }
            });
    return restored;
  }
}
