package io.engramdb.node.search.vectorset;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ValueDivider;
import io.engramdb.node.search.vector.CodeSpace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code VSET.LOAD key dimensions input-dimensions options matrix (name attributes vector
 * scales)...} sets elements to their stored form. VADD cannot, because it quantizes and projects.
 * Only a request that creates the set needs the matrix.
 */
final class LoadRequest {
  private static final byte[] NAME = "VSET.LOAD".getBytes(US_ASCII);
  private static final int MATRIX = 5;
  private static final int FIRST_ELEMENT = 6;
  private static final int WORDS_PER_ELEMENT = 4;

  /** Covers the scales, and the framing of an element's words. */
  private static final int ELEMENT_BYTES = 64;

  private final byte[] key;
  private final Shape shape;
  private final CodeSpace space;
  private final List<byte[]> words = new ArrayList<>();
  private long sizeBytes;

  /** Starts the first of a series of requests. */
  LoadRequest(byte[] key, Shape shape, byte[] matrix) {
    this.key = key;
    this.shape = shape;
    space = shape.space();
    start(matrix);
  }

  private void start(byte[] matrix) {
    words.clear();
    Collections.addAll(
        words,
        NAME,
        key,
        Numbers.bytes(shape.dimensions()),
        Numbers.bytes(shape.inputDimensions()),
        Numbers.bytes(StoredForm.optionsOf(shape)),
        matrix);
    sizeBytes = matrix.length;
  }

  /** Returns the request so far if it has no room for the element, which then starts the next. */
  byte @Nullable [][] add(Element element) {
    int from = space.packedOffset();
    byte[] packed = Arrays.copyOfRange(element.code, from, from + space.packedBytes());
    long bytes = ELEMENT_BYTES + element.textBytes() + packed.length;
    byte[][] full = sizeBytes + bytes > ValueDivider.PART_BYTES ? take() : null;
    byte[] scales = Numbers.bytes(StoredForm.scalesOf(space, element));
    Collections.addAll(words, element.name, element.attributes, packed, scales);
    sizeBytes += bytes;
    return full;
  }

  /** Returns the request so far; null if it has no element. */
  byte @Nullable [][] take() {
    if (words.size() == FIRST_ELEMENT) {
      return null;
    }
    byte[][] request = words.toArray(byte[][]::new);
    start(StoredForm.NO_MATRIX);
    return request;
  }

  /** See {@link ValueDivider}. */
  static void divide(byte[] key, ModuleInput in, int encoding, ValueDivider.Sink sink)
      throws IOException {
    StoredForm form = new StoredForm(in, encoding);
    LoadRequest request = new LoadRequest(key, form.shape, form.matrix);
    for (long left = form.size; left > 0; left--) {
      byte[][] full = request.add(form.readElement());
      if (full != null) {
        sink.send(full);
      }
    }
    sink.send(requireNonNull(request.take()));
  }

  static Shape shapeOf(Args args) throws IOException {
    return StoredForm.shapeOf(args.longAt(2), args.longAt(3), args.longAt(4));
  }

  static @Nullable Projection projectionOf(Args args, Shape shape) throws IOException {
    return StoredForm.projectionOf(shape, args.copy(MATRIX));
  }

  static int elementCount(Args args) {
    if ((args.count() - FIRST_ELEMENT) % WORDS_PER_ELEMENT != 0) {
      throw CommandError.arity("vset.load");
    }
    return (args.count() - FIRST_ELEMENT) / WORDS_PER_ELEMENT;
  }

  static List<Element> elementsOf(Args args, Shape shape) throws IOException {
    CodeSpace space = shape.space();
    List<Element> elements = new ArrayList<>(elementCount(args));
    for (int at = FIRST_ELEMENT; at < args.count(); at += WORDS_PER_ELEMENT) {
      elements.add(
          StoredForm.elementOf(
              space, args.copy(at), args.copy(at + 1), args.copy(at + 2), args.longAt(at + 3)));
    }
    return elements;
  }
}
