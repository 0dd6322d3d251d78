package io.engramdb.control.api;

import org.jspecify.annotations.Nullable;

/**
 * An authenticated client.
 *
 * @param via {@code api} or {@code console}
 * @param region the region for which the request is signed; null without a signature
 */
public record Caller(
    String accessKeyId, Role role, String address, String via, @Nullable String region) {
  public Caller(String accessKeyId, Role role, String address, String via) {
    this(accessKeyId, role, address, via, null);
  }
}
