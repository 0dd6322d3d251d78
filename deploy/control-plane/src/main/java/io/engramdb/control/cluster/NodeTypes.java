package io.engramdb.control.cluster;

import static io.engramdb.control.api.ApiException.require;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.store.PrivateFiles;
import io.engramdb.node.base.FlashSizing;
import io.engramdb.node.base.MemorySizing;
import io.engramdb.node.base.TextLines;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The editable table of node types. It is read at each use, so an edit needs no restart. */
public final class NodeTypes {
  private static final String SIZE = "\\s+(\\d{1,7})\\s*([mg])(?:i?b)?";
  private static final Pattern ROW =
      Pattern.compile("(?i)([a-z][a-z0-9._-]{0,62})" + SIZE + "(?:" + SIZE + ")?");
  private static final long MIN_HEAP_BYTES = 128L << 20;

  /**
   * A node type.
   *
   * @param dataBytes the data that its memory holds
   * @param tieredDataBytes the same with data tiering, which adds {@code flashBytes}
   */
  public record NodeType(
      String name, long heapBytes, long dataBytes, long tieredDataBytes, long flashBytes) {}

  private final Path file;

  public NodeTypes(Path file) throws IOException {
    this.file = file;
    if (Files.notExists(file)) {
      try (InputStream in =
          requireNonNull(NodeTypes.class.getResourceAsStream("/node-types.conf"))) {
        PrivateFiles.write(file, new String(in.readAllBytes(), UTF_8));
      }
    }
  }

  /** Returns the types in the order of the file. */
  public List<NodeType> all() {
    List<String> lines;
    try {
      lines = TextLines.read(file);
    } catch (IOException e) {
      throw ApiException.invalid("Cannot read " + file + ": " + TextLines.reason(e));
    }
    Map<String, NodeType> types = new LinkedHashMap<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).split("#", 2)[0].replace(TextLines.encode("\u00a0"), " ").strip();
      if (!line.isEmpty()) {
        String place = file + ", line " + (i + 1) + ": ";
        NodeType type = parse(line, place);
        require(types.put(type.name(), type) == null, place + type.name() + " is defined twice.");
      }
    }
    require(!types.isEmpty(), file + " defines no node type.");
    return List.copyOf(types.values());
  }

  NodeType get(String name) {
    return all().stream()
        .filter(type -> type.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () ->
                ApiException.invalid(
                    "Node type "
                        + name
                        + " is not in "
                        + file.getFileName()
                        + ". DescribeNodeTypes lists the types."));
  }

  private static NodeType parse(String line, String place) {
    Matcher row = ROW.matcher(line);
    require(
        row.matches(),
        place + "expected a name and a heap size, as in 'db.t4g.small 512m', not '" + line + "'.");
    long heap = bytes(row.group(2), row.group(3));
    long flash = row.group(4) == null ? defaultFlashBytes(heap) : bytes(row.group(4), row.group(5));
    require(heap >= MIN_HEAP_BYTES, place + "the heap must be at least 128m.");
    require(
        flash >= FlashSizing.MIN_SIZE_BYTES,
        place + "the flash size must be at least " + (FlashSizing.MIN_SIZE_BYTES >> 20) + "m.");
    return new NodeType(
        row.group(1).toLowerCase(Locale.ROOT),
        heap,
        dataBytes(heap, false),
        dataBytes(heap, true),
        flash);
  }

  /** In whole megabytes, for display. */
  private static long dataBytes(long heapBytes, boolean tiered) {
    return Math.ceilDiv(MemorySizing.maxMemoryBytes(heapBytes, tiered), 1 << 20) << 20;
  }

  private static long bytes(String number, String unit) {
    return Long.parseLong(number) << (unit.equalsIgnoreCase("g") ? 30 : 20);
  }

  /** Four fifths of the data are then on flash. */
  private static long defaultFlashBytes(long heapBytes) {
    return 2 * heapBytes;
  }

  /** Returns the flash size for a cluster whose type may have been edited or removed. */
  long flashBytes(String name, long heapBytes) {
    return all().stream()
        .filter(type -> type.name().equalsIgnoreCase(name) && type.heapBytes() == heapBytes)
        .map(NodeType::flashBytes)
        .findFirst()
        .orElse(defaultFlashBytes(heapBytes));
  }
}
