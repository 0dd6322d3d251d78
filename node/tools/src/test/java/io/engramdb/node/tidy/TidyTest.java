package io.engramdb.node.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import io.engramdb.node.config.ConfigSources;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/** House rules that a program can check: sizes, words. */
class TidyTest {

  private static final int MAX_LINE_COLUMNS = 100;
  private static final int MAX_METHOD_LINES = 70;
  private static final int MAX_TASK_PAGES = 26;
  private static final int MAX_MANUAL_WORDS = 40_000;

  /** Split so that this file does not find itself. */
  private static final Pattern BANNED_WORDS =
      Pattern.compile("\\b(TO" + "DO|FIX" + "ME|XX" + "X)\\b|@Dis" + "abled\\b|import [^;]*\\*;");

  /** Waiting for luck. A bounded poll inside an await of a condition says so on its line. */
  private static final Pattern SLEEP = Pattern.compile("Thread\\.sl" + "eep\\(");

  private static final Pattern WORD = Pattern.compile("\\S+");

  @Test
  void sourcesKeepTheHouseRules() throws IOException {
    List<Path> files = SourceTree.javaFiles();
    assertTrue(files.size() > 100, "only " + files.size() + " sources were found");
    Set<String> violations = new TreeSet<>();
    for (Path file : files) {
      checkText(file, violations);
    }
    checkTrees(files, violations);
    assertEquals(Set.of(), violations);
  }

  @Test
  void everyProductionPackageSaysWhatItIsFor() throws IOException {
    Set<String> missing = new TreeSet<>();
    Set<String> described = new TreeSet<>();
    for (Path file : SourceTree.javaFiles()) {
      String[] moduleAndPackage = file.getParent().toString().split("/src/main/");
      if (moduleAndPackage.length == 2) {
        (file.endsWith("package-info.java") ? described : missing).add(moduleAndPackage[1]);
      }
    }
    missing.removeAll(described);
    assertEquals(Set.of(), missing);
  }

  @Test
  void linksOfDocumentsLeadSomewhere() throws IOException {
    assertEquals(Set.of(), DocumentCheck.deadLinks());
  }

  @Test
  void pagesThatSourcesNameExist() throws IOException {
    assertEquals(Set.of(), DocumentCheck.deadMentions(SourceTree.javaFiles()));
  }

  @Test
  void releasedLinksStillResolve() throws IOException {
    Path links = SourceTree.root().resolve("node/tools/src/test/resources/released-links.txt");
    assertEquals(Set.of(), DocumentCheck.deadMentions(List.of(links)));
  }

  @Test
  void theManualStaysShort() throws IOException {
    List<Path> pages = DocumentCheck.taskPages();
    assertTrue(pages.size() <= MAX_TASK_PAGES, pages::toString);
    long words = 0;
    for (Path page : pages) {
      words += WORD.matcher(Files.readString(page)).results().count();
    }
    assertTrue(words <= MAX_MANUAL_WORDS, "the manual has " + words + " words");
  }

  @Test
  void everyDesignPageAndReferencePageIsInItsIndex() throws IOException {
    assertEquals(Set.of(), DocumentCheck.unlistedPages());
  }

  @Test
  void usersAreNotSentToDesignPages() throws IOException {
    assertEquals(Set.of(), DocumentCheck.linksFromUsersToDesignPages());
  }

  @Test
  void thePageAboutConfigurationHasEveryDirective() throws IOException {
    assertEquals(Set.of(), DocumentCheck.directivesOutOfPlace());
  }

  @Test
  void theConfigurationForThreeMachinesIsAccepted() throws Exception {
    Path file = SourceTree.root().resolve("deploy/engram.conf");
    Configuration read = ConfigSources.load(ConfigTable.standard(), file, Map.of(), List.of());
    assertEquals(3, read.members().size());
  }

  private static void checkText(Path file, Set<String> violations) throws IOException {
    List<String> lines = Files.readAllLines(file);
    String name = file.getFileName().toString();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      String where = name + ":" + (i + 1);
      // Text blocks of tests hold what a client really sends, however long.
      boolean maybeText = file.toString().contains("/src/test/");
      if (line.length() > MAX_LINE_COLUMNS && !maybeText && !line.startsWith("import ")) {
        violations.add(where + " is longer than " + MAX_LINE_COLUMNS + " columns");
      }
      if (BANNED_WORDS.matcher(line).find()) {
        violations.add(where + " has a banned word");
      }
      if (SLEEP.matcher(line).find() && !isPollOfAnAwait(file, lines, i)) {
        violations.add(where + " sleeps");
      }
    }
  }

  /** An await helper may poll; its method's name says that it awaits. */
  private static boolean isPollOfAnAwait(Path file, List<String> lines, int at) {
    if (!file.toString().contains("/src/test/")) {
      return false;
    }
    for (int i = at; i >= Math.max(0, at - MAX_METHOD_LINES); i--) {
      String line = lines.get(i).toLowerCase(Locale.ROOT);
      if (line.matches(".*\\b(await|until|poll|pause)\\w*\\(.*")) {
        return true;
      }
    }
    return false;
  }

  private static void checkTrees(List<Path> files, Set<String> violations) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null,
                  manager,
                  unused -> {},
                  List.of("-proc:none"),
                  null,
                  manager.getJavaFileObjectsFromPaths(files));
      SourcePositions positions = Trees.instance(task).getSourcePositions();
      for (CompilationUnitTree unit : task.parse()) {
        new RuleScanner(unit, positions, violations).scan(unit, null);
      }
    }
  }

  private static final class RuleScanner extends TreeScanner<Void, Void> {
    private final CompilationUnitTree unit;
    private final SourcePositions positions;
    private final Set<String> violations;

    RuleScanner(CompilationUnitTree unit, SourcePositions positions, Set<String> violations) {
      this.unit = unit;
      this.positions = positions;
      this.violations = violations;
    }

    @Override
    public Void visitMethod(MethodTree method, Void unused) {
      LineMap lines = unit.getLineMap();
      long from = lines.getLineNumber(positions.getStartPosition(unit, method));
      long to = lines.getLineNumber(positions.getEndPosition(unit, method));
      if (to - from + 1 > MAX_METHOD_LINES) {
        violations.add(file() + ": " + method.getName() + " has " + (to - from + 1) + " lines");
      }
      return super.visitMethod(method, unused);
    }

    private String file() {
      return Path.of(unit.getSourceFile().getName()).getFileName().toString();
    }
  }
}
