/**
 * Index definitions as arguments of FT.CREATE and as stored text. Start with {@link
 * io.engramdb.node.search.schema.SchemaParser}.
 */
@NullMarked
package io.engramdb.node.search.schema;

import org.jspecify.annotations.NullMarked;
