package io.engramdb.node.search.definitions;

import static io.engramdb.node.search.definitions.ImportedIndex.ascii;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.feature.AuxReader;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.search.schema.SchemaParser;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** How definitions arrive from RediSearch and valkey-search: in RDB files, and as commands. */
public final class SearchImport {
  private static final int MAX_NAME_BYTES = 32;

  /** The form of each command that succeeds whatever the target has, by the source's form. */
  private static final Map<String, String> TOLERANT_FORMS =
      Map.of(
          "CREATE",
          "FT._CREATEIFNX",
          "ALTER",
          "FT._ALTERIFNX",
          "DROPINDEX",
          "FT._DROPINDEXIFX",
          "DROP",
          "FT._DROPIFX",
          "ALIASADD",
          "FT.ALIASUPDATE",
          "ALIASUPDATE",
          "FT.ALIASUPDATE",
          "ALIASDEL",
          "FT._ALIASDELIFX",
          "SYNUPDATE",
          "FT.SYNUPDATE");

  /** These change no keys, so the import stays correct without them. */
  private static final Set<String> DISPENSABLE = Set.of("SYNADD", "CONFIG", "INTERNAL_UPDATE");

  /** These need only lose the underscore that a cluster of RediSearch puts before its commands. */
  private static final Set<String> UNCHANGED = Set.of("SUGADD", "SUGDEL", "DICTADD", "DICTDEL");

  private SearchImport() {}

  /** See {@link Feature#auxReaders}. */
  public static Map<String, AuxReader> auxReaders() {
    return Map.of(
        "ft_index0",
        RediSearchRdb::readIndexes,
        "scdtype00",
        DictionaryRdb::read,
        "Vk-Search",
        ValkeySearchRdb::read);
  }

  /** Returns the errors for a source's commands on an index that was skipped with a warning. */
  public static List<CommandError> replicatedErrors() {
    return List.of(
        DefinitionEdit.NO_INDEX, DefinitionEdit.NO_ALIAS_TARGET, DefinitionEdit.ALIAS_IS_INDEX);
  }

  /** See {@link Feature#translateReplicated}. */
  public static List<byte[][]> translate(byte[][] words, Feature.SourceModules source) {
    String action = actionOf(words[0]);
    String tolerant = TOLERANT_FORMS.get(action);
    if (DISPENSABLE.contains(action)) {
      source.warn("skipped FT." + action + ": it is not supported");
      return Feature.LEAVE_OUT;
    }
    if (UNCHANGED.contains(action) && words[0][0] == '_') {
      byte[][] command = words.clone();
      command[0] = ascii("FT." + action);
      return List.<byte[][]>of(command);
    }
    if (tolerant == null || words.length < 2) {
      return List.of();
    }
    byte[][] command = words.clone();
    command[0] = ascii(tolerant);
    String refusal = source.database() == 0 ? refusal(action, command) : "it is not in database 0";
    if (!refusal.isEmpty()) {
      byte[] index = action.startsWith("ALIAS") ? words[words.length - 1] : words[1];
      source.warn("skipped FT." + action + " of " + ImportedIndex.describe(index) + ": " + refusal);
      return Feature.LEAVE_OUT;
    }
    // An index of that name is a leftover, such as after FLUSHALL with several shards.
    return action.equals("CREATE")
        ? List.of(new byte[][] {ascii("FT._DROPINDEXIFX"), words[1]}, command)
        : List.<byte[][]>of(command);
  }

  /** Returns CREATE for FT.CREATE, FT._CREATEIFNX or a cluster's _FT.CREATE; empty for others. */
  private static String actionOf(byte[] name) {
    int dot = name.length > 0 && name[0] == '_' ? 3 : 2;
    if (name.length <= dot || name[dot] != '.' || name.length > MAX_NAME_BYTES) {
      return "";
    }
    String upper = new String(name, ISO_8859_1).toUpperCase(Locale.ROOT);
    return upper.startsWith("FT", dot - 2)
        ? upper.substring(dot + 1).replaceAll("^_|IFN?X$", "")
        : "";
  }

  private static String refusal(String action, byte[][] command) {
    try {
      if (action.equals("CREATE")) {
        SchemaParser.create(Args.of(command), 1);
      } else if (action.equals("ALTER")) {
        // Only the target knows the index, but paths reveal its key type.
        boolean paths = Arrays.stream(command).anyMatch(word -> word.length > 1 && word[0] == '$');
        String standIn = "any ON " + (paths ? "JSON" : "HASH") + " SCHEMA any TAG";
        SchemaParser.alterIfAbsent(SchemaParser.parse(standIn), Args.of(command));
      }
      return "";
    } catch (CommandError refused) {
      return ImportedIndex.reason(refused);
    }
  }
}
