package io.engramdb.node.security;

/** Whether a request is allowed, or what of it is not; later ones tell more. */
public enum Verdict {
  ALLOWED("ok"),
  COMMAND("command"),
  DATABASE("database"),
  KEY("key"),
  AUTH("auth"),
  CHANNEL("channel"),
  CERTIFICATE("tls-cert");

  private final String wireName;

  Verdict(String wireName) {
    this.wireName = wireName;
  }

  /** As ACL LOG names it. */
  public String wireName() {
    return wireName;
  }
}
