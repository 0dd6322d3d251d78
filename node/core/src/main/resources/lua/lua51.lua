-- Turns LuaJIT's standard library into that of Lua 5.1, in which the limits always fire.
--
-- C code runs without the count hook, and LuaJIT does not bound the C stack. So each function that can loop
-- or recurse in C is replaced or guarded here. Wrappers pass bad arguments on with a tail call: the
-- original function then reports the script's own line.
local host, patterns, format = ...

local error, next, rawequal, rawget, select, tonumber, type = error, next, rawequal, rawget, select, tonumber, type
local assert, pairs, pcall, tostring, metatable_of = assert, pairs, pcall, tostring, debug.getmetatable
local byte, sub, concat = string.byte, string.sub, table.concat
local raise, bad_argument, scan = host.raise, host.bad_argument, patterns.scan

local MAX_C_DEPTH = 200
local LARGE_STRING = 65536
local MAX_GSUB_PARTS = 4096

local function is_text(value)
  local kind = type(value)
  return kind == 'string' or kind == 'number'
end

local function wrong_type(index, expected, ...)
  local got = select('#', ...) < index and 'no value' or type((select(index, ...)))
  bad_argument(index, expected .. ' expected, got ' .. got)
end

-- Errors

function _G.assert(...)
  local condition, message = ...
  if condition or select('#', ...) == 0 then
    return assert(...)
  elseif message ~= nil and not is_text(message) then
    wrong_type(2, 'string', ...)
  end
  raise(patterns.match(message or 'assertion failed!', '%Z*'))
end

-- At the top of a full stack LuaJIT raises an error instead of calling the hook, so a script that keeps
-- catching errors there would never be polled.
local function polled(ok, ...)
  if not ok then
    host.poll()
  end
  return ok, ...
end

-- The error of a command is a table; Redis' pcall returns its text.
local function unwrapped(ok, ...)
  if not ok then
    host.poll()
    local err = ...
    if type(err) == 'table' and is_text(rawget(err, 'err')) then
      return false, rawget(err, 'err')
    end
  end
  return ok, ...
end

function _G.pcall(...)
  if select('#', ...) == 0 then
    return pcall()
  end
  return unwrapped(pcall(...))
end

local function handled(handler, ok, ...)
  if ok then
    return true, ...
  end
  local done, result = polled(pcall(handler, (...)))
  if not done then
    result = 'error in error handling'
  end
  return false, result
end

-- The handler runs after the stack has unwound. The real xpcall would run it inside a failing hook, where
-- no further hook fires. Without the debug library a script cannot tell the difference.
function _G.xpcall(...)
  if select('#', ...) < 2 then
    bad_argument(2, 'value expected')
  end
  local body, handler = ...
  return handled(handler, polled(pcall(body)))
end

-- Calls that nest on the C stack

local c_depth = 0

local function restore_depth(depth, ...)
  c_depth = depth
  return polled(...)
end

local function nested(protected_call, ...)
  local depth = c_depth
  if depth >= MAX_C_DEPTH then
    return false, 'C stack overflow'
  end
  c_depth = depth + 1
  return restore_depth(depth, protected_call(...))
end

local create, resume = coroutine.create, coroutine.resume

local function new_coroutine(body)
  if type(body) ~= 'function' then
    bad_argument(1, 'Lua function expected')
  end
  return create(body)
end

local function propagated(ok, ...)
  if ok then
    return ...
  end
  error((...), 2)
end

coroutine.create = new_coroutine
coroutine.isyieldable = nil

function coroutine.resume(thread, ...)
  if type(thread) ~= 'thread' then
    bad_argument(1, 'coroutine expected')
  end
  return nested(resume, thread, ...)
end

function coroutine.wrap(body)
  local thread = new_coroutine(body)
  return function(...)
    return propagated(nested(resume, thread, ...))
  end
end

local sort = table.sort

local function ascending(a, b)
  return a < b
end

-- Each comparison runs Lua code, so that the hook fires.
function table.sort(...)
  local list, less = ...
  if type(list) ~= 'table' or less ~= nil and type(less) ~= 'function' then
    return sort(...)
  end
  local ok, err = nested(pcall, sort, list, less and function(a, b) return less(a, b) end or ascending)
  if err == 'invalid order function for sorting' then
    raise(err)
  elseif not ok then
    error(type(err) == 'string' and patterns.match(err, '^sandbox:%d+: (.*)') or err, 0)
  end
end

-- Tables and numbers

table.move = nil

function table.setn()
  raise("'setn' is obsolete")
end

local order_cache = setmetatable({}, {__mode = 'v'}) -- See PairsOrder.

-- All traversals of tables with these keys share the iterator, so its position is only a hint.
local function new_iterator(keys)
  local position = 0
  keys[0] = function(t, previous)
    local i = position
    if previous == nil then
      i = 0
    elseif keys[i] ~= previous then
      i = 1
      while keys[i] ~= previous do
        if keys[i] == nil then
          return next(t, previous)
        end
        i = i + 1
      end
    end
    local key, value
    repeat
      i = i + 1
      key = keys[i]
      if key == nil then
        return nil
      end
      value = rawget(t, key)
    until value ~= nil
    position = i
    return key, value
  end
  return keys[0]
end

local unordered

-- Lua51Source puts this around the argument of pairs in a loop that never mentions its variables.
local function any_order(...)
  unordered = ...
  return ...
end

-- Small tables without an array part are traversed in a repeatable order; see TableOrder.
function _G.pairs(...)
  local t = ...
  if type(t) ~= 'table' or rawequal(t, unordered) or #t > 0 then
    unordered = nil
    return pairs(...)
  end
  local first = next(t)
  local keys = first ~= nil and next(t, first) ~= nil and host.ordered_keys(t, order_cache)
  if not keys then
    return pairs(t)
  end
  return keys[0] or new_iterator(keys), t, nil
end

-- LuaJIT also reads binary numbers such as '0b11'.
function _G.tonumber(...)
  local text, base = ...
  if type(text) == 'string' and (base or 10) == 10 then
    local second = byte(text, 2)
    if second == 98 or second == 66 then
      return nil
    end
  end
  return tonumber(...)
end

local log = math.log

function math.log(...)
  if select('#', ...) == 0 then
    return log()
  end
  return log((...))
end

math.mod = math.fmod
math.random, math.randomseed = host.random, host.randomseed

-- Strings

function _G.tostring(...)
  local kind = type((...))
  if kind == 'userdata' then
    return 'userdata: (nil)' -- cjson.null is the only one
  elseif kind == 'table' then
    local meta = metatable_of((...))
    local convert = meta and rawget(meta, '__tostring')
    if convert then
      return (convert((...)))
    end
  end
  return tostring(...)
end

-- LuaJIT runs these from assembly, where an allocation must not fail; see LuaLimits.
for _, name in ipairs({'lower', 'reverse', 'upper'}) do
  local convert = string[name]
  string[name] = function(...)
    local text = ...
    if type(text) == 'string' and #text > LARGE_STRING then
      host.reserve(2 * #text)
    end
    return convert(...)
  end
end

-- LuaJIT's indexes have 32 bits.
function string.sub(...)
  local text, first, last = ...
  if type(last) == 'number' and last >= 2 ^ 31 then
    return sub(text, first, -1)
  end
  return sub(...)
end

local rep = string.rep

function string.rep(...)
  local text, count = ...
  if not is_text(text) or not tonumber(count) then
    return rep(...)
  end
  local size = #tostring(text) * tonumber(count)
  if size > LARGE_STRING then
    host.reserve(size)
  end
  return rep(text, count)
end

string.find, string.match, string.format = patterns.find, patterns.match, format

function string.gmatch(...)
  local text, pattern = ...
  if not is_text(text) or not is_text(pattern) then
    return scan(...)
  end
  local offset = 0
  local function advance(first, last, ...)
    if first then
      offset = last < first and first or last
      return ...
    end
  end
  return function()
    return advance(scan(text, pattern, offset, false))
  end
end

string.gfind = string.gmatch

local function replaced(replacement, first, last, ...)
  if not first then
    return nil
  elseif type(replacement) == 'table' then
    return first, last, replacement[(...)]
  end
  return first, last, (replacement(...))
end

function string.gsub(...)
  local text, pattern, replacement, most = ...
  local kind = type(replacement)
  most = most == nil and math.huge or tonumber(most)
  if kind ~= 'function' and kind ~= 'table' or not (most and is_text(text) and is_text(pattern)) then
    return patterns.gsub(...)
  end
  if most > 1 and byte(pattern) == byte('^') then
    most = 1
  end
  local parts, size, copied, offset, count = {}, 0, 0, 0, 0
  local joined = 0 -- The first parts are joined runs, so that memory follows the result's length.
  while count + 1 <= most do
    local first, last, value = replaced(replacement, scan(text, pattern, offset, true))
    if not first then
      break
    elseif is_text(value) then
      parts[size + 1], parts[size + 2] = sub(text, copied + 1, first - 1), value
      size, copied = size + 2, last
      if size - joined >= MAX_GSUB_PARTS then
        joined = joined + 1
        parts[joined], size = concat(parts, '', joined, size), joined
      end
    elseif value then
      raise('invalid replacement value (a ' .. type(value) .. ')')
    end
    count, offset = count + 1, last < first and first or last
  end
  parts[size + 1] = sub(text, copied + 1)
  return concat(parts, '', 1, size + 1), count
end

-- Returns loadstring and load for code that lives in the given globals.
local function compilers(world)
  local function compile(...)
    local chunk, problem = host.compile(...)
    if not chunk then
      return nil, problem
    end
    return setfenv(chunk, world)
  end

  return compile, function(...)
    local reader, name = ...
    if type(reader) ~= 'function' then
      wrong_type(1, 'function', ...)
    end
    local pieces = {}
    while true do
      local ok, piece = polled(pcall(reader))
      if not ok then
        return nil, piece
      elseif piece == nil or piece == '' then
        return compile(concat(pieces), name or '=(load)')
      elseif not is_text(piece) then
        return nil, 'reader function must return a string'
      end
      pieces[#pieces + 1] = piece
    end
  end
end

-- A stopped script leaves its nested calls without counting down.
local function reset()
  c_depth, unordered = 0, nil
end

return compilers, reset, any_order
