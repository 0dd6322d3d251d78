/**
 * Index definitions and aliases in the catalog, the commands that change them, and their import
 * from other servers. Start with {@link io.engramdb.node.search.definitions.Definitions}.
 */
@NullMarked
package io.engramdb.node.search.definitions;

import org.jspecify.annotations.NullMarked;
