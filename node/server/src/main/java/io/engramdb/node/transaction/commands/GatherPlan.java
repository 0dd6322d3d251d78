package io.engramdb.node.transaction.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.engine.DatabaseKey;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a gathered command ends. Its handler always runs on the operands, and yields the events and
 * statistics.
 *
 * @param request what the handler runs
 * @param reply replaces the handler's reply, unless it is null
 * @param writes for some keys, the commands that replace storing what the handler leaves there
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record GatherPlan(
    Args request, byte @Nullable [] reply, Map<DatabaseKey, List<RequestBuilder>> writes) {
  static GatherPlan of(Args request) {
    return new GatherPlan(request, null, Map.of());
  }

  GatherPlan answering(long number) {
    return new GatherPlan(request, EncodedReply.header(':', number), writes);
  }

  GatherPlan writing(DatabaseKey key, List<RequestBuilder> commands) {
    return new GatherPlan(request, reply, Map.of(key, commands));
  }
}
