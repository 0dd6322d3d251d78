package io.engramdb.node.timeseries;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;

/** The errors that several commands share. Clients match on RedisTimeSeries' phrases. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class SeriesErrors {
  static final CommandError NO_KEY = of("the key does not exist");
  static final CommandError TOO_OLD = of("Timestamp is older than retention");

  private SeriesErrors() {}

  static CommandError of(String message) {
    return CommandError.err("TSDB: " + message);
  }

  static CommandError malformed(String option) {
    return of("Couldn't parse " + option);
  }

  static CommandError unknownOption(Args args, int word) {
    return of("unknown option '" + args.briefToZero(word) + "'");
  }

  /** Regions exchange the writes of single keys, and a rule connects two. */
  static CommandError inRegion(String subject) {
    return of(subject + " is not allowed in a region, because compaction rules do not converge");
  }
}
