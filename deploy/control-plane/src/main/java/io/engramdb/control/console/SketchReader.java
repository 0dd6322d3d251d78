package io.engramdb.control.console;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Reads the sketches that have more to show than their parameters. */
final class SketchReader {
  private static final int MAX_ITEMS = 1000;
  private static final int MAX_LIST_BYTES = 1 << 20;

  /** TOPK.LIST has no limit, so the node sorts and sends all items. */
  private static final long MAX_LISTED_ITEM_BYTES = 16 << 20;

  private static final int TOP_K_CELL_BYTES = 8;
  private static final List<String> QUANTILES =
      List.of("0", "0.01", "0.1", "0.25", "0.5", "0.75", "0.9", "0.95", "0.99", "0.999", "1");

  private SketchReader() {}

  /** May stop within the reply, which makes the connection useless. */
  static Slice topK(NodeConnection node, byte[] key, long memoryBytes) throws IOException {
    Reply info = node.call("TOPK.INFO", key);
    long cellBytes = TOP_K_CELL_BYTES * info.field("width").number() * info.field("depth").number();
    if (memoryBytes - cellBytes > MAX_LISTED_ITEM_BYTES) {
      return new Slice(List.of(), null, info.rows(2))
          .noting("The list is too large for the console. Read it with TOPK.LIST.");
    }
    node.send("TOPK.LIST", key, "WITHCOUNT");
    Reply list =
        NodeConnection.successful(
            node.receive(new ReplyReader(0, NodeConnection.MAX_STRING_BYTES, MAX_LIST_BYTES)));
    long listed = (list.elements().size() + list.omitted()) / 2;
    int shown = Math.min(list.elements().size() / 2, MAX_ITEMS);
    Slice slice = new Slice(list.rows(2).subList(0, shown), null, info.rows(2));
    return shown < listed ? slice.noting("Only the most frequent items are shown.") : slice;
  }

  /** An empty digest has no rows. */
  static Slice tDigest(NodeConnection node, byte[] key) throws IOException {
    Reply info = node.call("TDIGEST.INFO", key);
    List<List<Excerpt>> rows = new ArrayList<>();
    if (info.field("Observations").number() > 0) {
      List<Object> command = new ArrayList<>(List.of("TDIGEST.QUANTILE", key));
      command.addAll(QUANTILES);
      for (Excerpt value : node.call(command.toArray()).values()) {
        rows.add(List.of(Excerpt.of(QUANTILES.get(rows.size())), value));
      }
    }
    return new Slice(
        rows,
        null,
        List.of(
            Slice.property("Observations", info.field("Observations")),
            Slice.property("Compression", info.field("Compression")),
            Slice.property("Centroids", info.field("Merged nodes"))));
  }
}
