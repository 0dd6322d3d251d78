package io.engramdb.node.base;

import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The place for a shard's {@link SpoolFile}s.
 *
 * @param spareBytes how much they may take now without endangering the log. It never blocks
 */
@NullMarked
public record SpoolSpace(Path directory, LongSupplier spareBytes) {}
