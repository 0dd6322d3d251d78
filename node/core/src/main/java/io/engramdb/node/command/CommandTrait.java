package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * A value that a row of the command table passes to {@link CommandTable.Builder.Row#add}. Every row
 * must state a {@link MemoryCost}, a {@link Routing}, {@link ColdReads} and {@link KeyEvents},
 * usually through a {@link Traits} preset. {@link KeyUse}, {@link DatabaseUse}, {@link Secrets},
 * {@link Restriction}, {@link RegionRule}, {@link Replaces}, {@link CreatedKeys}, {@link
 * StringValues} and {@link Crossing} concern few commands.
 */
@NullMarked
public sealed interface CommandTrait
    permits Traits,
        MemoryCost,
        Routing,
        ColdReads,
        KeyEvents,
        KeyUse,
        DatabaseUse,
        Secrets,
        Restriction,
        RegionRule,
        Replaces,
        CreatedKeys,
        StringValues,
        Crossing {}
