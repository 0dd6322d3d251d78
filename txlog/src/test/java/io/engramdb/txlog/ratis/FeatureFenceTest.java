package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.MemberDirectoryException;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.sim.NoticeRecorder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("cluster")
class FeatureFenceTest {
  private static final Member SELF = new Member("a", "127.0.0.1", 1, Member.Role.DATA);

  @TempDir Path root;

  private FeatureFence open(int supported) throws IOException {
    FeatureFence fence = new FeatureFence();
    fence.support(supported);
    fence.open(root, SELF);
    return fence;
  }

  @Test
  void aDirectoryRemembersTheVersionAndRefusesOlderBuilds() throws IOException {
    UUID id = new UUID(1, 1);
    MemberDirectory.open(new TxLogConfig(id, id, "a", List.of(SELF), root, true, 300, 600, null))
        .close();
    Path file = root.resolve(MemberDirectory.MARKER);
    byte[] original = Files.readAllBytes(file);
    FeatureFence fence = open(3);
    assertArrayEquals(original, Files.readAllBytes(file));

    fence.require(3);
    fence.require(2);
    assertEquals("a", IdentityMarker.read(file).member());
    assertTrue(
        Files.readString(file, StandardCharsets.ISO_8859_1)
            .contains("a (at feature version 3, which needs a newer build of Engram)"));
    assertTrue(open(3).refusal(SELF, 2).contains("feature version 3"));
    assertEquals(
        "directory "
            + root
            + " has feature version 3, but this build supports only 2; use a newer build",
        assertThrows(MemberDirectoryException.class, () -> open(2)).getMessage());
  }

  @Test
  void aRequestToJoinCarriesTheVersion() throws IOException {
    RaftPeerProto old = Membership.peer(SELF).getRaftPeerProto();
    FeatureFence fence = new FeatureFence();
    fence.support(2);
    assertEquals(1, FeatureFence.versionOf(old));
    assertEquals(
        2, FeatureFence.versionOf(RaftPeerProto.parseFrom(fence.withVersion(old).toByteArray())));
  }

  @Test
  void anOlderBuildJoinsOnlyAsALogVoter() throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "a").startAll()) {
      RatisTxLog leader = Objects.requireNonNull(cluster.logs.get(cluster.awaitLeader()));
      cluster.start(cluster.joining(RatisLogCluster.newMember("early", Member.Role.DATA)));
      RatisLogCluster.await("a request to join", () -> leader.newcomers().size() == 1);
      leader.requireFeatureVersion(2);
      assertEquals(List.of(), leader.newcomers());

      cluster.start(cluster.joining(RatisLogCluster.newMember("late", Member.Role.LISTENER)));
      cluster.start(cluster.joining(RatisLogCluster.newMember("voter", Member.Role.LOG_VOTER)));
      NoticeRecorder late = Objects.requireNonNull(cluster.heard.get("late"));
      RatisLogCluster.await(
          "both answers", () -> late.logFailure() != null && !leader.newcomers().isEmpty());
      assertEquals(
          "late cannot join: the shard has feature version 2, which needs a newer build of Engram",
          Objects.requireNonNull(late.logFailure()).getMessage());
      assertEquals(List.of("voter"), leader.newcomers().stream().map(Member::name).toList());
    }
  }
}
