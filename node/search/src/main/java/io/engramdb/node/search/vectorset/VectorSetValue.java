package io.engramdb.node.search.vectorset;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.value.Lendable;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLoan;
import io.engramdb.node.search.vector.CodeGraph;
import io.engramdb.node.search.vector.CodeSpace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A vector set, with at least one element. Its content is the tree of elements. The graph is a
 * cache: it is neither saved nor copied, but its memory always counts.
 */
final class VectorSetValue extends ModuleValue implements Lendable {
  static final ModuleType TYPE =
      new ModuleType(
          "vectorset",
          0,
          FeatureVersion.CLOCK_STEPS,
          StoredForm::load,
          /* hasExportedForm= */ true);

  /** A smaller set gets no graph. */
  private static final int MIN_GRAPH_ELEMENTS = 256;

  /** Building a graph again is cheaper than repairing one that has shrunk by this factor. */
  private static final int MAX_SHRINKAGE = 4;

  /** This object, its shape, its space and a root. */
  private static final int OVERHEAD_BYTES = 160;

  final Shape shape;
  final CodeSpace space;
  final @Nullable Projection projection;

  private Branch root;
  private int attributeCount;
  private long textBytes;
  private @Nullable ElementGraph graph;
  private @Nullable ValueLoan loan;

  /** In a draft's copy: the live set, and the elements that were put or removed since. */
  private @Nullable VectorSetValue original;

  private @Nullable Branch changed;

  /** Takes distinct elements in their order. */
  VectorSetValue(Shape shape, @Nullable Projection projection, List<Element> elements) {
    this(shape, projection, Branch.of(elements));
    elements.forEach(element -> count(element, 1));
  }

  private VectorSetValue(Shape shape, @Nullable Projection projection, Branch root) {
    this.shape = shape;
    this.projection = projection;
    this.root = root;
    space = shape.space();
  }

  static VectorSetValue of(Value value) {
    if (value instanceof VectorSetValue set) {
      return set;
    }
    throw CommandError.WRONG_TYPE;
  }

  Branch root() {
    return root;
  }

  int size() {
    return root.size();
  }

  int attributeCount() {
    return attributeCount;
  }

  @Nullable ElementGraph graph() {
    return graph;
  }

  /** Adds an element in place of the one that has its name. */
  void put(Element element, @Nullable Element replaced) {
    if (loan != null) {
      Runnable undo = replaced == null ? () -> remove(element) : () -> put(replaced, element);
      loan.record(undo, () -> put(element, replaced));
    }
    noteChange(element);
    root = root.with(element);
    count(element, 1);
    if (replaced != null) {
      count(replaced, -1);
    }
    if (graph != null) {
      graph.put(element, replaced);
    }
  }

  /** Removes an element other than the last. */
  void remove(Element element) {
    if (loan != null) {
      loan.record(() -> put(element, null), () -> remove(element));
    }
    noteChange(element);
    root = root.without(element);
    count(element, -1);
    if (graph != null && size() < graph.nodes.end() / MAX_SHRINKAGE) {
      graph = null;
    } else if (graph != null) {
      graph.remove(element);
    }
  }

  private void noteChange(Element element) {
    if (original != null) {
      changed = changed == null ? new Branch(element) : changed.with(element);
    }
  }

  /**
   * The set whose graph serves searches. It differs from this one in the {@link #changed} names.
   */
  VectorSetValue indexed() {
    return original == null ? this : original;
  }

  @Nullable Branch changed() {
    return changed;
  }

  /** A copy is cheap, but restoring it would lose the graph. */
  @Override
  public void attach(@Nullable ValueLoan newLoan) {
    loan = newLoan;
  }

  @Override
  public VectorSetValue copyForDraft() {
    VectorSetValue copy = copy();
    if (indexed().graph != null) {
      copy.original = indexed();
      copy.changed = changed;
    }
    return copy;
  }

  private void count(Element element, int sign) {
    attributeCount += element.hasAttributes() ? sign : 0;
    textBytes += sign * element.textBytes();
  }

  @Override
  public boolean needsUpkeep() {
    if (original != null) {
      return original.needsUpkeep();
    }
    return graph == null ? size() >= MIN_GRAPH_ELEMENTS : graph.hasWork();
  }

  @Override
  public void upkeep() {
    if (original != null) {
      original.upkeep();
      return;
    }
    if (graph == null) {
      graph = new ElementGraph(shape, root);
    }
    graph.step(root);
  }

  @Override
  public ModuleValue exported() {
    while (needsUpkeep()) {
      upkeep();
    }
    ElementGraph shared = indexed().graph;
    if (shared == null) {
      // A small set gets a graph only for the moment.
      return new LinkedSet(this, new ElementGraph(shape, root));
    }
    if (changed == null) {
      return new LinkedSet(this, shared);
    }
    // A draft's copy borrows the live graph, because building its own would take far longer.
    shared.follow(changed, indexed().root, root);
    LinkedSet linked = new LinkedSet(this, shared);
    shared.follow(changed, root, indexed().root);
    shared.complete(indexed().root);
    return linked;
  }

  @Override
  public ModuleType moduleType() {
    return TYPE;
  }

  @Override
  public long sizeBytes() {
    long elementBytes =
        Element.OVERHEAD_BYTES + space.blobHeapBytes() + ElementGraph.elementBytes(shape);
    return OVERHEAD_BYTES
        + Projection.heapBytes(shape)
        + (size() < MIN_GRAPH_ELEMENTS ? 0 : CodeGraph.FIXED_BYTES)
        + size() * elementBytes
        + textBytes;
  }

  @Override
  public boolean copiesInConstantTime() {
    return true;
  }

  @Override
  public VectorSetValue copy() {
    VectorSetValue copy = new VectorSetValue(shape, projection, root);
    copy.attributeCount = attributeCount;
    copy.textBytes = textBytes;
    return copy;
  }

  @Override
  public @Nullable List<byte[][]> commandsFrom(byte[] key, ModuleValue older) {
    return older instanceof VectorSetValue old && hasSpaceOf(old)
        ? SetDifference.commands(key, old, this)
        : null;
  }

  private boolean hasSpaceOf(VectorSetValue other) {
    return shape.equals(other.shape)
        && (projection == null || projection.hasMatrixOf(requireNonNull(other.projection)));
  }

  @Override
  public Preview preview(int maxRows) {
    List<List<byte[]>> rows = new ArrayList<>();
    Cursor cursor = new Cursor(root);
    for (Element at = cursor.next(); at != null && rows.size() < maxRows; at = cursor.next()) {
      rows.add(List.of(at.name, at.attributes));
    }
    return new Preview(rows, size());
  }

  @Override
  public void save(ModuleOutput out) {
    StoredForm.writeHeader(this, out);
    Cursor cursor = new Cursor(root);
    for (Element element = cursor.next(); element != null; element = cursor.next()) {
      StoredForm.writeElement(this, element, out);
    }
  }
}
