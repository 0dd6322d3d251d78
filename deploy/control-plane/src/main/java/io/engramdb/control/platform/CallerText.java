package io.engramdb.control.platform;

import io.engramdb.snapshot.restore.ArchiveClock;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites the reconciler's messages for callers of the API, who have neither its command line nor
 * its files. It works on text, because on Kubernetes nothing else arrives.
 */
public final class CallerText {
  private record Advice(Pattern commandLine, String api) {
    Advice(String commandLine, String api) {
      this(Pattern.compile(commandLine), api);
    }
  }

  private static final List<Advice> ADVICE =
      List.of(
          new Advice(
              "; make it with --cluster-enabled no --databases \\d+",
              "; move those keys to database 0 on the source server (MOVE), and save the file"
                  + " again"),
          new Advice(
              "; a larger --heap holds more data, and --flash-size adds room for values",
              "; choose a larger NodeType, more shards or DataTiering"),
          new Advice(
              "; --skip-modules leaves out what only modules understand",
              "; delete the module's data on the source server, and save the file again"),
          new Advice("; the file is damaged$", "; the file is damaged, so upload a complete copy"),
          new Advice(
              ": run engram snapshot archive if the cluster is up, or restore with only --to-time",
              ": the latest Time that RestoreFrom can have is"),
          new Advice(
              "; to begin anew with other settings delete .*",
              "; delete the cluster, and create it again"),
          new Advice(ArchiveClock.CHOICE_ADVICE, "; choose a time outside that period"),
          new Advice("; run engram upgrade first", "; apply the service update first"),
          new Advice("; run engram up first", "; see the cluster's StatusReason"),
          new Advice("; if its disk is lost: engram replace \\S+", ""),
          new Advice("\\. Repeat the command to continue", ""),
          new Advice("; list it, or remove it", "; start its cluster, or delete it"),
          new Advice("Removing it as dead loses", "AbandonRegionalCluster loses"),
          new Advice("; complete it first: engram scale", ""),
          new Advice("no cluster in .*; make one with: .*", "the cluster's files are missing"),
          new Advice("another engram command is working on", "another operation holds"),
          new Advice("--heap\\b", "the NodeType's heap"),
          new Advice("--flash-size\\b", "DataTiering"),
          new Advice("\\bjava\\.nio\\.file\\.NoSuchFileException: ", "missing: "),
          new Advice("\\bjava\\.nio\\.file\\.AccessDeniedException: ", "permission denied: "),
          new Advice("\\bjava\\.nio\\.file\\.FileAlreadyExistsException: ", "a file blocks "),
          new Advice("\\bjava\\.nio\\.file\\.\\w+Exception: ", "cannot use "));

  private final Pattern ownFile;

  /** Takes the control plane's directory. */
  public CallerText(Path directory) {
    ownFile =
        Pattern.compile(
            "(?:file:)?"
                + Pattern.quote(directory.toString())
                + "/(clusters|backups|staging|uploads|keys|authorities)\\b"
                + "(?:/((?:[^\\s:,;)]*[^\\s:,;).])?))?");
  }

  public String rewrite(String message) {
    String text = message;
    for (Advice advice : ADVICE) {
      text = advice.commandLine().matcher(text).replaceAll(advice.api());
    }
    return ownFile.matcher(text).replaceAll(file -> Matcher.quoteReplacement(describe(file)));
  }

  private static String describe(MatchResult file) {
    String rest = file.group(2) == null ? "" : file.group(2);
    return switch (file.group(1)) {
      case "backups" -> "the backup store";
      case "staging" -> "the temporary copy";
      case "uploads" -> "upload " + rest;
      case "keys" -> "the file of key " + rest.replaceFirst("\\.key$", "");
      case "authorities" -> "the cluster's CA certificate";
      default -> rest.matches(".*\\.(log|out)") ? "the node's log" : "the cluster's directory";
    };
  }
}
