package io.engramdb.node.search.vector;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.search.columns.IntColumn;
import io.engramdb.node.search.columns.ObjectColumn;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Which documents have which nodes. The usual case of one to one costs an int in each direction; a
 * JSON document may have several vectors, and any number of documents may have the same one.
 */
final class Owners {
  static final int PAIR_BYTES = 8;

  private static final int[] NO_NODES = {};
  private static final int SEVERAL = -1;
  private static final int BITMAP_BYTES = 140;
  private static final int BITMAP_MEMBER_BYTES = 2;

  // These two hold an id plus 1, 0 for none, or SEVERAL.
  private final IntColumn nodeOfDocument = new IntColumn();
  private final IntColumn documentOfNode = new IntColumn();

  private final ObjectColumn<int[]> nodesOfDocument = new ObjectColumn<>();
  private final ObjectColumn<RoaringBitmap> documentsOfNode = new ObjectColumn<>();
  private int documentCount;
  private long contentBytes;

  int documentCount() {
    return documentCount;
  }

  /** Negative unless the document has exactly one node. */
  int onlyNode(int document) {
    return nodeOfDocument.get(document) - 1;
  }

  /** Negative unless the node has exactly one document. */
  int onlyDocument(int node) {
    return documentOfNode.get(node) - 1;
  }

  int[] nodes(int document) {
    int only = onlyNode(document);
    if (only >= 0) {
      return new int[] {only};
    }
    int[] several = nodesOfDocument.get(document);
    return several == null ? NO_NODES : several;
  }

  /** Null unless the node has several documents. */
  @Nullable RoaringBitmap severalDocuments(int node) {
    return documentsOfNode.get(node);
  }

  boolean hasDocuments(int node) {
    return documentOfNode.get(node) != 0;
  }

  boolean hasDocumentIn(int node, RoaringBitmap allowed) {
    int only = onlyDocument(node);
    if (only >= 0) {
      return allowed.contains(only);
    }
    RoaringBitmap several = severalDocuments(node);
    return several != null && RoaringBitmap.intersects(several, allowed);
  }

  /** Replaces a document's nodes, which are distinct, and returns the former ones. */
  int[] replace(int document, int[] nodes) {
    int[] former = nodes(document);
    for (int node : former) {
      removeDocument(node, document);
    }
    for (int node : nodes) {
      addDocument(node, document);
    }
    boolean several = nodes.length > 1;
    nodeOfDocument.set(document, several ? SEVERAL : nodes.length == 0 ? 0 : nodes[0] + 1);
    nodesOfDocument.set(document, several ? nodes : null);
    contentBytes += listBytes(nodes) - listBytes(former);
    documentCount += Integer.signum(nodes.length) - Integer.signum(former.length);
    return former;
  }

  long heapBytes() {
    return contentBytes
        + nodeOfDocument.heapBytes()
        + documentOfNode.heapBytes()
        + nodesOfDocument.heapBytes()
        + documentsOfNode.heapBytes();
  }

  private static long listBytes(int[] nodes) {
    return nodes.length > 1 ? HeapCost.ofArray(4L * nodes.length) : 0;
  }

  private void addDocument(int node, int document) {
    if (!hasDocuments(node)) {
      documentOfNode.set(node, document + 1);
      return;
    }
    RoaringBitmap several = severalDocuments(node);
    if (several == null) {
      several = RoaringBitmap.bitmapOf(onlyDocument(node));
      documentsOfNode.set(node, several);
      documentOfNode.set(node, SEVERAL);
      contentBytes += BITMAP_BYTES;
    }
    several.add(document);
    contentBytes += BITMAP_MEMBER_BYTES;
  }

  private void removeDocument(int node, int document) {
    RoaringBitmap several = severalDocuments(node);
    if (several == null) {
      documentOfNode.set(node, 0);
      return;
    }
    several.remove(document);
    contentBytes -= BITMAP_MEMBER_BYTES;
    if (!several.cardinalityExceeds(1)) {
      documentOfNode.set(node, several.first() + 1);
      documentsOfNode.set(node, null);
      contentBytes -= BITMAP_BYTES;
    }
  }
}
