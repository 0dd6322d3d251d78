package io.engramdb.control.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.control.api.Json;
import io.engramdb.control.audit.AuditLog;
import io.engramdb.control.audit.ChainVerifier;
import io.engramdb.control.audit.Verification;
import io.engramdb.control.store.HashChain.Head;
import io.engramdb.control.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** {@code engram audit}. */
@CommandLine.Command(
    name = "audit",
    description = "Checks the audit log of the control plane.",
    subcommands = AuditCommand.Verify.class)
final class AuditCommand {
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = CommandLine.ScopeType.INHERIT,
      description = "show this help")
  boolean help;

  /** {@code engram audit verify}. */
  @CommandLine.Command(
      name = "verify",
      sortOptions = false,
      description = "Verifies the hash chain, and prints its head.",
      footer = "%nExit codes: 0 intact, 1 damaged or unreadable, 64 wrong usage.")
  static final class Verify implements Callable<Integer> {
    @CommandLine.Spec CommandSpec spec = CommandSpec.create();

    @Option(
        names = "--dir",
        paramLabel = "DIR",
        description = "the directory of engram serve; without it, a running one is asked")
    @Nullable Path directory;

    @Option(
        names = "--head",
        paramLabel = "N:HASH",
        description = "a head that an earlier run printed, which the log must contain")
    @Nullable String head;

    @Option(
        names = {"-o", "--output"},
        paramLabel = "text|json",
        description = "form of the output (default: text)")
    String format = "text";

    @Option(names = "--json", description = "short for -o json")
    boolean json;

    @CommandLine.Mixin ApiOptions api = new ApiOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
      Head expected = head == null ? null : Head.parse(head).orElse(null);
      ControlMain.requireUsage(
          spec, head == null || expected != null, "--head is N:HASH, as this command prints it");
      ControlMain.requireUsage(spec, format.matches("text|json"), "--output is text or json");
      Verification result =
          directory == null ? ask(Credentials.forApi()) : read(directory, expected);
      spec.commandLine()
          .getOut()
          .println(json || format.equals("json") ? Json.write(result) : text(result));
      return result.intact() ? 0 : ControlMain.FAILED;
    }

    private Verification read(Path plane, @Nullable Head expected)
        throws IOException, InterruptedException {
      try (Store store = Store.inspect(plane.resolve("control.db"))) {
        return ChainVerifier.verify(store, expected);
      } catch (Store.InUseException running) {
        try {
          // Only the control plane of this directory knows its key.
          return ask(Credentials.ofFile(plane.resolve("credentials")));
        } catch (IOException e) {
          throw new IOException(
              "engram serve uses %s, so give its address with --endpoint-url (%s)"
                  .formatted(plane, e.getMessage()),
              e);
        }
      } catch (IllegalStateException damaged) {
        throw new IOException(damaged.getMessage(), damaged);
      }
    }

    private Verification ask(AwsCredentials key) throws IOException, InterruptedException {
      byte[] request = Json.write(new AuditLog.Verify(head)).getBytes(UTF_8);
      return Json.MAPPER.treeToValue(api.call(key, "VerifyAuditLog", request), Verification.class);
    }

    private static String text(Verification result) {
      List<String> lines = new ArrayList<>();
      result.problems().forEach(problem -> lines.add(problem.message()));
      if (result.problemCount() > lines.size()) {
        lines.add("and " + (result.problemCount() - lines.size()) + " more problems");
      }
      lines.add(
          String.format(
              Locale.ROOT,
              "The audit log is %s. Entries: %d%s.",
              result.intact() ? "intact" : "NOT intact",
              result.entries(),
              result.prunedThrough() == 0 ? "" : ", after " + result.prunedThrough() + " pruned"));
      lines.add("Head: " + result.head());
      return String.join("\n", lines);
    }
  }
}
