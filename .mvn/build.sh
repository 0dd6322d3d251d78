# shellcheck shell=bash disable=SC2154
# Builds a clone's jars when they are missing or outdated. Sourced by ./engram, which sets $home and
# $module.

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

# As mktemp, also if the temporary directory is read-only.
scratch() {
  mktemp 2>/dev/null || { mkdir -p "$home/target" && mktemp "$home/target/tmp.XXXXXX"; }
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
  local log pid ticks=0 begun
  provide_maven
  if [ "$module" != node ]; then
    provide_node
    # Every jar there is on the class path, so none of an earlier build may remain.
    rm -f "$home"/{deploy/control-plane,"$module"}/target/{,lib/}*.jar
  fi
  log=$(scratch) || exit 3
  begun=$(scratch) || exit 3
  cancel_training
  prepare_build "$home"
  say "building (the first time takes a minute or more, libraries are downloaded) ..."
  # Verifying the classes of Maven and javac would take seconds.
  (cd "$home" && MAVEN_OPTS="-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote ${MAVEN_OPTS:-}" \
    exec mvn -q -T1C -Dmaven.test.skip=true -pl "$module" -am package) >"$log" 2>&1 9>&- </dev/null &
  pid=$!
  trap 'kill "$pid" 2>/dev/null; rm -f "$log" "$begun"; exit 130' INT TERM
  while kill -0 "$pid" 2>/dev/null; do
    sleep 0.2
    ticks=$((ticks + 1))
    if [ -t 2 ]; then
      printf '\rengram: building ... %d s ' $((ticks / 5)) >&2
    elif [ $((ticks % 75)) -eq 0 ]; then
      say "building ... $((ticks / 5)) s"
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
  node_jar=$(jar_of node) cache_matches_jars || rm -f "$home/node/target/engram.aot"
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

# A training in the background ends when this file is gone; see aot-cache.
cancel_training() { rm -f "$home/node/target/engram.aot.training" 2>/dev/null; }

# schedule_training ARGUMENT...: for a command line of ./engram.
schedule_training() {
  case " $* " in
    *" --help "* | *" -h "*) ;;
    " up "* | " upgrade "* | " serve "*) "$home/.mvn/aot-cache" --background $$ ;;
    " down "*) cancel_training ;;
  esac
}
