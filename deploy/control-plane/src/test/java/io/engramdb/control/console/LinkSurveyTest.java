package io.engramdb.control.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LinkSurveyTest {
  @Test
  void eachFigureIsThatOfTheWorstShardAndSilentShardsAreNamed() {
    LinkSurvey survey =
        LinkSurvey.of(
            Set.of("0001", "0002", "0003", "0004"),
            List.of(
                primary("0001", "up", "", "9.5", "0.1"),
                primary("0002", "down", "refused", "2", "0"),
                primary("0003", "up", "", "0.1", "-0.4")));
    assertEquals(
        new LinkSurvey(
            List.of(new LinkSurvey.Link("us", "down", "refused", 9.5, -0.4)), List.of("0004")),
        survey);
  }

  private static LinkSurvey.Primary primary(
      String shard, String state, String reason, String lag, String skew) {
    return new LinkSurvey.Primary(
        shard,
        Map.of(
            "regions_peer_2_name", "us",
            "regions_peer_2_state", state,
            "regions_peer_2_reason", reason,
            "regions_peer_2_lag_seconds", lag,
            "regions_peer_2_clock_skew_seconds", skew));
  }
}
