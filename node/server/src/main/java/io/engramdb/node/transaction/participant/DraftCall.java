package io.engramdb.node.transaction.participant;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.commands.TransferDump;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.shard.StepRunner;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Step;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The steps of one call for a draft, with the keys that they use. */
final class DraftCall {
  /** A step. It has no command if it checks watches. */
  record Part(Step step, @Nullable CommandSpec spec, Args args, List<DatabaseKey> keys) {
    int database() {
      return step.getCommand().getDatabase();
    }

    boolean writes() {
      return spec != null && !spec.onlyReads();
    }

    /** Whether it is a read of the coordinator's own, which clients must not notice. */
    boolean isSilent() {
      return step.getInternal() && !writes();
    }
  }

  final List<Part> parts = new ArrayList<>();
  final boolean trial;
  final long arrivedMs;
  final CompletableFuture<Reply> reply = new CompletableFuture<>();

  final Set<DatabaseKey> keys = new LinkedHashSet<>();

  /** The keys of commands that write, and those among them whose values may change in place. */
  final Set<DatabaseKey> written = new HashSet<>();

  final Set<DatabaseKey> edited = new HashSet<>();

  /** The keys whose values or types matter, and those among them whose values do. */
  final Set<DatabaseKey> observed = new HashSet<>();

  final Set<DatabaseKey> loaded = new LinkedHashSet<>();

  /** The keys that refer to others, and those others. */
  final Set<DatabaseKey> linked = new HashSet<>();

  /** The keys that its commands may create without naming them. */
  final Set<DatabaseKey> created = new HashSet<>();

  /** The key for which it last had to wait. */
  @Nullable DatabaseKey blocker;

  /** How far the draft's time lies in the past, if this call fixes it. */
  long standstillMs;

  int prefetches;
  boolean prefetching;

  /**
   * Parses the steps.
   *
   * @throws CommandError if this build lacks a command
   */
  DraftCall(List<Step> steps, boolean trial, CommandTable table, long arrivedMs) {
    this.trial = trial;
    this.arrivedMs = arrivedMs;
    for (Step step : steps) {
      Part part = step.hasCommand() ? parse(step, table) : watchCheck(step);
      parts.add(part);
      keys.addAll(part.keys());
    }
  }

  private static Part watchCheck(Step step) {
    return new Part(
        step, null, new Args(), step.getWatchedList().stream().map(Protos::keyOf).toList());
  }

  private Part parse(Step step, CommandTable table) {
    Args args = Protos.argsOf(step.getCommand().getWordsList());
    CommandSpec spec = table.resolve(args);
    if (spec == null || spec.isContainer() || !spec.acceptsWords(args.count())) {
      throw CommandError.err("a shard does not know the command '" + args.briefToZero(0) + "'");
    }
    if (step.getInternal()) {
      spec = TransferDump.replacing(spec, step.getMaxDumpBytes());
    }
    List<Use> uses = RequestKeys.of(spec, args, step.getCommand().getDatabase());
    for (Use use : spec.onlyReads() ? List.<Use>of() : uses) {
      written.add(use.key());
      if (mayEdit(spec, use.flags())) {
        edited.add(use.key());
      }
    }
    BitSet readWords = new BitSet();
    spec.coldReads(args).forEach(keys -> keys.visit(args, readWords::set));
    for (Use use : uses) {
      if (readWords.get(use.word()) || edited.contains(use.key())) {
        loaded.add(use.key());
      }
      if (spec.onlyReads() || loaded.contains(use.key())) {
        observed.add(use.key());
      }
    }
    return new Part(step, spec, args, uses.stream().map(Use::key).toList());
  }

  /**
   * XREADGROUP edits a key that it declares read-only, so that flag holds only beside others. The
   * flags of modules do not tell a partial change from an overwrite.
   */
  private static boolean mayEdit(CommandSpec spec, Set<KeyFlag> flags) {
    return flags.contains(KeyFlag.RO)
        ? spec.keys().size() == 1
        : flags.contains(KeyFlag.RW) || spec.module() != null;
  }

  /** Adds the {@link #created} keys under the present configuration. Returns whether one is new. */
  boolean addCreated(StepRunner runner) {
    boolean added = false;
    for (Part part : parts) {
      CommandSpec spec = part.spec();
      for (byte[] name : spec == null ? List.<byte[]>of() : spec.createdKeys(part.args())) {
        if (runner.mayCreate(part.database(), part.args().copy(1), name)) {
          DatabaseKey key = new DatabaseKey(part.database(), Bytes.wrap(name));
          keys.add(key);
          written.add(key);
          added |= created.add(key);
        }
      }
    }
    return added;
  }

  /** Adds the keys to which a value refers. Returns whether one of them is new. */
  boolean link(DatabaseKey key, List<DatabaseKey> others) {
    if (others.isEmpty()) {
      return false;
    }
    linked.add(key);
    linked.addAll(others);
    observed.addAll(linked);
    loaded.addAll(linked);
    if (!written.isEmpty()) {
      written.addAll(linked);
      edited.addAll(linked);
    }
    return keys.addAll(others);
  }
}
