package io.engramdb.node.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.commands.CommandDocs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What a command does is stated in its row of the command table, not in lists of names. */
@NullMarked
class CommandNamesTest {
  /** These control the connection, the replication stream or the server. Any file may name them. */
  private static final Set<String> PROTOCOL =
      Set.of("asking", "client", "debug", "exec", "ping", "replconf", "select", "shutdown");

  /** The files that may decide by other names, with the reason. */
  private static final Map<String, String> EXCEPTIONS =
      Map.ofEntries(
          Map.entry("SentinelPort", "the fixed commands of a Sentinel, on a port without a login"),
          Map.entry("ScriptTexts", "mirrors the script cache, whose protocol is EVAL and EVALSHA"),
          Map.entry("ScriptHost", "EVAL, EVALSHA and FCALL each name their script in another way"),
          Map.entry("ScriptSteps", "TIME stands still during a script, as it does in place"),
          Map.entry("SnapshotterRefusal", "the subcommands of DEBUG have no rows"),
          Map.entry("RedisDialect", "rewrites effects in the syntax of older Redis versions"),
          Map.entry(
              "EventCommands", "rewrites effects for a reader that is late or sees only some keys"),
          Map.entry("Deadlines", "postpones the expiry times in effects, for EventCommands"),
          Map.entry("InsertionRuns", "knows the effects that a late stream entry may pass"),
          Map.entry("WrittenKeys", "COPY names the database of its result in an option"),
          Map.entry("PartialReplay", "applies commands to only some of their keys"),
          Map.entry("Difference", "builds the commands that turn one value into another"),
          Map.entry("TimeSeriesFeature", "divides a source's TS.MADD by its keys"),
          Map.entry("ElementMoves", "builds the steps of a move across shards"),
          Map.entry("Selections", "rewrites a store as its read-only form, for the source's shard"),
          Map.entry("SourceUpdates", "builds the steps that replace a store into its own source"),
          Map.entry("TransferDump", "replaces the handler of DUMP between shards"),
          Map.entry("ScriptReach", "finds a script's source, as ScriptHost does"),
          Map.entry("DeclaredKeysProof", "TIME is the usual call of a script without a key"),
          Map.entry("KillPlan", "rewrites CLIENT KILL for the other shards"),
          Map.entry("SlotCodec", "recognizes the effect that logs slot ownership"),
          Map.entry("SourceEntry", "rewrites a source's stream commands in the syntax of clients"),
          Map.entry("StreamPlayer", "rewrites the database numbers in a source's commands"),
          Map.entry(
              "SlotTarget", "merges a source's scripts, functions and slots with the shard's own"),
          Map.entry("PsyncImport", "interrupts a copy at a source's commands that span its shards"),
          Map.entry("ImportTarget", "distributes a source's scripts, functions and messages"),
          Map.entry(
              "ModuleFilter", "drops a source's commands on keys that an import has left out"),
          Map.entry("EarliestExpiry", "reads the expiry times that a source's commands set"),
          Map.entry("PostponedExpiries", "reads where a source's commands move or set an expiry"),
          Map.entry("TargetShard", "recognizes the replies of expiry commands on another server"));

  private static final String NAME =
      "(?:[\\w.()]*\\.fullName|[\\w.()]*(?i:spec|command|container|outer)(?:\\(\\))?\\.name)\\(\\)";

  /** Code that gets the name of a command for something other than output. */
  private static final Pattern READS_NAME =
      Pattern.compile(
          "(?:switch \\(|contains\\w*\\(|get\\w*\\(|equals\\w*\\(|of\\(|= )\\s*"
              + NAME
              + "|\\.(?:name|fullName)\\(\\)\\s*\\.(?:equals|startsWith|endsWith|matches)\\w*\\(\""
              + "|\\.is\\(0,|\\.text\\(0\\)\\s*\\.|switch \\(\\w+\\.text\\(0\\)"
              + "|String\\([\\w.]*words(?:\\(\\))?\\[0\\]|SourceLink\\.name\\(");

  /** Code that compares with string literals. */
  private static final Pattern COMPARISON =
      Pattern.compile(
          "\\bcase\\s+\"[^>]*->|\\b(?:Set|List|Map)\\.of\\(\\s*\"[^;]*"
              + "|\\.(?:(?:equals|startsWith)\\w*\\(\\s*|is\\(0,\\s*)\"[^\"]*\""
              + "|\"[^\"\\s]*\"\\.equals");

  private static final Pattern LITERAL = Pattern.compile("\"([^\"\\n]*)\"");

  /** Fewer names than this may be event names or directives that equal a command's name. */
  private static final int LIST_SIZE = 8;

  private final Set<String> commands = Set.copyOf(CommandDocs.names());

  @Test
  void onlyTheListedFilesDecideByCommandName() throws IOException {
    Map<String, Set<String>> found = new TreeMap<>();
    for (Path file : SourceTree.javaFiles()) {
      if (file.toString().contains("/src/main/java/io/engramdb/node/")) {
        Set<String> names = decidingNames(Files.readString(file));
        if (!names.isEmpty()) {
          found.put(file.getFileName().toString().replace(".java", ""), names);
        }
      }
    }
    assertEquals(
        new TreeSet<>(EXCEPTIONS.keySet()),
        found.keySet(),
        "State a trait or a CommandFlag in the commands' rows instead: " + found);
  }

  @Test
  void theScanFindsTheUsualForms() {
    for (String source :
        List.of(
            "KEY_ONLY = Set.of(\"ttl\"); boolean b = KEY_ONLY.contains(spec.fullName());",
            "switch (queued.spec().name()) { case \"exec\",\n \"ttl\" -> true; }",
            "String name = spec.name(); return name.equals(\"ttl\");",
            "return \"ttl\".equals(command.name());",
            "return spec.fullName().startsWith(\"ttl|\");",
            "return args.is(0, \"TTL\");")) {
      assertEquals(Set.of("ttl"), decidingNames(source), source);
    }
    assertEquals(8, decidingNames("KEYED(\"get set del ttl mget mset keys scan\")").size());
    assertEquals(Set.of(), decidingNames("if (args.is(2, \"TTL\")) reply.bulk(spec.fullName());"));
  }

  private Set<String> decidingNames(String source) {
    Set<String> names = new TreeSet<>(commandsIn(source));
    if (names.size() < LIST_SIZE || source.contains("CommandTable.Builder")) {
      names.clear();
    }
    Set<String> compared = new TreeSet<>();
    COMPARISON
        .matcher(source)
        .results()
        .forEach(match -> compared.addAll(commandsIn(match.group().toLowerCase(Locale.ROOT))));
    compared.removeAll(PROTOCOL);
    if (!compared.isEmpty() && READS_NAME.matcher(source).find()) {
      names.addAll(compared);
    }
    return names;
  }

  /** The names in those literals that consist of command names alone. */
  private Set<String> commandsIn(String source) {
    return LITERAL
        .matcher(source)
        .results()
        .map(match -> List.of(match.group(1).replaceFirst("\\|$", "").split(" ", -1)))
        .flatMap(words -> commands.containsAll(words) ? words.stream() : Stream.empty())
        .collect(Collectors.toSet());
  }
}
