package io.engramdb.control.parameter;

import static java.util.stream.Collectors.joining;

import io.engramdb.control.event.Events;
import io.engramdb.control.model.ParameterGroup;
import io.engramdb.control.parameter.Parameters.Definition;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Words the event for a change of a parameter group. */
@NullMarked
final class ChangeMessage {
  private ChangeMessage() {}

  /** Names each changed parameter, with its values if the event has room for all of them. */
  static String of(ParameterGroup before, ParameterGroup after) {
    List<Definition> changed =
        Parameters.definitions(after).stream()
            .filter(
                each ->
                    !Objects.equals(
                        before.values().get(each.name()), after.values().get(each.name())))
            .toList();
    if (changed.isEmpty()) {
      return "The parameters of " + after.name() + " were saved unchanged.";
    }
    String detailed = list(after, changed, each -> describe(each, before, after));
    return detailed.length() <= Events.MAX_MESSAGE_CHARS
        ? detailed
        : list(after, changed, Definition::name);
  }

  private static String describe(
      Definition parameter, ParameterGroup before, ParameterGroup after) {
    return "%s %s from '%s' to '%s'"
        .formatted(
            parameter.name(),
            after.values().containsKey(parameter.name()) ? "set" : "reset",
            parameter.valueIn(before),
            parameter.valueIn(after));
  }

  private static String list(
      ParameterGroup group, List<Definition> changed, Function<Definition, String> text) {
    return changed.stream()
        .map(text)
        .collect(joining(", ", "The parameters of " + group.name() + " were changed: ", "."));
  }
}
