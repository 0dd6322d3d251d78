package io.engramdb.node.hotkeys;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.commands.SlotCommands;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of {@code HOTKEYS START}.
 *
 * @param seconds 0 for a run that lasts until it is stopped
 * @param slots null for all slots
 */
record TrackingOptions(
    boolean cpu, boolean net, int keyCount, int seconds, int sampleRatio, @Nullable SlotSet slots) {

  /**
   * The errors are those of Redis 8.8.
   *
   * @param ownedSlots null if the client sees a server without cluster mode
   */
  static TrackingOptions parse(Args args, @Nullable SlotSet ownedSlots) {
    return new Parser(args).parse(ownedSlots);
  }

  private static final class Parser {
    private static final int METRICS = 2;
    private static final int MAX_KEYS = 64;
    private static final int MAX_SECONDS = 1_000_000;

    private final Args args;
    private int next = 2;
    private boolean cpu;
    private boolean net;
    private @Nullable SlotSet slots;

    Parser(Args args) {
      this.args = args;
    }

    TrackingOptions parse(@Nullable SlotSet ownedSlots) {
      if (remaining() < 2 || !accept("METRICS")) {
        throw CommandError.err("METRICS parameter is required");
      }
      parseMetrics();
      int keyCount = 10;
      int seconds = 0;
      int sampleRatio = 1;
      while (remaining() > 0) {
        if (remaining() == 1) {
          throw CommandError.SYNTAX;
        } else if (accept("COUNT")) {
          keyCount = number(1, MAX_KEYS, "COUNT must be between 1 and " + MAX_KEYS);
        } else if (accept("DURATION")) {
          seconds = number(1, MAX_SECONDS, "DURATION must be between 1 and " + MAX_SECONDS);
        } else if (accept("SAMPLE")) {
          sampleRatio = number(1, Integer.MAX_VALUE, "SAMPLE ratio must be positive");
        } else if (accept("SLOTS")) {
          parseSlots(ownedSlots);
        } else {
          throw CommandError.SYNTAX;
        }
      }
      return new TrackingOptions(cpu, net, keyCount, seconds, sampleRatio, slots);
    }

    private void parseMetrics() {
      int count = number(1, METRICS, "METRICS count must be > 0 and <= " + METRICS);
      for (int i = 0; i < count; i++) {
        if (remaining() == 0) {
          throw CommandError.err("METRICS count does not match number of metric types provided");
        }
        // Like Redis, this skips an unknown metric beside a known one.
        cpu = parseMetric("CPU", cpu);
        net = parseMetric("NET", net);
        next++;
      }
      if (!cpu && !net) {
        throw CommandError.err("METRICS no valid metrics passed. Supported: CPU|NET");
      }
    }

    private boolean parseMetric(String name, boolean seen) {
      if (seen && args.is(next, name)) {
        throw CommandError.err("METRICS " + name + " defined more than once!");
      }
      return seen || args.is(next, name);
    }

    private void parseSlots(@Nullable SlotSet owned) {
      if (owned == null) {
        throw CommandError.err("SLOTS parameter cannot be used in non-cluster mode");
      }
      if (slots != null) {
        throw CommandError.err("SLOTS parameter already specified");
      }
      int count = number(1, SlotSet.COUNT, "SLOTS count must be between 1 and " + SlotSet.COUNT);
      if (remaining() < count) {
        throw CommandError.err("not enough slot numbers provided");
      }
      List<SlotSet.Range> listed = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        int slot = SlotCommands.slot(args, next++);
        if (!owned.contains(slot)) {
          throw CommandError.err("slot " + slot + " not handled by this node");
        }
        listed.add(new SlotSet.Range(slot, slot));
      }
      slots = SlotSet.of(listed);
      if (slots.size() < count) {
        throw CommandError.err("duplicate slot number");
      }
    }

    private int remaining() {
      return args.count() - next;
    }

    private boolean accept(String keyword) {
      boolean found = args.is(next, keyword);
      next += found ? 1 : 0;
      return found;
    }

    private int number(int least, int greatest, String error) {
      long value = args.longOr(next++, -1);
      if (value < least || value > greatest) {
        throw CommandError.err(error);
      }
      return (int) value;
    }
  }
}
