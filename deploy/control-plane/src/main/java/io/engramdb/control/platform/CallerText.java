package io.engramdb.control.platform;

import io.engramdb.node.orchestration.Advice;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Words messages for callers of the API, who have neither a command line nor its files. */
public final class CallerText {
  private static final Pattern FILE_EXCEPTION =
      Pattern.compile("\\bjava\\.nio\\.file\\.(\\w+)Exception: ");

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
    String text = Advice.reword(message, CallerText::wording);
    text = FILE_EXCEPTION.matcher(text).replaceAll(CallerText::fileProblem);
    return ownFile.matcher(text).replaceAll(file -> Matcher.quoteReplacement(describe(file)));
  }

  static String wording(Advice advice) {
    return switch (advice) {
      case MORE_DATABASES ->
          "; move those keys to database 0 on the source server (MOVE), and save the file again";
      case MORE_MEMORY -> "; choose a larger NodeType, more shards or DataTiering";
      case SKIP_MODULES ->
          "; delete the module's data on the source server, and save the file again";
      case DAMAGED_FILE -> "; the file is damaged, so upload a complete copy";
      case EARLIER_TIME -> ": the latest Time that RestoreFrom can have is";
      case CHOOSE_OCCURRENCE -> "; choose a time outside that period";
      case CREATE_AGAIN -> "; delete the cluster, and create it again";
      case UPGRADE_FIRST -> "; apply the service update first";
      case START_FIRST -> "; see the cluster's StatusReason";
      case REPLACE_MEMBER, REPEAT, FINISH_SCALING -> "";
      case LIST_REGION -> "; start its cluster, or delete it";
      case ABANDONING -> "AbandonRegionalCluster";
      case NO_CLUSTER -> "the cluster's files are missing";
      case LOCK_HOLDER -> "another operation holds";
      case HEAP -> "the NodeType's heap";
      case FLASH_SIZE -> "DataTiering";
    };
  }

  private static String fileProblem(MatchResult exception) {
    return switch (exception.group(1)) {
      case "NoSuchFile" -> "missing: ";
      case "AccessDenied" -> "permission denied: ";
      case "FileAlreadyExists" -> "a file blocks ";
      default -> "cannot use ";
    };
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
