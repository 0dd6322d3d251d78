package io.engramdb.node.proxy;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.security.JwtLogin;
import io.engramdb.node.session.LoginHold;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds each request that presents a JSON Web Token until that is verified: {@code AUTH}, {@code
 * HELLO}, and the controls of {@code engram endpoint}.
 */
@NullMarked
public record JwtHold(JwtLogin login, UntrustedLinks links) implements LoginHold {
  private static final Credentials NONE =
      new Credentials(Bytes.EMPTY, "", Bytes.EMPTY, Bytes.EMPTY, "");

  @Override
  public boolean holds(@Nullable CommandSpec spec, Args args, ClientState client, Runnable resume) {
    if (!login.isOn() || (spec != null && client.transaction.open)) {
      return false;
    }
    Credentials presented = spec == null ? withoutTicket(args) : NONE.after(spec.fullName(), args);
    return presented != null
        && login.postpones(client, presented.user(), presented.password(), resume);
  }

  /** A link with a valid ticket must depend neither on its token nor on the issuer. */
  private @Nullable Credentials withoutTicket(Args control) {
    if (!Control.matches(control)) {
      return null;
    }
    Credentials credentials = null;
    if (control.is(1, Control.OPEN.name())) {
      credentials = Credentials.parse(control, Control.FIRST + 2);
    } else if (control.is(1, Control.WATCH.name()) || control.is(1, Control.SETTINGS.name())) {
      credentials = Credentials.parse(control, Control.FIRST + 1);
    }
    return credentials == null || links.proveByTicket(credentials) != null ? null : credentials;
  }
}
