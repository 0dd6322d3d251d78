package io.engramdb.node.orchestration.local;

import io.engramdb.node.base.TextLines;
import io.engramdb.node.config.ConfigFile;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Parameter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Regenerates a member's configuration file and keeps what CONFIG REWRITE has stored in it. A copy
 * of the previously generated text tells the two apart.
 */
@NullMarked
final class MemberConfigFile {
  private MemberConfigFile() {}

  static void write(Path file, String generated) throws IOException {
    Path copy = file.resolveSibling(file.getFileName() + ".generated");
    List<String> kept = Files.exists(file) ? rewrittenLines(file, copy) : List.of();
    String suffix =
        kept.isEmpty() ? "" : ConfigFile.GENERATED + "\n" + String.join("\n", kept) + "\n";
    ClusterDirectory.writePrivate(file, generated + suffix);
    ClusterDirectory.writePrivate(copy, generated);
  }

  private static List<String> rewrittenLines(Path file, Path copy) throws IOException {
    List<String> lines = TextLines.read(file);
    // Earlier releases kept no copy, so only their appended lines can be recognized.
    Set<String> generated = new HashSet<>(Files.exists(copy) ? TextLines.read(copy) : lines);
    ConfigTable table = ConfigTable.standard();
    List<String> kept = new ArrayList<>();
    boolean appended = false;
    for (String line : lines) {
      appended |= line.equals(ConfigFile.GENERATED);
      Parameter parameter = table.find(line.strip().split("\\s", 2)[0]);
      String text = TextLines.decode(line);
      if (parameter != null
          && parameter.use() != Parameter.Use.AT_START
          && text != null
          && (appended || !generated.contains(line))) {
        kept.add(text);
      }
    }
    return kept;
  }
}
