package io.engramdb.node.config;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.IpRange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The directives for Sentinel discovery, replica reads, the allow list and token login. */
@NullMarked
final class AccessParameters {

  private static final int MAX_RANGES = 1024;
  private static final int MAX_ACCESS_KEYS = 256;
  private static final int MAX_QUOTED_CHARS = 64;
  private static final String USERS = ":[^,]++(?:,[^,]++)*+";

  private AccessParameters() {}

  static void declare(ConfigTable.Builder t) {
    t.integer("shared-port", 0, 0, 65_535).atStart();
    t.integer("shared-endpoint-port", 0, 0, 65_535).atStart();
    t.integer("shared-sentinel-port", 0, 0, 65_535).atStart();
    t.integer("sentinel-port", 0, 0, 65_535).atStart();
    t.integer("sentinel-announce-port", 0, 0, 65_535);
    t.row("sentinel-master-name", new MasterName(), "mymaster");
    t.bool("sentinel-auth", false);
    t.bool("sentinel-use-endpoint", false);
    t.row("linearizable-read-users", new WordList("user names"), "");
    t.integer("linearizable-read-timeout-ms", 2000, 100, 60_000).tunable();
    t.row("async-users", new WordList("user names"), "");
    t.integer("async-max-lag-ms", 250, 0, 10_000);
    t.bool("audit-log", false).since(FeatureVersion.EXTENDED_TRANSACTIONS).clusterWide();
    t.row("client-allow-list", new IpRanges(), "");
    t.row("managed-by-control-plane", new WordList("a login and its locks"), "");
    t.row("managed-by-operator", new WordList("a login and its locks"), "");
    t.row("iam-users", new WordList("user names"), "");
    t.row(
        "iam-cluster-name",
        ParameterType.pattern("[A-Za-z0-9_.-]{1,255}", "name", "argument must be a cluster name"),
        "");
    t.row("iam-access-keys", new AccessKeys("ID:SECRET pairs", ""), "");
    t.row("iam-login-keys", new AccessKeys("ID:SECRET:USER[,USER...] entries", USERS), "");
  }

  private static final class MasterName implements ParameterType {
    @Override
    public String canonical(String value) throws ConfigException {
      if (!value.matches("[A-Za-z0-9_.:-]{1,128}")) {
        throw new ConfigException("argument must be " + describe());
      }
      return value;
    }

    @Override
    public String describe() {
      return "1 to 128 letters, digits and the characters _.:-";
    }
  }

  /** Words separated by white space. Repeated lines of a file add up. */
  static class WordList extends SpecialTypes.SeveralWords {
    WordList(String description) {
      super(description);
    }

    @Override
    public String canonical(String value) throws ConfigException {
      return String.join(" ", words(value));
    }

    @Override
    public String merge(String current, String added) {
      return added.isBlank() ? "" : current + ' ' + added;
    }

    @Override
    public List<String> fileLines(String canonical) {
      return List.of(ConfigWords.quote(canonical));
    }
  }

  private static final class IpRanges extends WordList {
    IpRanges() {
      super("IP addresses and CIDR blocks");
    }

    @Override
    public String canonical(String value) throws ConfigException {
      String[] ranges = words(value.replace(',', ' '));
      if (ranges.length > MAX_RANGES || (ranges.length == 0 && !value.isBlank())) {
        throw new ConfigException("argument must be up to " + MAX_RANGES + " " + describe());
      }
      for (String range : ranges) {
        try {
          var _ = IpRange.parse(range);
        } catch (IllegalArgumentException e) {
          String quoted = range.substring(0, Math.min(range.length(), MAX_QUOTED_CHARS));
          throw new ConfigException("'" + quoted + "': " + e.getMessage());
        }
      }
      return String.join(" ", ranges);
    }
  }

  private static final class AccessKeys extends WordList {
    private final String suffix;

    AccessKeys(String form, String suffix) {
      super(form + " with distinct ids");
      this.suffix = suffix;
    }

    @Override
    public String canonical(String value) throws ConfigException {
      Set<String> ids = new HashSet<>();
      for (String key : words(value)) {
        if (!key.matches("[\\w-]{1,128}:[!-~&&[^:]]{1,256}" + suffix)
            || !ids.add(key.substring(0, key.indexOf(':')))
            || ids.size() > MAX_ACCESS_KEYS) {
          throw new ConfigException("argument must be up to " + MAX_ACCESS_KEYS + " " + describe());
        }
      }
      return super.canonical(value);
    }

    @Override
    public String shown(String canonical) {
      return canonical.replaceAll("(?<=^| )([^: ]+):[^: ]+", "$1");
    }

    @Override
    public boolean isSecret() {
      return true;
    }
  }
}
