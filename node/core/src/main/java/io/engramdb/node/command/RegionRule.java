package io.engramdb.node.command;

import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Lets regions send a command to each other, so that its concurrent uses merge. It must change one
 * key, and its result must follow from that key and the time. For a write without a rule, regions
 * send the resulting values, and the last one wins. Stored operations contain the command's name,
 * so a new rule needs a new feature version.
 *
 * @param sendsRequest whether a client's request is sent as it is. Otherwise the handler reports to
 *     the {@link OperationRecorder}, the row states {@link Replaces}, or the result is sent
 */
@NullMarked
public record RegionRule(Predicate<Args> sendsRequest, Update update, Members members)
    implements CommandTrait {

  /** What a request does to its key, which decides what counts as a conflict. */
  public enum Update {
    /** It builds on its members, or else on the value, and overwrites nothing. */
    ADJUSTS,
    /** As {@link #ADJUSTS}, and frequent enough to skip the search for conflicts. */
    MERGES,
    /** As {@link #MERGES}, and the order of the additions hardly matters. */
    ADDS_TO_SKETCH,
    /** It leaves nothing that a later write could destroy. */
    CONSUMES,
    /** It adjusts a value only if that exists. */
    ADJUSTS_EXISTING,
    SETS_VALUE,
    DELETES_VALUE,
    RESTORES_VALUE,
    SETS_BIT,
    SETS_BYTES,
    SETS_BITFIELDS,
    EXPIRES_IN_SECONDS,
    EXPIRES_IN_MS,
    EXPIRES_AT_SECONDS,
    EXPIRES_AT_MS,
    EXPIRES_BY_OPTION,
    PERSISTS,
    EXPIRES_FIELDS,
    SETS_FIELDS,
    SETS_EXPIRING_FIELDS,
    CREATES_FIELDS,
    ADDS_MEMBERS,
    SCORES_MEMBERS,
    REMOVES_MEMBERS,
    SETS_ELEMENT,
    SETS_INDEXES,
    SETS_CONSECUTIVE_INDEXES,
    REMOVES_INDEXES,
    REMOVES_INDEX_RANGES,
    /** It merges, unless the word {@code LAST} follows its value. */
    ADDS_SAMPLE,
    REMOVES_SAMPLES,
    SETS_SERIES_OPTIONS,
    ADDS_ENTRY,
    CREATES_FILTER,
    SETS_VECTOR,
    SETS_VECTOR_ATTRIBUTES,
    REMOVES_VECTOR,
    SETS_PATH,
    MERGES_PATH,
    DELETES_PATH,
    CLEARS_PATH,
    ADJUSTS_PATH
  }

  /** Where a request names the fields or members that it needs. A region copies only those. */
  public enum Members {
    WHOLE_VALUE,
    /** It concerns only the key's deadline. */
    NONE,
    ALL,
    /** Each field is followed by a value. */
    PAIRS,
    /** After {@code FIELDS count}. */
    COUNTED,
    /** After options, each member follows its score. */
    SCORED,
    /** After options, each member follows its two coordinates. */
    LOCATED,
    /** It removes the members that are in a range when it runs. */
    RANK_RANGE,
    SCORE_RANGE,
    LEX_RANGE
  }

  /** The request is sent. */
  public static RegionRule sent(Update update) {
    return new RegionRule(_ -> true, update, Members.WHOLE_VALUE);
  }

  /** Regions send only the forms of the command that the server builds. */
  public static RegionRule reported(Update update) {
    return sent(update).when(_ -> false);
  }

  public RegionRule when(Predicate<Args> condition) {
    return new RegionRule(condition, update, members);
  }

  public RegionRule on(Members layout) {
    return new RegionRule(sendsRequest, update, layout);
  }
}
