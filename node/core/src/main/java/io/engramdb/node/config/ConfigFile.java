package io.engramdb.node.config;

import io.engramdb.node.base.TextLines;
import io.engramdb.snapshot.objects.AtomicFiles;
import io.engramdb.snapshot.objects.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A configuration file in the grammar of redis.conf: one directive a line, {@code #} begins a
 * comment line, {@code include PATH} reads another file in place (relative to the directory of the
 * file that names it), or all files that match {@code PATH}.
 */
public final class ConfigFile {

  /** Files that may include one another in a row. */
  private static final int MAX_INCLUDE_DEPTH = 16;

  /** The comment after which CONFIG REWRITE appends directives. */
  public static final String GENERATED = "# Written by CONFIG REWRITE";

  private ConfigFile() {}

  /**
   * A directive as it stands in a file.
   *
   * @param arguments the words after the name, quotes resolved
   */
  public record Directive(Path file, int lineNumber, String name, List<String> arguments) {
    /**
     * The arguments, joined by blanks.
     *
     * @throws ConfigException if there are too many, which usually is a trailing comment
     */
    String value(boolean severalWords) throws ConfigException {
      // Password hashes and new names of commands may start with #.
      boolean hashIsData = name.equals("user") || name.equals("rename-command");
      boolean comment =
          arguments.stream()
              .skip(1)
              .anyMatch(word -> hashIsData ? word.equals("#") : word.startsWith("#"));
      if (comment || (!severalWords && arguments.size() > 1)) {
        throw new ConfigException(
            "%s: %s: wrong number of arguments; %s"
                .formatted(
                    place(),
                    name,
                    comment
                        ? "a comment needs a line of its own"
                        : "put a value with blanks in quotes"));
      }
      return String.join(" ", arguments);
    }

    /** Where it stands, for messages. */
    public String place() {
      return file + ":" + lineNumber;
    }
  }

  // --- reading

  /** Receives the directives of a file. */
  interface Handler {
    void accept(Directive directive) throws ConfigException;
  }

  /**
   * Passes on the directives of a file and of those that it includes, in order.
   *
   * @param errors collects the errors of single lines
   * @throws ConfigException if the file itself can't be read
   */
  static void read(Path file, Handler handler, ConfigErrors errors) throws ConfigException {
    read(file, handler, errors, 0);
  }

  /** Returns false if includes nest too deeply; continuing a cycle could take exponential time. */
  private static boolean read(Path file, Handler handler, ConfigErrors errors, int depth)
      throws ConfigException {
    if (depth > MAX_INCLUDE_DEPTH) {
      errors.add(
          new ConfigException(file + ": more than " + MAX_INCLUDE_DEPTH + " nested includes"));
      return false;
    }
    List<String> lines = lines(file);
    for (int i = 0; i < lines.size(); i++) {
      try {
        Directive directive = parse(file, i + 1, lines.get(i));
        if (directive != null && directive.name.equals("include")) {
          for (Path included : included(file.resolveSibling(directive.value(false)))) {
            sync(included);
            if (!read(included, handler, errors, depth + 1)) {
              return false;
            }
          }
        } else if (directive != null) {
          handler.accept(directive);
        }
      } catch (ConfigException wrong) {
        errors.add(wrong);
      }
    }
    return true;
  }

  /** The file itself, or those that a pattern matches, in alphabetical order; perhaps none. */
  private static List<Path> included(Path path) throws ConfigException {
    Path absolute = path.toAbsolutePath();
    String name = absolute.getFileName().toString();
    if (!name.matches(".*[*?\\[].*")) {
      return List.of(path);
    }
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(absolute.getParent(), name)) {
      found.forEach(files::add);
    } catch (NoSuchFileException none) {
      return List.of();
    } catch (IOException | DirectoryIteratorException failed) {
      throw new ConfigException(path + ": can't be read: " + failed.getMessage());
    }
    Collections.sort(files);
    return files;
  }

  private static void sync(Path file) throws ConfigException {
    try {
      DurableFiles.syncPath(file);
    } catch (IOException failed) {
      throw new ConfigException(String.valueOf(failed.getMessage()));
    }
  }

  private static List<String> lines(Path file) throws ConfigException {
    try {
      return TextLines.read(file);
    } catch (IOException failed) {
      throw new ConfigException(file + ": can't be read: " + TextLines.reason(failed));
    }
  }

  private static @Nullable Directive parse(Path file, int lineNumber, String line)
      throws ConfigException {
    String stripped = line.strip();
    if (stripped.isEmpty() || stripped.startsWith("#")) {
      return null;
    }
    String text = TextLines.decode(stripped);
    if (text == null) {
      throw new ConfigException(
          file + ":" + lineNumber + ": not UTF-8 text; save the file as UTF-8");
    }
    List<String> words = words(stripped, text);
    if (words == null) {
      throw new ConfigException(
          file + ":" + lineNumber + ": Unbalanced quotes in configuration line");
    }
    // "save" alone switches off what it would otherwise set; nothing else may stand alone.
    if (words.size() < 2 && !stripped.equalsIgnoreCase("save")) {
      throw new ConfigException(
          file + ":" + lineNumber + ": Bad directive or wrong number of arguments");
    }
    String name = words.getFirst().toLowerCase(Locale.ROOT);
    return new Directive(file, lineNumber, name, words.subList(1, words.size()));
  }

  /** Redis writes UTF-8 as one hex escape per byte; escapes that are not UTF-8 mean Latin-1. */
  private static @Nullable List<String> words(String bytes, String text) {
    List<String> encoded = ConfigWords.split(bytes);
    if (encoded == null) {
      return null;
    }
    List<String> words = new ArrayList<>();
    for (String each : encoded) {
      String word = TextLines.decode(each);
      if (word == null) {
        return ConfigWords.split(text);
      }
      words.add(word);
    }
    return words;
  }

  // --- writing

  /**
   * Writes the values that CONFIG SET has changed into the file that they were read from. Comments,
   * order and all other lines stay; a parameter that the file does not name yet is added at the
   * end. The old file is replaced in one step, so a crash leaves the old or the new one.
   *
   * @throws ConfigException if there is no file or it can't be written; it is unchanged then
   */
  public static void rewrite(Configuration configuration) throws ConfigException {
    rewrite(
        configuration,
        parameter -> configuration.changedAtRunTime(parameter) && !parameter.type().isSecret());
  }

  /**
   * As {@link #rewrite(Configuration)}, but writes the value of every parameter, wherever it is
   * from.
   */
  public static void rewriteAll(Configuration configuration) throws ConfigException {
    rewrite(configuration, parameter -> !parameter.type().isSecret());
  }

  private static void rewrite(Configuration configuration, Predicate<Parameter> chosen)
      throws ConfigException {
    Path file = configuration.file();
    if (file == null) {
      throw new ConfigException("The server is running without a config file");
    }
    List<String> lines = new ArrayList<>();
    Set<Parameter> written = new HashSet<>();
    List<String> present = Files.exists(file) ? lines(file) : List.of();
    for (int i = 0; i < present.size(); i++) {
      Directive directive = parse(file, i + 1, present.get(i));
      Parameter parameter = directive == null ? null : configuration.table().find(directive.name);
      if (parameter == null || !chosen.test(parameter)) {
        lines.add(present.get(i));
      } else if (written.add(parameter)) {
        lines.addAll(linesOf(configuration, parameter));
      }
    }
    addMissing(configuration, chosen, written, lines);
    replace(file, String.join("\n", lines) + "\n");
  }

  private static void addMissing(
      Configuration configuration,
      Predicate<Parameter> chosen,
      Set<Parameter> written,
      List<String> lines) {
    Map<Parameter, List<String>> missing = new LinkedHashMap<>();
    for (Parameter parameter : configuration.table().rows()) {
      if (chosen.test(parameter) && !written.contains(parameter)) {
        missing.put(parameter, linesOf(configuration, parameter));
      }
    }
    if (!missing.isEmpty() && !lines.contains(GENERATED)) {
      lines.add(GENERATED);
    }
    missing.values().forEach(lines::addAll);
  }

  private static List<String> linesOf(Configuration configuration, Parameter parameter) {
    List<String> lines = new ArrayList<>();
    for (String value : parameter.type().fileLines(configuration.value(parameter))) {
      lines.add(TextLines.encode(parameter.name() + ' ' + value));
    }
    return lines;
  }

  private static void replace(Path file, String content) throws ConfigException {
    try {
      Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
      if (Files.exists(target) && !Files.isWritable(target)) {
        throw new AccessDeniedException(target.toString());
      }
      AtomicFiles.replace(
          target, content.getBytes(StandardCharsets.ISO_8859_1), AtomicFiles.Access.PRIVATE_IF_NEW);
    } catch (IOException failed) {
      throw new ConfigException("Rewriting config file: " + TextLines.reason(failed));
    }
  }
}
