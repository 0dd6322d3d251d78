/**
 * The command line: makes, starts, shows and stops a cluster on this machine, and is the entry of
 * every server process. It also looks at RDB files, and fills a cluster from a server that runs.
 *
 * <p>It parses and prints: {@code orchestration} manages clusters and {@code restore} restores
 * them. It must not know engine, shard or log. Servers themselves are built by {@code server}.
 * Start with {@link io.engramdb.node.cli.EngramMain}, then {@link io.engramdb.node.cli.UpCommand}.
 */
@NullMarked
package io.engramdb.node.cli;

import org.jspecify.annotations.NullMarked;
