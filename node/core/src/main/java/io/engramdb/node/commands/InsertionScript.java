package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.Numbers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The effect of a {@linkplain LateEntries late entry} for other servers, none of whose commands
 * inserts into a stream. It takes the receiver time in proportion to the newer entries. Any thread.
 *
 * <pre>EVAL script 1 key id count field value ... [id count field value ...] ...</pre>
 */
@NullMarked
public final class InsertionScript {

  /** Deletes the newer entries, lowers the last id, and adds them all in order. */
  private static final String SOURCE =
      """
      local function run(name, ...) return redis.call(name, KEYS[1], ...) end
      local function map(list)
        local t = {}
        for i = 1, #list, 2 do t[list[i]] = list[i + 1] end
        return t
      end
      local function info() return map(redis.call('XINFO', 'STREAM', KEYS[1])) end
      local function top() return run('XREVRANGE', '+', '-', 'COUNT', 1)[1] end
      local function rank(id)
        return (id:gsub('%d+', function(n) return ('0'):rep(20 - #n) .. n end))
      end
      local function sort(list)
        for _, e in ipairs(list) do e.rank = rank(e[1]) end
        table.sort(list, function(a, b) return a.rank < b.rank end)
      end

      local late, at = {}, 1
      while ARGV[at] do
        local last = at + 1 + ARGV[at + 1]
        late[#late + 1] = {ARGV[at], {unpack(ARGV, at + 2, last)}}
        at = last + 1
      end
      sort(late)

      local old, all = info(), run('XRANGE', late[1][1], '+')
      -- Lua cannot pass more arguments. Fail before the first change.
      for _, e in ipairs(all) do assert(#e[2] < 7900) end
      for _, e in ipairs(all) do run('XDEL', e[1]) end
      -- The last node goes as a whole, or it would stay full of deleted entries.
      local nodes, e = info()['radix-tree-keys'], top()
      while e and e[1] ~= '0-1' and #e[2] < 7900 and info()['radix-tree-keys'] == nodes do
        all[#all + 1] = e
        run('XDEL', e[1])
        e = top()
      end

      -- The last id cannot be below the highest deleted one, nor can that become 0-0 again.
      local id = old['last-generated-id']
      run('XSETID', id, 'MAXDELETEDID', '0-1')
      run('XSETID', e and e[1] or '0-1')
      for _, e in ipairs(late) do all[#all + 1] = e end
      sort(all)
      for _, e in ipairs(all) do run('XADD', e[1], unpack(e[2])) end
      run('XSETID', id, 'ENTRIESADDED', old['entries-added'] + #late,
        'MAXDELETEDID', old['max-deleted-entry-id'])

      -- A group that has passed an entry gets it as pending, for a consumer without a name.
      for _, g in ipairs(redis.call('XINFO', 'GROUPS', KEYS[1])) do
        g = map(g)
        local passed = rank(g['last-delivered-id'])
        for _, e in ipairs(late) do
          if e.rank <= passed and not run('XPENDING', g.name, e[1], e[1], 1)[1] then
            run('XCLAIM', g.name, '', 0, e[1], 'TIME', 0, 'RETRYCOUNT', 0, 'FORCE', 'JUSTID')
          end
        end
      end
      """;

  /** Followers of any release recognize it by this text. */
  private static final byte[] SCRIPT =
      SOURCE.replaceAll("--.*", "").strip().replaceAll("\\s+", " ").getBytes(US_ASCII);

  private static final byte[] EVAL = "EVAL".getBytes(US_ASCII);
  private static final byte[] FIRST_ID = "0-1".getBytes(US_ASCII);
  private static final int KEY_WORD = 3;
  private static final int MAX_WORDS = 7900;

  private InsertionScript() {}

  /**
   * False for an insertion that has too many fields for Lua, or an id that XSETID cannot precede.
   */
  public static boolean canRun(Args insertion) {
    return insertion.count() < MAX_WORDS && !insertion.equals(LateEntries.ID_WORD, FIRST_ID);
  }

  /** The command that performs insertions into one stream. */
  public static byte[][] call(List<byte[][]> insertions) {
    List<byte[]> words =
        new ArrayList<>(List.of(EVAL, SCRIPT, Numbers.bytes(1), insertions.getFirst()[1]));
    for (byte[][] insertion : insertions) {
      words.add(insertion[LateEntries.ID_WORD]);
      words.add(Numbers.bytes(insertion.length - LateEntries.FIELDS_WORD));
      words.addAll(Arrays.asList(insertion).subList(LateEntries.FIELDS_WORD, insertion.length));
    }
    return words.toArray(byte[][]::new);
  }

  public static boolean isCall(byte[][] command) {
    return command.length > KEY_WORD
        && Arrays.equals(command[0], EVAL)
        && Arrays.equals(command[1], SCRIPT);
  }

  public static byte[] keyOf(byte[][] call) {
    return call[KEY_WORD];
  }

  /** The inverse of {@link #call}, for a shard that follows a region. */
  public static List<byte[][]> insertions(byte[][] call) {
    List<byte[][]> insertions = new ArrayList<>();
    int at = KEY_WORD + 1;
    while (at < call.length) {
      int end = at + 2 + Integer.parseUnsignedInt(new String(call[at + 1], US_ASCII));
      insertions.add(
          LateEntries.request(keyOf(call), call[at], Arrays.asList(call).subList(at + 2, end)));
      at = end;
    }
    return insertions;
  }
}
