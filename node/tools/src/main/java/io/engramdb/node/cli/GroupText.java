package io.engramdb.node.cli;

import io.engramdb.node.regions.GroupStatus;
import io.engramdb.node.regions.GroupStatus.Details;
import io.engramdb.node.regions.GroupStatus.Link;
import io.engramdb.node.regions.GroupStatus.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Renders the status of a group of regions: its members, their links and a verdict. */
@NullMarked
final class GroupText {
  private static final String UNKNOWN = "-";

  private GroupText() {}

  /** Keeps the verdict on the last line, where scripts look for it. */
  static String render(GroupStatus group) {
    List<String> problems = problems(group);
    if (!problems.isEmpty()) {
      return tables(group) + "DEGRADED: " + String.join("; ", problems);
    }
    if (group.groupId().isEmpty()) {
      return "no regions are linked";
    }
    List<String> unasked =
        group.regions().stream().filter(each -> each.details() == null).map(Member::name).toList();
    return tables(group)
        + (unasked.isEmpty()
            ? "OK: every link is up"
            : "OK: these links are up; not queried: " + String.join(", ", unasked));
  }

  static List<String> problems(GroupStatus group) {
    List<String> problems = new ArrayList<>(group.problems());
    for (Member member : group.regions()) {
      if (!member.state().equals("active")) {
        problems.add(member.name() + " is " + member.state());
      }
      for (Link link : links(member)) {
        if (!link.state().equals("up")) {
          problems.add(
              "link from %s to %s: %s%s"
                  .formatted(
                      link.from(),
                      member.name(),
                      link.state(),
                      link.reason().isEmpty() ? "" : " (" + link.reason() + ")"));
        }
      }
    }
    return problems;
  }

  static String tables(GroupStatus group) {
    if (group.regions().isEmpty()) {
      return "";
    }
    List<List<String>> members = new ArrayList<>();
    members.add(List.of("REGION", "ID", "STATE", "SHARDS", "KEYS", "JOURNALS", "ADDRESSES"));
    List<List<String>> links = new ArrayList<>();
    links.add(List.of("FROM", "TO", "LINK", "TLS", "LAG"));
    for (Member member : group.regions()) {
      members.add(row(member));
      for (Link link : links(member)) {
        boolean tls =
            group.regions().stream()
                .anyMatch(each -> each.name().equals(link.from()) && each.tls());
        links.add(List.of(link.from(), member.name(), link.state(), tls ? "yes" : "no", lag(link)));
      }
    }
    return StatusText.columns(members) + (links.size() > 1 ? "\n" + StatusText.columns(links) : "");
  }

  private static List<String> row(Member member) {
    Details details = member.details();
    return List.of(
        member.name(),
        Integer.toString(member.id()),
        member.state(),
        details == null ? UNKNOWN : Integer.toString(details.shards()),
        details == null ? UNKNOWN : Long.toString(details.keys()),
        details == null ? UNKNOWN : Long.toString(details.journals()),
        String.join(",", member.addresses()));
  }

  private static List<Link> links(Member member) {
    Details details = member.details();
    return details == null ? List.of() : details.links();
  }

  private static String lag(Link link) {
    return link.lagMs() < 0 ? UNKNOWN : String.format(Locale.ROOT, "%.1f s", link.lagMs() / 1000.0);
  }
}
