/**
 * Lua scripts: the interpreter, the functions that scripts see, and what becomes of values on their
 * way between Lua and commands. Knows no connection and no log: commands are called through {@link
 * io.engramdb.node.command.ScriptPort}.
 *
 * <p>The interpreter is LuaJIT, without its compiler and FFI, called through its C interface and
 * accessed in place through {@code LuaLayout}. Nothing that Java calls may raise a Lua error, which
 * would unwind through Java frames. So Java code accesses tables raw, reserves stack slots beyond
 * the first 20, never calls Lua code from a callback, and raises errors by returning. The address
 * of a string is valid only while the string is on the stack.
 *
 * <p>Start reading at {@link io.engramdb.node.script.LuaRuntime}.
 */
@NullMarked
package io.engramdb.node.script;

import org.jspecify.annotations.NullMarked;
