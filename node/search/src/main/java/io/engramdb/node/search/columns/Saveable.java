package io.engramdb.node.search.columns;

import java.io.IOException;
import java.util.List;

/** A structure that can be a part of an index's image. */
public interface Saveable {
  /** Ends a sequence of ids. */
  int END = -1;

  void save(ImageWriter out) throws IOException;

  /** Fills an empty structure of the same definition. */
  void load(ImageReader in) throws IOException;

  static void saveAll(List<? extends Saveable> parts, ImageWriter out) throws IOException {
    for (Saveable part : parts) {
      part.save(out);
    }
  }

  static void loadAll(List<? extends Saveable> parts, ImageReader in) throws IOException {
    for (Saveable part : parts) {
      part.load(in);
    }
  }
}
