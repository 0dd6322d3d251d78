/**
 * The parameters of a server: which exist, which values they take, and where the values come from.
 *
 * <p>Does not know what the parameters control: other parts read a value, or listen to its changes.
 * May import {@code base} alone. Start with {@link io.engramdb.node.config.ConfigTable} (the rows),
 * then {@link io.engramdb.node.config.Configuration} (the values), {@link
 * io.engramdb.node.config.ConfigSources} (file, environment, flags) and {@link
 * io.engramdb.node.config.ConfigFile} (the grammar).
 */
@NullMarked
package io.engramdb.node.config;

import org.jspecify.annotations.NullMarked;
