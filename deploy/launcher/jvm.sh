# shellcheck shell=bash disable=SC2154
# The JVM flags and main class of every command, for the clone and for all packages.
#
# The script that sources this file sets $home first. Before it calls `launch` it also sets $java,
# $node_jar and $extra_jars, the class path of the commands that are not in the node's jar.

# shellcheck source=deploy/launcher/heap.sh
. "$home/deploy/launcher/heap.sh"

say() { printf 'engram: %s\n' "$*" >&2; }

# Netty and Ratis use native code and Unsafe; INFO reads the JVM's safepoint counters; the first
# vector index loads the module of the Vector API, which --add-modules would load at every start.
common_flags=(
  -XX:+UseCompactObjectHeaders
  --enable-native-access=ALL-UNNAMED
  --add-exports=java.management/sun.management=ALL-UNNAMED
  --add-exports=java.base/jdk.internal.module=ALL-UNNAMED
  --sun-misc-unsafe-memory-access=allow
  -Dfile.encoding=UTF-8 -Duser.language=en -Duser.country=US
  -Dengram.home="$home"
)

# Other systems' JVMs refuse some flags. The image has no uname.
is_linux() { [ "$(uname -s 2>/dev/null || echo Linux)" = Linux ]; }

add_server_flags() {
  flags+=(
    -XX:+UseG1GC -XX:MaxGCPauseMillis=20
    # A full heap has no empty regions, and less garbage than G1 would bother to collect.
    -XX:+UnlockExperimentalVMOptions -XX:G1MixedGCLiveThresholdPercent=95 -XX:G1HeapWastePercent=1
    # G1 fills a pause with old regions even if no free ones can take their objects. This limit is
    # half of its reserve, which leaves the rest for young survivors.
    -XX:G1OldCSetRegionThresholdPercent=5
    # Objects that survive two collections are data, so further copying is wasted.
    -XX:MaxTenuringThreshold=1
    # A nearly full heap is marked again and again. Looking for unused classes and compiled code
    # would stop all threads for 15 ms each time. Classes that reach MetaspaceSize then cause a full
    # collection, so it is several times what they need.
    -XX:-ClassUnloadingWithConcurrentMark -XX:MetaspaceSize=256m
    -XX:+ExitOnOutOfMemoryError
    # Page faults on the shared performance file stop all threads when the disk is slow.
    -XX:+PerfDisableSharedMem
    # Keeps machine code out of the AOT cache, which may be used on another CPU model.
    -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching
    # A method that the training run did not optimize would need 100 to 250 times the usual calls:
    # minutes of load, for one that runs once per record.
    -XX:Tier0ProfileDelayFactor=1 -XX:Tier2ProfileDelayFactor=1
    # AES-GCM uses the CPU's instructions only in optimized code, and works on few, large blocks.
    # At the usual thresholds, a new process would decrypt tens of megabytes in slow code.
    -XX:CompileCommand=quiet
    '-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.*::*,0.005'
    -Djava.awt.headless=true
    # Leak sampling would be nine tenths of what a read allocates.
    -Dio.netty.leakDetection.level=disabled
  )
  if is_linux; then
    # Fewer page faults, and fewer TLB misses for random keys.
    flags+=(-XX:+UseTransparentHugePages)
  fi
  # With two CPUs a second collector thread competes with the clients and prolongs every pause.
  [ "$(nproc 2>/dev/null || echo 4)" -gt 2 ] || flags+=(-XX:ParallelGCThreads=1)
}

# Earlier updates use an AOT cache whose jars have changed, and so run old code (JDK-8377932).
# BuildJdk applies the same rule to packages.
jvm_checks_cached_jars() {
  local version='JRE \(([0-9]+)(\.[0-9]+\.([0-9]+))?'
  [[ $("$java" -Xinternalversion 2>/dev/null) =~ $version ]] || return
  case ${BASH_REMATCH[1]} in
    25) [ "${BASH_REMATCH[3]:-0}" -ge 3 ] ;;
    26) [ "${BASH_REMATCH[3]:-0}" -ge 2 ] ;;
  esac
}

# Whether there is an AOT cache, and no jar has changed since it was made.
cache_matches_jars() {
  local directory=${node_jar%/*} jar
  [ -s "$directory/engram.aot" ] || return
  for jar in "$node_jar" "$directory"/lib/*.jar; do
    [ ! "$jar" -nt "$directory/engram.aot" ] || return
  done
}

# The AOT cache holds linked classes and method profiles from a training run (`engram rehearse`).
# It halves the work of a start.
add_cache_flags() {
  if "$has_room_for_cache" && cache_matches_jars && jvm_checks_cached_jars; then
    flags+=("-XX:AOTCache=${node_jar%/*}/engram.aot" -Xlog:cds=off -Xlog:aot=off)
  else
    # Compile later than usual, or compilation dominates the start.
    flags+=(-XX:CompileThresholdScaling=4)
  fi
}

# add_collector_flags HEAP_MB YOUNG_MB: the sizes that follow the heap, and the largest young one.
add_collector_flags() {
  local region least most
  region=$(region_mb "$1")
  # In a nearly full heap G1 takes the least size. Each pause must then free more old regions than
  # its survivors fill, or the heap runs into a full collection.
  least=$((region > 2 ? 3 * region : 8))
  # With a young generation of one size, G1 would not fill a pause with old regions.
  most=$(($2 > least ? $2 : least + region))
  flags+=(
    # Keys and short strings live in arrays that fill one region each, which G1 never moves.
    "-XX:G1HeapRegionSize=${region}m"
    "-XX:NewSize=${least}m" "-XX:MaxNewSize=${most}m"
    # One pause copies at least this fraction of the old regions, whatever the other limits say.
    "-XX:G1MixedGCCountTarget=$(($1 > 720 ? $1 / 36 : 20))"
  )
}

# young_mb HEAP_MB: prints the largest young generation. A larger one would raise the resident size
# without shortening pauses. It would also take the regions that growing data need, so that a
# collection finds none to copy to. From 256 MB, data fill so much that it must fit G1's reserve.
young_mb() {
  if [ "$1" -lt 256 ]; then
    echo $(($1 / 8))
  elif [ "$1" -lt 640 ]; then
    echo $(($1 / 20))
  else
    echo $(($1 < 1024 ? 32 : $1 < 2048 ? $1 / 32 : 64))
  fi
}

# add_heap_flags COMMAND ARGUMENT... A server's heap has a fixed size. Clears $has_room_for_cache
# if the memory that is planned for that heap cannot hold the AOT cache.
add_heap_flags() {
  local heap=${ENGRAM_HEAP:-} limit heap_mb machine_kb=0 young
  if limit=$(memory_limit_mb /); then
    flags+=("-Dengram.memoryLimitMb=$limit")
  fi
  if [ "$heap" = auto ]; then
    heap=$(automatic_heap / "$@") || exit
    [ -z "$heap" ] || flags+=("-Dengram.earlierHeapMb=$(heap_for_limit_mb "$limit" "$1" roomy)")
  fi
  if [ -n "$heap" ]; then
    flags+=("-Xms$heap" "-Xmx$heap")
    heap_mb=$(size_mb "$heap")
  else
    flags+=(-XX:InitialRAMPercentage=25 -XX:MaxRAMPercentage=25)
    [ ! -r /proc/meminfo ] || read -r _ machine_kb _ </proc/meminfo
    heap_mb=$((${limit:-$((machine_kb / 1024))} / 4))
  fi

  young=$(young_mb "$heap_mb")
  if [ "$1" = host ]; then
    # Many shards: pages are touched only as they fill, the young generation does not grow with
    # the sum of their shares, and their event loops share a few buffer pools.
    add_collector_flags "$heap_mb" $((young < 32 ? young : 32))
    flags+=(
      -Dio.netty.allocator.type=pooled -Dio.netty.allocator.numDirectArenas=4
      -Dio.netty.allocator.smallCacheSize=64
    )
    if is_linux; then
      flags+=(-XX:TrimNativeHeapInterval=10000)
    fi
    return
  fi

  add_collector_flags "$heap_mb" "$young"
  if [ "$(size_mb "$heap")" -ge 2048 ] && [[ " $* " != *" --check-config "* ]]; then
    # Such a heap accepts values of 340 MB and more. Allocating one in untouched pages pauses the
    # process for seconds, which causes an election.
    flags+=(-XX:+AlwaysPreTouch)
  fi
  if [ -n "$heap" ] && [ "$(size_mb "$heap")" -lt 256 ] && is_linux; then
    save_native_memory
    if has_flash_tier "${@:2}"; then
      # The whole cache is resident, also the classes that this node never uses.
      has_room_for_cache=false
    fi
  fi
}

# Beside a small heap, the planned memory barely holds the JVM and a flash tier. Huge pages round up
# each of the JVM's tables, and glibc keeps freed memory for the threads that have used it.
save_native_memory() {
  flags+=(-XX:-UseTransparentHugePages)
  export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
  export MALLOC_MMAP_THRESHOLD_=${MALLOC_MMAP_THRESHOLD_:-131072}
}

# The log's patches write final fields of Ratis, which needs a permission from Java 26 on.
add_version_flags() {
  local program line
  program=$(readlink -f "${java:-}") && [ -r "${program%/*/*}/release" ] || return 0
  while read -r line; do
    if [[ $line =~ ^JAVA_VERSION=\"([0-9]+) ]] && [ "${BASH_REMATCH[1]}" -ge 26 ]; then
      flags+=(--enable-final-field-mutation=ALL-UNNAMED)
    fi
  done <"${program%/*/*}/release"
}

# Without an installed locale, as under cron or systemd, Java cannot open a path that is not ASCII.
use_utf8_by_default() {
  [ "$(locale charmap 2>/dev/null)" != ANSI_X3.4-1968 ] || export LC_ALL=C.UTF-8
}

# select_flags ARGUMENT...: sets $flags for a command line.
select_flags() {
  # For tools that hold data of any size: a heap that may grow, and all compilers.
  local large_tool=(-XX:+UseSerialGC -XX:MaxRAMPercentage=50 -Dengram.tool=true)
  flags=("${common_flags[@]}" -Djava.library.path="${node_jar%/*}/lib/native")
  add_version_flags
  case ${1:-} in
    node | log-voter | snapshotter | host)
      umask 077 # Data files are private to their owner.
      local has_room_for_cache=true
      add_server_flags
      add_heap_flags "$@"
      add_cache_flags
      ;;
    endpoint)
      # It runs beside every copy of an application, so its resident size counts most. It holds only
      # requests in flight, and has one event loop. Its heap grows only with use.
      local heap=${ENGRAM_HEAP:-auto}
      [ "$heap" != auto ] || heap=$(endpoint_heap_mb "$(memory_limit_mb /)")m
      flags+=(
        -XX:+UseSerialGC -Xms8m "-Xmx$heap" -XX:NewSize=4m -XX:NewRatio=7
        # The budget bounds the clients' sockets, but those of the links come on top.
        "-XX:MaxDirectMemorySize=$((2 * $(size_mb "$heap")))m"
        -XX:+ExitOnOutOfMemoryError -XX:-UsePerfData -XX:CICompilerCount=2
        -Dio.netty.leakDetection.level=disabled
        -Dio.netty.allocator.type=pooled -Dio.netty.allocator.maxOrder=7
        -Dio.netty.allocator.numDirectArenas=1 -Dio.netty.allocator.numHeapArenas=1
      )
      if is_linux; then
        flags+=(-XX:TrimNativeHeapInterval=10000)
        save_native_memory
      fi
      ;;
    rehearse)
      add_server_flags
      add_collector_flags 256 128
      flags+=(-Xmx256m)
      ;;
    serve | operator)
      umask 077
      # The heap grows only while a point-in-time restore replays the log.
      flags+=(-XX:+UseSerialGC -Xms64m -XX:MaxRAMPercentage=50)
      ;;
    rdb | snapshot | import | log | changes | history | get)
      umask 077
      flags+=("${large_tool[@]}")
      ;;
    package) flags+=("${large_tool[@]}") ;;
    *)
      case " $* " in
        *" --to-time"* | *" --to-position"* | *" --before-command"* | *" --key-pattern"*)
          flags+=("${large_tool[@]}")
          ;;
        # Other commands run for seconds: a small heap, and no optimising compiler.
        *) flags+=(-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx256m -Dengram.tool=true) ;;
      esac
      ;;
  esac
}

# launch ARGUMENT...: replaces this shell with the JVM, so that signals reach the JVM.
launch() {
  # The node's jar comes first: LuaJIT and the S3 client are found beside it.
  local class_path=$node_jar:${extra_jars:-} main
  case ${1:-} in
    serve | api | token | audit) main=io.engramdb.control.cli.ControlMain ;;
    operator) main=io.engramdb.operator.OperatorMain ;;
    package) main=io.engramdb.distribution.PackageCommand ;;
    *) main=io.engramdb.node.cli.EngramMain class_path=$node_jar ;;
  esac
  select_flags "$@"
  use_utf8_by_default
  # Java tells a full or failed disk from other errors only by the C library's message.
  export LANGUAGE=en
  # shellcheck disable=SC2086 # ENGRAM_JAVA_OPTS holds several words
  exec "$java" "${flags[@]}" ${ENGRAM_JAVA_OPTS:-} -cp "$class_path" "$main" "$@"
}
