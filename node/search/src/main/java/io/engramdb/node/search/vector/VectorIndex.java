package io.engramdb.node.search.vector;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The vectors of one field. Each distinct vector is one node, however many documents have it.
 *
 * <p>The caller provides the lock. One thread changes the index: {@link #put}, {@link #remove},
 * {@link #load} and {@link #finishLoading} under the write lock, {@link #link} and {@link #save}
 * without it. Queries need the read lock.
 */
public final class VectorIndex {
  private static final Logger LOG = LoggerFactory.getLogger(VectorIndex.class);
  private static final int EMPTY_BYTES = 600;
  private static final int[] NO_NODES = {};

  private final FieldType.Vector type;
  private final boolean hasGraph;
  private final Space space;
  private FieldGraph graph;
  private Linker linker;

  // Written by the index thread, for any thread.
  private volatile long heapBytes;
  private volatile int unlinkedCount;
  private volatile long linkCount;

  public VectorIndex(FieldType.Vector type) {
    this(type, KernelChoice.BEST);
  }

  VectorIndex(FieldType.Vector type, Kernels kernels) {
    this.type = type;
    hasGraph = type.algorithm() == FieldType.Algorithm.HNSW;
    space = new Space(type, kernels);
    graph = new FieldGraph(type, space);
    linker = new Linker(graph);
    heapBytes = EMPTY_BYTES + graph.heapBytes();
  }

  /** The heap that one more vector takes. */
  public static long estimateBytes(FieldType.Vector type, boolean shared) {
    long bytes = (long) Nodes.SLOT_BYTES + Owners.PAIR_BYTES;
    bytes += Space.codeHeapBytes(type.dimensions(), Kernels.WIDEST_CODE_ALIGNMENT);
    if (type.algorithm() == FieldType.Algorithm.HNSW) {
      bytes += LinkLayout.averageHeapBytes(type.m());
    }
    return shared ? bytes : bytes + HeapCost.ofArray(type.blobBytes());
  }

  /**
   * Validates and quantizes a vector, on any thread.
   *
   * @param blob is kept, and must never change
   * @param shared whether the keyspace holds the same array and accounts for it
   */
  public PreparedVector prepare(byte[] blob, boolean shared) throws InvalidVectorException {
    return space.prepare(blob, shared, /* isQuery= */ false);
  }

  /** Converts the numbers of a JSON array to the field's element type. */
  public byte[] blobOf(double[] numbers) throws InvalidVectorException {
    if (numbers.length != type.dimensions()) {
      throw new InvalidVectorException(
          "vector has " + numbers.length + " elements instead of " + type.dimensions());
    }
    byte[] blob = new byte[type.blobBytes()];
    for (int i = 0; i < numbers.length; i++) {
      if (!Elements.set(type.elementType(), blob, i, numbers[i])) {
        throw new InvalidVectorException(
            "vector element " + numbers[i] + " does not fit " + type.elementType());
      }
    }
    return blob;
  }

  /** Replaces a document's vectors. Those that the index has already keep their links. */
  public void put(int document, List<PreparedVector> vectors) {
    int[] nodes = new int[vectors.size()];
    int count = 0;
    for (PreparedVector vector : vectors) {
      nodes[count++] = nodeOf(vector);
    }
    replace(document, count > 1 ? Arrays.stream(nodes).sorted().distinct().toArray() : nodes);
  }

  public void remove(int document) {
    replace(document, NO_NODES);
  }

  private int nodeOf(PreparedVector vector) {
    int node = graph.nodes.find(vector);
    if (node == Nodes.NONE) {
      node =
          hasGraph ? linker.add(vector.hash) : graph.nodes.add(Nodes.UNLINKED, vector.hash, null);
    } else if (graph.nodes.state(node) == Nodes.SAVED) {
      linker.markLinked(node);
    }
    graph.nodes.setVector(node, vector);
    return node;
  }

  /** The nodes are in ascending order. */
  private void replace(int document, int[] nodes) {
    for (int former : graph.owners.replace(document, nodes)) {
      if (Arrays.binarySearch(nodes, former) >= 0) {
        continue;
      }
      // The blob may be this document's, which the keyspace has released.
      graph.nodes.setOwnsBlob(former, true);
      if (!graph.owners.hasDocuments(former)) {
        linker.remove(former);
      }
    }
    if (graph.nodes.size() == 0 && graph.nodes.end() > 0) {
      clear();
    }
    publish();
  }

  private void clear() {
    graph = new FieldGraph(type, space);
    linker = new Linker(graph);
  }

  private void publish() {
    heapBytes = EMPTY_BYTES + graph.heapBytes() + linker.heapBytes();
    unlinkedCount = hasGraph && !graph.loading ? graph.nodes.size() - graph.linked : 0;
  }

  /** How many vectors every query scans until they are linked; 0 until loading has finished. */
  public int unlinkedCount() {
    return unlinkedCount;
  }

  /** Whether {@link #link} has vectors to link or deletions to repair. */
  public boolean needsLinking() {
    return linker.hasWork();
  }

  /** Links one vector and repairs a few others, beside queries. Returns whether work is left. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // There is one writer.
  public boolean link() {
    if (!linker.hasWork()) {
      return false;
    }
    linker.step();
    linkCount++;
    publish();
    return linker.hasWork();
  }

  /** How often {@link #link} has had work, which measures what a saved graph lacks. */
  public long linkCount() {
    return linkCount;
  }

  /** The distances that linking has computed since the index was last empty. */
  long distanceCount() {
    return linker.distanceCount();
  }

  /**
   * Returns the k nearest documents, or all allowed ones if they are fewer.
   *
   * @param allowed null for all documents
   * @throws CommandError if the query is no vector of this field, or exceeds its budget
   */
  public Neighbors nearest(
      byte[] query, int k, int efRuntime, @Nullable RoaringBitmap allowed, QueryBudget budget) {
    VectorQuery search = new VectorQuery(graph, prepareQuery(query), allowed, budget);
    return k <= 0 ? new Neighbors(0) : search.nearest(k, efRuntime);
  }

  /**
   * Returns the documents up to a distance.
   *
   * @param epsilon by which share of the radius a walk looks farther
   * @throws CommandError if the query is no vector of this field, or exceeds its budget
   */
  public Neighbors within(
      byte[] query,
      double radius,
      double epsilon,
      @Nullable RoaringBitmap allowed,
      QueryBudget budget) {
    return new VectorQuery(graph, prepareQuery(query), allowed, budget).within(radius, epsilon);
  }

  private PreparedVector prepareQuery(byte[] query) {
    try {
      return space.prepare(query, /* shared= */ true, /* isQuery= */ true);
    } catch (InvalidVectorException e) {
      throw SearchErrors.of("Error parsing vector similarity query: query " + e.getMessage() + ".");
    }
  }

  public long heapBytes() {
    return heapBytes;
  }

  /**
   * Writes the graph, which for FLAT is empty.
   *
   * @param pause runs after about every thousand nodes, and may call {@link #put} and {@link
   *     #remove}
   */
  public void save(OutputStream out, Runnable pause) throws IOException {
    GraphFile.write(graph, out, pause);
  }

  /**
   * Reads what {@link #save} wrote, and nothing beyond it. Until {@link #finishLoading}, a put of a
   * saved vector adopts its links, queries scan, and nothing is linked.
   *
   * @return false if the index is not empty or the file is unusable; the index is then unchanged
   */
  public boolean load(InputStream in) {
    if (graph.nodes.end() > 0) {
      return false;
    }
    var loaded = new FieldGraph(type, space);
    try {
      GraphFile.read(loaded, in);
    } catch (IOException e) {
      LOG.warn("Cannot use a saved vector graph, so it is built again: {}", e.toString());
      return false;
    }
    if (hasGraph && loaded.nodes.size() > 0) {
      loaded.loading = true;
      graph = loaded;
      linker = new Linker(loaded);
      publish();
    }
    return true;
  }

  /** Drops the saved nodes that no put has adopted. {@link #link} repairs their neighbours. */
  public void finishLoading() {
    if (graph.loading) {
      linker.finishLoading();
      if (graph.nodes.size() == 0) {
        clear();
      }
      publish();
    }
  }
}
