package io.engramdb.node.cli;

import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.WaitingTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code engram transactions}. */
@Command(
    name = "transactions",
    description = {
      "List the transactions that wait for a shard, or settle those of a destroyed one.",
      "Settling commits those that any other shard has applied, and aborts the rest. Repeating it"
          + " is safe."
    },
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:the list is complete, or the transactions are settled",
      "1:refused or failed",
      "2:a shard has no primary, so its own transactions are not listed"
    })
@NullMarked
final class TransactionsCommand implements Callable<Integer> {
  @Mixin DirectoryOption directory = new DirectoryOption();
  @Mixin ClusterOption remote = new ClusterOption();
  @Mixin OutputOptions output = new OutputOptions();

  @Option(
      names = "--settle",
      paramLabel = "SHARD",
      split = ",",
      description = "a shard that must never start again: its name (shard-2) or id")
  List<String> destroyed = new ArrayList<>();

  @Override
  public Integer call() {
    try (ClusterAccess cluster = remote.open(directory, output)) {
      WaitingTransactions transactions = new WaitingTransactions(cluster);
      boolean settles = !destroyed.isEmpty();
      WaitingTransactions.Result result =
          settles ? transactions.settle(destroyed) : transactions.list();
      TransactionText text = new TransactionText(result, settles);
      output.result(text.document(), text.render());
      return result.notQueried().isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
    }
  }
}
