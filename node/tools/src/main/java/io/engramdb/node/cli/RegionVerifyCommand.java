package io.engramdb.node.cli;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.regions.RegionAdmin;
import io.engramdb.node.regions.Verification;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code engram region verify}. */
@Command(
    name = "verify",
    description = "Compare the data of two or more regions, slot by slot, while they serve.",
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:all slots are equal",
      "1:some slots differ",
      "2:a region cannot be queried, or some slots kept changing and were not compared"
    })
@NullMarked
final class RegionVerifyCommand implements Callable<Integer> {
  @Mixin RegionOptions options = new RegionOptions();
  @Mixin OutputOptions output = new OutputOptions();

  /** What {@code -o json} prints. The state is equal, different or incomplete. */
  record Result(
      String state,
      List<String> regions,
      int equalSlots,
      String differingSlots,
      String slotsInFlight) {}

  @Override
  public Integer call() {
    RegionAdmin admin = options.admin(output);
    try {
      return print(admin.verify(options.clusters(admin)));
    } catch (IOException | CliException | AdminException e) {
      output.spec.commandLine().getErr().println("engram: " + e.getMessage());
      return ExitCode.UNVERIFIED;
    }
  }

  private int print(Verification found) {
    String regions = String.join(", ", found.regions());
    if (found.differs()) {
      print(
          found,
          "different",
          "DIFFERENT: " + regions + " differ in slots " + found.differingSlots());
      return ExitCode.FAILED;
    }
    if (!found.agrees()) {
      print(
          found,
          "incomplete",
          String.format(
              Locale.ROOT,
              "INCOMPLETE: %d slots are equal in %s; not compared because of writes in flight: %s",
              found.equalSlots(),
              regions,
              found.slotsInFlight()));
      return ExitCode.UNVERIFIED;
    }
    print(found, "equal", "EQUAL: all " + found.equalSlots() + " slots agree in " + regions);
    return ExitCode.OK;
  }

  private void print(Verification found, String state, String text) {
    output.result(
        new Result(
            state,
            found.regions(),
            found.equalSlots(),
            found.differingSlots(),
            found.slotsInFlight()),
        text);
  }
}
