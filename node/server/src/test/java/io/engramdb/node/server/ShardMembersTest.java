package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.engramdb.node.config.MemberSetting;
import io.engramdb.txlog.api.Member;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The configuration names those with whom the shard began; the log says who is there now. */
class ShardMembersTest {
  @TempDir Path temp;

  private ShardMembers members;
  private List<Member> ofLog;

  private static String line(char name) {
    return "%s zone=z log=h%s:1 client=h%s:2 node-id=%s"
        .formatted(name, name, name, String.valueOf(name).repeat(40));
  }

  @BeforeEach
  void configure() throws Exception {
    List<String> words = new ArrayList<>(List.of("--dir", temp.toString(), "--node-name", "a"));
    words.addAll(List.of("--cluster-id", "c".repeat(40), "--shard-id", "5".repeat(40)));
    words.addAll(List.of("--shard-member", line('a') + ";" + line('b') + ";" + line('c')));
    LogSettings settings = LogSettings.of(ServerArguments.load(words, Map.of()));
    members = new ShardMembers(settings);
    ofLog = new ArrayList<>(settings.log().members());
  }

  private static Member later(String note) {
    return new Member("d", "hd", 1, Member.Role.DATA, note, List.of("c"));
  }

  @Test
  void whoCameLaterIsKnownByItsOwnLine() {
    assertEquals(List.of("b", "c"), members.otherDataMembers());
    ofLog.removeLast();
    ofLog.addFirst(later(line('d')));
    members.follow(ofLog, List.of());
    assertEquals(List.of("b", "d"), members.otherDataMembers());
    MemberSetting d = members.now().members().getLast();
    assertEquals("hd:2", String.valueOf(d.client()));
    LogSettings before = members.now();
    members.follow(List.copyOf(ofLog), List.of());
    assertSame(before, members.now(), "nothing has changed");
  }

  @Test
  void asLongAsTheLogSaysNothingTheConfigurationCounts() {
    members.follow(List.of(), List.of());
    assertEquals(List.of("b", "c"), members.otherKeepers());
  }

  @Test
  void whoHasNotJoinedYetKnowsItself() {
    ofLog.removeFirst();
    members.follow(ofLog, List.of());
    assertEquals(
        List.of("a", "b", "c"), members.now().members().stream().map(MemberSetting::name).toList());
  }

  @Test
  void whoAsksToJoinIsShownAndNoMember() {
    members.follow(ofLog, List.of(later(line('d')), later("what is this")));
    assertEquals(List.of("d"), members.newcomers().stream().map(MemberSetting::name).toList());
    assertEquals(List.of("b", "c"), members.otherDataMembers());
    assertEquals(List.of("b", "c", "d"), members.otherKeepers(), "it may fetch a snapshot");
  }
}
