package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * A script's call that has met a locked key. Its request waits as if it had declared the call's
 * keys.
 *
 * @param waits how often that request has been undone for a lock
 */
@NullMarked
public record LockedCall(CommandSpec spec, Args args, int database, int waits) {}
