/** What every way of deploying needs for its members: ids, certificates and configuration text. */
@NullMarked
package io.engramdb.node.orchestration.setup;

import org.jspecify.annotations.NullMarked;
