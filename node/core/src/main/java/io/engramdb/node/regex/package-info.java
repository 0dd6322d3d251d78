/** Regular expressions that match in linear time, for JSON paths and arrays. Start with Regex. */
@NullMarked
package io.engramdb.node.regex;

import org.jspecify.annotations.NullMarked;
