package io.engramdb.snapshot.tool;

import static io.engramdb.snapshot.rdb.RdbBytes.intset;
import static io.engramdb.snapshot.rdb.RdbBytes.listpack;
import static io.engramdb.snapshot.rdb.RdbBytes.ziplist;

import io.engramdb.snapshot.rdb.RdbBytes;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;

/** Invalid RDB files by name. A reader must refuse each of them. */
final class DamagedFiles {
  private static final int CHECKSUM_BYTES = 8;
  private static final int HEADER_BYTES = 9;
  private static final long[] HUGE = {1L << 31, 1L << 32, 1L << 40, 1L << 62, Long.MIN_VALUE, -1};

  private final Map<String, byte[]> files = new LinkedHashMap<>();

  private DamagedFiles() {}

  /** Truncated and changed copies of a valid file that has a checksum. */
  static Map<String, byte[]> copiesOf(byte[] valid) {
    Map<String, byte[]> files = new LinkedHashMap<>();
    int size = valid.length;
    for (int kept :
        new int[] {0, HEADER_BYTES, size / 4, size - 20, size - CHECKSUM_BYTES, size - 1}) {
      files.put("cut to " + kept, Arrays.copyOf(valid, kept));
    }
    Random random = new Random(1);
    for (int at : new int[] {random.nextInt(size), size / 2, size - 20, size - 1}) {
      byte[] changed = valid.clone();
      changed[at] ^= (byte) (1 << random.nextInt(8));
      files.put("a bit flipped at " + at, changed);
    }
    return files;
  }

  /** Files with one defect and a correct checksum. */
  static Map<String, byte[]> crafted() {
    DamagedFiles all = new DamagedFiles();
    all.headersAndOpcodes();
    all.hugeLengths();
    all.listpacks();
    all.olderEncodings();
    all.elements();
    all.streams();
    return all.files;
  }

  private void add(String name, RdbBytes file) {
    files.put(name, file.end());
  }

  private static RdbBytes key(int type) {
    return RdbBytes.file(12).key(type);
  }

  private static byte[] with(byte[] blob, int at, int value) {
    byte[] changed = blob.clone();
    changed[Math.floorMod(at, blob.length)] = (byte) value;
    return changed;
  }

  private void headersAndOpcodes() {
    for (String header : new String[] {"redis0011", "REDIS9999", "REDIS-001", "VALKEY999"}) {
      add("header " + header, new RdbBytes().raw(header));
    }
    for (int type : new int[] {8, 107, 240}) {
      add("type " + type, key(type).string("v"));
    }
    add("an encoded database number", RdbBytes.file(12).raw(254, 0xc0, 1));
    add("an unknown length prefix", key(0).raw(0x9f));
    add("an unknown string encoding", key(0).raw(0xc4));
    add("an unknown list container", key(18).length(1).length(0).string(listpack("a")));
    add("LZF refers to before its start", key(0).raw(0xc3, 4, 4, 0, 'a', 0x20, 9));
    add("LZF yields too much", key(0).raw(0xc3, 4, 2, 2, 'a', 'b', 'c'));
    files.put("a cut expiry", RdbBytes.file(12).raw(252, 1, 2).toBytes());
    files.put("a cut function", RdbBytes.file(12).raw(245, 40).raw("#!lua").toBytes());
  }

  private void hugeLengths() {
    for (long length : HUGE) {
      for (int type : new int[] {0, 1, 2, 3, 4, 5, 14, 15, 18, 21}) {
        add("type " + type + " of length " + length, key(type).length(length));
      }
      add("an AUX field of length " + length, RdbBytes.file(12).raw(250).length(length));
      add("LZF input of length " + length, key(0).raw(0xc3).length(length).length(1));
      add("LZF output of length " + length, key(0).raw(0xc3, 2).length(length).raw(0, 'a'));
      add(length + " pending entries", group(stream(node(1, 1), 1).length(1)).length(length));
    }
  }

  /** A listpack has 4 bytes of size and 2 of count, and each entry ends with its own length. */
  private void listpacks() {
    byte[] blob = listpack("a", 1, "b", 2);
    Map.of(
            "a larger size", with(blob, 0, blob.length + 1),
            "a smaller size", with(blob, 0, blob.length - 1),
            "a larger count", with(blob, 4, 6),
            "a smaller count", with(blob, 4, 2),
            "an unknown encoding", with(blob, 6, 0xf5),
            "a string beyond its end", with(blob, 6, 0xbf),
            "a 32-bit string length", with(blob, 6, 0xf0),
            "a wrong entry length", with(blob, 8, 9),
            "no end mark", with(blob, -1, 0))
        .forEach(
            (defect, damaged) -> {
              add("a hash listpack with " + defect, key(16).string(damaged));
              add("a sorted set listpack with " + defect, key(17).string(damaged));
              add("a set listpack with " + defect, key(20).string(damaged));
              add("a list listpack with " + defect, key(18).raw(1, 2).string(damaged));
            });
  }

  /** A ziplist has 4 bytes of size, 4 of the last entry's offset, and 2 of count. */
  private void olderEncodings() {
    byte[] blob = ziplist("a", 1, "b", 2);
    Map.of(
            "size 0", with(blob, 0, 0),
            "a wrong tail", with(blob, 4, 11),
            "a wrong count", with(blob, 8, 6),
            "a wrong previous length", with(blob, 13, 7),
            "an unknown encoding", with(blob, 11, 0xc1),
            "a string beyond its end", with(blob, 11, 0x3f),
            "a 32-bit string length", with(blob, 11, 0x80),
            "no end mark", with(blob, -1, 0),
            "half a header", Arrays.copyOf(blob, 5))
        .forEach(
            (defect, damaged) -> {
              add("a list ziplist with " + defect, key(10).string(damaged));
              add("a sorted set ziplist with " + defect, key(12).string(damaged));
              add("a hash ziplist with " + defect, key(13).string(damaged));
            });
    byte[] numbers = intset(1, 2, 3);
    add("an intset of width 3", key(11).string(with(numbers, 0, 3)));
    add("an intset with a wrong count", key(11).string(with(numbers, 4, 2)));
    add("an unsorted intset", key(11).string(with(numbers, 8, 9)));
    add("an intset with half a header", key(11).string(Arrays.copyOf(numbers, 5)));
    byte[] zipmap = {1, 1, 'f', 1, 0, 'v', -1};
    add("a zipmap with a wrong count", key(9).string(with(zipmap, 0, 2)));
    add("a zipmap with a field beyond its end", key(9).string(with(zipmap, 1, 60)));
  }

  private void elements() {
    add("a member twice", key(2).length(2).string("a").string("a"));
    add("a packed member twice", key(20).string(listpack("a", "a")));
    add("a scored member twice", key(3).length(2).string("a").string("1").string("a").string("2"));
    add("a packed scored member twice", key(17).string(listpack("a", 1, "a", 2)));
    add("a member without a score", key(17).string(listpack("a", 1, "b")));
    add("a score that is no number", key(3).length(1).string("a").string("nan"));
    add("a field without a value", key(13).string(ziplist("a", 1, "b")));
    add("a field without an expiry", key(25).little(1, 8).string(listpack("a", 1)));
    add("a field with text as expiry", key(25).little(1, 8).string(listpack("a", 1, "x")));
    add("a least expiry out of range", key(24).little(-1, 8).raw(1, 1).string("a").string("b"));
  }

  private void streams() {
    byte[] node = node(1, 1);
    add("a stream node with a wrong count", stream(node(5, 1), 1).length(0));
    add("a stream node with too many fields", stream(node(1, 50), 1).length(0));
    add("a stream node that is no listpack", stream(new byte[20], 1).length(0));
    add("a stream node twice", stream(node, 2).length(0));
    add("a stream node with a short ID", key(15).length(1).string("short").string(node));
    add("a group twice", group(group(stream(node, 1).length(2)).raw(0, 0)).raw(0, 0));
    add("a pending entry twice", pending(pending(group(stream(node, 1).length(1)).length(2))));
    RdbBytes consumer = group(stream(node, 1).length(1)).raw(0, 1).string("c").little(0, 8);
    add("a consumer's entry that its group lacks", consumer.length(1).raw(id()));
  }

  /** A node with one entry, whose header claims these numbers of entries and fields. */
  private static byte[] node(int entries, int fields) {
    return listpack(entries, 0, fields, "f", 0, 2, 0, 0, "v", 4);
  }

  private static byte[] id() {
    return with(new byte[16], 7, 1);
  }

  /** A stream up to its number of groups. */
  private static RdbBytes stream(byte[] node, int copies) {
    RdbBytes file = key(15).length(copies);
    for (int i = 0; i < copies; i++) {
      file.string(id()).string(node);
    }
    return file.length(copies).length(1).length(0);
  }

  /** Appends a group up to its number of pending entries. */
  private static RdbBytes group(RdbBytes file) {
    return file.string("g").length(1).length(0);
  }

  private static RdbBytes pending(RdbBytes file) {
    return file.raw(id()).little(0, 8).length(1);
  }
}
