package io.engramdb.node.transaction.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.coordinator.JobReceipt;
import io.engramdb.node.transaction.v1.Result;
import io.engramdb.node.transaction.v1.Wakeup;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a command across shards.
 *
 * @param reply in RESP; empty if the command is blocked
 * @param script what a script has left to do after the commit
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record CommandResult(
    byte[] reply, @Nullable Blocked blocked, ScriptRunner.@Nullable CallReport script)
    implements ClientRequest.Output {
  /**
   * A command that has found nothing.
   *
   * @param again the request to repeat
   * @param timeoutMs -1 for none
   * @param againInMs when it may find something although no key changes; -1 for never
   */
  record Blocked(Args again, long timeoutMs, long againInMs, List<Wakeup.Condition> conditions) {}

  public static CommandResult of(byte[] reply) {
    return new CommandResult(reply, null, null);
  }

  public static CommandResult of(Result result) {
    return of(result.getReply().toByteArray());
  }

  public static CommandResult of(Blocked blocked) {
    return new CommandResult(new byte[0], blocked, null);
  }

  /** Null while the command is blocked. */
  JobReceipt.@Nullable Reply forReceipt() {
    return blocked == null ? new JobReceipt.Reply(List.of(reply), null) : null;
  }

  @Override
  public @Nullable CommandError writeTo(ReplyWriter writer) {
    if (script != null) {
      script.report();
    }
    CommandError error = script == null ? Resp.errorOf(reply) : script.failure();
    writer.encoded(reply);
    return error;
  }
}
