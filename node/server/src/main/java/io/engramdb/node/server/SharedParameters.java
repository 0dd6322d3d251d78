package io.engramdb.node.server;

import io.engramdb.node.command.Args;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.Parameter;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Decides which CONFIG SET requests the endpoint sends to the primaries of all shards. */
@NullMarked
record SharedParameters(Configuration configuration) {
  /** Addresses, places and files differ between nodes, so one value cannot suit them all. */
  private static final Pattern IDENTIFIES_NODE =
      Pattern.compile("(^|-)(port|bind|announce|zone|dir|file)(-|$)|(filename|dirname|file)$");

  /** Whether the request sets a parameter that each node needs, and none that identifies a node. */
  boolean includes(Args request) {
    boolean neededEverywhere = false;
    for (int i = 2; i < request.count(); i += 2) {
      Parameter parameter = configuration.table().find(request.briefToZero(i));
      if (parameter == null || IDENTIFIES_NODE.matcher(parameter.name()).find()) {
        return false;
      }
      // The catalog distributes the others.
      neededEverywhere |= !parameter.clusterWide();
    }
    return neededEverywhere;
  }

  /** For each name that identifies no node, whether every primary needs the request. */
  Map<String, Boolean> byName() {
    Map<String, Boolean> all = new HashMap<>();
    for (String name : configuration.table().names()) {
      Parameter parameter = configuration.table().find(name);
      if (parameter != null && !IDENTIFIES_NODE.matcher(parameter.name()).find()) {
        all.put(name, !parameter.clusterWide());
      }
    }
    return all;
  }
}
