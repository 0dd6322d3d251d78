package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.MemberDirectoryException;
import io.engramdb.txlog.sim.NoticeRecorder;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class EarlyInspectionTest {
  @TempDir Path root;

  private final NoticeRecorder heard = new NoticeRecorder();
  private RatisLogCluster cluster;
  private RatisTxLog log;
  private LogPosition older;
  private LogPosition newer;

  @BeforeEach
  void writeLog() throws IOException {
    cluster = new RatisLogCluster(root, "a");
    cluster.timeoutMinMs = 50;
    cluster.timeoutMaxMs = 100;
    cluster.startAll().awaitLeader();
    older = cluster.write("a", 1);
    newer = cluster.write("a", 1);
    log = new RatisTxLog(cluster.config("a", /* create= */ false));
  }

  @AfterEach
  void stop() {
    log.close();
    cluster.close();
  }

  private void assertDeliversOnlyTheNewerRecord() throws IOException {
    log.start(heard, older);
    RatisLogCluster.await("the newer record", () -> heard.positions().contains(newer.toString()));
    assertFalse(heard.positions().contains(older.toString()));
  }

  @Test
  void theLogStartsAfterTheExpectedSnapshot() throws IOException {
    cluster.stop("a");
    log.expectStart(older);

    assertDeliversOnlyTheNewerRecord();
  }

  @Test
  void aSnapshotThatProvesDamagedHasNotReplacedTheLog() throws IOException {
    cluster.stop("a");
    log.expectStart(new LogPosition(newer.term(), newer.index() + 100));

    assertDeliversOnlyTheNewerRecord();
  }

  @Test
  void aLogThatNeverStartsReleasesItsDirectory() throws IOException {
    cluster.stop("a");
    log.expectStart(older);
    log.close();
    log = new RatisTxLog(cluster.config("a", /* create= */ false));

    assertDeliversOnlyTheNewerRecord();
  }

  @Test
  void theStartReportsWhatTheInspectionHasMet() {
    log.expectStart(older);

    var refused = assertThrows(MemberDirectoryException.class, () -> log.start(heard, older));
    assertEquals(MemberDirectoryException.Reason.IN_USE, refused.reason());
  }
}
