package io.engramdb.node.server;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.commands.CommandDocs;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.tidy.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generates the reference's list of commands from a node's command table. */
@NullMarked
@Tag("cluster")
class CommandPageTest {
  private static final String PAGE = "docs/reference/commands.md";
  private static final String REWRITE = "engram.docs.rewrite";
  private static final String REGENERATE = "./engram test CommandPageTest -D" + REWRITE + "=true";
  private static final Pattern SUMMARY =
      Pattern.compile("\\|summary\\|\\$\\d+\\|([^|]+)\\|\\$5\\|since\\|");

  private static final String INTRODUCTION =
      """
      # Commands

      These are all commands that a data node knows. `COMMAND DOCS name` gives the arguments of one.
      See also the [differences from Redis](../compatibility.md#what-is-different), and the
      [commands that are left out](identity.md#commands-that-are-left-out).

      *Version* is the [feature version](feature-version.md) that a command needs, if any.
      `%s` generates this page.
      """
          .formatted(REGENERATE);

  @Test
  void thePageMatchesTheCommandTable(@TempDir Path directory) throws Exception {
    String generated;
    try (LoneNode node = new LoneNode(directory)) {
      CommandTable table = requireNonNull(node.runtime().shard()).durable().shard().commandTable();
      Set<String> names = new TreeSet<>(table.all().stream().map(CommandSpec::fullName).toList());
      assertEquals(new TreeSet<>(CommandDocs.names()), names, "documented and served commands");
      generated = render(table, node.client);
    }
    Path page = SourceTree.root().resolve(PAGE);
    if (Boolean.getBoolean(REWRITE)) {
      Files.writeString(page, generated);
    }
    assertIterableEquals(
        generated.lines().toList(),
        Files.readAllLines(page),
        PAGE + " is outdated; run " + REGENERATE);
  }

  private static String render(CommandTable table, RespSocket client) throws IOException {
    Map<String, List<CommandSpec>> sections = new TreeMap<>();
    for (CommandSpec command : table.all()) {
      if (!command.isContainer()) {
        sections.computeIfAbsent(headingOf(command.group()), _ -> new ArrayList<>()).add(command);
      }
    }
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (Map.Entry<String, List<CommandSpec>> section : sections.entrySet()) {
      page.append("\n## ").append(section.getKey()).append("\n\n");
      page.append("| Command | Summary | Version |\n| --- | --- | --- |\n");
      section.getValue().sort(Comparator.comparing(CommandPageTest::nameOf));
      for (CommandSpec command : section.getValue()) {
        FeatureVersion version = command.requiredVersion();
        page.append(
            "| `%s` | %s |%s |\n"
                .formatted(
                    nameOf(command),
                    summaryOf(command, client),
                    version == FeatureVersion.INITIAL ? "" : " " + version.number()));
      }
    }
    return page.toString();
  }

  private static String nameOf(CommandSpec command) {
    return command.fullName().replace('|', ' ').toUpperCase(Locale.ROOT);
  }

  private static String summaryOf(CommandSpec command, RespSocket client) throws IOException {
    String reply = client.ask("COMMAND DOCS " + command.fullName());
    Matcher summary = SUMMARY.matcher(reply);
    assertTrue(summary.find(), reply);
    return summary.group(1);
  }

  private static String headingOf(CommandGroup group) {
    return switch (group) {
      case ARRAY -> "Arrays";
      case BITMAP -> "Bitmaps";
      case BLOOM, CUCKOO, CMS, TOPK, TDIGEST -> "Sketches";
      case CLUSTER -> "Cluster";
      case CONNECTION -> "Connections";
      case GENERIC -> "Keys";
      case GEO -> "Places";
      case HASH -> "Hashes";
      case HYPERLOGLOG -> "HyperLogLog";
      case JSON -> "JSON";
      case LIST -> "Lists";
      case MODULE -> "Vector sets";
      case PUBSUB -> "Pub/Sub";
      case SCRIPTING -> "Scripts and functions";
      case SEARCH -> "Search";
      case SENTINEL -> "Sentinel";
      case SERVER -> "Server";
      case SET -> "Sets";
      case SORTED_SET -> "Sorted sets";
      case STREAM -> "Streams";
      case STRING -> "Strings";
      case TIMESERIES -> "Time series";
      case TRANSACTIONS -> "Transactions";
    };
  }
}
