package io.engramdb.it.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskTest {
  private final Disk disk = new Disk();
  private final FileInode file = new FileInode();
  private final List<Integer> results = new ArrayList<>();

  private void write(int offset, String text) {
    file.write(offset, StandardCharsets.ISO_8859_1.encode(text));
  }

  private String content() {
    ByteBuffer bytes = ByteBuffer.allocate(file.size());
    file.read(0, file.size(), bytes);
    return StandardCharsets.ISO_8859_1.decode(bytes.flip()).toString();
  }

  @Test
  void powerLossRevertsUnsyncedBytesSizesAndNames() {
    disk.root().link("a", file);
    disk.root().sync();
    write(0, "synced");
    disk.root().rename("a", disk.root(), "b");
    file.sync();
    file.resize(2);
    write(1, "overwritten");
    disk.powerOn(() -> false);
    assertEquals(List.of("a"), disk.root().names());
    assertEquals("synced", content());
  }

  @Test
  void syncingAllDirectoriesReleasesDeletedFiles() {
    DirectoryInode directory = new DirectoryInode();
    disk.root().link("log", directory);
    directory.link("a", file);
    disk.root().sync();
    directory.sync();
    directory.unlink("a");
    disk.syncDirectories();
    disk.powerOn(() -> false);
    assertEquals(List.of(), directory.names());
  }

  @Test
  void aLaterSectorCanSurviveWithoutAnEarlierOne() {
    write(0, "a".repeat(FileInode.SECTOR_BYTES) + "b");
    Iterator<Boolean> sizeThenSectors = List.of(true, false, true).iterator();
    file.losePower(sizeThenSectors::next);
    assertEquals("\0".repeat(FileInode.SECTOR_BYTES) + "b", content());
  }

  @Test
  void aRepeatedSyncSucceedsWithoutWriting() {
    write(0, "x");
    disk.failSyncs();
    disk.sync(file, results::add);
    disk.heal();
    disk.sync(file, results::add);
    assertEquals(List.of(Disk.EIO, 0), results);
    assertEquals("x", content());
    file.losePower(() -> true);
    assertEquals("\0", content());
  }

  @Test
  void aStalledSyncWritesNothingWhenThePowerFails() {
    write(0, "x");
    disk.stallAfter(0);
    disk.sync(file, results::add);
    assertEquals(List.of(), results);
    disk.powerOff();
    assertEquals(List.of(Disk.EIO), results);
    file.losePower(() -> false);
    assertEquals("", content());
  }
}
