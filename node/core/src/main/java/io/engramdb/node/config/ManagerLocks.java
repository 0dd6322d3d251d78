package io.engramdb.node.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@link #CONTROL_PLANE} or {@link #OPERATOR}: a manager's login, and what that
 * manager has set. Each has a directive of its own, because a cluster on Kubernetes may have both.
 * The text is the login followed by words, such as {@code engram_admin user:app timeout}.
 *
 * @param sharedLogin whether applications may log in as the manager's user too
 * @param allUsers whether the manager defines all users, rather than only {@code users}
 * @param parameters canonical names of directives. A name that a node does not know has no effect
 */
@NullMarked
public record ManagerLocks(
    String login,
    boolean sharedLogin,
    boolean allUsers,
    Set<String> users,
    Set<String> parameters) {

  public static final String CONTROL_PLANE = "managed-by-control-plane";
  public static final String OPERATOR = "managed-by-operator";
  public static final List<String> DIRECTIVES = List.of(CONTROL_PLANE, OPERATOR);

  private static final String SHARED_LOGIN = "login:shared";
  private static final String ALL_USERS = "users:all";
  private static final String USER = "user:";

  public ManagerLocks {
    users = Set.copyOf(users);
    parameters = Set.copyOf(parameters);
  }

  /** Returns null for an empty text, which means that there is no such manager. */
  public static @Nullable ManagerLocks parse(String text) {
    List<String> words = List.of(SpecialTypes.SeveralWords.words(text));
    if (words.isEmpty()) {
      return null;
    }
    Set<String> users = new TreeSet<>();
    Set<String> others = new TreeSet<>();
    for (String word : words.subList(1, words.size())) {
      if (word.startsWith(USER)) {
        users.add(word.substring(USER.length()));
      } else {
        others.add(word);
      }
    }
    boolean sharedLogin = others.remove(SHARED_LOGIN);
    boolean allUsers = others.remove(ALL_USERS);
    return new ManagerLocks(words.getFirst(), sharedLogin, allUsers, users, others);
  }

  public boolean locksUser(String name) {
    return allUsers || login.equals(name) || users.contains(name);
  }

  /** Returns the directive's value. Equal locks have equal texts. */
  public String text() {
    List<String> words = new ArrayList<>(List.of(login));
    if (sharedLogin) {
      words.add(SHARED_LOGIN);
    }
    if (allUsers) {
      words.add(ALL_USERS);
    }
    new TreeSet<>(users).forEach(name -> words.add(USER + name));
    words.addAll(new TreeSet<>(parameters));
    return String.join(" ", words);
  }
}
