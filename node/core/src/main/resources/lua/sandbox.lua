-- Builds the globals that scripts and functions see. Runs once for each Lua state.
--
-- Shared tables must stay as they are, whatever a script does. Scripts get an empty front in place of each,
-- which shows the real table and refuses assignments. Functions that access tables raw know the fronts.
local lua51, redis, registry, cjson, cmsgpack, bit, struct, patterns, formats, host = ...

local error, next, rawget, rawset, select, type = error, next, rawget, rawset, select, type
local getmetatable, setmetatable = getmetatable, setmetatable

local READ_ONLY = 'Attempt to modify a readonly table'
local MIN_INSERT_POSITION = -65536

-- Java functions cannot raise an error. They return this mark and the error instead.
local FAILED = debug.getregistry()

local function checked(...)
  local mark, err = ...
  if mark == FAILED then
    error(err, 0)
  end
  return ...
end

local call, protected_call = redis.call, redis.pcall

for _, library in next, {redis, registry, cmsgpack, bit, struct, patterns, formats, host} do
  for name, member in next, library do
    if type(member) == 'function' then
      library[name] = function(...)
        return checked(member(...))
      end
    end
  end
end

-- Commands are the most frequent calls. They have one result, which needs no second function.
for name, member in next, {call = call, pcall = protected_call} do
  redis[name] = function(...)
    local result, err = member(...)
    if result ~= FAILED then
      return result
    end
    error(err, 0)
  end
end

local compilers, reset, any_order = lua51(host, patterns, formats.format)
local pairs, tonumber, tostring = pairs, tonumber, tostring

-- Read-only tables

local fronts = {}
local shown_metatables = {}

local function refuse()
  error(READ_ONLY, 2)
end

local function sealed(shown, front)
  front = setmetatable(front or {}, {__index = shown, __newindex = refuse})
  fronts[front] = shown
  return front
end

local function refuse_front(t)
  if fronts[t] then
    error(READ_ONLY, 0)
  end
end

local function reading(access)
  return function(...)
    local shown = fronts[(...)]
    if shown then
      return access(shown, select(2, ...))
    end
    return access(...)
  end
end

local function writing(access)
  return function(...)
    refuse_front((...))
    return access(...)
  end
end

local insert = table.insert

function table.insert(...)
  local list, position = ...
  refuse_front(list)
  if select('#', ...) == 3 and type(list) == 'table' then
    -- C code shifts all indexes from the length down to the position, where no hook fires. The length of a
    -- sparse table can be in the billions.
    position = tonumber(position) or 1
    if not (position >= MIN_INSERT_POSITION and position < 2 ^ 31) then
      host.bad_argument(2, 'position out of bounds')
    elseif #list - position > 65536 then
      host.reserve(8 * #list)
    end
  end
  return insert(...)
end

table.foreach = reading(table.foreach)

sealed({__is_cjson_array = true}, cjson.array_metatable)
cjson.array_metatable = nil

local function new_cjson()
  local settings, instance = cjson.new(), {}
  for name, member in next, cjson do
    instance[name] = type(member) ~= 'function' and member or function(...)
      return checked(member(settings, ...))
    end
  end
  instance.new = new_cjson
  return instance
end

-- Globals

local common = {
  _VERSION = _VERSION,
  assert = assert,
  error = error,
  gcinfo = gcinfo,
  ipairs = ipairs,
  next = reading(next),
  pcall = pcall,
  rawequal = rawequal,
  rawget = reading(rawget),
  rawset = writing(rawset),
  select = select,
  setmetatable = writing(setmetatable),
  tonumber = tonumber,
  tostring = tostring,
  type = type,
  unpack = unpack,
  xpcall = xpcall,
  coroutine = sealed(coroutine),
  math = sealed(math),
  os = sealed({clock = os.clock}),
  string = sealed(string),
  table = sealed(table),
  cjson = sealed(new_cjson()),
  cmsgpack = sealed(cmsgpack),
  bit = sealed(bit),
  struct = sealed(struct),
}

-- A few full collections between two hooks could take minutes.
function common.collectgarbage(...)
  host.poll()
  return collectgarbage(...)
end

function common.pairs(...)
  if fronts[(...)] then
    return common.next, (...), nil
  end
  return pairs(...)
end

function common.getmetatable(...)
  if fronts[(...)] then
    return shown_metatables[(...)]
  end
  return getmetatable(...)
end

getmetatable('').__metatable = sealed({__index = common.string})

local strict = {
  __index = function(_, name)
    error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2)
  end,
}

local function list(...)
  local values = {...}
  return #values == select('#', ...) and values or host.exact_list(...)
end

-- Helpers for the code that Lua51Source inserts. Traversing the globals does not show them.
local helpers = {
  __lua51_results = function(...) return ... end,
  __lua51_list = list,
  __lua51_any_order = any_order,
  __lua51_arg = function(...) return rawset(list(...), 'n', select('#', ...)) end,
}
local hidden = {__index = setmetatable(helpers, strict)}

local function copy(source)
  local target = {}
  for name, value in next, source do
    target[name] = value
  end
  return target
end

local function with_api(globals, api)
  globals.redis = sealed(api)
  globals.server = globals.redis -- Valkey's name
  return setmetatable(globals, hidden)
end

local function new_world(api)
  local globals = with_api(copy(common), api)
  local front = sealed(globals)
  shown_metatables[front] = sealed(strict)
  globals._G = front
  globals.loadstring, globals.load = compilers(front)
  return globals, front
end

local script_globals, script_front = new_world(redis)

-- Functions have a world of their own, which all libraries share: what scripts have but for a few names,
-- and no table of keys. While a library is loaded there is nothing in it but what registers functions.
local commands = copy(redis)
commands.breakpoint, commands.debug, commands.replicate_commands = nil, nil, nil
local function_globals, library_front = new_world(commands)
local loading_globals = with_api({}, setmetatable(registry, strict))
local library_view = getmetatable(library_front)

-- Each read through a front costs a failed lookup and a metamethod. So a chunk's environment is normally a
-- second front, which holds the common globals itself. That front cannot refuse assignments to them, and
-- Lua51Source finds the chunks that may not have it. No script can get hold of its environment.
local script_cache = setmetatable({}, getmetatable(script_front))
local library_cache = setmetatable({}, library_view)
local library_cache_is_full = false

local function fill_cache(cache, globals)
  for name in next, host.cached_globals do
    rawset(cache, name, rawget(globals, name) or rawget(helpers, name))
  end
end

script_globals.KEYS, script_globals.ARGV = {}, {}
fill_cache(script_cache, script_globals)

-- Entry points for LuaRuntime

local function adopt(chunk, may_assign)
  return setfenv(chunk, may_assign and script_front or script_cache)
end

local function adopt_library(chunk, may_assign)
  return setfenv(chunk, may_assign and library_front or library_cache)
end

local function describe_error(err)
  return type(err) == 'table' and err or {err = 'ERR ' .. tostring(err)}
end

local function run(script, keys, arguments)
  script_globals.KEYS, script_globals.ARGV = keys, arguments
  script_cache.KEYS, script_cache.ARGV = keys, arguments
  reset()
  return script()
end

local function load_library(chunk)
  library_cache_is_full = false
  library_view.__index = loading_globals
  for name in next, library_cache do
    library_cache[name] = nil
  end
  reset()
  return chunk()
end

local function call_function(callback, keys, arguments)
  if not library_cache_is_full then
    library_view.__index = function_globals
    fill_cache(library_cache, function_globals)
    library_cache_is_full = true
  end
  reset()
  return callback(keys, arguments)
end

-- LuaLimits takes this hook over, and sets it again to stop a script.
debug.sethook(error, '', 1000)

return adopt, describe_error, run, adopt_library, load_library, call_function
