package io.engramdb.node.json;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts canonical text to the stored form, in which large values are indexed. */
final class Packer {
  private final byte[] text;
  private final Budget budget;
  private int at;

  private Packer(JsonText source, Budget budget) {
    this.budget = budget;
    text = source.bytes;
    at = source.from;
  }

  /** Returns the text itself if it is small, and otherwise a value that shares nothing with it. */
  static Json pack(JsonText source, Budget budget) {
    if (source.length() <= budget.layout.smallBytes()) {
      return source;
    }
    Json large = source.isNumber() ? null : new Packer(source, budget).read();
    return large == null ? source : large;
  }

  /** Passes one value. Returns null if it stays text. */
  private @Nullable Json read() {
    int start = at;
    if (Scan.opens(text[start])) {
      return container();
    }
    at = Scan.valueEnd(text, start);
    return text[start] == '"' && at - start > budget.layout.smallBytes()
        ? LargeString.of(new JsonText(text, start, at), budget)
        : null;
  }

  private @Nullable Json container() {
    int start = at++;
    if (Scan.closes(text[at])) {
      at++;
      return null;
    }
    boolean named = text[start] == '{';
    List<Rope> leaves = null;
    int runStart = at;
    int runSlots = 0;
    do {
      int itemStart = at;
      at = named ? Scan.stringEnd(text, at) + 1 : at;
      int valueStart = at;
      Json large = read();
      at++;
      if (large == null) {
        runSlots++;
      } else {
        leaves = leaves == null ? new ArrayList<>() : leaves;
        LeafWriter out = write(named, leaves, runStart, itemStart, runSlots);
        out.add(new Item(named ? new JsonText(text, itemStart, valueStart - 1) : null, large));
        runStart = at;
        runSlots = 0;
      }
    } while (text[at - 1] == ',');
    if (at - start <= budget.layout.smallBytes()) {
      return null;
    }
    leaves = leaves == null ? new ArrayList<>() : leaves;
    write(named, leaves, runStart, at, runSlots).flush();
    return LargeContainer.of(named, leaves, budget);
  }

  private LeafWriter write(boolean named, List<Rope> leaves, int from, int to, int slots) {
    LeafWriter out = new LeafWriter(named, leaves, budget);
    out.expect(to - from);
    out.addText(text, from, to, slots);
    return out;
  }
}
