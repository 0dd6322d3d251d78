package io.engramdb.node.security;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.ClientState;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Verifies JSON Web Tokens on other threads, while their requests wait. Shard thread only. */
@NullMarked
public interface JwtVerifier {

  /**
   * What a token proves.
   *
   * @param users as which the token may log in
   * @param subject the claim {@code sub} with one character per byte; empty unless the signature is
   *     authentic
   */
  record Result(@Nullable JwtRefusal refusal, Set<String> users, String subject) {
    public static Result refused(JwtRefusal refusal) {
      return new Result(refusal, Set.of(), "");
    }
  }

  /** Whether an issuer is configured. */
  boolean isOn();

  /**
   * Starts or continues the verification, and returns whether the request must wait for it. If so,
   * {@code resume} runs later, and must lead to another call of this method.
   */
  boolean postpones(ClientState client, Bytes token, Runnable resume);

  /** Returns the result for which the client has waited, once. */
  Result take(ClientState client, Bytes token);

  /** The client's connection has closed. */
  void forget(ClientState client);
}
