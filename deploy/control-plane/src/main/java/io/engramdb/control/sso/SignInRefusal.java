package io.engramdb.control.sso;

import io.engramdb.control.api.Names;
import org.jspecify.annotations.Nullable;

/** Ends a sign-in. Its message is for the person, and contains no token or secret. */
public final class SignInRefusal extends Exception {
  private static final int MAX_DETAIL_CHARS = 400;

  /** Why a sign-in has failed. The code is the outcome in the audit log. */
  public enum Reason {
    WRONG_STATE(
        "WrongState",
        "This sign-in was not started in this tab, or the control plane has restarted since."
            + " Start again."),
    EXPIRED_SIGN_IN("ExpiredSignIn", "This sign-in took too long. Start again."),
    REPLAYED_CODE("ReplayedCode", "The code of this sign-in has been used already. Start again."),
    INVALID_CODE(
        "InvalidCode",
        "The identity provider refused the code, which has expired or been used. Start again."),
    PROVIDER_REFUSED("ProviderRefused", "The identity provider refused the sign-in."),
    PROVIDER_UNAVAILABLE(
        "ProviderUnavailable", "The identity provider is unavailable. Access keys still work."),
    UNSIGNED_TOKEN("UnsignedToken", "The ID token is not signed."),
    WRONG_ALGORITHM("WrongAlgorithm", "The ID token's signature algorithm is not accepted."),
    UNKNOWN_KEY(
        "UnknownKey", "The ID token is signed with a key that the provider does not publish."),
    WRONG_SIGNATURE("WrongSignature", "The ID token's signature is wrong."),
    WRONG_ISSUER("WrongIssuer", "The ID token is from another issuer."),
    WRONG_AUDIENCE("WrongAudience", "The ID token is for another client."),
    EXPIRED_TOKEN("ExpiredToken", "The ID token has expired. Check the clocks of both servers."),
    WRONG_NONCE("WrongNonce", "The ID token's nonce is not that of this sign-in."),
    INVALID_TOKEN("InvalidToken", "The ID token is not valid."),
    NO_MATCHING_GROUP("NoMatchingGroup", "None of your groups has a role in this console.");

    private final String code;
    private final String message;

    Reason(String code, String message) {
      this.code = code;
      this.message = message;
    }

    public String code() {
      return code;
    }
  }

  private final Reason reason;
  private final @Nullable String person;

  SignInRefusal(Reason reason) {
    this(reason, "");
  }

  SignInRefusal(Reason reason, String detail) {
    this(reason, detail, null);
  }

  SignInRefusal(Reason reason, String detail, @Nullable String person) {
    super((reason.message + " " + oneLine(detail)).strip());
    this.reason = reason;
    this.person = person;
  }

  private static String oneLine(String text) {
    return Names.abbreviate(text, MAX_DETAIL_CHARS).replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", " ");
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }

  public Reason reason() {
    return reason;
  }

  /** Returns the person's name, if a valid token has proved it. */
  public @Nullable String person() {
    return person;
  }
}
