package io.engramdb.node.durability;

import io.engramdb.txlog.api.LogStatus;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Ranks the other data members for a transfer of leadership. Shard thread only. */
@NullMarked
final class SuccessorChoice {

  /** How soon a member could serve as the primary; the best comes first. */
  enum Readiness {
    /** It is ready, and its JVM has compiled a primary's code. */
    WARM,
    READY,
    /** It could serve keys at once, but no searches. */
    INDEXING,
    LAGGING,
    LOADING
  }

  private Function<String, Readiness> readiness = _ -> Readiness.READY;

  void rankBy(Function<String, Readiness> readinessOfMember) {
    readiness = readinessOfMember;
  }

  /** The readiest member that answers, and among equals the one with the longest log. */
  @Nullable String best(LogStatus status, List<String> members) {
    for (Readiness level : Readiness.values()) {
      String found =
          Successor.furthest(
              status, members.stream().filter(each -> readiness.apply(each) == level).toList());
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /** Whether some members load their data, and none that has its data answers. */
  boolean areAllLoading(LogStatus status, List<String> members) {
    String best = best(status, members);
    return members.stream().anyMatch(this::isLoading) && (best == null || isLoading(best));
  }

  private boolean isLoading(String member) {
    return readiness.apply(member) == Readiness.LOADING;
  }
}
