package io.engramdb.control.console;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** Merges the slow logs of a cluster's nodes. */
final class SlowLog {
  private static final int MAX_ENTRIES = 128;

  /** What the control plane and the console send to inspect a node. None reads stored values. */
  private static final Pattern MONITORING =
      Pattern.compile(
          "(?i)(info|cluster|command|dbsize|latency|slowlog|hotkeys|keystats|auth|engram"
              + " status|ft\\.info|ft\\._list|config get|acl (list|users|getuser)|client"
              + " (id|setinfo))( .*)?",
          Pattern.DOTALL);

  record SlowCommand(
      String node,
      long time,
      long micros,
      List<Excerpt> arguments,
      String client,
      boolean monitoring) {}

  private SlowLog() {}

  static ClusterNodes.Survey<SlowCommand> read(ClusterNodes nodes, boolean withArguments) {
    ClusterNodes.Survey<SlowCommand> all = nodes.survey(node -> readNode(node, withArguments));
    List<SlowCommand> newest =
        all.results().stream()
            .sorted(Comparator.comparingLong(SlowCommand::time).reversed())
            .limit(MAX_ENTRIES)
            .toList();
    return new ClusterNodes.Survey<>(newest, all.unreachable());
  }

  private static List<SlowCommand> readNode(NodeConnection connection, boolean withArguments)
      throws IOException {
    List<SlowCommand> commands = new ArrayList<>();
    for (Reply entry : connection.call("SLOWLOG", "GET", MAX_ENTRIES).elements()) {
      List<Excerpt> arguments = entry.at(3).values();
      commands.add(
          new SlowCommand(
              connection.node().name(),
              entry.at(1).number(),
              entry.at(2).number(),
              withArguments ? arguments : arguments.subList(0, 1),
              entry.at(4).text(),
              isMonitoring(entry.at(3).elements().stream().limit(2).map(Reply::text).toList())));
    }
    return commands;
  }

  static boolean isMonitoring(List<String> words) {
    return MONITORING.matcher(String.join(" ", words)).matches();
  }
}
