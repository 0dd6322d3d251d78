package io.engramdb.node.command;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.Invariant;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * All commands. Looked up by the bytes of a request, without regard to case and without making a
 * String. Immutable; the builder refuses to build a table that contradicts itself.
 */
public final class CommandTable {

  private final List<CommandSpec> all;
  private final List<CommandSpec> topLevel;
  private final List<CommandSpec> gated;
  private final @Nullable CommandSpec[] buckets;

  /** By what name each bucket's command is called. */
  private final byte @Nullable [][] names;

  private final boolean renamed;
  private final CommandTable forClients;

  CommandTable(List<CommandSpec> all, Map<String, String> newNames) {
    this.all = all.stream().filter(spec -> !"".equals(newNames.get(first(spec).name()))).toList();
    this.topLevel = this.all.stream().filter(spec -> spec.container() == null).toList();
    this.gated =
        all.stream().filter(spec -> !spec.isAvailableUnder(FeatureVersion.INITIAL)).toList();
    int size = Integer.highestOneBit(Math.max(16, topLevel.size() * 2 - 1)) << 1;
    this.buckets = new CommandSpec[size];
    this.names = new byte[size][];
    for (CommandSpec spec : topLevel) {
      String newName = newNames.get(spec.name());
      put(spec, newName == null ? spec.nameBytes() : newName.getBytes(StandardCharsets.ISO_8859_1));
    }
    this.renamed = !newNames.isEmpty();
    this.forClients = this;
  }

  private CommandTable(CommandTable original, CommandTable forClients) {
    this.all = original.all;
    this.topLevel = original.topLevel;
    this.gated = original.gated;
    this.buckets = original.buckets;
    this.names = original.names;
    this.renamed = false;
    this.forClients = forClients;
  }

  /** The command that the first word of a request names. */
  private static CommandSpec first(CommandSpec spec) {
    CommandSpec container = spec.container();
    return container == null ? spec : container;
  }

  private void put(CommandSpec spec, byte[] name) {
    int mask = buckets.length - 1;
    int at = hash(name, 0, name.length) & mask;
    while (buckets[at] != null) {
      at = (at + 1) & mask;
    }
    buckets[at] = spec;
    names[at] = name;
  }

  /**
   * This table for a server whose clients call some commands by other names. The log and everything
   * else inside go on using the commands' own.
   *
   * @param newNames by the command's own name, all in lower case; an empty one: nobody can call it
   * @throws IllegalArgumentException if there is no such command, or two of one name
   */
  public CommandTable renamed(Map<String, String> newNames) {
    Set<String> taken = new HashSet<>();
    for (CommandSpec spec : topLevel) {
      String name = newNames.getOrDefault(spec.name(), spec.name());
      if (!name.isEmpty() && !taken.add(name)) {
        throw new IllegalArgumentException("Target command name already exists: " + name);
      }
    }
    for (String name : newNames.keySet()) {
      if (topLevel.stream().noneMatch(spec -> spec.name().equals(name))) {
        throw new IllegalArgumentException("No such command in rename-command: " + name);
      }
    }
    return newNames.isEmpty() ? this : new CommandTable(this, new CommandTable(all, newNames));
  }

  /** The table as clients and scripts know it: without what they can't call. */
  public CommandTable forClients() {
    return forClients;
  }

  /** The name by which clients call a command of {@link #topLevel}, in lower case. */
  public String calledName(CommandSpec spec) {
    byte[] name = names[Arrays.asList(buckets).indexOf(spec)];
    return new String(Objects.requireNonNull(name), StandardCharsets.ISO_8859_1);
  }

  /** A request with the command's own name, whatever the client called it. */
  public Args underOwnName(CommandSpec spec, Args args) {
    if (!renamed) {
      return args;
    }
    byte[] name = first(spec).nameBytes();
    if (sameName(name, args.array(), args.offset(0), args.length(0))) {
      return args;
    }
    return args.withName(name);
  }

  /** Commands and subcommands, by number. */
  public List<CommandSpec> all() {
    return all;
  }

  /** The commands that are not available under every feature version. */
  public List<CommandSpec> gated() {
    return gated;
  }

  /** The modules with a command that is available under this version. */
  public List<ModuleInfo> modules(FeatureVersion current) {
    List<ModuleInfo> modules = new ArrayList<>();
    for (CommandSpec spec : topLevel) {
      ModuleInfo module = spec.module;
      if (module != null && spec.isAvailableUnder(current) && !modules.contains(module)) {
        modules.add(module);
      }
    }
    return modules;
  }

  /** Commands without subcommands. */
  public List<CommandSpec> topLevel() {
    return topLevel;
  }

  /** The command of a request's first word; null if there is none. Does not resolve subcommands. */
  public @Nullable CommandSpec find(byte[] buffer, int offset, int length) {
    int mask = buckets.length - 1;
    int at = hash(buffer, offset, length) & mask;
    CommandSpec spec = buckets[at];
    while (spec != null) {
      if (sameName(names[at], buffer, offset, length)) {
        return spec;
      }
      at = (at + 1) & mask;
      spec = buckets[at];
    }
    return null;
  }

  /**
   * A command by its full name ({@code get}, {@code config|get}), or null; not for the hot path.
   */
  public @Nullable CommandSpec find(String fullName) {
    String wanted = fullName.toLowerCase(Locale.ROOT);
    for (CommandSpec spec : all) {
      if (spec.fullName().equals(wanted)) {
        return spec;
      }
    }
    return null;
  }

  /**
   * The command of a request, subcommand resolved.
   *
   * @return the container itself if the request names a subcommand that does not exist or none;
   *     null if the first word is no command
   */
  public @Nullable CommandSpec resolve(Args args) {
    CommandSpec spec = args.found();
    if (spec == null) {
      spec = resolveWords(args);
      args.found(spec);
    }
    return spec;
  }

  private @Nullable CommandSpec resolveWords(Args args) {
    CommandSpec spec = find(args.array(), args.offset(0), args.length(0));
    if (spec == null || spec.subcommands.isEmpty() || args.count() < 2) {
      return spec;
    }
    for (CommandSpec sub : spec.subcommands) {
      if (sameName(sub.nameBytes(), args.array(), args.offset(1), args.length(1))) {
        return sub;
      }
    }
    return spec;
  }

  private static int hash(byte[] buffer, int offset, int length) {
    int hash = length;
    for (int i = 0; i < length; i++) {
      hash = hash * 31 + (buffer[offset + i] | 0x20);
    }
    return hash ^ hash >>> 15;
  }

  private static boolean sameName(byte[] lowerCase, byte[] buffer, int offset, int length) {
    if (lowerCase.length != length) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      int b = buffer[offset + i];
      if (b >= 'A' && b <= 'Z') {
        b += 'a' - 'A';
      }
      if (b != lowerCase[i]) {
        return false;
      }
    }
    return true;
  }

  /**
   * Collects rows. Each row: name, the version of Redis that brought it, arity (Redis' count, name
   * included, negative for at least), keys, handler, flags and {@link CommandTrait traits}.
   */
  public static final class Builder {
    private final List<CommandSpec> rows = new ArrayList<>();
    private CommandGroup group = CommandGroup.GENERIC;
    private @Nullable FeatureVersion version;
    private @Nullable CommandSpec container;

    /** Adds the rows of a family, which inherits no feature version from the previous one. */
    public Builder include(CommandFamily family) {
      version = null;
      container = null;
      family.register(this);
      return this;
    }

    /** As {@link #include(CommandFamily)}, and gives that module the rows that have none. */
    public Builder include(CommandFamily family, @Nullable ModuleInfo module) {
      int first = rows.size();
      include(family);
      for (CommandSpec spec : rows.subList(first, rows.size())) {
        spec.module = spec.module == null ? module : spec.module;
      }
      return this;
    }

    /** The group of the rows that follow, and the feature version that they require. */
    public Builder group(CommandGroup newGroup, FeatureVersion required) {
      version = required;
      group = newGroup;
      container = null;
      return this;
    }

    /** A command that reads data. */
    public Row read(
        String name, String since, int arity, List<KeySpec> keys, CommandHandler handler) {
      return new Row(name, since, arity, keys, Replication.NONE, handler)
          .flags(CommandFlag.READONLY);
    }

    /** A command that changes data. */
    public Row write(
        String name,
        String since,
        int arity,
        List<KeySpec> keys,
        Replication replication,
        CommandHandler handler) {
      return new Row(name, since, arity, keys, replication, handler).flags(CommandFlag.WRITE);
    }

    /** A command that neither reads nor changes data. */
    public Row other(String name, String since, int arity, CommandHandler handler) {
      return new Row(name, since, arity, List.of(), Replication.NONE, handler);
    }

    /** A command that names keys without reading or changing their data. */
    public Row keyed(
        String name, String since, int arity, List<KeySpec> keys, CommandHandler handler) {
      return new Row(name, since, arity, keys, Replication.NONE, handler);
    }

    /**
     * A word that only groups subcommands; the rows of its subcommands follow it by {@code sub}.
     */
    public Row container(String name, String since, int arity) {
      container = null;
      return new Row(name, since, arity, List.of(), Replication.NONE, null);
    }

    /** The rows that follow are subcommands of this container. */
    public Builder within(CommandSpec newContainer) {
      container = newContainer;
      return this;
    }

    /** As above, for a container that an earlier family has added. */
    public Builder within(String containerName) {
      return within(
          rows.stream()
              .filter(spec -> spec.fullName().equals(containerName))
              .findAny()
              .orElseThrow(() -> new IllegalArgumentException("no command " + containerName)));
    }

    /** The rows that follow are commands of their own again. */
    public Builder topLevel() {
      container = null;
      return this;
    }

    /**
     * The table.
     *
     * @throws IllegalArgumentException if a name stands twice or a row contradicts itself
     */
    public CommandTable build() {
      Set<String> names = new HashSet<>();
      for (CommandSpec spec : rows) {
        if (!names.add(spec.fullName())) {
          throw new IllegalArgumentException("command " + spec + " stands twice");
        }
      }
      return new CommandTable(rows, Map.of());
    }

    /** One row being written; {@link #add} puts it into the table. */
    public final class Row {
      private final String name;
      private final String since;
      private final int arity;
      private final List<KeySpec> keys;
      private final Replication replication;
      private final @Nullable CommandHandler handler;
      private final EnumSet<CommandFlag> flags = EnumSet.noneOf(CommandFlag.class);
      private final EnumSet<AclCategory> categories = EnumSet.noneOf(AclCategory.class);
      private boolean groupCategory = true;
      private boolean logged;
      private @Nullable FeatureVersion required = version;
      private Function<Args, DeclaredEffect> declared = args -> DeclaredEffect.UNKNOWN;

      Row(
          String name,
          String since,
          int arity,
          List<KeySpec> keys,
          Replication replication,
          @Nullable CommandHandler handler) {
        this.name = name;
        this.since = since;
        this.arity = arity;
        this.keys = keys;
        this.replication = replication;
        this.handler = handler;
      }

      public Row flags(CommandFlag... added) {
        flags.addAll(List.of(added));
        return this;
      }

      /** Categories that do not follow from group and flags. */
      public Row categories(AclCategory... added) {
        categories.addAll(List.of(added));
        return this;
      }

      /** The group's category does not go with this command. */
      public Row withoutGroupCategory() {
        groupCategory = false;
        return this;
      }

      /** The command changes what is replicated but is no key; see {@link CommandSpec#isLogged}. */
      public Row logged() {
        logged = true;
        return this;
      }

      /** What the scripts that requests run declare to do. */
      public Row declaring(Function<Args, DeclaredEffect> newDeclared) {
        declared = newDeclared;
        return this;
      }

      /** For a command that is newer than the rest of its group. */
      public Row requires(FeatureVersion newer) {
        required = newer;
        return this;
      }

      /**
       * Checks the row and puts it into the table.
       *
       * @param preset usually a constant of {@link Traits}
       * @param more the columns that the preset leaves open, and those that differ from it
       * @throws IllegalArgumentException if a column is missing or contradicts the row
       */
      public CommandSpec add(CommandTrait preset, CommandTrait... more) {
        if (required == null) {
          throw new IllegalArgumentException(name + ": the row states no FeatureVersion");
        }
        RowTraits traits = RowTraits.of(name, required, Traits.of(preset, Traits.of(more)));
        Invariant.check(name.equals(name.toLowerCase(Locale.ROOT)), "names are lower case");
        boolean write = flags.contains(CommandFlag.WRITE);
        if (write == (replication == Replication.NONE)) {
          throw new IllegalArgumentException(
              name + ": a command states how it replicates if, and only if, it writes");
        }
        CommandSpec spec =
            new CommandSpec(
                rows.size(),
                name,
                container,
                since,
                arity,
                flags,
                keys,
                group,
                groupCategory,
                categories,
                replication,
                logged,
                declared,
                traits,
                handler);
        traits.check(spec);
        if (container != null) {
          container.subcommands.add(spec);
        }
        rows.add(spec);
        return spec;
      }
    }
  }
}
