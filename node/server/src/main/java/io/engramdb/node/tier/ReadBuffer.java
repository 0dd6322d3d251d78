package io.engramdb.node.tier;

import io.engramdb.node.base.EphemeralCipher;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The memory in which one thread reads short records, so that it allocates only their values. */
final class ReadBuffer {
  static final int MAX_RECORD_BYTES = 32 << 10;

  private static final int MAX_STORED_BYTES = MAX_RECORD_BYTES + EphemeralCipher.OVERHEAD_BYTES;

  // RocksDB's binding would copy the whole of an array to native memory and back.
  private final ByteBuffer directKey = ByteBuffer.allocateDirect(RocksRecords.KEY_BYTES);
  private final ByteBuffer directValue = ByteBuffer.allocateDirect(MAX_STORED_BYTES);
  private final byte[] stored = new byte[MAX_STORED_BYTES];
  private final byte[] record = new byte[MAX_RECORD_BYTES];

  /** Starts with the record that was read last. */
  byte[] array() {
    return record;
  }

  /** Reads a record and returns its length, or -1 if there is none. */
  int read(RocksDB database, ReadOptions options, byte[] key, @Nullable EphemeralCipher cipher)
      throws RocksDBException, IOException {
    int length = database.get(options, directKey.clear().put(key).flip(), directValue.clear());
    if (length == RocksDB.NOT_FOUND) {
      return -1;
    }
    if (length > (cipher == null ? MAX_RECORD_BYTES : MAX_STORED_BYTES)) {
      throw new IOException("a short record has " + length + " bytes");
    }
    directValue.get(0, cipher == null ? record : stored, 0, length);
    return cipher == null ? length : cipher.decrypt(key, stored, length, record);
  }
}
