package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.MemberRefusedException;
import io.engramdb.txlog.api.TxLogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A lost member's place is taken by a new one, and by nobody else. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("cluster")
class MemberReplacementTest {
  private static final String NOTE = "where its clients are";

  @TempDir Path root;

  private static Member newcomer(String name) throws IOException {
    Member at = RatisLogCluster.newMember(name, Member.Role.DATA);
    return new Member(name, at.host(), at.port(), at.role(), NOTE);
  }

  private static void awaitAsking(RatisLogCluster cluster, String leader, String name) {
    RatisLogCluster.await(
        name + " to ask",
        () ->
            cluster.logs.get(leader).newcomers().stream()
                .anyMatch(each -> each.name().equals(name)));
  }

  private static void replace(RatisLogCluster cluster, String leader, String lost, String by)
      throws Exception {
    cluster.logs.get(leader).membership().replace(lost, by).get(60, TimeUnit.SECONDS);
  }

  private static List<String> names(RatisLogCluster cluster, String of) {
    return cluster.logs.get(of).members().stream().map(Member::name).sorted().toList();
  }

  @Test
  void aNewMemberTakesThePlaceOfALostOneWhichNeverComesBack() throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abc").startAll()) {
      String leader = cluster.awaitLeader();
      cluster.awaitCommittedEverywhere(cluster.write(leader, 20));
      String lost = cluster.other(leader);
      cluster.stop(lost);
      cluster.start(cluster.joining(newcomer("d")));
      awaitAsking(cluster, leader, "d");
      replace(cluster, leader, lost, "d");
      replace(cluster, leader, lost, "d");
      cluster.awaitCommittedEverywhere(cluster.write(leader, 1));
      assertEquals(21, cluster.heard.get("d").texts().size());
      List<String> present = new ArrayList<>(List.of("a", "b", "c", "d"));
      present.remove(lost);
      for (String each : present) {
        RatisLogCluster.await("word of it", () -> names(cluster, each).equals(present));
        Member d = MemberGate.find(cluster.logs.get(each).members(), "d");
        assertEquals(NOTE, d.note());
        assertEquals(List.of(lost), d.replaced());
      }

      // The old disk turns up again, with a configuration that knows nothing of all this.
      cluster.start(lost, false);
      RatisLogCluster.await("a refusal", () -> cluster.heard.get(lost).logFailure() != null);
      Throwable refusal = cluster.heard.get(lost).logFailure();
      assertInstanceOf(MemberRefusedException.class, refusal);
      assertEquals(lost + " was replaced by d", refusal.getMessage());
      cluster.stop(lost);

      // With the new member two of three are enough, also when one of the first is gone.
      cluster.stop(leader);
      String next = cluster.awaitLeader();
      cluster.awaitCommittedEverywhere(cluster.write(next, 1));

      // What the others were configured with is out of date, and does not matter.
      cluster.start(leader, false);
      cluster.awaitCommittedEverywhere(cluster.write(next, 1));
      assertEquals(present, names(cluster, leader));
    }
  }

  @Test
  void whoHasLostItsDiskCantJoinUnderItsOldName() throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abc").startAll()) {
      String leader = cluster.awaitLeader();
      cluster.awaitCommittedEverywhere(cluster.write(leader, 5));
      String lost = cluster.other(leader);
      cluster.stop(lost);
      cluster.loseDisk(lost);
      Member itself = MemberGate.find(cluster.members, lost);
      cluster.start(cluster.joining(itself));
      RatisLogCluster.await("a refusal", () -> cluster.heard.get(lost).logFailure() != null);
      String refusal = cluster.heard.get(lost).logFailure().getMessage();
      assertTrue(refusal.startsWith(lost + " is a member already"), refusal);
      assertEquals(List.of(), cluster.heard.get(lost).positions(), "no leader was let in");
    }
  }

  @Test
  @Tag("long")
  void aNewMemberBehindTheCutCatchesUpWhileTheLeaderWaits() throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abc").smallSegments().startAll()) {
      String leader = cluster.awaitLeader();
      String lost = cluster.other(leader);
      LogPosition snapshot = cluster.write(leader, 60);
      cluster.stop(lost);
      cluster.write(leader, 10);
      cluster.logs.get(leader).purge(snapshot.index());
      RatisLogCluster.await("purge", () -> cluster.logs.get(leader).status().firstIndex() > 10);
      TxLogConfig config = cluster.joining(newcomer("d"));
      cluster.start(config);
      awaitAsking(cluster, leader, "d");
      CompletableFuture<Boolean> change = cluster.logs.get(leader).membership().replace(lost, "d");
      RatisLogCluster.await("word of it", () -> cluster.heard.get("d").has("too far behind"));
      assertFalse(change.isDone());
      // What is under way is no majority's matter yet: writes go on, and count without it.
      cluster.write(leader, 1);
      cluster.stop("d");
      cluster.start(config.again(snapshot));
      change.get(60, TimeUnit.SECONDS);
      cluster.awaitCommittedEverywhere(cluster.write(leader, 1));
      cluster.stop("d");
      cluster.start(config.again(snapshot));
      assertNull(cluster.heard.get("d").logFailure());
      cluster.awaitCommittedEverywhere(cluster.write(leader, 1));
    }
  }

  @Test
  @Tag("long")
  void aChangeThatIsCutOffByTheEndOfTheLeaderIsAskedForAgain() throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abcde").startAll()) {
      String leader = cluster.awaitLeader();
      cluster.awaitCommittedEverywhere(cluster.write(leader, 5));
      String lost = cluster.other(leader);
      cluster.stop(lost);
      TxLogConfig config = cluster.joining(newcomer("f"));
      cluster.start(config);
      awaitAsking(cluster, leader, "f");
      cluster.stop("f");
      CompletableFuture<Boolean> change = cluster.logs.get(leader).membership().replace(lost, "f");
      assertFalse(change.isDone(), "nobody is taken in who does not answer");
      cluster.stop(leader);
      assertThrows(ExecutionException.class, () -> change.get(60, TimeUnit.SECONDS));
      cluster.start(config.again(LogPosition.NONE));
      String next = cluster.awaitLeader();
      awaitAsking(cluster, next, "f");
      replace(cluster, next, lost, "f");
      cluster.awaitCommittedEverywhere(cluster.write(next, 1));
    }
  }

  @Test
  void whatMakesNoSenseIsRefusedInWords() throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abc").startAll()) {
      String leader = cluster.awaitLeader();
      String other = cluster.other(leader);
      assertEquals("there is no member x", refusal(cluster, leader, "x", "d"));
      assertEquals(
          "d does not ask to join; start it with log-join yes",
          refusal(cluster, leader, other, "d"));
      assertEquals(leader + " is a member already", refusal(cluster, leader, other, leader));
    }
  }

  private static String refusal(RatisLogCluster cluster, String leader, String lost, String by) {
    return assertThrows(ExecutionException.class, () -> replace(cluster, leader, lost, by))
        .getCause()
        .getMessage();
  }
}
