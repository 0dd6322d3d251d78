package io.engramdb.control;

import io.engramdb.control.cli.ControlMain;
import java.io.PrintWriter;
import java.io.StringWriter;

/** The result of a command of the control plane that ran in this JVM. */
record Cli(int exitCode, String out, String err) {
  static Cli run(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode =
        ControlMain.commandLine()
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(arguments);
    return new Cli(exitCode, out.toString(), err.toString());
  }
}
