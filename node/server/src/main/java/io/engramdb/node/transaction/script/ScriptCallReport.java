package io.engramdb.node.transaction.script;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Secrets;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.transaction.commands.Invocation;
import io.engramdb.node.transaction.commands.ScriptRunner;
import io.engramdb.node.transaction.common.TransactionHost;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a script. They wait for the commit, so that monitors and the statistics see nothing
 * of an attempt that is repeated.
 */
final class ScriptCallReport implements ScriptRunner.CallReport {
  /** Beyond this, a script's calls are reported while it runs. */
  private static final long MAX_REPORT_BYTES = 64 << 10;

  private record Report(int database, Runnable action) {}

  /** The script's reply, if that is an error. */
  @Nullable CommandError failure;

  private final TransactionHost host;

  private final ClientState client;
  private final List<Report> reports = new ArrayList<>();

  private long reportBytes;

  ScriptCallReport(TransactionHost host, Invocation script) {
    this.host = host;

    client = script.client();
    if (host.hub().isMonitored()) {
      add(script.database(), 0, () -> host.hub().ran(script.args(), Secrets.NONE, client, false));
    }
  }

  void called(Invocation call, int database, @Nullable CommandError error) {
    add(
        database,
        TransactionState.heapBytesOf(call.args()),
        () -> host.shard().executor().ranInScript(call.spec(), call.args(), client, error));
  }

  void rejected(@Nullable CommandSpec spec, CommandError error) {
    add(
        0,
        2L * error.line().length,
        () -> host.shard().executor().scriptPortOf(client).rejected(spec, error));
  }

  private void add(int database, long bytes, Runnable action) {
    reports.add(new Report(database, action));
    reportBytes += bytes;
    if (reportBytes > MAX_REPORT_BYTES) {
      reportEarly();
    }
  }

  /** As {@link #report}, where no reply follows. */
  void reportEarly() {
    host.shard().runInTurn(this::report);
  }

  @Override
  public @Nullable CommandError failure() {
    return failure;
  }

  @Override
  public void report() {
    int selected = client.database;
    for (Report report : reports) {
      client.database = report.database();
      report.action().run();
    }
    client.database = selected;
    reports.clear();
    reportBytes = 0;
  }
}
