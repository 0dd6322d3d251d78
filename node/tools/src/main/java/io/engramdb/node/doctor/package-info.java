/**
 * Checks a running cluster against the go-live checklist in {@code docs/install.md}. Every {@link
 * io.engramdb.node.doctor.Check} is a pure function of one observation. Nothing here prints.
 */
@NullMarked
package io.engramdb.node.doctor;

import org.jspecify.annotations.NullMarked;
