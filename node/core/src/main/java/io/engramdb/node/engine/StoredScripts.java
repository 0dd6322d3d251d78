package io.engramdb.node.engine;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.Xxh3;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The texts of loaded scripts and of function libraries: data that is replicated but stands in no
 * database. Belongs to {@link Keyspaces}, so that whoever throws memory away, rebuilds it or saves
 * it has these texts as well. What is compiled from them is not here. Shard thread only.
 *
 * <p>Scripts are found by the hexadecimal SHA-1 of their text, libraries by their name. The saved
 * rows hold only the scripts: RDB files have standard records for libraries.
 */
public final class StoredScripts implements ReplicatedState {

  /** Bytes of all texts together; a text that would exceed it is refused. */
  public static final long MAX_BYTES = 64L << 20;

  /** The hash or name of a text, and its entries in the tables of stored and compiled code. */
  private static final int ENTRY_BYTES = 320;

  private static final int SHA_CHARS = 40;

  private final Keyspaces owner;
  private long scriptOverheadBytes;
  private long libraryOverheadBytes;
  private Map<Bytes, Bytes> scripts = new LinkedHashMap<>();
  private long scriptBytes;
  private Map<Bytes, Bytes> libraries = new LinkedHashMap<>();
  private long libraryBytes;
  private long libraryVersion;

  StoredScripts(Keyspaces owner) {
    this.owner = owner;
  }

  /** The text of a script, or null. */
  public @Nullable Bytes script(Bytes sha) {
    owner.observer().scriptsTouched();
    return scripts.get(sha);
  }

  /** Whether a script is there, for who does not tell a client. */
  public boolean holdsScript(Bytes sha) {
    return scripts.containsKey(sha);
  }

  /** Keeps a script; false if it was there. */
  public boolean addScript(Bytes sha, Bytes text) {
    owner.observer().scriptsTouched();
    if (scripts.containsKey(sha)) {
      return false;
    }
    changing();
    scripts.put(sha, text);
    scriptOverheadBytes += overheadOf(text);
    scriptBytes += text.array().length;
    return true;
  }

  /** Forgets all scripts; false if there was none. */
  public boolean flushScripts() {
    owner.observer().scriptsTouched();
    if (scripts.isEmpty()) {
      return false;
    }
    changing();
    scripts.clear();
    scriptOverheadBytes = 0;
    scriptBytes = 0;
    return true;
  }

  /** All scripts by hash, in the order in which they came; not to be changed. */
  public Map<Bytes, Bytes> all() {
    return scripts;
  }

  /** Bytes of the scripts' texts. */
  public long scriptBytes() {
    return scriptBytes;
  }

  // --- libraries

  /** All libraries by name, in the order in which they came, for who tells a client of them. */
  public Map<Bytes, Bytes> lookAtLibraries() {
    owner.observer().scriptsTouched();
    return libraries;
  }

  /** All libraries by name, in the order in which they came; not to be changed. */
  public Map<Bytes, Bytes> libraries() {
    return libraries;
  }

  /** Is another one whenever libraries have come, gone or changed. */
  public long libraryVersion() {
    return libraryVersion;
  }

  /** Keeps a library in the place of one that had its name. */
  public void putLibrary(Bytes name, Bytes text) {
    removeLibrary(name);
    changingLibraries();
    libraries.put(name, text);
    libraryOverheadBytes += overheadOf(text);
    libraryBytes += text.length();
  }

  /** Forgets a library; false if it is not there. */
  public boolean removeLibrary(Bytes name) {
    if (!libraries.containsKey(name)) {
      return false;
    }
    changingLibraries();
    Bytes text = libraries.remove(name);
    libraryOverheadBytes -= text == null ? 0 : overheadOf(text);
    libraryBytes -= text == null ? 0 : text.length();
    return true;
  }

  /** Forgets all libraries; false if there was none. */
  public boolean flushLibraries() {
    if (libraries.isEmpty()) {
      return false;
    }
    changingLibraries();
    libraries.clear();
    libraryOverheadBytes = 0;
    libraryBytes = 0;
    return true;
  }

  /** Bytes of the libraries' texts. */
  public long libraryBytes() {
    return libraryBytes;
  }

  @Override
  public long heapBytes() {
    return scriptBytes + libraryBytes + scriptOverheadBytes + libraryOverheadBytes;
  }

  private static long overheadOf(Bytes text) {
    return ENTRY_BYTES + HeapCost.ofArray(text.length()) - text.length();
  }

  /** Whether a text of that size fits in beside what is kept. */
  public boolean hasRoomFor(long sizeBytes) {
    return scriptBytes + libraryBytes + sizeBytes <= MAX_BYTES;
  }

  private void changingLibraries() {
    changing();
    libraryVersion++;
  }

  private void changing() {
    owner.observer().scriptsChanging();
    owner.changeCount++;
  }

  @Override
  public String name() {
    return "script";
  }

  /**
   * A row is a script's hash and text. Each is built on access, so the texts are not all copied.
   */
  @Override
  public List<byte[]> saveRows() {
    List<Bytes> hashes = List.copyOf(scripts.keySet());
    List<Bytes> texts = List.copyOf(scripts.values());
    return new AbstractList<>() {
      @Override
      public byte[] get(int index) {
        byte[] text = texts.get(index).array();
        byte[] row = Arrays.copyOf(hashes.get(index).array(), SHA_CHARS + text.length);
        System.arraycopy(text, 0, row, SHA_CHARS, text.length);
        return row;
      }

      @Override
      public int size() {
        return hashes.size();
      }
    };
  }

  @Override
  public void loadRows(List<byte[]> rows) {
    flushScripts();
    for (int i = 0; i < rows.size(); i++) {
      // Releases each row, so that the texts are not all in the heap twice.
      byte[] row = rows.set(i, Bytes.EMPTY.array());
      addScript(Bytes.copy(row, 0, SHA_CHARS), Bytes.copy(row, SHA_CHARS, row.length - SHA_CHARS));
    }
  }

  @Override
  public long digest() {
    return ReplicatedState.super.digest()
        + libraries.values().stream()
            .mapToLong(text -> Xxh3.hash64(text.array(), text.length()))
            .sum();
  }

  @Override
  public void reset() {
    scriptOverheadBytes = 0;
    libraryOverheadBytes = 0;
    scripts = new LinkedHashMap<>();
    scriptBytes = 0;
    libraries = new LinkedHashMap<>();
    libraryBytes = 0;
    libraryVersion++;
  }

  @Override
  public void takeOver(ReplicatedState state) {
    StoredScripts other = (StoredScripts) state;
    scriptOverheadBytes = other.scriptOverheadBytes;
    libraryOverheadBytes = other.libraryOverheadBytes;
    scripts = other.scripts;
    scriptBytes = other.scriptBytes;
    libraries = other.libraries;
    libraryBytes = other.libraryBytes;
    libraryVersion++;
  }
}
