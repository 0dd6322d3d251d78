package io.engramdb.snapshot.objects.sealed;

import io.engramdb.snapshot.objects.AtomicFiles;
import io.engramdb.snapshot.objects.Content;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.objects.StoredObject;
import io.engramdb.snapshot.objects.UnfinishedUpload;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One pass over a store in a directory, which finds the keys of its objects and encrypts the
 * objects anew with the first key of a ring. Each is replaced atomically and keeps its modification
 * time. Passes of several processes may overlap.
 */
public final class StoreEncryption {
  /** Stands for unencrypted objects among key ids. */
  public static final long PLAINTEXT = 0;

  /** An encrypted object that permits readers with the key to accept unencrypted ones beside it. */
  static final String MARKER = "partly-encrypted";

  static final byte[] NOTE = "Some objects predate the key.\n".getBytes(StandardCharsets.US_ASCII);

  /** An unfinished upload that has not grown for this long was left by a crash. */
  private static final long ABANDONED_MS = 60_000;

  /**
   * The state after a pass.
   *
   * @param keyIds the keys that the owned objects need
   * @param staleObjects how many of them are not under the first key
   * @param failure why one of them could not be encrypted
   */
  public record Result(Set<Long> keyIds, long staleObjects, @Nullable IOException failure) {}

  private final Path root;
  private final DirectoryObjects objects;
  private final KeyRing keys;
  private final SealKey key;
  private final Set<Long> keyIds = new HashSet<>();
  private long staleObjects;
  private boolean hasPlaintext;
  private @Nullable IOException failure;

  public StoreEncryption(Path root, KeyRing keys) {
    this.root = root;
    this.keys = keys;
    objects = new DirectoryObjects(root);
    key = Objects.requireNonNull(keys.first());
  }

  /**
   * Runs the pass.
   *
   * @param known the names of objects that readers of the store may need
   * @param owned those of them that this process may change
   * @param reserveBytes the disk space to leave free; {@link Long#MAX_VALUE} only counts objects
   */
  public Result run(Predicate<String> known, Predicate<String> owned, long reserveBytes)
      throws IOException {
    boolean writes = reserveBytes < Long.MAX_VALUE;
    objects.each(
        "",
        "",
        object -> {
          if (known.test(object.name())) {
            visit(object, owned.test(object.name()), writes, reserveBytes);
          }
          return !Thread.currentThread().isInterrupted();
        });
    for (UnfinishedUpload upload : objects.unfinished()) {
      if (known.test(upload.name()) && owned.test(upload.name())) {
        visit(upload);
      }
    }
    StoredObject marker = objects.find(MARKER);
    if (marker != null && hasPlaintext) {
      visit(marker, true, writes, reserveBytes);
    } else if (marker != null && !Thread.currentThread().isInterrupted()) {
      objects.delete(MARKER);
    }
    return new Result(Set.copyOf(keyIds), staleObjects, failure);
  }

  private void visit(StoredObject object, boolean owned, boolean writes, long reserveBytes)
      throws IOException {
    long id;
    try {
      id = FileCipher.keyId(root.resolve(object.name())).orElse(PLAINTEXT);
    } catch (NoSuchFileException deleted) {
      return;
    }
    if (id == PLAINTEXT && objects.find(MARKER) == null) {
      mark();
    }
    if (owned && writes && id != key.id()) {
      try {
        if (object.name().equals(MARKER)) {
          mark(); // A member may have written it with a key that the shard never agreed on.
        } else {
          rewrite(object, reserveBytes);
        }
        id = key.id();
      } catch (NoSuchFileException deleted) {
        return;
      } catch (IOException e) {
        failure = e;
      }
    }
    hasPlaintext |= id == PLAINTEXT;
    if (owned) {
      note(id);
    }
  }

  private void visit(UnfinishedUpload upload) throws IOException {
    Path file = root.resolve(upload.id());
    try {
      long id = Files.size(file) == 0 ? key.id() : FileCipher.keyId(file).orElse(PLAINTEXT);
      if (id != key.id() && System.currentTimeMillis() - upload.beganMs() > ABANDONED_MS) {
        objects.abandon(upload);
      } else {
        note(id);
      }
    } catch (NoSuchFileException _) {
      // It has just got its name, which this pass may have missed.
      note(FileCipher.keyId(root.resolve(upload.name())).orElse(PLAINTEXT));
    }
  }

  private void mark() throws IOException {
    objects.put(MARKER, new SealedContent(MARKER, Content.of(NOTE), key), false);
  }

  private void note(long id) {
    keyIds.add(id);
    staleObjects += id == key.id() ? 0 : 1;
  }

  private void rewrite(StoredObject object, long reserveBytes) throws IOException {
    Path file = root.resolve(object.name());
    if (Files.getFileStore(root).getUsableSpace() - object.sizeBytes() < reserveBytes) {
      throw new IOException("the disk has no room to encrypt " + file);
    }
    try (FileChannel old = FileChannel.open(file)) {
      Content encrypted = new SealedContent(object.name(), plaintext(old, object.name()), key);
      AtomicFiles.replace(
          file,
          out -> {
            try (InputStream in = encrypted.open(0)) {
              in.transferTo(out);
            }
            if (Files.notExists(file)) {
              throw new NoSuchFileException(file.toString());
            }
          });
    }
    Files.setLastModifiedTime(file, FileTime.fromMillis(object.modifiedMs()));
  }

  /** Both readings use one handle, so they agree even if another pass replaces the file. */
  private Content plaintext(FileChannel file, String name) throws IOException {
    String where = root.resolve(name).toString();
    byte[] start = FileCipher.start(file);
    SealHeader header =
        SealHeader.startsSealed(start) ? SealHeader.read(start, name, keys, where) : null;
    long sizeBytes = header == null ? file.size() : header.contentSizeBytes();
    return new Content() {
      @Override
      public long sizeBytes() {
        return sizeBytes;
      }

      @Override
      public InputStream open(long fromByte) throws IOException {
        return new FilterInputStream(
            header == null
                ? Channels.newInputStream(file.position(fromByte))
                : SealedObjects.decrypt(file, header, fromByte, where)) {
          @Override
          public void close() {}
        };
      }
    };
  }
}
