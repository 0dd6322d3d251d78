# shellcheck shell=bash disable=SC2154
# Builds a clone's jars and AOT cache when they are missing or outdated. Sourced by ./engram, which
# sets $home, $module, $java and $node_jar.

# shellcheck source=.mvn/tools.sh
. "$home/.mvn/tools.sh"

sources=("$home"/{,node/}pom.xml "$home"/{node/*,txlog,snapshot}/{pom.xml,src/main})
if [ "$module" != node ]; then
  sources+=(
    "$home"/deploy/pom.xml "$home"/{deploy/operator,deploy/control-plane,"$module"}/{pom.xml,src/main}
    "$home"/deploy/console/{src,index.html,package-lock.json}
  )
fi
[ "$module" != deploy/distribution ] || sources+=("$home"/deploy/kafka-connect/{pom.xml,src/main})
cache=$home/node/target/engram.aot

# scratch [-d]: as mktemp, also if the temporary directory is read-only.
scratch() {
  mktemp "$@" 2>/dev/null || { mkdir -p "$home/target" && mktemp "$@" "$home/target/tmp.XXXXXX"; }
}

# True when the jar is missing or a source is younger than the last build.
needs_build() {
  local newest
  newest=$(jar_of "$module") && [ -d "$home/$module/target/lib" ] && [ -d "$home/node/target/lib" ] || return 0
  # Maven leaves a jar alone whose content did not change; the stamp records the build.
  local stamp=$home/$module/target/engram-built
  [ -f "$stamp" ] && [ "$stamp" -nt "$newest" ] && newest=$stamp
  [ -n "$(find "${sources[@]}" -newer "$newest" -print -quit 2>/dev/null)" ]
}

build() {
  local log pid seconds=0 begun
  provide_maven
  if [ "$module" != node ]; then
    provide_node
    # Every jar there is on the class path, so none of an earlier build may remain.
    rm -f "$home"/{deploy/control-plane,"$module"}/target/{,lib/}*.jar
  fi
  log=$(scratch) || exit 3
  begun=$(scratch) || exit 3
  prepare_build "$home"
  say "building (the first time takes a minute or more, libraries are downloaded) ..."
  (cd "$home" && exec mvn -q -Dmaven.test.skip=true -pl "$module" -am package) >"$log" 2>&1 9>&- </dev/null &
  pid=$!
  trap 'kill "$pid" 2>/dev/null; rm -f "$log" "$begun"; exit 130' INT TERM
  while kill -0 "$pid" 2>/dev/null; do
    sleep 1
    seconds=$((seconds + 1))
    if [ -t 2 ]; then
      printf '\rengram: building ... %d s ' "$seconds" >&2
    elif [ $((seconds % 15)) -eq 0 ]; then
      say "building ... $seconds s"
    fi
  done
  [ -t 2 ] && printf '\n' >&2
  trap - INT TERM
  if ! wait "$pid"; then
    tail -n 30 "$log" >&2
    rm -f "$log" "$begun"
    say "the build failed (see above); try: mvn -DskipTests -pl $module -am package"
    exit 3
  fi
  # After a power cut, the stamp must not stand for jars that are empty.
  find "$home"/{node,"$module"}/target -type f \( -name '*.jar' -o -name '*.so' \) -exec sync {} +
  # A source that changed while Maven ran is younger than the start of the build, so the stamp
  # carries that time.
  touch -r "$begun" "$home"/{node,"$module"}/target/engram-built
  rm -f "$log" "$begun"
}

# alone NEEDED WORK: does the work if it is needed; of two runs at once the second one waits and finds
# it done.
alone() {
  "$1" || return 0
  if command -v flock >/dev/null && exec 9<"$home/engram"; then
    if ! flock -n 9; then
      say "another run is preparing the program; waiting for it ..."
      flock 9
    fi
    "$1" && "$2"
    exec 9<&-
  else
    "$2"
  fi
}

needs_cache() {
  [ -w "$home/node/target" ] || return 1
  # Any of the jars: a library of ours may change alone, and the JVM would refuse the cache silently.
  [ ! -e "$cache" ] ||
    [ -n "$(find "$node_jar" "$home/node/target/lib" -name '*.jar' -newer "$cache" -print -quit)" ]
}

make_cache() {
  local fresh=$cache.$$ work pid limit=(timeout 180)
  work=$(scratch -d) || return
  say "preparing quick starts ..."
  select_flags rehearse
  command -v timeout >/dev/null || limit=(env) # macOS has none.
  # timeout leads a process group of its own, which Ctrl-C does not reach.
  "${limit[@]}" "$java" "${flags[@]}" -Djava.io.tmpdir="$work" \
    -XX:AOTCacheOutput="$fresh" -cp "$node_jar" io.engramdb.node.cli.EngramMain \
    rehearse >/dev/null 2>&1 9>&- </dev/null &
  pid=$!
  trap 'kill -9 -- "-$pid" "$pid" 2>/dev/null; wait "$pid" 2>/dev/null
    rm -rf "$fresh" "$fresh.config" "$work"; exit 130' INT TERM
  if ! wait "$pid" || [ ! -s "$fresh" ]; then
    # An empty file: tried once for this program, without success.
    say "that failed, so servers start slower; to try again, remove $cache"
    : >"$fresh"
  fi
  trap - INT TERM
  sync "$fresh"
  mv "$fresh" "$cache"
  rm -rf "$fresh.config" "$work"
}
