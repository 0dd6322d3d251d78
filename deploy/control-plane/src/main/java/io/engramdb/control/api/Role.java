package io.engramdb.control.api;

/** What an access key may do. */
public enum Role {
  ADMINISTRATOR,
  READ_ONLY,

  /** Only signs login tokens, for the users and clusters that the key names. */
  LOGIN
}
