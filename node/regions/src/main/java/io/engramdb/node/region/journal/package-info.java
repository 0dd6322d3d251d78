/**
 * Makes the keys of several regions converge: journals of unstable operations, marks, and their
 * effects. {@link io.engramdb.node.region.journal.RegionJournal} is the entry point.
 */
@NullMarked
package io.engramdb.node.region.journal;

import org.jspecify.annotations.NullMarked;
