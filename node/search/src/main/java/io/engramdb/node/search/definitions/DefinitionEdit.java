package io.engramdb.node.search.definitions;

import static io.engramdb.node.search.definitions.Definitions.ALIASES;
import static io.engramdb.node.search.definitions.Definitions.INDEXES;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.LogText;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CatalogChange;
import io.engramdb.node.command.CatalogDraft;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.StateCommands;
import io.engramdb.node.command.VersionRefusal;
import io.engramdb.node.search.model.Flavor;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.schema.StoredDefinition;
import io.engramdb.node.security.AclLog;
import io.engramdb.node.security.PrefixCheck;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One evaluation of a command that changes definitions or aliases. The catalog evaluates a command
 * again after a concurrent change, so each evaluation checks the user's access to the keys of the
 * indexes that it meets.
 */
@SuppressWarnings("StaticAssignmentOfThrowable") // The errors have no stack trace.
final class DefinitionEdit {
  private static final Logger LOG = LoggerFactory.getLogger(DefinitionEdit.class);

  private static final int MAX_INDEXES = 10_000;
  private static final int MAX_ALIASES = 20_000;

  static final CommandError NO_INDEX = SearchErrors.of("Unknown index name");
  static final CommandError NO_INDEX_TO_DROP = SearchErrors.of("Unknown Index name");
  static final CommandError NO_ALIAS_TARGET =
      SearchErrors.of("Unknown index name (or name is an alias itself)");
  static final CommandError ALIAS_IS_INDEX =
      SearchErrors.of("Alias conflicts with an existing index name");

  private final CatalogDraft draft;
  private final ClientState client;
  private final AclLog.Context where;
  private final Args request;
  private final FeatureVersion version;

  private DefinitionEdit(
      CatalogDraft draft,
      ClientState client,
      AclLog.Context where,
      Args request,
      FeatureVersion version) {
    this.version = version;
    this.draft = draft;
    this.client = client;
    this.where = where;
    this.request = request;
  }

  /** Submits an edit and replies. The edit must read its arguments from {@link #request}. */
  static void submit(
      ExecutionContext context, Args args, ReplyWriter reply, Consumer<DefinitionEdit> edit) {
    Args request = args.detached();
    String command = request.text(0).toLowerCase(Locale.ROOT);
    ClientState client = context.client();
    AclLog.Context where = context.mayDefer() ? AclLog.Context.TOP_LEVEL : AclLog.Context.MULTI;
    FeatureVersion version = context.keyspaces().features().current();
    Consumer<CatalogDraft> change =
        draft -> edit.accept(new DefinitionEdit(draft, client, where, request, version));
    try {
      StateCommands.changeEntries(context, new CatalogChange.EditEntries(command, change), reply);
    } catch (CommandError refused) {
      skipIfFromSource(context, request, refused);
      reply.ok();
    }
  }

  /**
   * Logs the refusal of a replication source's command, and throws any other. The source's keys are
   * still replicated correctly, so the refusal must not end the link.
   */
  static void skipIfFromSource(ExecutionContext context, Args request, CommandError refused) {
    if (!context.fromSource()) {
      throw refused;
    }
    LOG.warn(
        "Skipping the source's {} {}: {}",
        request.text(0).toLowerCase(Locale.ROOT),
        LogText.of(request.bytes(1)),
        ImportedIndex.reason(refused));
  }

  static void requireExtended(String subject, FeatureVersion current) {
    if (!current.supportsExtendedSearch()) {
      throw VersionRefusal.of(subject, FeatureVersion.CLOCK_STEPS, current);
    }
  }

  Args request() {
    return request;
  }

  Flavor flavor() {
    return Flavor.of(client);
  }

  /** The error for an argument that names no index. */
  CommandError noSuchIndex(int position, CommandError ofRediSearch) {
    return flavor().noSuchIndex(name(position), 0, ofRediSearch);
  }

  /** Returns an argument as the name of an index or alias. */
  String name(int position) {
    return request.bytes(position).toString();
  }

  /** Returns the name of the index that a name or alias stands for, if there is one. */
  @Nullable String resolve(String nameOrAlias) {
    return Definitions.resolve(draft::get, nameOrAlias);
  }

  boolean hasIndex(String name) {
    return !draft.get(INDEXES, name).isEmpty();
  }

  boolean hasAlias(String alias) {
    return Definitions.aliasTarget(draft::get, alias) != null;
  }

  /** Returns the definition of an existing index whose keys the user may read. */
  IndexDefinition index(String name) {
    IndexDefinition index = StoredDefinition.decode(name, draft.get(INDEXES, name));
    if (index == null) {
      throw Definitions.unreadable(name);
    }
    requireAccess(index.prefixes());
    return index;
  }

  /** Creates or replaces a definition. The caller has checked the access to its keys. */
  void put(IndexDefinition index) {
    String option = index.extendedOption();
    if (option != null) {
      requireExtended(option, version);
    }
    if (!hasIndex(index.name()) && draft.names(INDEXES).size() >= MAX_INDEXES) {
      throw SearchErrors.of("Maximum number of indexes (" + MAX_INDEXES + ") reached");
    }
    draft.put(INDEXES, index.name(), StoredDefinition.encode(index));
  }

  /** Drops an existing index with its aliases, even if its definition is unreadable. */
  void drop(String name) {
    requireAccessTo(name);
    draft.put(INDEXES, name, "");
    for (String alias : draft.names(ALIASES)) {
      if (!hasAlias(alias)) {
        draft.put(ALIASES, alias, "");
      }
    }
  }

  void putAlias(String alias, IndexDefinition index) {
    if (hasIndex(alias)) {
      throw ALIAS_IS_INDEX;
    }
    removeAlias(alias);
    if (draft.names(ALIASES).size() >= MAX_ALIASES) {
      throw SearchErrors.of("Maximum number of aliases (" + MAX_ALIASES + ") reached");
    }
    draft.put(ALIASES, alias, Alias.to(index));
  }

  void removeAlias(String alias) {
    String target = Definitions.aliasTarget(draft::get, alias);
    if (target != null) {
      requireAccessTo(target);
      draft.put(ALIASES, alias, "");
    }
  }

  private void requireAccessTo(String name) {
    IndexDefinition index = StoredDefinition.decode(name, draft.get(INDEXES, name));
    requireAccess(index == null ? List.of(Bytes.EMPTY) : index.prefixes());
  }

  private void requireAccess(List<Bytes> prefixes) {
    PrefixCheck.require(client, where, request, prefixes, PrefixCheck.Access.READ);
  }
}
