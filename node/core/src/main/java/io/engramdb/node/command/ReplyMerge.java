package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * How the endpoint combines the replies of several slots or shards. If a part fails, the client
 * gets that error, except with {@link #ANY_SUCCESS}.
 */
@NullMarked
public enum ReplyMerge {
  /** All parts give the same reply, such as OK. */
  FIRST,
  /** The sum of integers, or of arrays of integers element by element. */
  SUM,
  /** The minimum of integers, or of arrays of integers element by element. */
  MINIMUM,
  /** One array with the elements of all arrays. */
  CONCATENATE,
  /** As {@link #CONCATENATE}, without the replies that are null; null if all are. */
  CONCATENATE_NON_NULL,
  /** One array with a bulk string, integer or null for each key, in the order of the request. */
  KEY_ORDER,
  /** A random one of the replies that are not null. */
  RANDOM,
  /** The reply of a shard that has succeeded, or else the most specific error. */
  ANY_SUCCESS,
  /** The newest entries of all slow logs. */
  SLOW_LOG,
  /** The entries with the greatest second elements. The count is given as for a slow log. */
  RANKING,
  /** The newest entries of all ACL logs. */
  ACL_LOG,
  /** The statistics of a shard that is running a function, if there is one. */
  RUNNING_FUNCTION
}
