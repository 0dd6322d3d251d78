package io.engramdb.it.soak;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A Linux TUN or FUSE device, which transfers one message per call. Open until the process ends.
 */
@SuppressWarnings("restricted")
final class Device {
  private static final int READ_WRITE_CLOSE_ON_EXEC = 0x80002;
  private static final long TUNSETIFF = 0x400454ca;
  private static final short TUN_WITHOUT_PACKET_INFO = 0x1001;
  private static final int INTERFACE_REQUEST_BYTES = 40;
  private static final int INTERFACE_NAME_BYTES = 16;

  private static final MethodHandle OPEN = function("open", JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle IOCTL =
      function("ioctl", JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS);
  private static final MethodHandle MOUNT =
      function("mount", JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS);
  private static final MethodHandle READ =
      function("read", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle WRITE =
      function("write", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);

  private final int descriptor;

  private Device(String path) {
    descriptor = call("open " + path, OPEN, text(path), READ_WRITE_CLOSE_ON_EXEC);
  }

  /** Creates a network interface whose IP packets this process receives. */
  static Device tun(String name) {
    Device device = new Device("/dev/net/tun");
    MemorySegment request = Arena.ofAuto().allocate(INTERFACE_REQUEST_BYTES, Long.BYTES);
    request.setString(0, name);
    request.set(ValueLayout.JAVA_SHORT, INTERFACE_NAME_BYTES, TUN_WITHOUT_PACKET_INFO);
    call("create interface " + name, IOCTL, device.descriptor, TUNSETIFF, request);
    return device;
  }

  /** Mounts a file system whose requests this process receives. */
  static Device fuse(Path mountPoint) {
    Device device = new Device("/dev/fuse");
    MemorySegment options = text("rootmode=40000,user_id=0,group_id=0,fd=" + device.descriptor);
    call(
        "mount " + mountPoint,
        MOUNT,
        text("soak"),
        text(mountPoint.toString()),
        text("fuse"),
        0L,
        options);
    return device;
  }

  /** Waits for the next message and leaves it in a direct buffer, ready to be read. */
  void read(ByteBuffer buffer) {
    long length = transfer(READ, buffer.clear());
    if (length < 0) {
      throw new IllegalStateException("cannot read from device " + descriptor);
    }
    buffer.limit((int) length);
  }

  /** Sends a direct buffer. The kernel drops a message whose recipient is gone. */
  void write(ByteBuffer buffer) {
    transfer(WRITE, buffer);
  }

  private long transfer(MethodHandle function, ByteBuffer buffer) {
    try {
      return (long)
          function.invokeExact(
              descriptor, MemorySegment.ofBuffer(buffer), (long) buffer.remaining());
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  private static int call(String action, MethodHandle function, Object... arguments) {
    int result;
    try {
      result = (int) function.invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
    if (result < 0) {
      throw new IllegalStateException("cannot " + action);
    }
    return result;
  }

  private static MemorySegment text(String text) {
    return Arena.ofAuto().allocateFrom(text);
  }

  private static MethodHandle function(
      String name, MemoryLayout result, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, arguments));
  }
}
