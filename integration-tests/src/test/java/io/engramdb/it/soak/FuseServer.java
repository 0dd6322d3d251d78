package io.engramdb.it.soak;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves a {@link Disk} to the kernel, with the message layouts of FUSE 7.31 (see fuse(4)). The
 * kernel caches neither data nor names, so the disk sees every write and can take it back. It looks
 * up each name before it changes a directory, so only a lookup can meet a missing one.
 */
final class FuseServer {
  private static final int LOOKUP = 1;
  private static final int FORGET = 2;
  private static final int GETATTR = 3;
  private static final int SETATTR = 4;
  private static final int MKDIR = 9;
  private static final int UNLINK = 10;
  private static final int RMDIR = 11;
  private static final int RENAME = 12;
  private static final int LINK = 13;
  private static final int OPEN = 14;
  private static final int READ = 15;
  private static final int WRITE = 16;
  private static final int STATFS = 17;
  private static final int RELEASE = 18;
  private static final int FSYNC = 20;
  private static final int INIT = 26;
  private static final int OPENDIR = 27;
  private static final int READDIR = 28;
  private static final int RELEASEDIR = 29;
  private static final int FSYNCDIR = 30;
  private static final int CREATE = 35;
  private static final int INTERRUPT = 36;
  private static final int BATCH_FORGET = 42;

  private static final int ENOENT = 2;
  private static final int ENOSYS = 38;
  private static final int ENOTEMPTY = 39;

  private static final int REQUEST_HEADER_BYTES = 40;
  private static final int REPLY_HEADER_BYTES = 16;
  private static final int MAX_WRITE_BYTES = 128 << 10;
  private static final int BLOCK_BYTES = 4096;
  private static final int FREE_BLOCKS = 1 << 22;
  private static final int BIG_WRITES = 1 << 5;
  private static final int SETS_SIZE = 1 << 3;
  private static final int DIRECT_IO = 1;

  private final Disk disk;
  private final Device device;
  private final ByteBuffer request = buffer();
  private final ByteBuffer reply = buffer().position(REPLY_HEADER_BYTES);

  // The inodes that the kernel refers to.
  private final Map<Long, Inode> inodes = new HashMap<>();
  private final Map<Inode, Long> ids = new HashMap<>();
  private final Map<Long, Long> references = new HashMap<>();

  private final Map<Long, List<String>> openDirectories = new HashMap<>();
  private long lastId;

  private FuseServer(Disk disk, Device device) {
    this.disk = disk;
    this.device = device;
    reference(disk.root());
  }

  static void mount(Disk disk, Path mountPoint) {
    FuseServer server = new FuseServer(disk, Device.fuse(mountPoint));
    Thread.ofPlatform().daemon().name("disk").start(CpuShare.asDevice(server::serve));
  }

  private void serve() {
    while (true) {
      device.read(request);
      int opcode = request.getInt(4);
      long requestId = request.getLong(8);
      long inodeId = request.getLong(16);
      ByteBuffer body = request.position(REQUEST_HEADER_BYTES).slice().order(request.order());
      synchronized (disk) {
        switch (opcode) {
          case INTERRUPT -> {}
          case FORGET -> forget(inodeId, body.getLong());
          case BATCH_FORGET -> {
            body.position(8);
            while (body.hasRemaining()) {
              forget(body.getLong(), body.getLong());
            }
          }
          case INIT -> {
            reply.putInt(7).putInt(31).putInt(0).putInt(BIG_WRITES).putInt(0);
            reply.putInt(MAX_WRITE_BYTES).put(new byte[40]);
            send(requestId, 0);
          }
          case FSYNC, FSYNCDIR -> disk.sync(inodes.get(inodeId), errno -> send(requestId, errno));
          default -> send(requestId, execute(opcode, inodes.get(inodeId), body));
        }
      }
    }
  }

  /** Writes the body of the reply and returns 0, or returns an errno. */
  private int execute(int opcode, Inode inode, ByteBuffer body) {
    switch (opcode) {
      case GETATTR, SETATTR -> {
        if (opcode == SETATTR && (body.getInt(0) & SETS_SIZE) != 0) {
          ((FileInode) inode).resize(Math.toIntExact(body.getLong(16)));
        }
        reply.put(new byte[16]);
        putAttributes(inode);
      }
      case STATFS -> {
        reply.putLong(FREE_BLOCKS).putLong(FREE_BLOCKS).putLong(FREE_BLOCKS).put(new byte[16]);
        reply.putInt(BLOCK_BYTES).putInt(255).putInt(BLOCK_BYTES).put(new byte[28]);
      }
      default -> {
        return switch (inode) {
          case FileInode file -> accessFile(opcode, file, body);
          case DirectoryInode directory -> accessDirectory(opcode, directory, body);
        };
      }
    }
    return 0;
  }

  private int accessFile(int opcode, FileInode file, ByteBuffer body) {
    switch (opcode) {
      case OPEN -> putHandle(0, DIRECT_IO);
      case RELEASE -> {}
      case READ -> file.read(Math.toIntExact(body.getLong(8)), body.getInt(16), reply);
      case WRITE -> {
        if (disk.writeError() != 0) {
          return disk.writeError();
        }
        file.write(Math.toIntExact(body.getLong(8)), body.position(40));
        reply.putInt(body.getInt(16)).putInt(0);
      }
      default -> {
        return ENOSYS;
      }
    }
    return 0;
  }

  private int accessDirectory(int opcode, DirectoryInode directory, ByteBuffer body) {
    switch (opcode) {
      case LOOKUP -> {
        Inode found = directory.find(name(body));
        if (found == null) {
          return ENOENT;
        }
        putEntry(found);
      }
      case OPENDIR -> {
        openDirectories.put(++lastId, directory.names());
        putHandle(lastId, 0);
      }
      case READDIR -> putName(openDirectories.get(body.getLong(0)), (int) body.getLong(8));
      case RELEASEDIR -> openDirectories.remove(body.getLong(0));
      default -> {
        return changeDirectory(opcode, directory, body);
      }
    }
    return 0;
  }

  private int changeDirectory(int opcode, DirectoryInode directory, ByteBuffer body) {
    switch (opcode) {
      case CREATE -> {
        link(directory, name(body.position(16)), new FileInode());
        putHandle(0, DIRECT_IO);
      }
      case MKDIR -> link(directory, name(body.position(8)), new DirectoryInode());
      case LINK -> link(directory, name(body.position(8)), inodes.get(body.getLong(0)));
      case UNLINK, RMDIR -> {
        String name = name(body);
        if (directory.find(name) instanceof DirectoryInode child && !child.names().isEmpty()) {
          return ENOTEMPTY;
        }
        directory.unlink(name);
      }
      case RENAME -> {
        DirectoryInode target = (DirectoryInode) inodes.get(body.getLong());
        directory.rename(name(body), target, name(body));
      }
      default -> {
        return ENOSYS;
      }
    }
    disk.directoryChanged();
    return 0;
  }

  private void link(DirectoryInode directory, String name, Inode inode) {
    directory.link(name, inode);
    putEntry(inode);
  }

  private long reference(Inode inode) {
    long id = ids.computeIfAbsent(inode, _ -> ++lastId);
    inodes.put(id, inode);
    references.merge(id, 1L, Long::sum);
    return id;
  }

  private void forget(long id, long count) {
    if (references.merge(id, -count, Long::sum) == 0) {
      references.remove(id);
      ids.remove(inodes.remove(id));
    }
  }

  private void putEntry(Inode inode) {
    reply.putLong(reference(inode)).put(new byte[32]);
    putAttributes(inode);
  }

  private void putAttributes(Inode inode) {
    long size = inode instanceof FileInode file ? file.size() : 0;
    long now = Instant.now().getEpochSecond();
    int mode = inode instanceof FileInode ? 0100600 : 0040700;
    reply.putLong(ids.get(inode)).putLong(size).putLong(size / FileInode.SECTOR_BYTES);
    reply.putLong(now).putLong(now).putLong(now).put(new byte[12]);
    reply.putInt(mode).putInt(1).put(new byte[12]).putInt(BLOCK_BYTES).putInt(0);
  }

  private void putHandle(long handle, int flags) {
    reply.putLong(handle).putInt(flags).putInt(0);
  }

  /** One name per reply, of unknown inode and type. An empty reply ends the listing. */
  private void putName(List<String> names, int index) {
    if (index < names.size()) {
      byte[] name = names.get(index).getBytes(StandardCharsets.ISO_8859_1);
      reply.putLong(-1).putLong(index + 1L).putInt(name.length).putInt(0);
      reply.put(Arrays.copyOf(name, Math.ceilDiv(name.length, Long.BYTES) * Long.BYTES));
    }
  }

  private void send(long requestId, int errno) {
    device.write(reply.putInt(0, reply.position()).putInt(4, -errno).putLong(8, requestId).flip());
    reply.clear().position(REPLY_HEADER_BYTES);
  }

  private static String name(ByteBuffer body) {
    StringBuilder name = new StringBuilder();
    for (byte next = body.get(); next != 0; next = body.get()) {
      name.append((char) Byte.toUnsignedInt(next));
    }
    return name.toString();
  }

  private static ByteBuffer buffer() {
    return ByteBuffer.allocateDirect(32 * MAX_WRITE_BYTES).order(ByteOrder.nativeOrder());
  }
}
