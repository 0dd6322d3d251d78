package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.net.Link;
import io.engramdb.node.script.ScriptCache;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The scripts that clients of this endpoint have sent. EVAL caches a script on one node only, but a
 * client whose connection stays open expects EVALSHA to work on every shard and after a failover.
 */
final class ScriptTexts {
  private static final int ENTRY_BYTES = 1024;
  private static final int SHA_CHARS = 40;

  /** A text, and for each shard the epoch whose primary has received it. */
  private record Script(Bytes text, Map<String, Long> epochs) {}

  private final LinkedHashMap<String, Script> bySha = new LinkedHashMap<>(16, 0.75f, true);
  private final long limitBytes;
  private long heapBytes;

  ScriptTexts(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  static boolean concerns(@Nullable CommandSpec spec) {
    return spec != null && spec.group() == CommandGroup.SCRIPTING;
  }

  /** Whether the request carries a script that is not stored yet. */
  boolean isNew(CommandSpec spec, Args args) {
    Bytes text = textOf(spec, args);
    return text != null && !bySha.containsKey(ScriptCache.shaOf(text));
  }

  /** Sends the scripts that the request names and the primary may lack. */
  void preload(CommandSpec spec, Args args, Route route, Link link) {
    for (Script script : named(spec, args)) {
      if (script.epochs().getOrDefault(route.shard(), -1L) != route.epoch()) {
        link.send(Control.SCRIPT.with(script.text().array()));
      }
    }
  }

  /** Learns from a request that a primary has executed or queued. */
  void accepted(CommandSpec spec, Args args, Route route, boolean queued) {
    named(spec, args).forEach(script -> script.epochs().put(route.shard(), route.epoch()));
    Bytes text = textOf(spec, args);
    if (text != null) {
      Script script =
          bySha.computeIfAbsent(
              ScriptCache.shaOf(text),
              _ -> {
                heapBytes += ENTRY_BYTES + text.length();
                return new Script(text, new HashMap<>());
              });
      if (!queued) {
        script.epochs().put(route.shard(), route.epoch());
      }
    }
    long keptBytes = spec.fullName().equals("script|flush") ? 0 : limitBytes;
    while (heapBytes > keptBytes) {
      heapBytes -= ENTRY_BYTES + requireNonNull(bySha.pollFirstEntry()).getValue().text().length();
    }
  }

  private @Nullable Bytes textOf(CommandSpec spec, Args args) {
    int index =
        switch (spec.fullName()) {
          case "eval", "eval_ro" -> 1;
          case "script|load" -> 2;
          default -> 0;
        };
    return index > 0 && args.length(index) < limitBytes / 2 ? args.bytes(index) : null;
  }

  private List<Script> named(CommandSpec spec, Args args) {
    int end =
        switch (spec.fullName()) {
          case "evalsha", "evalsha_ro" -> Math.min(2, args.count());
          case "script|exists" -> args.count();
          default -> 0;
        };
    List<Script> scripts = new ArrayList<>();
    for (int i = 1; i < end; i++) {
      Script script =
          args.length(i) == SHA_CHARS ? bySha.get(args.text(i).toLowerCase(Locale.ROOT)) : null;
      if (script != null && !scripts.contains(script)) {
        scripts.add(script);
      }
    }
    return scripts;
  }

  @Nullable Bytes find(String sha) {
    Script script = bySha.get(sha);
    return script == null ? null : script.text();
  }

  long heapBytes() {
    return heapBytes;
  }
}
