package io.engramdb.node.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.admin.RespStatus;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.base.SlotSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EncryptionProgressTest {

  /** A member is down, or its state, its active key and whom it waits for. */
  @ParameterizedTest
  @CsvSource({
    "off/none/, off/none/, true, off, ''",
    "down, down, true, unknown, ''",
    "pending/none/b, off/none/, true, pending, b",
    "on/k/, pending/k/, true, pending, b",
    "rotating/k/voter, rotating/k/, true, rotating, b voter",
    "on/k/, on/j/, true, rotating, ''",
    "on/k/, down, true, unknown, b",
    "on/k/, on/k/, false, unknown, voter",
    "on/k/, on/k/, true, on, ''"
  })
  void theWeakestMemberDeterminesTheState(
      String first, String second, boolean voterIsUp, String state, String waitingFor) {
    MemberInfo voter =
        MemberInfo.newBuilder().setName("voter").setRole(MemberRole.LOG_VOTER).build();
    List<ObservedMember> members =
        List.of(
            dataNode("a", first),
            dataNode("b", second),
            new ObservedMember(voter, null, voterIsUp, false, ""));
    ObservedShard shard = new ObservedShard("s", SlotSet.ALL, SlotSet.NONE, members, List.of(), 0);
    EncryptionProgress progress =
        EncryptionProgress.of(new ObservedCluster(List.of(shard), SlotSet.NONE));
    assertEquals(state, progress.state().id());
    assertEquals(waitingFor, String.join(" ", progress.waitingFor()));
  }

  private static ObservedMember dataNode(String name, String facts) {
    MemberInfo info = MemberInfo.newBuilder().setName(name).setRole(MemberRole.DATA).build();
    if (facts.equals("down")) {
      return new ObservedMember(info, null, false, false, "");
    }
    String[] words = facts.split("/", -1);
    MemberStatus.Builder status = MemberStatus.newBuilder();
    RespStatus.encryption(
            Map.of(
                "encryption_state", words[0],
                "encryption_active_key", words[1],
                "encryption_waiting_for", words[2]))
        .ifPresent(status::setEncryption);
    return new ObservedMember(info, status.build(), true, false, "");
  }
}
