/**
 * Arrays: the {@code AR*} commands of Redis 8.8. Start with {@code ArrayCommands}, and see {@code
 * docs/internals/arrays.md}.
 */
@NullMarked
package io.engramdb.node.array;

import org.jspecify.annotations.NullMarked;
