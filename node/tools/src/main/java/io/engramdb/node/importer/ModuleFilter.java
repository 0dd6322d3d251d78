package io.engramdb.node.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.feature.Features;
import io.engramdb.node.replication.CommandTarget;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.SourceLink;
import io.engramdb.node.replication.StreamPlayer.Command;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.ModulePolicy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses or leaves out the part of a source's command stream that belongs to unsupported modules.
 * One thread.
 */
@NullMarked
final class ModuleFilter implements CommandTarget {
  private static final int MAX_REMEMBERED_NAMES = 1024;
  private static final int PAYLOAD_PLACE = 3;

  private final ImportTarget target;
  private final SourceQuestions source;
  private final boolean skips;
  private final Map<String, Boolean> foreignNames = new HashMap<>();

  /** The supported commands, with {@code BF.} standing for all of that module's. */
  private final Set<String> families =
      new CommandKeys(Features.installed())
          .names().stream().map(ModuleFilter::family).collect(Collectors.toSet());

  private boolean keysAreMissing;
  private long skippedCommands;

  /**
   * @param skippedKeys how many keys of the snapshot were left out
   */
  ModuleFilter(ImportTarget target, SourceQuestions source, boolean skips, long skippedKeys) {
    this.target = target;
    this.source = source;
    this.skips = skips;
    if (skippedKeys > 0) {
      expectMissingKeys();
    }
  }

  long skippedCommands() {
    return skippedCommands;
  }

  boolean hasSkippedKeys() {
    return keysAreMissing;
  }

  private static String family(String name) {
    int dot = name.indexOf('.');
    return (dot < 0 ? name : name.substring(0, dot + 1)).toUpperCase(Locale.ROOT);
  }

  /** The source may rename a key that was left out. */
  private void expectMissingKeys() {
    keysAreMissing = true;
    target.ignore(CommandError.NO_SUCH_KEY);
  }

  @Override
  public void send(int database, long offset, byte[]... words) throws IOException {
    for (Command each : filter(new Command(database, words))) {
      target.send(each.database(), offset, each.words());
    }
  }

  @Override
  public void sendTransaction(List<Command> commands, long offset) throws IOException {
    List<Command> kept = new ArrayList<>();
    for (Command each : commands) {
      kept.addAll(filter(each));
    }
    target.sendTransaction(kept, offset);
  }

  private List<Command> filter(Command command) throws IOException {
    byte[][] words = command.words();
    String name = SourceLink.name(words);
    if (isForeign(name)) {
      skip(words, "a command of an unsupported module");
      return List.of();
    }
    boolean restores = name.startsWith("RESTORE") && words.length > PAYLOAD_PLACE;
    String module = restores ? DumpPayload.moduleOf(words[PAYLOAD_PLACE]) : null;
    if (module != null && !Features.installed().valueTypes().contains(module)) {
      skip(words, "with a value of module \"" + module + "\"");
      return List.of(unlink(command.database(), words[1]));
    }
    if (keysAreMissing && words.length > 2 && (name.equals("RENAME") || name.equals("COPY"))) {
      // Both succeeded on the source, so the destination's old value is gone there.
      int database = destinationDatabase(command);
      if (database != command.database() || !Arrays.equals(words[1], words[2])) {
        return List.of(unlink(database, words[2]), command);
      }
    }
    return List.of(command);
  }

  /** Where a RENAME or COPY puts its key. */
  static int destinationDatabase(Command command) {
    byte[][] words = command.words();
    int database = command.database();
    for (int i = 3; i + 1 < words.length; i++) {
      String number = new String(words[i + 1], ISO_8859_1);
      if (new String(words[i], ISO_8859_1).equalsIgnoreCase("DB") && number.matches("\\d{1,9}")) {
        database = Integer.parseInt(number);
      }
    }
    return database;
  }

  private static Command unlink(int database, byte[] key) {
    return new Command(database, new byte[][] {SourceLink.ascii("UNLINK"), key});
  }

  private void skip(byte[][] words, String description) throws ImportException {
    if (!skips) {
      throw new ImportException(
          "the source ran " + Command.show(words) + ", " + description + ModulePolicy.SKIP_HINT);
    }
    skippedCommands++;
    expectMissingKeys();
  }

  /**
   * An unknown command of a supported module is not foreign: it changes keys that are imported, so
   * the target must refuse it.
   */
  private boolean isForeign(String name) throws IOException {
    if (families.contains(family(name))) {
      return false;
    }
    if (name.contains(".") || !skips) {
      return name.contains(".");
    }
    // Some modules, such as vector sets, use no prefix.
    Boolean foreign = foreignNames.get(name);
    if (foreign == null) {
      foreign = source.isModuleCommand(name);
      if (foreignNames.size() < MAX_REMEMBERED_NAMES) {
        foreignNames.put(name, foreign);
      }
    }
    return foreign;
  }

  @Override
  public void sendOfKey(byte[] key, boolean mayLeaveOut, int database, long offset, byte[]... words)
      throws IOException {
    target.sendOfKey(key, mayLeaveOut, database, offset, words);
  }

  @Override
  public void sendEverywhere(int database, long offset, byte[]... words) throws IOException {
    target.sendEverywhere(database, offset, words);
  }

  @Override
  public void sent(long offset, long selected) {
    target.sent(offset, selected);
  }

  @Override
  public long sentOffset() {
    return target.sentOffset();
  }
}
