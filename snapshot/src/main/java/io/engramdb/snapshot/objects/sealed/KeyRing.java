package io.engramdb.snapshot.objects.sealed;

import io.engramdb.snapshot.objects.DurableFiles;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreFault;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a key file. The first encrypts new data, and all of them decrypt. Immutable.
 *
 * <p>A file is either one key of 32 bytes, or text with one key of 64 hexadecimal digits per line,
 * among blank lines and {@code #} comments. A key of 32 bytes may also follow a hexadecimal one, so
 * that {@code cat NEW OLD} rotates either form.
 */
public final class KeyRing {
  /** Decrypts nothing. */
  public static final KeyRing EMPTY = new KeyRing(List.of());

  private static final int MAX_FILE_BYTES = 1 << 16;
  private static final String BYTE_ORDER_MARK = "\357\273\277";

  private final Map<Long, SealKey> keys = new LinkedHashMap<>();

  private KeyRing(List<SealKey> listed) {
    listed.forEach(key -> keys.putIfAbsent(key.id(), key));
  }

  public static KeyRing of(SealKey... keys) {
    return new KeyRing(List.of(keys));
  }

  /**
   * Reads a file of at least one key, and makes it durable before any data can depend on it.
   *
   * @param option the directive or option that names the file, for messages
   */
  public static KeyRing read(Path file, String option) throws StoreException {
    KeyRing ring = readWithoutSync(file, option);
    sync(file, option);
    return ring;
  }

  static void sync(Path file, String option) throws StoreException {
    try {
      DurableFiles.syncPath(file);
    } catch (IOException e) {
      throw new StoreException(StoreFault.REFUSED, option + ": " + e.getMessage(), e);
    }
  }

  static KeyRing readWithoutSync(Path file, String option) throws StoreException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_FILE_BYTES + 1);
    } catch (NoSuchFileException e) {
      throw new StoreException(StoreFault.NOT_FOUND, option + ": there is no key file " + file, e);
    } catch (IOException e) {
      String reason = e instanceof AccessDeniedException ? "access is denied" : e.getMessage();
      throw new StoreException(
          StoreFault.DENIED, option + ": can't read " + file + ": " + reason, e);
    }
    try {
      return decode(bytes);
    } catch (IllegalArgumentException e) {
      throw new StoreException(
          StoreFault.REFUSED, "%s: %s is no key file: %s".formatted(option, file, e.getMessage()));
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }

  /** Parses the content of a key file, or fails with an IllegalArgumentException. */
  public static KeyRing decode(byte[] bytes) {
    return bytes.length == SealKey.KEY_SIZE_BYTES ? of(new SealKey(bytes)) : parse(bytes);
  }

  /** No message quotes the file, because a mistyped key is still nearly the key. */
  private static KeyRing parse(byte[] bytes) {
    if (bytes.length > MAX_FILE_BYTES) {
      throw new IllegalArgumentException("it is larger than " + MAX_FILE_BYTES + " bytes");
    }
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    if (text.startsWith("\377\376") || text.startsWith("\376\377")) {
      return parse(new String(bytes, StandardCharsets.UTF_16).getBytes(StandardCharsets.UTF_8));
    }
    List<SealKey> keys = new ArrayList<>();
    int at = 0;
    for (int number = 1; at < text.length(); number++) {
      int end = text.indexOf('\n', at) < 0 ? text.length() : text.indexOf('\n', at);
      if (!keys.isEmpty() && isBinaryKey(text, at)) {
        end = text.length();
        keys.add(new SealKey(Arrays.copyOfRange(bytes, at, end)));
      } else {
        String line = text.substring(at, end).replace(BYTE_ORDER_MARK, "").split("#", 2)[0].strip();
        if (line.matches("[0-9a-fA-F]{64}")) {
          keys.add(new SealKey(HexFormat.of().parseHex(line)));
        } else if (!keys.isEmpty() && !line.isEmpty() && end - at == SealKey.KEY_SIZE_BYTES) {
          keys.add(new SealKey(Arrays.copyOfRange(bytes, at, end)));
        } else if (!line.isEmpty()) {
          throw new IllegalArgumentException(
              "it holds neither 32 bytes nor 64 hexadecimal digits in line " + number);
        }
      }
      at = end + 1;
    }
    if (keys.isEmpty()) {
      throw new IllegalArgumentException("it holds neither 32 bytes nor 64 hexadecimal digits");
    }
    return new KeyRing(keys);
  }

  private static boolean isBinaryKey(String text, int at) {
    return text.length() - at == SealKey.KEY_SIZE_BYTES
        && !text.substring(at).matches("[\\p{Print}\\s]*");
  }

  /** The key for new data; null if the ring is empty. */
  public @Nullable SealKey first() {
    return keys.isEmpty() ? null : keys.values().iterator().next();
  }

  public @Nullable SealKey find(long id) {
    return keys.get(id);
  }

  /**
   * Returns the key with this id.
   *
   * @param what the data that needs it, for the message
   */
  public SealKey require(long id, String what) throws MissingKeyException {
    SealKey key = find(id);
    if (key == null) {
      throw new MissingKeyException(what, id, this);
    }
    return key;
  }

  /** The ids, in the order of the file. */
  public List<Long> ids() {
    return List.copyOf(keys.keySet());
  }

  /** These keys, followed by the other ring's. */
  public KeyRing and(KeyRing other) {
    List<SealKey> both = new ArrayList<>(keys.values());
    both.addAll(other.keys.values());
    return new KeyRing(both);
  }
}
