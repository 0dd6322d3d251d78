package io.engramdb.control.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/** Reads the elements of a vector set in the order of their names. */
final class VectorSetReader {
  private static final int SHOWN_COMPONENTS = 3;

  /** VEMB sends whole vectors. This is above the greatest number of dimensions. */
  private static final int MAX_PAGE_COMPONENTS = 100_000;

  private static final HexFormat HEX = HexFormat.of();

  private final NodeConnection node;
  private final byte[] key;

  VectorSetReader(NodeConnection node, byte[] key) {
    this.node = node;
    this.key = key;
  }

  /**
   * Long names are cut short, and may then be equal. So a token has the beginning of the last name,
   * and the number of listed names with that beginning.
   */
  Slice page(ConsoleRequest request, int maxRows) throws IOException {
    String[] token = request.nextToken("\\d{1,4}:(?:\\p{XDigit}{2})*+", "0:").split(":", -1);
    int repeated = Integer.parseInt(token[0]);
    Reply info = node.call("VINFO", key);
    if (info.kind() == Reply.Kind.NIL) {
      throw KeyReader.missing();
    }
    long dimensions = info.field("vector-dim").number();
    long count = repeated + Math.min(maxRows, MAX_PAGE_COMPONENTS / dimensions);
    byte[] start = ("[" + new String(HEX.parseHex(token[1]), ISO_8859_1)).getBytes(ISO_8859_1);
    List<Excerpt> names = node.call("VRANGE", key, start, "+", count).values();
    List<List<Excerpt>> rows = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      if (i >= repeated || !hex(names.get(i)).equals(token[1])) {
        rows.add(row(names.get(i)));
      }
    }
    return new Slice(
        rows,
        names.size() < count ? null : tokenAfter(names),
        List.of(
            Slice.property("Dimensions", info.field("vector-dim")),
            Slice.property("Quantization", info.field("quant-type")),
            Slice.property("Links per element", info.field("hnsw-m"))));
  }

  private static String tokenAfter(List<Excerpt> names) {
    String last = hex(names.getLast());
    return names.stream().filter(name -> hex(name).equals(last)).count() + ":" + last;
  }

  private static String hex(Excerpt name) {
    return HEX.formatHex(name.bytes());
  }

  private List<Excerpt> row(Excerpt name) throws IOException {
    if (name.length() > NodeConnection.MAX_STRING_BYTES) {
      return List.of(name, Excerpt.EMPTY, Excerpt.EMPTY);
    }
    List<Reply> vector = node.call("VEMB", key, name.bytes()).elements();
    String beginning =
        vector.stream().limit(SHOWN_COMPONENTS).map(Reply::text).collect(Collectors.joining("\n"));
    return List.of(
        name,
        node.call("VGETATTR", key, name.bytes()).value(),
        Excerpt.of(vector.size() > SHOWN_COMPONENTS ? beginning + "\n…" : beginning));
  }
}
