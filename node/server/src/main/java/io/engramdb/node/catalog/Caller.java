package io.engramdb.node.catalog;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.security.AclCheck;
import io.engramdb.node.security.PasswordHash;
import io.engramdb.node.security.User;
import io.engramdb.node.security.UserRegistry;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The author of a proposal. The home primary authorizes it again, because the proposing node may
 * lag or have other users.
 *
 * @param credentials see {@link #credentialsOf}
 * @param commands full names, such as {@code acl|setuser}
 */
record Caller(String name, String credentials, List<String> commands) {

  /** Returns a digest of everything that decides who can log in as this user. */
  static String credentialsOf(@Nullable User user) {
    if (user == null) {
      return "";
    }
    List<String> hashes = user.passwords().stream().map(PasswordHash::hex).sorted().toList();
    return CatalogEntry.digest(user.enabled() + " " + user.anyPassword() + " " + hashes);
  }

  boolean isAuthorizedBy(UserRegistry users) {
    User user = users.find(name);
    if (user == null || commands.isEmpty() || !credentials.equals(credentialsOf(user))) {
      return false;
    }
    for (String command : commands) {
      CommandSpec spec = users.rules().table().find(command);
      byte[][] words =
          Arrays.stream(command.split("\\|", -1))
              .map(word -> word.getBytes(StandardCharsets.UTF_8))
              .toArray(byte[][]::new);
      if (spec == null || new AclCheck(users).explain(user, spec, Args.of(words)) != null) {
        return false;
      }
    }
    return true;
  }

  void write(Fields.Writer out) {
    out.text(name);
    out.text(credentials);
    out.list(commands, out::text);
  }

  static Caller read(Fields.Reader in) {
    return new Caller(in.text(), in.text(), in.list(in::text));
  }
}
