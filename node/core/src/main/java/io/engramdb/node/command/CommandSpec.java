package io.engramdb.node.command;

import io.engramdb.node.base.FeatureVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One row of the command table: everything about a command but its documentation text. Immutable
 * once the table is built; {@link CommandTable.Builder} makes it.
 */
public final class CommandSpec {

  private final String name;
  private final @Nullable CommandSpec container;
  private final String since;
  private final int arity;
  private final Set<CommandFlag> flags;
  private final List<KeySpec> keys;
  private final CommandGroup group;
  private final Set<AclCategory> categories;
  private final Replication replication;
  private final @Nullable CommandHandler handler;
  private final byte[] nameBytes;
  private final int number;

  // Read for each command; bit tests on the flag set would be as fast but less plain.
  private final boolean write;
  private final boolean denyOom;
  private final boolean usesData;
  private final boolean runsScript;
  private final boolean exec;
  private final boolean select;
  private final boolean once;
  private final boolean touch;
  private final boolean fast;
  private final int firstKeyPlace;
  private final int keyStep;
  private final boolean logged;
  private final boolean alwaysSync;
  private final boolean onlyReads;
  private final boolean mayLeaveSlot;
  private final Function<Args, DeclaredEffect> declared;
  private final RowTraits traits;
  private final Restriction restriction;
  private final List<KeySpec> readKeys;

  /** Filled by the builder for containers. */
  final List<CommandSpec> subcommands = new ArrayList<>();

  /** Set by the builder. */
  @Nullable ModuleInfo module;

  CommandSpec(
      int number,
      String name,
      @Nullable CommandSpec container,
      String since,
      int arity,
      Set<CommandFlag> flags,
      List<KeySpec> keys,
      CommandGroup group,
      boolean groupCategory,
      Set<AclCategory> extraCategories,
      Replication replication,
      boolean logged,
      Function<Args, DeclaredEffect> declared,
      RowTraits traits,
      @Nullable CommandHandler handler) {
    this.number = number;
    this.name = name;
    this.container = container;
    this.since = since;
    this.arity = arity;
    this.flags = flags;
    this.keys = List.copyOf(keys);
    this.group = group;
    this.replication = replication;
    this.handler = handler;
    this.nameBytes = name.getBytes(StandardCharsets.US_ASCII);
    this.categories =
        Collections.unmodifiableSet(
            derive(flags, group, extraCategories, groupCategory && handler != null));
    this.write = flags.contains(CommandFlag.WRITE);
    this.denyOom = flags.contains(CommandFlag.DENYOOM);
    this.runsScript = flags.contains(CommandFlag.NO_MANDATORY_KEYS);
    this.usesData = write || runsScript || flags.contains(CommandFlag.READONLY);
    this.onlyReads =
        !runsScript
            && flags.contains(CommandFlag.READONLY)
            && !flags.contains(CommandFlag.MAY_REPLICATE);
    this.fast = flags.contains(CommandFlag.FAST);
    this.logged = logged;
    this.alwaysSync =
        logged
            || (write && group == CommandGroup.SCRIPTING)
            || flags.contains(CommandFlag.ADMIN)
            || flags.contains(CommandFlag.CHANGES_CATALOG)
            || flags.contains(CommandFlag.ALWAYS_SYNC);
    this.declared = declared;
    this.traits = traits;
    this.restriction =
        Objects.requireNonNullElse(
            traits.restriction(),
            flags.contains(CommandFlag.ADMIN) ? Restriction.MANAGER_ONLY : Restriction.NONE);
    this.readKeys = keys.stream().filter(CommandSpec::isRead).toList();
    this.exec = container == null && name.equals("exec");
    this.select = container == null && name.equals("select");
    this.once = flags.contains(CommandFlag.DEDUPLICATES);
    this.touch = flags.contains(CommandFlag.ALWAYS_TOUCHES);
    this.mayLeaveSlot =
        !keys.isEmpty()
            && (traits.databaseUse() != DatabaseUse.SELECTED
                || traits.crossing().unnamedKeys() != null);
    KeySpec first = keys.isEmpty() ? null : keys.get(0);
    boolean plain = first != null && first.keyword() == null && first.choice() == null;
    boolean fixed = plain && first.keyCountPlace() < 0;
    this.firstKeyPlace = fixed && first.begin() > 0 ? first.begin() : -1;
    this.keyStep = firstKeyPlace > 0 && first.last() == -1 ? first.step() : 0;
  }

  private static boolean isRead(KeySpec keys) {
    return !keys.flags().contains(KeyFlag.OW) && !keys.flags().contains(KeyFlag.NOT_KEY);
  }

  /**
   * The categories that flags and group bring by themselves (Redis {@code
   * setImplicitACLCategories}). A container brings none of its group.
   */
  private static EnumSet<AclCategory> derive(
      Set<CommandFlag> flags, CommandGroup group, Set<AclCategory> extra, boolean ofItsGroup) {
    EnumSet<AclCategory> all = EnumSet.noneOf(AclCategory.class);
    all.addAll(extra);
    AclCategory ofGroup = ofItsGroup ? group.category() : null;
    if (ofGroup != null) {
      all.add(ofGroup);
    }
    if (flags.contains(CommandFlag.WRITE)) {
      all.add(AclCategory.WRITE);
    }
    // Upstream leaves scripting commands out of @read: what they read depends on the script.
    if (flags.contains(CommandFlag.READONLY) && group != CommandGroup.SCRIPTING) {
      all.add(AclCategory.READ);
    }
    if (flags.contains(CommandFlag.ADMIN)) {
      all.add(AclCategory.ADMIN);
      all.add(AclCategory.DANGEROUS);
    }
    if (flags.contains(CommandFlag.PUBSUB)) {
      all.add(AclCategory.PUBSUB);
    }
    if (flags.contains(CommandFlag.BLOCKING)) {
      all.add(AclCategory.BLOCKING);
    }
    all.add(flags.contains(CommandFlag.FAST) ? AclCategory.FAST : AclCategory.SLOW);
    return all;
  }

  /** Never takes longer than O(log n). */
  public boolean isFast() {
    return fast;
  }

  /** Where the first key probably stands, for prefetching; -1 if that takes work to find out. */
  public int likelyKeyPlace(Args args) {
    if (runsScript) {
      return args.count() > 3 && !args.is(2, "0") ? 3 : -1;
    }
    return firstKeyPlace;
  }

  /** The distance between keys that go on from the first to the request's end; otherwise 0. */
  public int keyStep() {
    return keyStep;
  }

  /**
   * Where an element of the first key's collection stands, as far as the place tells; -1 for
   * commands that name none. It may be something else or behind the end.
   */
  public int likelyElementPlace(Args args) {
    return switch (group) {
      case HASH, SET -> firstKeyPlace + 1;
      case SORTED_SET, GEO -> args.count() - 1;
      default -> -1;
    };
  }

  /** Place in the table, dense from 0; for arrays of counters. */
  public int number() {
    return number;
  }

  /** Lower case; of a subcommand only its own word. */
  public String name() {
    return name;
  }

  /** Lower-case name as ASCII bytes; must not be changed. */
  public byte[] nameBytes() {
    return nameBytes;
  }

  /** Name as error texts and ACL rules write it: {@code config|get}. */
  public String fullName() {
    return container == null ? name : container.name + '|' + name;
  }

  public @Nullable CommandSpec container() {
    return container;
  }

  /** Empty unless this is a container. */
  public List<CommandSpec> subcommands() {
    return subcommands;
  }

  public boolean isContainer() {
    return handler == null;
  }

  /**
   * Whether a request for which {@link CommandTable#resolve} has found this command names a
   * subcommand that does not exist.
   */
  public boolean lacksSubcommand(Args request) {
    return !subcommands.isEmpty() && request.count() > 1;
  }

  public String since() {
    return since;
  }

  /** Words of the request, name included; negative: at least that many. */
  public int arity() {
    return arity;
  }

  /** Whether a request of that many words is acceptable. */
  public boolean acceptsWords(int count) {
    return arity >= 0 ? count == arity : count >= -arity;
  }

  public Set<CommandFlag> flags() {
    return Collections.unmodifiableSet(flags);
  }

  public boolean has(CommandFlag flag) {
    return flags.contains(flag);
  }

  public boolean isWrite() {
    return write;
  }

  /** Whether the command reads or changes data by itself. */
  public boolean usesData() {
    return usesData;
  }

  /** Whether the command never changes anything: it may fail at any time, half way too. */
  public boolean onlyReads() {
    return onlyReads;
  }

  /** Whether it is KEYS, SCAN, DBSIZE or RANDOMKEY. */
  public boolean listsDatabase() {
    return has(CommandFlag.LISTS_KEYS) && has(CommandFlag.WHOLE_DATABASE);
  }

  /** Whether the command changes what is replicated but is no key: only a primary runs it. */
  public boolean isLogged() {
    return logged;
  }

  /**
   * Whether the reply waits for the commit on an async connection too, and for that of everything
   * that the connection was told before.
   */
  public boolean isAlwaysSync() {
    return alwaysSync;
  }

  /** Whether this request may change what replicas have, or say something to their clients. */
  public boolean mayReplicate(Args args) {
    return write
        || (flags.contains(CommandFlag.MAY_REPLICATE)
            && declared.apply(args) != DeclaredEffect.NONE);
  }

  /** Whether this request is a write, or runs a script that declares to be one. */
  public boolean isWrite(Args args) {
    return write || (runsScript && declared.apply(args) == DeclaredEffect.WRITES);
  }

  /** Whether the command runs a script or function, which may read and change data. */
  public boolean runsScript() {
    return runsScript;
  }

  /** Whether this is TOUCH, which a client calls to refresh what its other commands don't. */
  public boolean isTouch() {
    return touch;
  }

  /** Whether this is EXEC, which uses data if what it runs does. */
  public boolean isExec() {
    return exec;
  }

  public boolean isSelect() {
    return select;
  }

  public boolean isOnce() {
    return once;
  }

  /** Whether the command works on keys of the selected database. A shard channel is no key. */
  public boolean usesDatabase() {
    return keys.isEmpty() ? has(CommandFlag.WHOLE_DATABASE) : !has(CommandFlag.PUBSUB);
  }

  public boolean isDenyOom() {
    return denyOom;
  }

  public List<KeySpec> keys() {
    return keys;
  }

  /** The module that clients know this command from, or null. */
  public @Nullable ModuleInfo module() {
    return module;
  }

  public CommandGroup group() {
    return group;
  }

  public Set<AclCategory> categories() {
    return categories;
  }

  public Replication replication() {
    return replication;
  }

  public MemoryCost cost() {
    return traits.cost();
  }

  public Routing routing() {
    return traits.routing();
  }

  public Crossing crossing() {
    return traits.crossing();
  }

  public StringValues stringValues() {
    return traits.stringValues();
  }

  /** See {@link CreatedKeys}. The request must have a valid number of words. */
  public List<byte[]> createdKeys(Args args) {
    return traits.createdKeys().names().apply(args);
  }

  /** Whether a request may use another slot than that of the keys which it names. */
  public boolean mayLeaveSlot() {
    return mayLeaveSlot;
  }

  /** Whether every request names at most one key, and uses only its slot. */
  public boolean hasOneSlot() {
    return !mayLeaveSlot
        && (keys.isEmpty()
            || (keys.size() == 1 && firstKeyPlace > 0 && keys.getFirst().last() == 0));
  }

  public KeyEvents events() {
    return traits.events();
  }

  public DatabaseUse databaseUse() {
    return traits.databaseUse();
  }

  public Restriction restriction() {
    return restriction;
  }

  /** Whether a managed cluster may refuse the command to an application. */
  public boolean isRestricted() {
    return restriction != Restriction.NONE;
  }

  public Replaces replaces() {
    return traits.replaces();
  }

  /** Null if regions send only the results of this command. */
  public @Nullable RegionRule regionRule() {
    return traits.regionRule();
  }

  public Secrets secrets() {
    return traits.secrets();
  }

  /** The keys whose values a request reads, which the flash tier prefetches. */
  public List<KeySpec> coldReads(Args args) {
    return traits.coldReads().readsValues().test(args) ? readKeys : List.of();
  }

  /** What a request does with the keys of one of this command's specifications. */
  public Set<KeyFlag> keyFlags(KeySpec of, Args args) {
    KeyUse use = traits.keyUse();
    return use != null && of.flags().contains(KeyFlag.VARIABLE_FLAGS)
        ? use.flags().apply(args)
        : of.flags();
  }

  public FeatureVersion requiredVersion() {
    return traits.version();
  }

  /** Whether a shard may execute the command while a version is in force. */
  public boolean isAvailableUnder(FeatureVersion current) {
    return current.isAtLeast(requiredVersion());
  }

  /** The error for a request while a version is in force, or null if the command is available. */
  public @Nullable CommandError refuseUnder(FeatureVersion current) {
    if (isAvailableUnder(current)) {
      return null;
    }
    return VersionRefusal.of("'" + fullName() + "'", requiredVersion(), current);
  }

  /** A copy with another handler, which shares this command's statistics. */
  public CommandSpec withHandler(CommandHandler other) {
    return new CommandSpec(
        number,
        name,
        container,
        since,
        arity,
        flags,
        keys,
        group,
        false,
        categories,
        replication,
        logged,
        declared,
        traits,
        other);
  }

  /** The handler; a container has none. */
  public CommandHandler handler() {
    if (handler == null) {
      throw new IllegalStateException(name + " is a container");
    }
    return handler;
  }

  @Override
  public String toString() {
    return fullName();
  }
}
