package io.engramdb.node.server;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Management;
import io.engramdb.node.net.ManagerReserve;
import io.engramdb.node.security.ImporterLogin;
import io.engramdb.node.security.UserRegistry;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes {@code AUTH user password} of the manager and of slot imports, and the {@code RESET}
 * with which an admin client begins.
 */
@NullMarked
record ReservedLogins(UserRegistry users) implements ManagerReserve.Logins {

  @Override
  public boolean exist() {
    return users.settings().management != null;
  }

  @Override
  public boolean isLogin(Args request) {
    Management management = users.settings().management;
    CommandSpec spec = users.rules().table().forClients().resolve(request);
    if (management == null || spec == null || !spec.has(CommandFlag.NO_AUTH)) {
      return false;
    }
    if (request.count() != 3) {
      return request.count() == 1;
    }
    String user = request.briefToZero(1);
    return user.equals(ImporterLogin.NAME) || management.isDedicatedManager(user);
  }
}
