package io.engramdb.node.security;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.Management;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Logs users in with the tokens of an OpenID Connect issuer. A user's passwords take precedence, so
 * one that looks like a token is never verified as one. Shard thread only, except for {@link #use}.
 */
@NullMarked
public final class JwtLogin {
  /** The longest word that a client can send before its login. */
  public static final int MAX_TOKEN_BYTES = 16_384;

  private static final String AUDITED_AS = "oidc";

  /** Exactly one of the two is present. */
  public record Outcome(@Nullable User user, @Nullable JwtRefusal refusal) {}

  private final UserRegistry users;
  private volatile @Nullable JwtVerifier verifier;
  private BooleanSupplier replaying = () -> false;

  JwtLogin(UserRegistry users) {
    this.users = users;
  }

  /** Called once, when an issuer is first configured. */
  public void use(JwtVerifier installed) {
    verifier = installed;
  }

  /** A replay passes through revoked settings, and a login would outlast them. */
  public void refuseWhile(BooleanSupplier isReplaying) {
    replaying = isReplaying;
  }

  public boolean isOn() {
    JwtVerifier current = verifier;
    return current != null && current.isOn();
  }

  /** Whether this is on, and the text has the shape of a token: a JSON object, and two dots. */
  public boolean appliesTo(byte[] buffer, int offset, int length) {
    if (!isOn() || length < 2 || length > MAX_TOKEN_BYTES) {
      return false;
    }
    int dots = 0;
    for (int i = offset; i < offset + length && dots < 2; i++) {
      dots += buffer[i] == '.' ? 1 : 0;
    }
    return dots == 2
        && buffer[offset] == 'e'
        && (buffer[offset + 1] == 'y' || buffer[offset + 1] == 'w');
  }

  /** See {@link JwtVerifier#postpones}. Returns false for anything but a token. */
  public boolean postpones(ClientState client, String name, Bytes password, Runnable resume) {
    return appliesTo(password.array(), 0, password.length())
        && !replaying.getAsBoolean()
        && users.authenticate(name, PasswordHash.of(password.array(), 0, password.length())) == null
        && requireNonNull(verifier).postpones(client, password, resume);
  }

  /** Decides about a token to which this {@link #appliesTo}, and adds that to the audit trail. */
  public Outcome authenticate(ClientState client, String name, Bytes token) {
    JwtVerifier.Result result =
        replaying.getAsBoolean()
            ? JwtVerifier.Result.refused(JwtRefusal.LOADING)
            : requireNonNull(verifier).take(client, token);
    User user = users.find(name);
    JwtRefusal refusal = result.refusal() != null ? result.refusal() : refuse(user, result);
    String reason = refusal == null ? "" : AuditEvent.word(refusal);
    users.audit().login(client, name, AUDITED_AS, result.subject(), reason);
    return new Outcome(refusal == null ? user : null, refusal);
  }

  private @Nullable JwtRefusal refuse(@Nullable User user, JwtVerifier.Result result) {
    if (user == null) {
      return JwtRefusal.UNKNOWN_USER;
    }
    if (!result.users().contains(user.name()) || isReserved(user.name())) {
      return JwtRefusal.WRONG_USER;
    }
    return user.enabled() ? null : JwtRefusal.DISABLED_USER;
  }

  /** A user who edits a managed cluster's parameters must not gain the manager's permissions. */
  private boolean isReserved(String name) {
    Management management = users.settings().management;
    return users.isInternal(name) || (management != null && management.isDedicatedManager(name));
  }

  public void forget(ClientState client) {
    JwtVerifier current = verifier;
    if (current != null) {
      current.forget(client);
    }
  }
}
