package io.engramdb.node.orchestration;

import io.engramdb.node.replication.Replies;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Users and directives as a member prints them. A manager detects drift by comparing two readings
 * of one member, which needs no knowledge of how that member's release normalizes them.
 *
 * @param users the lines of ACL LIST, by name
 */
@NullMarked
public record MemberSettings(Map<String, String> users, Map<String, String> directives) {
  /** Omits the directives that the member's release does not know. */
  public static MemberSettings read(
      MemberClient client, Predicate<String> user, Collection<String> directiveNames) {
    Map<String, String> users = new TreeMap<>();
    for (String line : texts(client, List.of("ACL", "LIST"))) {
      String name = line.split(" ", 3)[1];
      if (user.test(name)) {
        users.put(name, line);
      }
    }
    return new MemberSettings(users, readDirectives(client, directiveNames));
  }

  public static Map<String, String> readDirectives(MemberClient client, Collection<String> names) {
    Map<String, String> directives = new TreeMap<>();
    if (!names.isEmpty()) {
      List<String> command = new ArrayList<>(List.of("CONFIG", "GET"));
      command.addAll(names);
      List<String> reply = texts(client, command);
      for (int i = 0; i + 1 < reply.size(); i += 2) {
        directives.put(reply.get(i), reply.get(i + 1));
      }
    }
    return directives;
  }

  private static List<String> texts(MemberClient client, List<String> command) {
    return client.call(command) instanceof List<?> reply
        ? reply.stream().map(Replies::text).toList()
        : List.of();
  }

  /** Returns the settings that differ, as {@code user NAME} and {@code parameter NAME}. */
  public Set<String> differences(MemberSettings other) {
    Set<String> settings = new TreeSet<>();
    differences(users, other.users).forEach(name -> settings.add(user(name)));
    differences(directives, other.directives).forEach(name -> settings.add(parameter(name)));
    return settings;
  }

  public static String user(String name) {
    return "user " + name;
  }

  public static String parameter(String name) {
    return "parameter " + name;
  }

  private static Set<String> differences(Map<String, String> first, Map<String, String> second) {
    Set<String> names = new TreeSet<>(first.keySet());
    names.addAll(second.keySet());
    names.removeIf(name -> Objects.equals(first.get(name), second.get(name)));
    return names;
  }

  /** The values include password hashes. */
  @Override
  public String toString() {
    return users.keySet() + " " + directives.keySet();
  }
}
