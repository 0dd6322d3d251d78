/** The values that active-active regions exchange: stamps and operations. */
@NullMarked
package io.engramdb.node.region;

import org.jspecify.annotations.NullMarked;
