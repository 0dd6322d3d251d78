package io.engramdb.node.cli;

import io.engramdb.node.importer.Import;
import java.io.Console;

/** Asks the user to stop the source's writers. On a terminal, the user must confirm that. */
final class StopWritersPrompt implements Import.Prompt {
  private final OutputOptions output;
  private final int quietSeconds;
  private boolean reading;
  private volatile boolean answered;

  StopWritersPrompt(OutputOptions output, int quietSeconds) {
    this.output = output;
    this.quietSeconds = quietSeconds;
  }

  @Override
  @SuppressWarnings("SystemConsoleNull") // Java 25 returns null again without a terminal.
  public void askToStopWriters() {
    Console console = System.console();
    if (console == null || !console.isTerminal() || answered) {
      answered = true;
      output.progress(
          "stop the writers now; the import ends after " + quietSeconds + " s without a write");
      return;
    }
    output.progress("stop the writers now, then press Enter");
    if (!reading) {
      reading = true;
      Thread.ofPlatform().daemon().start(() -> answered = console.readLine() != null);
    }
  }

  @Override
  public boolean isAnswered() {
    return answered;
  }
}
