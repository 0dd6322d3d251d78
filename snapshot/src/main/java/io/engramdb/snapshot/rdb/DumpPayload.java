package io.engramdb.snapshot.rdb;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What DUMP returns and RESTORE takes: one value as in a file, without its key, then version and
 * checksum. The same for the libraries of FUNCTION DUMP. Everything here is stateless.
 */
public final class DumpPayload {
  /** About the most that encoding holds of the nodes of a list or stream whose length it knows. */
  public static final int MAX_HELD_NODE_BYTES = Packing.HELD_SIZE_BYTES;

  /** The array header of a library's source, and the reference to it in a growing list. */
  private static final long SOURCE_OVERHEAD_BYTES = 32;

  private static final int VERSION_SIZE_BYTES = 2;
  private static final int CHECKSUM_SIZE_BYTES = 8;
  private static final int BUFFER_SIZE_BYTES = 512;
  private static final int FOOTER_SIZE_BYTES = VERSION_SIZE_BYTES + CHECKSUM_SIZE_BYTES;

  /** First version of Valkey's own line; there is no magic here that would say so. */
  private static final int FIRST_OF_VALKEY = 80;

  private DumpPayload() {}

  /** Says what a value is, as it would be said about a key of a file. */
  public interface Value {
    /** Makes the calls of one key, whose name is ignored. The visitor is a {@link NodeWriter}. */
    void visit(RdbVisitor visitor) throws IOException;
  }

  /**
   * The payload of a value.
   *
   * @param version 9 to 14; servers take their own version and lower ones. An array gets 14
   * @throws RdbRefusal the version has nothing for such a value
   */
  public static byte[] encode(int version, boolean compresses, Value value) throws RdbRefusal {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    encode(version, compresses, value, bytes);
    return bytes.toByteArray();
  }

  /** Whether a payload that begins with this byte holds a stream. */
  public static boolean beginsStream(byte first) {
    return RdbValueType.isStream(first);
  }

  /** As {@link #encode(int, boolean, Value)}, into a stream in memory. */
  public static void encode(int version, boolean compresses, Value value, OutputStream to)
      throws RdbRefusal {
    RdbOutput output = new RdbOutput(to, compresses, BUFFER_SIZE_BYTES);
    try {
      Writer writer = new Writer(output, version);
      value.visit(writer);
      end(output, writer.isArray ? RdbVersion.REDIS_8_8 : version);
    } catch (RdbRefusal e) {
      throw e;
    } catch (IOException e) {
      throw new IllegalStateException("a value can't be written to memory", e);
    }
  }

  /** The payload of function libraries; version 10 or higher. */
  public static byte[] encodeFunctions(int version, boolean compresses, List<byte[]> sources) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    encodeFunctions(version, compresses, sources, bytes);
    return bytes.toByteArray();
  }

  /** As {@link #encodeFunctions(int, boolean, List)}, into a stream in memory. */
  public static void encodeFunctions(
      int version, boolean compresses, List<byte[]> sources, OutputStream to) {
    RdbOutput output = new RdbOutput(to, compresses, BUFFER_SIZE_BYTES);
    try {
      for (byte[] source : sources) {
        output.writeByte(RdbOpcode.FUNCTION);
        output.writeString(source);
      }
      end(output, version);
    } catch (IOException e) {
      throw new IllegalStateException("functions can't be written to memory", e);
    }
  }

  /** Whether a payload that begins with this byte holds a hash with a template. */
  public static boolean beginsTemplateHash(byte first) {
    return RdbValueType.hasTemplate(first);
  }

  /** A module type, and the encoding of one of its values. */
  public record ModuleId(String name, int encoding) {}

  /** The name of the module type whose value a payload starts with, or null. */
  public static @Nullable String moduleOf(byte[] payload) {
    ModuleId id = moduleIdOf(ByteBuffer.wrap(payload));
    return id == null ? null : id.name();
  }

  /** The same with the encoding, for the remaining bytes of a heap buffer. */
  public static @Nullable ModuleId moduleIdOf(ByteBuffer payload) {
    int size = payload.remaining();
    if (size == 0 || payload.get(payload.position()) != RdbValueType.MODULE) {
      return null;
    }
    try {
      int offset = payload.arrayOffset() + payload.position();
      RdbInput input =
          new RdbInput(new ByteArrayInputStream(payload.array(), offset, size), size, 0);
      input.readByte();
      long id = input.readLength();
      return new ModuleId(ModuleReader.name(id), ModuleReader.encodingVersion(id));
    } catch (IOException malformed) {
      return null;
    }
  }

  /** Whether the footer names a version of Redis that is not written. */
  public static boolean isNewerThanWritten(ByteBuffer payload) {
    int number = payload.remaining() < FOOTER_SIZE_BYTES ? 0 : versionNumber(payload);
    return number > RdbVersion.NEWEST_WRITTEN && number < FIRST_OF_VALKEY;
  }

  /** Copies a valid payload with the footer of the newest written version, which has its type. */
  public static byte[] withWrittenVersion(ByteBuffer payload) {
    ByteBuffer copy = ByteBuffer.allocate(payload.remaining()).order(ByteOrder.LITTLE_ENDIAN);
    copy.put(payload.slice(payload.position(), payload.remaining() - FOOTER_SIZE_BYTES));
    copy.putShort((short) RdbVersion.NEWEST_WRITTEN);
    return copy.putLong(RdbChecksum.update(0, copy.array(), 0, copy.position())).array();
  }

  private static int versionNumber(ByteBuffer payload) {
    int at = payload.limit() - FOOTER_SIZE_BYTES;
    return Byte.toUnsignedInt(payload.get(at)) | (Byte.toUnsignedInt(payload.get(at + 1)) << 8);
  }

  private static void end(RdbOutput output, int version) throws IOException {
    output.writeLittle(version, VERSION_SIZE_BYTES);
    output.writeLittle(output.checksum(), CHECKSUM_SIZE_BYTES);
    output.flush();
  }

  /**
   * Reads a payload. What the visitor was told counts only if this returns.
   *
   * @param newestVersion higher ones are refused, as servers do with those above their own; {@link
   *     RdbVersion#NEWEST_READ} includes Valkey 9
   * @param key passed to the visitor as the key
   * @throws RdbException with {@link RdbFault#UNSUPPORTED_VERSION} or {@link RdbFault#CHECKSUM} if
   *     the footer is wrong, before anything was told; with another fault if the value is
   */
  public static void decode(
      byte[] payload, int newestVersion, RdbLimits limits, RdbKey key, RdbVisitor visitor)
      throws RdbException {
    decode(ByteBuffer.wrap(payload), newestVersion, limits, ReadMemory.UNLIMITED, key, visitor);
  }

  /** The same for the remaining bytes of a heap buffer, within that memory. */
  public static void decode(
      ByteBuffer payload,
      int newestVersion,
      RdbLimits limits,
      ReadMemory memory,
      RdbKey key,
      RdbVisitor visitor)
      throws RdbException {
    decode(payload, newestVersion, limits, memory, _ -> false, key, visitor);
  }

  /** The same, and accepts the values of the modules with these names. */
  public static void decode(
      ByteBuffer payload,
      int newestVersion,
      RdbLimits limits,
      ReadMemory memory,
      Predicate<String> acceptedModules,
      RdbKey key,
      RdbVisitor visitor)
      throws RdbException {
    RdbVersion version = checkFooter(payload.slice(), newestVersion);
    RdbInput input = input(payload.slice(), limits, memory);
    ModuleReader modules = new ModuleReader(input, ModulePolicy.FAIL);
    modules.accept(acceptedModules);
    ValueReader values = new ValueReader(input, limits, modules);
    read(
        input,
        () -> {
          int type = input.readByte();
          RdbValueType.requireKnown(type, version, 0);
          values.read(version, type, key, visitor);
          checkAtEnd(input);
        });
  }

  /** The sources of the libraries of a FUNCTION DUMP; otherwise as {@link #decode}. */
  public static List<byte[]> decodeFunctions(byte[] payload, int newestVersion, RdbLimits limits)
      throws RdbException {
    return decodeFunctions(ByteBuffer.wrap(payload), newestVersion, limits, ReadMemory.UNLIMITED);
  }

  /** The same for the remaining bytes of a heap buffer, within that memory. */
  public static List<byte[]> decodeFunctions(
      ByteBuffer payload, int newestVersion, RdbLimits limits, ReadMemory memory)
      throws RdbException {
    checkFooter(payload.slice(), newestVersion);
    RdbInput input = input(payload.slice(), limits, memory);
    List<byte[]> sources = new ArrayList<>();
    read(
        input,
        () -> {
          while (!input.isAtEnd()) {
            long offset = input.offset();
            if (input.readByte() != RdbOpcode.FUNCTION) {
              throw input.fault(RdbFault.MALFORMED, offset, "something else than a function");
            }
            sources.add(input.readString());
            memory.retain(sources.getLast().length + SOURCE_OVERHEAD_BYTES);
          }
        });
    return sources;
  }

  private static RdbInput input(ByteBuffer payload, RdbLimits limits, ReadMemory memory) {
    int size = payload.limit() - FOOTER_SIZE_BYTES;
    var bytes = new ByteArrayInputStream(payload.array(), payload.arrayOffset(), size);
    RdbInput input = new RdbInput(bytes, size, limits.stringSizeBytes());
    input.reportTo(memory);
    return input;
  }

  private interface Work {
    void run() throws IOException;
  }

  private static void read(RdbInput input, Work work) throws RdbException {
    try {
      work.run();
    } catch (RdbException e) {
      throw e;
    } catch (RdbRefusal e) {
      throw new RdbException(e.fault(), input.offset(), String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw new IllegalStateException("memory can't be read", e);
    }
  }

  private static void checkAtEnd(RdbInput input) throws IOException {
    if (!input.isAtEnd()) {
      throw input.fault(RdbFault.MALFORMED, input.offset(), "something follows the value");
    }
  }

  private static RdbVersion checkFooter(ByteBuffer payload, int newestVersion) throws RdbException {
    int end = payload.limit() - CHECKSUM_SIZE_BYTES;
    if (payload.limit() < FOOTER_SIZE_BYTES) {
      throw new RdbException(RdbFault.TRUNCATED, 0, "the payload is too short");
    }
    payload.order(ByteOrder.LITTLE_ENDIAN);
    int number = versionNumber(payload);
    RdbVersion version = new RdbVersion(number >= FIRST_OF_VALKEY, number);
    // Valkey numbers its versions apart from those of Redis.
    int comparable = version.valkey() ? RdbVersion.NEWEST_READ : number;
    if (comparable > newestVersion || !version.isReadable()) {
      throw new RdbException(
          RdbFault.UNSUPPORTED_VERSION,
          end - VERSION_SIZE_BYTES,
          "a payload of version " + number + " can't be read");
    }
    long stored = payload.getLong(end);
    // Redis 8.10 omits it when it replicates HIMPORT as RESTORE.
    boolean omitted = stored == 0 && version.hasHashTemplates();
    if (!omitted && stored != RdbChecksum.update(0, payload.array(), payload.arrayOffset(), end)) {
      throw new RdbException(RdbFault.CHECKSUM, end, "the checksum of the payload is wrong");
    }
    return version;
  }

  /** Writes one value and nothing around it but its type. */
  private static final class Writer extends ValueWriter implements NodeWriter {
    boolean isArray;

    Writer(RdbOutput output, int version) {
      super(output, version);
    }

    @Override
    void writePrefix(RdbKey key, int type) throws IOException {
      isArray = type == RdbValueType.ARRAY;
      output.writeByte(type);
    }
  }
}
