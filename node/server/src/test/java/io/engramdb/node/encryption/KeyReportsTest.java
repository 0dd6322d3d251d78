package io.engramdb.node.encryption;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.peer.v1.KeyReport;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class KeyReportsTest {
  private static final List<String> MEMBERS = List.of("first", "second", "lacking", "silent");

  private long nowNs;
  private final KeyReports reports = new KeyReports(() -> nowNs);

  private void lists(String member, Long... keys) {
    reports.add(member, KeyReport.newBuilder().addAllKeys(List.of(keys)).build());
  }

  @Test
  void switchesOnlyWhenAllMembersListTheKeyFirst() {
    lists("silent", 2L, 1L);
    nowNs += TimeUnit.SECONDS.toNanos(4);
    lists("first", 2L, 1L);
    lists("second", 1L, 2L);
    lists("lacking", 1L);
    assertEquals(List.of("second", "lacking", "silent"), reports.objectors(MEMBERS, 2, false));
    assertEquals(List.of("lacking"), reports.objectors(MEMBERS, 2, true));
  }

  @Test
  void silentMembersDelayTheEndOfRotationsButDoNotReopenThem() {
    reports.add("first", KeyReport.newBuilder().setActiveKey(2).setClean(true).build());
    reports.add("second", KeyReport.newBuilder().setActiveKey(2).setStaleLog(true).build());
    reports.add("lacking", KeyReport.newBuilder().setActiveKey(1).setClean(true).build());
    assertEquals(MEMBERS.subList(1, 4), reports.unfinished(MEMBERS, new KeyMarker(2, false)));
    assertEquals(List.of("second"), reports.unfinished(MEMBERS, new KeyMarker(2, true)));
  }
}
