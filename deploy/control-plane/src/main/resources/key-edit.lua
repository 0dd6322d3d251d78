-- Checks and applies one edit of the console atomically. Returns nil, or why nothing was changed.
local operation, kind, field, value, expected, ttl = unpack(ARGV)

local function run(command, ...)
  return redis.call(command, KEYS[1], ...)
end

-- For each type, `get` returns the addressed element or false, and `add`, `change` and `remove`
-- write it. `add` may not replace an element of a type that is `unique`.
local types = {
  string = {
    get = function() return run('GET') end,
    add = function() run('SET', value) end,
    change = function() run('SET', value, 'KEEPTTL') end,
    unique = true,
  },
  ['ReJSON-RL'] = {
    get = function() return run('JSON.GET') end,
    add = function() run('JSON.SET', '$', value) end,
    change = function() run('JSON.SET', '$', value) end,
    unique = true,
  },
  hash = {
    get = function() return run('HGET', field) end,
    add = function() run('HSET', field, value) end,
    change = function()
      -- An earlier release has no expiring fields, and answers with an error.
      local expiry = redis.pcall('HPEXPIRETIME', KEYS[1], 'FIELDS', 1, field)[1] or -1
      run('HSET', field, value)
      if expiry > 0 then run('HPEXPIREAT', string.format('%d', expiry), 'FIELDS', 1, field) end
    end,
    remove = function() run('HDEL', field) end,
    unique = true,
  },
  list = {
    get = function() return run('LINDEX', field) end,
    add = function() run('RPUSH', value) end,
    change = function() run('LSET', field, value) end,
    remove = function()
      -- No command removes by index.
      local marker = 'removed-' .. redis.sha1hex(table.concat(redis.call('TIME'), '.'))
      run('LSET', field, marker)
      run('LREM', 1, marker)
    end,
  },
  array = {
    get = function() return run('ARGET', field) end,
    add = function() run('ARSET', field, value) end,
    change = function() run('ARSET', field, value) end,
    remove = function() run('ARDEL', field) end,
    unique = true,
  },
  set = {
    get = function() return run('SISMEMBER', field) == 1 and field end,
    add = function() run('SADD', field) end,
    change = function()
      run('SADD', value)
      if value ~= field then run('SREM', field) end
    end,
    remove = function() run('SREM', field) end,
    unique = true,
  },
  zset = {
    get = function() return run('ZSCORE', field) end,
    add = function() run('ZADD', value, field) end,
    change = function() run('ZADD', value, field) end,
    remove = function() run('ZREM', field) end,
    unique = true,
  },
  stream = {
    get = function() return #run('XRANGE', field, field) == 1 end,
    add = function() run('XADD', '*', field, value) end,
    remove = function() run('XDEL', field) end,
  },
}

local present = run('TYPE').ok
if operation == 'create' then
  if present ~= 'none' then return 'A key of this name already exists.' end
elseif present == 'none' then
  return 'The key no longer exists.'
elseif present ~= kind then
  return 'The key now has another type. Load it again.'
end

if operation == 'delete' then
  run('UNLINK')
  return nil
elseif operation == 'expire' then
  if ttl == '0' then run('PERSIST') else run('EXPIRE', ttl) end
  return nil
end

local actions = types[kind] or {}
local write = actions[operation == 'create' and 'add' or operation]
if not write then return 'This type does not allow that edit.' end

if operation == 'add' then
  if actions.unique and actions.get() then return 'This element already exists.' end
elseif operation ~= 'create' then
  local current = actions.get()
  if not current then return 'The element no longer exists.' end
  -- Comparing all bytes also refuses a value of which the browser has seen only a part.
  if (operation == 'change' or kind == 'list') and current ~= expected then
    return 'The value has changed since you loaded it. Load it again.'
  end
end
write()
if operation == 'create' and ttl ~= '0' then run('EXPIRE', ttl) end
return nil
