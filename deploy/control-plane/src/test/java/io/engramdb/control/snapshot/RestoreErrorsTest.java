package io.engramdb.control.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.control.model.RestoreSource;
import io.engramdb.control.platform.CallerText;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.LocalCluster;
import io.engramdb.node.orchestration.local.Seed;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.snapshot.archive.SegmentBuilder;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.time.LogTime;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes the messages from the real loader, so that a change of its wording shows here. */
class RestoreErrorsTest {
  private static final String HEADER = "REDIS0009";
  private static final String KEY = "\0\1k\1v";
  private static final String END = "\377" + "\0".repeat(8);
  private static final String BUCKET = "arn:aws:s3:::data/";

  @TempDir Path directory;

  @Test
  void namesTheObjectAndARemedyOfTheApi() throws IOException {
    assertMessage("cut.rdb", "upload a complete copy", failure("cut.rdb", HEADER + "\0\1k\7v"));
    assertMessage(
        "10:00, db.rdb",
        "move those keys to database 0",
        failure("10:00, db.rdb", HEADER + "\376\77" + KEY + END));
    assertMessage(
        "aof.rdb", BUCKET + "aof.rdb has more data", failure("aof.rdb", HEADER + END + "*1\r\n"));
  }

  @Test
  void namesTheOneAtFaultAmongSeveral() throws IOException {
    assertMessage(
        "b.rdb", "damaged", failure("a.rdb", HEADER + KEY + END, "b.rdb", HEADER + "\0\1j\7v"));
  }

  @Test
  void namesTheFileInAFolderAlsoInTheMessageOfAPod() {
    assertEquals(
        "The restore from " + BUCKET + "dumps/b.rdb failed: bad",
        RestoreErrors.describe(
            new RestoreSource.RdbFiles(List.of(BUCKET + "dumps/")),
            "/var/lib/engram/preparing/downloads/2-b.rdb: bad"));
  }

  @Test
  void aTimeThatOccurredTwiceIsRefused() throws IOException {
    // The clock is set back from second 300 to second 100.
    SegmentBuilder log = SegmentBuilder.behind(new UUID(1, 1), new UUID(2, 2), 0, -1, 0, 0, 0);
    long[] times = {1000, 300_000, LogTime.of(1, 100_000), LogTime.of(1, 400_000)};
    for (int i = 0; i < times.length; i++) {
      log.data((byte) 1, 1, i + 1L, times[i], i, new byte[1]);
    }
    try (SnapshotStore store =
        new SnapshotStore(new DirectoryObjects(directory.resolve("store")))) {
      assertTrue(store.archive().put(log.end(times.length)));
    }
    StoreUrl url = StoreUrl.parse("file:" + directory.resolve("store"));
    String refusal = refusal(RestoreRequest.at(url, Instant.ofEpochSecond(200)));
    String message = new CallerText(plane()).rewrite(refusal);
    assertTrue(message.contains("00:03:20Z occurred more than once"), message);
    assertTrue(message.endsWith("; choose a time outside that period"), message);
  }

  private void assertMessage(String object, String expected, String message) {
    assertTrue(message.startsWith("The restore from " + BUCKET + object + " failed: "), message);
    assertTrue(message.contains(expected), message);
    assertFalse(message.matches("(?s).*( --|restore-|my plane|cluster's directory).*"), message);
  }

  private String failure(String... namesAndContents) throws IOException {
    List<StoreUrl> files = new ArrayList<>();
    List<String> arns = new ArrayList<>();
    for (int i = 0; i < namesAndContents.length; i += 2) {
      Path file = directory.resolve(namesAndContents[i]);
      Files.writeString(file, namesAndContents[i + 1], StandardCharsets.ISO_8859_1);
      files.add(new StoreUrl(StoreUrl.FILE, file.toString(), "", Map.of()));
      arns.add(BUCKET + namesAndContents[i]);
    }
    String refusal = refusal(RestoreRequest.of(files));
    return new CallerText(plane())
        .rewrite(RestoreErrors.describe(new RestoreSource.RdbFiles(arns), refusal));
  }

  private Path plane() {
    return directory.resolve("my plane");
  }

  private String refusal(RestoreRequest request) {
    int port = FreePorts.consecutive(20);
    ClusterSettings settings =
        ClusterSettings.builder()
            .port(port)
            .logPort(port + 5)
            .endpointPort(port + 10)
            .sentinelPort(port + 15)
            .build();
    LocalCluster cluster = new LocalCluster(plane().resolve("clusters/c" + port), _ -> {});
    return assertThrows(AdminException.class, () -> cluster.create(settings, Seed.restore(request)))
        .getMessage();
  }
}
