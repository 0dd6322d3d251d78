package io.engramdb.control.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.admin.v1.RegionLink;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LinkSurveyTest {
  @Test
  void eachFigureIsThatOfTheWorstShardAndSilentShardsAreNamed() {
    LinkSurvey survey =
        LinkSurvey.of(
            Set.of("0001", "0002", "0003", "0004"),
            List.of(
                primary("0001", "up", "", 9500, 100),
                primary("0002", "down", "refused", 2000, 0),
                primary("0003", "up", "", 100, -400)));
    assertEquals(
        new LinkSurvey(
            List.of(new LinkSurvey.Link("us", "down", "refused", 9.5, -0.4)), List.of("0004")),
        survey);
  }

  private static LinkSurvey.Primary primary(
      String shard, String state, String reason, long lagMs, long skewMs) {
    return new LinkSurvey.Primary(
        shard,
        List.of(
            RegionLink.newBuilder()
                .setPeer("us")
                .setState(state)
                .setReason(reason)
                .setLagMs(lagMs)
                .setClockSkewMs(skewMs)
                .build()));
  }
}
