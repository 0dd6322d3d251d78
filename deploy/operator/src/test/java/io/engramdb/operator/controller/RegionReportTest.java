package io.engramdb.operator.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.regions.GroupStatus;
import io.engramdb.operator.SampleClusters;
import io.engramdb.operator.api.Regions;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegionReportTest {
  /** The local region is b. An observed region is {@code name:state} or {@code name:state:link}. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a b         | a:active:up b:active             |      |      | AsExpected | false
          a b         | a:active:down b:active           |      | away | LinkDown   | false
          b a         | a:active:up b:active             | step |      | AsExpected | false
          b a         | a:active:up b:active             |      | away | Failed     | false
          a b         |                                  |      |      | Waiting    | true
          a b         | a:active b:joining               |      |      | Waiting    | true
          b a         |                                  |      | away | Failed     | false
          b a         | b:active a:joining               | step | away | Changing   | false
          a b c       | a:active:up b:active             |      |      | Waiting    | false
          a b         | a:active:up b:active c:active:up |      |      | Waiting    | false
          a b=Removed | a:active:up b:active             |      |      | Waiting    | false
          a=Dead b    | b:active                         |      |      | Waiting    | false
          a=Dead b    |                                  |      |      | Unlinked   | false
          a b=Dead c  |                                  |      |      | Unlinked   | false
          """)
  void comparesTheSpecWithTheGroup(
      String declared,
      @Nullable String observed,
      @Nullable String step,
      @Nullable String failure,
      String reason,
      boolean joining) {
    List<String> members =
        words(declared).map(each -> "{name: " + each.replace("=", ", state: ") + "}").toList();
    Regions wanted = SampleClusters.parse("local: b, members: " + members, Regions.class);
    RegionReport report =
        RegionReport.of(wanted, group(observed), new RegionReport.Attempt(step, failure));
    assertEquals(reason, report.unlinked().map(Finding::reason).orElse("AsExpected"));
    assertEquals(joining, report.joining().isPresent());
  }

  private static GroupStatus group(@Nullable String observed) {
    List<String[]> regions = words(observed).map(each -> each.split(":", -1)).toList();
    List<GroupStatus.Link> links =
        regions.stream()
            .filter(each -> each.length > 2)
            .map(each -> new GroupStatus.Link(each[0], each[2], 0, ""))
            .toList();
    GroupStatus.Details own = new GroupStatus.Details(1, 0, 0, 0, 0, 0, links);
    return new GroupStatus(
        "group",
        regions.stream()
            .map(
                each ->
                    new GroupStatus.Member(
                        each[0], 1, each[1], List.of(), true, each[0].equals("b") ? own : null))
            .toList(),
        List.of());
  }

  private static Stream<String> words(@Nullable String text) {
    return text == null ? Stream.empty() : Stream.of(text.split(" ", -1));
  }
}
