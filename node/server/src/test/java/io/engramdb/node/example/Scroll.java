package io.engramdb.node.example;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.engine.value.HeapSize;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.ValueDivider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A divisible value type: a list of pages, which are never changed in place. */
final class Scroll extends ModuleValue {
  static final ModuleType TYPE =
      new ModuleType("Scroll-en", 0, FeatureVersion.EXTENSIONS, Scroll::load);

  private static final byte[] APPEND = "SCROLL.APPEND".getBytes(StandardCharsets.US_ASCII);
  private static final int REFERENCE_BYTES = 8;

  private final List<byte[]> pages = new ArrayList<>();
  private long sizeBytes;

  static long bytesFor(int pageLength) {
    return REFERENCE_BYTES + HeapSize.ofArray(pageLength);
  }

  List<byte[]> pages() {
    return pages;
  }

  void append(byte[] page) {
    pages.add(page);
    sizeBytes += bytesFor(page.length);
  }

  void set(int index, byte[] page) {
    sizeBytes += bytesFor(page.length) - bytesFor(pages.set(index, page).length);
  }

  @Override
  public ModuleType moduleType() {
    return TYPE;
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public Scroll copy() {
    Scroll copy = new Scroll();
    pages.forEach(copy::append);
    return copy;
  }

  @Override
  public void save(ModuleOutput out) {
    out.writeLong(pages.size());
    pages.forEach(page -> out.writeString(page, 0, page.length));
  }

  private static Scroll load(ModuleInput in, int encodingVersion) throws IOException {
    Scroll scroll = new Scroll();
    for (long left = readCount(in, encodingVersion); left > 0; left--) {
      in.reserve(bytesFor(0));
      scroll.append(in.readString());
    }
    return scroll;
  }

  static void divide(byte[] key, ModuleInput in, int encodingVersion, ValueDivider.Sink sink)
      throws IOException {
    for (long left = readCount(in, encodingVersion); left > 0; left--) {
      sink.send(APPEND, key, in.readString());
    }
  }

  private static long readCount(ModuleInput in, int encodingVersion) throws IOException {
    long count = in.readLong();
    if (encodingVersion != TYPE.encodingVersion() || count <= 0) {
      throw new IOException("the encoding or the number of pages is wrong");
    }
    return count;
  }
}
