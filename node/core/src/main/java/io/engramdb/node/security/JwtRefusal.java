package io.engramdb.node.security;

import org.jspecify.annotations.NullMarked;

/** Why a login with a JSON Web Token fails. The audit trail has these names as its reasons. */
@NullMarked
public enum JwtRefusal {
  MALFORMED_TOKEN,
  UNSIGNED,
  WRONG_ALGORITHM,
  WRONG_ISSUER,
  UNKNOWN_KEY,
  WITHDRAWN_KEY,
  /** The key is unknown, and the node could not ask the issuer for newer ones. */
  ISSUER_UNREACHABLE,
  WRONG_SIGNATURE,
  WRONG_AUDIENCE,
  NO_EXPIRY,
  EXPIRED,
  NOT_YET_VALID,
  UNVERIFIED_EMAIL,
  /** The token is valid, but its claim does not permit this user. */
  WRONG_USER,
  UNKNOWN_USER,
  DISABLED_USER,
  /** The node is replaying its log. */
  LOADING,
  /** The login could not wait for its verification, as in a transaction. */
  NOT_VERIFIED
}
