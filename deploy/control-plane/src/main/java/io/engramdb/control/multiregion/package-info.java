/** Multi-Region clusters: their actions, and the joining and removal of their regional clusters. */
@NullMarked
package io.engramdb.control.multiregion;

import org.jspecify.annotations.NullMarked;
