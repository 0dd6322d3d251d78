package io.engramdb.node.engine.value;

import org.jspecify.annotations.Nullable;

/**
 * How far to trim a stream.
 *
 * @param maxLength entries that may stay; not used with a {@code minId}
 * @param minId the smallest id that stays, or null
 * @param approximate only whole blocks go, if groups do not matter
 * @param limit entries that are removed at most; 0: no limit
 * @param references what becomes of entries to which groups refer
 */
public record StreamTrim(
    long maxLength,
    @Nullable StreamId minId,
    boolean approximate,
    long limit,
    References references) {}
