package io.engramdb.node.json;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The value of a JSON key. It is immutable: a command replaces the key's document, so a snapshot or
 * an index may keep reading the old one.
 */
public final class JsonDocument extends ModuleValue {
  /** RDB readers and RESTORE take 512 MB, which includes a little framing. */
  static final int MAX_TEXT_BYTES = (512 << 20) - 1024;

  public static final ModuleType TYPE =
      new ModuleType("ReJSON-RL", JsonRdb.TEXT, FeatureVersion.EXTENSIONS, JsonRdb::load);

  private static final int OBJECT_BYTES = 16 + ReferenceWidth.widening(JsonDocument.class);
  private static final int CACHE_LINE_BYTES = 64;

  /** The bare array of a small document, which saves an object and a cache miss; else a Json. */
  private final Object root;

  JsonDocument(Json value) {
    if (value instanceof JsonText text) {
      root = text.length() == text.bytes.length ? text.bytes : text.text();
    } else {
      root = value;
    }
  }

  /**
   * Parses JSON text. The configured limits do not apply, because stored data must always load.
   *
   * @param reserve receives requests for memory, and may throw
   * @throws IOException if the text is not valid JSON, or is nested more deeply than any setting
   *     allows
   */
  public static JsonDocument parse(byte[] text, int offset, int length, LongConsumer reserve)
      throws IOException {
    Budget budget = new Budget(Layout.DEFAULT, reserve, false);
    try {
      if (length > MAX_TEXT_BYTES) {
        throw JsonErrors.tooLarge(MAX_TEXT_BYTES);
      }
      JsonText canonical =
          new JsonParser(text, offset, length, JsonParser.MAX_DEPTH, budget).parse();
      return new JsonDocument(Packer.pack(canonical, budget));
    } catch (CommandError invalid) {
      throw new IOException(invalid.getMessage(), invalid);
    }
  }

  /** The document's value; {@link Json#text} serializes it. */
  public Json root() {
    return root instanceof byte[] text ? new JsonText(text) : (Json) root;
  }

  @Override
  public ModuleType moduleType() {
    return TYPE;
  }

  @Override
  public void save(ModuleOutput out) {
    JsonText text = root().flat(Budget.unlimited());
    out.writeString(text.bytes, text.from, text.length());
  }

  @Override
  public byte[] describe() {
    return root().text();
  }

  @Override
  public @Nullable List<byte[][]> commandsFrom(byte[] key, ModuleValue older) {
    return older instanceof JsonDocument old
        ? JsonDifference.commands(key, old.root(), root())
        : null;
  }

  @Override
  public long sizeBytes() {
    return OBJECT_BYTES + root().heapBytes();
  }

  @Override
  public boolean copiesInConstantTime() {
    return true;
  }

  @Override
  public JsonDocument copy() {
    return new JsonDocument(root());
  }

  @Override
  public void forEachSharedArray(Consumer<byte[]> action) {
    ArrayDeque<Object> open = new ArrayDeque<>();
    for (Object next = root(); next != null; next = open.pollLast()) {
      switch (next) {
        case LargeContainer container -> open.add(container.rope);
        case Rope.Branch branch -> Collections.addAll(open, branch.children);
        case Rope.Single single -> open.add(single.value);
        case Rope.Run run -> action.accept(run.bytes);
        case LargeString string -> string.forEachPiece(action);
        default -> action.accept(((JsonText) next).bytes);
      }
    }
  }

  @Override
  public int preload() {
    int sum = 0;
    if (root instanceof byte[] text) {
      // A path is found by scanning, so any part of a small document may be read.
      int length = Math.min(text.length, Layout.DEFAULT.smallBytes());
      for (int at = 0; at < length; at += CACHE_LINE_BYTES) {
        sum += text[at];
      }
    }
    return sum;
  }

  @Override
  public void validate() {
    Json value = root();
    byte[] text = new byte[(int) value.textBytes()];
    Invariant.check(value.writeTo(text, 0) == text.length, "the length of a document is wrong");
    JsonText parsed =
        new JsonParser(text, 0, text.length, JsonParser.MAX_DEPTH, Budget.unlimited()).parse();
    Invariant.check(parsed.hasText(text, 0, text.length), "a document is not canonical");
  }
}
