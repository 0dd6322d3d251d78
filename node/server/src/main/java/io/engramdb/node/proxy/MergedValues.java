package io.engramdb.node.proxy;

import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.ReplyPages;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/** Produces the reply of a split MGET page by page, with the values in the order of their keys. */
final class MergedValues implements Iterator<byte[]> {
  private final List<CollectedReply> parts;
  private final int[] partOfKey;
  private long remainingBytes;
  private int nextKey;

  /** Where the element that is being copied comes from, and how much of it is left. */
  private CollectedReply source;

  private int elementBytes;

  MergedValues(List<CollectedReply> parts, int[] partOfKey) {
    this.parts = parts;
    this.partOfKey = partOfKey;
    byte[] header = EncodedReply.header('*', partOfKey.length);
    source = CollectedReply.of(header);
    elementBytes = header.length;
    remainingBytes = header.length;
    for (CollectedReply part : parts) {
      remainingBytes += part.skipHeader();
    }
  }

  @Override
  public boolean hasNext() {
    return remainingBytes > 0;
  }

  @Override
  public byte[] next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    byte[] page = new byte[(int) Math.min(remainingBytes, ReplyPages.PAGE_BYTES)];
    for (int filled = 0; filled < page.length; ) {
      if (elementBytes == 0) {
        source = parts.get(partOfKey[nextKey++]);
        elementBytes = source.nextElementBytes();
      }
      int count = Math.min(elementBytes, page.length - filled);
      source.read(page, filled, count);
      elementBytes -= count;
      filled += count;
    }
    remainingBytes -= page.length;
    return page;
  }
}
