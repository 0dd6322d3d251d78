package io.engramdb.snapshot.objects.sealed;

import io.engramdb.snapshot.objects.Content;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts local files while they are written, and reads them at any position. The format is in the
 * package documentation. Readers throw a {@link MissingKeyException} before they return any data,
 * and an {@code IOException} at a chunk that was changed or cut off.
 */
public final class FileCipher {
  private FileCipher() {}

  /**
   * Returns a stream that encrypts into {@code out}, or {@code out} itself without a key. The file
   * is complete only after {@code close}, which closes {@code out} too. {@code flush} does not
   * write a partial chunk.
   */
  public static OutputStream encrypt(OutputStream out, @Nullable SealKey key) {
    return key == null ? out : new EncryptingStream(out, key);
  }

  /** As {@link #encrypt}, but closing the result leaves {@code out} open. */
  public static OutputStream encryptInto(OutputStream out, @Nullable SealKey key) {
    return encrypt(
        new FilterOutputStream(out) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
          }

          @Override
          public void close() {}
        },
        key);
  }

  /** Returns the plaintext of a file that must be encrypted. Closing it closes {@code file}. */
  public static SeekableByteChannel decrypt(SeekableByteChannel file, KeyRing keys, String what)
      throws IOException {
    return new DecryptingChannel(file, SealHeader.readFile(start(file), keys, what), what);
  }

  /** Opens a file that is either encrypted, or plain and of a format with another magic. */
  public static SeekableByteChannel open(Path file, KeyRing keys) throws IOException {
    FileChannel channel = FileChannel.open(file);
    try {
      // A pipe cannot be read twice.
      return Files.isRegularFile(file) && SealHeader.startsSealed(start(channel))
          ? decrypt(channel, keys, file.toString())
          : channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** As {@link #open}, as a stream. */
  public static InputStream openStream(Path file, KeyRing keys) throws IOException {
    return Channels.newInputStream(open(file, keys));
  }

  /** As {@link #open}, for a file that is read several times and does not change. */
  public static Content content(Path file, KeyRing keys) throws IOException {
    long sizeBytes;
    try (SeekableByteChannel channel = open(file, keys)) {
      sizeBytes = channel.size();
    }
    return new Content() {
      @Override
      public long sizeBytes() {
        return sizeBytes;
      }

      @Override
      public InputStream open(long fromByte) throws IOException {
        return Channels.newInputStream(FileCipher.open(file, keys).position(fromByte));
      }
    };
  }

  /** The key that a local file or a store's object names; empty if it is not encrypted. */
  public static OptionalLong keyId(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return SealHeader.keyId(in.readNBytes(SealHeader.SIZE_BYTES));
    }
  }

  /** Whether a file is encrypted, or a directory holds one that is. */
  public static boolean anyEncrypted(Path path) throws IOException {
    try {
      if (!Files.isDirectory(path)) {
        return Files.isRegularFile(path) && keyId(path).isPresent();
      }
      try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
        for (Path child : children) {
          if (!Files.isSymbolicLink(child) && anyEncrypted(child)) {
            return true;
          }
        }
      }
      return false;
    } catch (NoSuchFileException | AccessDeniedException _) {
      // Whoever needs the file reports it.
      return false;
    }
  }

  static byte[] start(SeekableByteChannel file) throws IOException {
    byte[] start = Channels.newInputStream(file.position(0)).readNBytes(SealHeader.SIZE_BYTES);
    file.position(0);
    return start;
  }
}
