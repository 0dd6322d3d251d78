package io.engramdb.node.command;

import io.engramdb.node.base.FeatureVersion;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The server that clients are told they talk to. They decide by it what they may send; the commands
 * are the same under every identity.
 */
@NullMarked
public enum ServerIdentity {
  REDIS_7_2("redis-7.2", "redis", "7.2.4"),
  REDIS_8_8("redis-8.8", "redis", "8.8.0"),
  VALKEY_9_1("valkey-9.1", "valkey", "9.1.0");

  public static final String DIRECTIVE = "server-identity";

  private final String setting;
  private final String server;
  private final String version;

  ServerIdentity(String setting, String server, String version) {
    this.setting = setting;
    this.server = server;
    this.version = version;
  }

  /** Returns the identity that a value of the directive names. */
  public static ServerIdentity of(String setting) {
    return Arrays.stream(values())
        .filter(each -> each.setting.equals(setting))
        .findAny()
        .orElseThrow();
  }

  /** The value of the directive. */
  public String setting() {
    return setting;
  }

  /** The name in HELLO. */
  public String server() {
    return server;
  }

  /** The version in HELLO. */
  public String version() {
    return version;
  }

  public boolean isValkey() {
    return this == VALKEY_9_1;
  }

  /** Whether replies have the versions and fields that Redis 8 has added. */
  public boolean hasRedis8Fields(FeatureVersion current) {
    return this == REDIS_8_8 && current.supportsRedis8Forms();
  }

  /** Valkey reports the version of Redis that it was forked from. */
  public String redisVersion() {
    return isValkey() ? REDIS_7_2.version : version;
  }
}
