package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version 1 of the recovery files stays readable. */
@NullMarked
class RecoveryFormatTest {
  @Test
  void storedFilesAreRead(@TempDir Path root) throws IOException {
    for (String name : List.of("flushed", "members", "recovering")) {
      Files.copy(Path.of("src/test/resources/recovery-v1", name), root.resolve(name));
    }
    try (MemberDirectory directory = MemberDirectory.openOffline(root, UUID.randomUUID())) {
      assertEquals(new FlushMark(618, false), FlushMark.read(directory.flushMarkFile()));
      assertEquals(
          3, new StoredMembership(directory).newest().getConfigurationEntry().getPeersCount());
      assertTrue(new VoteSuspension(directory).outlasts(7));
      assertFalse(new VoteSuspension(directory).outlasts(8));
    }
  }
}
