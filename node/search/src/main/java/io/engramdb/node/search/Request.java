package io.engramdb.node.search;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.aggregate.SliceJob;
import io.engramdb.node.search.fanout.v1.CursorWindow;
import io.engramdb.node.search.fanout.v1.Limits;
import io.engramdb.node.search.fanout.v1.PartRequest;
import io.engramdb.node.search.fanout.v1.PartRequest.Kind;
import io.engramdb.node.search.model.Flavor;
import io.engramdb.node.search.model.QueryLimits;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.query.QueryDefaults;
import io.engramdb.node.security.PrefixCheck;
import org.jspecify.annotations.Nullable;

/**
 * A command on one index, in a form that outlives its handler and travels to other nodes.
 *
 * @param user null for a connection that needs no permissions
 * @param defaults the coordinator's, which all shards must use
 * @param window limits an aggregation to one round of its cursor
 */
record Request(
    Kind kind,
    Args args,
    @Nullable String user,
    QueryDefaults defaults,
    SliceJob.@Nullable Window window) {

  /** Copies the arguments. */
  static Request of(Kind kind, Args args, ClientState client, SearchNode node) {
    String user = client.account == null ? null : client.account.name();
    Flavor flavor = Flavor.of(client);
    int dialect = flavor.defaultDialect(node.parameters().defaultDialect());
    // The shards of an earlier release would ignore other limits.
    QueryLimits limits =
        node.version().supportsExtendedSearch() ? node.parameters().limits() : QueryLimits.STANDARD;
    return new Request(
        kind,
        args.detached(),
        user,
        new QueryDefaults(dialect, Scorer.BM25STD, flavor, node.version(), limits),
        null);
  }

  static Request of(PartRequest message) {
    byte[][] words =
        message.getWordsList().stream().map(ByteString::toByteArray).toArray(byte[][]::new);
    String user = message.hasUser() ? message.getUser() : null;
    var defaults =
        new QueryDefaults(
            message.getDialect(),
            Scorer.BM25STD,
            Flavor.REDISEARCH,
            versionOf(message),
            limitsOf(message));
    return new Request(
        message.getKind(),
        Args.of(words),
        user,
        defaults,
        message.hasWindow() ? windowOf(message.getWindow()) : null);
  }

  private static FeatureVersion versionOf(PartRequest message) {
    if (message.getFeatureVersion() > 0) {
      return FeatureVersion.of(
          Math.min(message.getFeatureVersion(), FeatureVersion.LATEST.number()));
    }
    return message.getExtended() ? FeatureVersion.CLOCK_STEPS : FeatureVersion.EXTENSIONS;
  }

  private static QueryLimits limitsOf(PartRequest message) {
    Limits given = message.getLimits();
    return message.hasLimits()
        ? new QueryLimits(
            given.getMinPrefix(),
            given.getMaxExpansions(),
            given.getMaxResults(),
            given.getTanhFactor() == 0 ? QueryLimits.STANDARD.tanhFactor() : given.getTanhFactor())
        : QueryLimits.STANDARD;
  }

  private static SliceJob.Window windowOf(CursorWindow message) {
    Bytes after = message.hasAfter() ? Bytes.wrap(message.getAfter().toByteArray()) : null;
    return new SliceJob.Window(
        after, message.getRows(), message.getDocuments(), message.getFields());
  }

  private static CursorWindow toMessage(SliceJob.Window window) {
    CursorWindow.Builder message =
        CursorWindow.newBuilder()
            .setRows(window.rows())
            .setDocuments(window.documents())
            .setFields(window.fields());
    Bytes after = window.after();
    return (after == null ? message : message.setAfter(ByteString.copyFrom(after.array()))).build();
  }

  PartRequest.Builder toMessage() {
    PartRequest.Builder message =
        PartRequest.newBuilder()
            .setKind(kind)
            .setDialect(defaults.dialect())
            .setExtended(defaults.extended())
            .setFeatureVersion(defaults.version().number());
    for (int i = 0; i < args.count(); i++) {
      message.addWords(
          UnsafeByteOperations.unsafeWrap(args.array(), args.offset(i), args.length(i)));
    }
    QueryLimits limits = defaults.limits();
    if (!limits.equals(QueryLimits.STANDARD)) {
      message.setLimits(
          Limits.newBuilder()
              .setMinPrefix(limits.minPrefix())
              .setMaxExpansions(limits.maxExpansions())
              .setMaxResults(limits.maxResults())
              .setTanhFactor(limits.tanhFactor()));
    }
    if (window != null) {
      message.setWindow(toMessage(window));
    }
    return user == null ? message : message.setUser(user);
  }

  /** The name or alias of the index. */
  String indexName() {
    return args.bytes(concernsCursor() ? 2 : 1).toString();
  }

  boolean concernsCursor() {
    return kind == Kind.READ_CURSOR || kind == Kind.DELETE_CURSOR;
  }

  PrefixCheck.Access access() {
    return kind == Kind.DELETE_DOCUMENTS ? PrefixCheck.Access.WRITE : PrefixCheck.Access.READ;
  }

  /** Whether it counts in the query metrics. */
  boolean isQuery() {
    return kind == Kind.SEARCH
        || kind == Kind.AGGREGATE
        || kind == Kind.HYBRID
        || kind == Kind.PROFILE;
  }

  CommandError noSuchIndex() {
    return noSuchIndex(0);
  }

  CommandError noSuchIndex(int database) {
    return concernsCursor()
        ? missingInRediSearch()
        : defaults.flavor().noSuchIndex(indexName(), database, missingInRediSearch());
  }

  /** RediSearch words this differently for each command, and clients compare the texts. */
  private CommandError missingInRediSearch() {
    return switch (kind) {
      case INFO -> SearchErrors.of("Unknown index name");
      case TAG_VALUES, SPELLCHECK, DELETE_DOCUMENTS -> SearchErrors.of("Unknown Index name");
      case READ_CURSOR -> SearchErrors.of("Cursor not found");
      case DELETE_CURSOR -> SearchErrors.of("Cursor does not exist");
      default -> new CommandError("No", "such index " + args.textToZero(1));
    };
  }
}
