package io.engramdb.node.engine;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SpoolFile;
import io.engramdb.node.base.SpoolSpace;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The images of an {@link UndoLog} in temporary files. Remembering every saved key would take as
 * much memory as the images, so a small key may be saved repeatedly, and its first image counts.
 * Shard thread only.
 */
@NullMarked
public final class UndoSpool {
  private static final Logger LOG = LoggerFactory.getLogger(UndoSpool.class);

  /** A larger key is saved only once. */
  private static final int MAX_REPEATED_BYTES = 1 << 10;

  /** A larger cold value stays on flash. */
  private static final int MAX_READ_BYTES = 64 << 10;

  /** An entry of {@link #saved} with its pin, and more than a {@link Header}; without the name. */
  private static final int KEY_BYTES = 128;

  private enum Form {
    ABSENT,
    ENCODED,
    PINNED
  }

  private static final List<Form> FORMS = List.of(Form.values());

  /** An image without its value. */
  private record Header(DatabaseKey key, Form form, long expireAtMs, int access) {
    void writeTo(DataOutputStream out) throws IOException {
      out.writeInt(key.database());
      out.writeInt(key.name().length());
      out.write(key.name().array());
      out.writeByte(FORMS.indexOf(form));
      out.writeLong(expireAtMs);
      out.writeInt(access);
    }

    static Header readFrom(DataInputStream in) throws IOException {
      int database = in.readInt();
      DatabaseKey key = new DatabaseKey(database, Bytes.wrap(in.readNBytes(in.readInt())));
      return new Header(key, FORMS.get(in.readByte()), in.readLong(), in.readInt());
    }
  }

  private final Keyspaces keyspaces;
  private final SpoolFile headers;
  private final SpoolFile values;
  private final DataOutputStream headerOutput;
  private final ValueStream.Writer valueOutput;
  private final List<PinnedValue> pins = new ArrayList<>();
  private final Set<DatabaseKey> saved = new HashSet<>();
  private @Nullable DatabaseKey lastKey;
  private int count;
  private long spareBytes;
  private long heapBytes;

  /** Opens the files, which an {@link UndoLog} closes. */
  public UndoSpool(Keyspaces keyspaces, SpoolSpace space) throws IOException {
    this.keyspaces = keyspaces;
    spareBytes = space.spareBytes().getAsLong();
    headers = new SpoolFile(space.directory());
    try {
      values = new SpoolFile(space.directory());
    } catch (IOException e) {
      headers.close();
      throw e;
    }
    headerOutput = new DataOutputStream(headers.output());
    valueOutput = new ValueStream.Writer(keyspaces.modules().types(), this::writePiece);
  }

  long heapBytes() {
    return heapBytes;
  }

  /**
   * Saves the present state of a key.
   *
   * @param entry null if the key is absent
   * @throws IOException if the spool is incomplete from now on
   */
  void save(DatabaseKey key, @Nullable Entry entry) throws IOException {
    if (key.equals(lastKey) || saved.contains(key)) {
      return;
    }
    lastKey = key;
    count++;
    try {
      take(KEY_BYTES + key.name().length());
      Header header =
          entry == null ? new Header(key, Form.ABSENT, Entry.NO_EXPIRY, 0) : saveValue(key, entry);
      header.writeTo(headerOutput);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (ColdReadException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private Header saveValue(DatabaseKey key, Entry entry) {
    long sizeBytes = entry.sizeBytes();
    if (sizeBytes > MAX_REPEATED_BYTES) {
      saved.add(key);
      heapBytes += KEY_BYTES + key.name().length();
    }
    Form form = entry.isCold() && sizeBytes > MAX_READ_BYTES ? Form.PINNED : Form.ENCODED;
    if (form == Form.PINNED) {
      pins.add(entry.pin());
    } else {
      valueOutput.write(entry.peekValue());
    }
    long expireAtMs = keyspaces.database(key.database()).expireAtMs(entry);
    return new Header(key, form, expireAtMs, entry.access());
  }

  private void writePiece(ByteRange piece) {
    take(piece.length());
    try {
      values.output().write(piece.array(), piece.offset(), piece.length());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void take(long bytes) {
    spareBytes -= bytes;
    if (spareBytes < 0) {
      throw new UncheckedIOException(new IOException("the disk has no room beside the log"));
    }
  }

  /** Gives each key its first image. All keys are removed first, so the data never grow. */
  void restore(KeyRestorer keys) throws IOException {
    BitSet all = new BitSet();
    all.set(0, count);
    remove(all, keys);
    remove(addFirstImages(keys), keys);
  }

  private void remove(BitSet images, KeyRestorer keys) throws IOException {
    DataInputStream in = new DataInputStream(headers.input());
    for (int i = 0; i < images.length(); i++) {
      DatabaseKey key = Header.readFrom(in).key();
      if (images.get(i)) {
        keys.remove(key);
        keyspaces.endCommand();
      }
    }
  }

  /** An absent key gets a placeholder, which keeps its later images away. Returns those images. */
  private BitSet addFirstImages(KeyRestorer keys) throws IOException {
    BitSet placeholders = new BitSet();
    DataInputStream in = new DataInputStream(headers.input());
    ValueStream.Reader encoded =
        new ValueStream.Reader(keyspaces.modules().types(), values.input());
    Iterator<PinnedValue> pinned = pins.iterator();
    for (int i = 0; i < count; i++) {
      Header header = Header.readFrom(in);
      Value value =
          switch (header.form()) {
            case ABSENT -> StringValue.owning(new byte[0]);
            case ENCODED -> encoded.read();
            case PINNED -> PinnedValue.read(List.of(pinned.next())).getFirst();
          };
      if (!keys.contains(header.key())) {
        placeholders.set(i, header.form() == Form.ABSENT);
        keys.add(header.key(), value, header.expireAtMs(), header.access());
        keyspaces.endCommand();
      }
    }
    return placeholders;
  }

  void close() {
    pins.forEach(PinnedValue::close);
    try (headers;
        values) {
      saved.clear();
    } catch (IOException e) {
      LOG.warn("Cannot close the files of an undo log: {}", e.toString());
    }
  }
}
