package io.engramdb.snapshot.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryObjectsTest extends ObjectStoreContract {
  @TempDir Path directory;

  @Override
  protected ObjectStore empty() {
    return new DirectoryObjects(directory.resolve("new/one"));
  }

  @Test
  void aProbeLeavesNothingAndFindsAPlaceThatCannotBeWritten() throws IOException {
    empty().probe();
    assertEquals(List.of(), new DirectoryObjects(directory).children());
    Files.createFile(directory.resolve("new"));
    assertThrows(StoreException.class, () -> empty().probe());
  }

  @Test
  void aDirectoryThatIsNotThereIsSaidToBeMissing() {
    StoreException e = assertThrows(StoreException.class, () -> empty().check());
    assertEquals(StoreFault.NOT_FOUND, e.fault());
  }
}
