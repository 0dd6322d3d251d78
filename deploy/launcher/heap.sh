# shellcheck shell=bash
# Computes heap sizes. Sourced by jvm.sh.

# Prints a size in the JVM's notation as megabytes; 0 for a size that the JVM will refuse.
size_mb() {
  local number=${1%[kKmMgGtT]}
  case $number in '' | *[!0-9]*) echo 0; return ;; esac
  case $1 in
    *[tT]) echo $((number * 1024 * 1024)) ;;
    *[gG]) echo $((number * 1024)) ;;
    *[mM]) echo "$number" ;;
    *[kK]) echo $((number / 1024)) ;;
    *) echo $((number / 1024 / 1024)) ;;
  esac
}

# memory_limit_mb ROOT [own]: prints the lowest limit of this process's cgroup (v1 or v2) and,
# without "own", its ancestors. Fails if none is below the machine's memory. ROOT has proc and sys.
memory_limit_mb() {
  local machine_kb lowest_kb controllers group top mount files file bytes
  [ -r "$1/proc/self/cgroup" ] && read -r _ machine_kb _ <"$1/proc/meminfo" || return
  lowest_kb=$machine_kb
  while IFS=: read -r _ controllers group; do
    case ,$controllers, in
      ,,) mount=$1/sys/fs/cgroup files=(memory.max memory.high) ;;
      *,memory,*) mount=$1/sys/fs/cgroup/memory files=(memory.limit_in_bytes) ;;
      *) continue ;;
    esac
    # A container without a cgroup namespace sees the host's path, but its own group at the mount.
    top=${group#/}
    [ -d "$mount/${top%%/*}" ] || group=
    group=$group/
    while [[ $group = /* ]]; do
      group=${group%/*}
      for file in "${files[@]}"; do
        if read -r bytes 2>/dev/null <"$mount$group/$file" && [ "$bytes" != max ]; then
          lowest_kb=$((bytes / 1024 < lowest_kb ? bytes / 1024 : lowest_kb))
        fi
      done
      [ "${2:-}" != own ] || break
    done
  done <"$1/proc/self/cgroup"
  [ "$lowest_kb" -lt "$machine_kb" ] && echo $((lowest_kb / 1024))
}

# heap_for_limit_mb LIMIT COMMAND: prints the heap for a memory limit. The JVM itself needs 192 MB,
# and socket buffers, Lua and RocksDB share the rest. That is a third of a small limit, and of a
# host's, whose members each need their own.
heap_for_limit_mb() {
  local small=$((($1 - 192) * 2 / 3)) large=$(($1 * 19 / 20 - 320))
  [ "$2" != host ] || large=0
  echo $((small > large ? small : large))
}

# automatic_heap ROOT [COMMAND]: prints the heap that fits the memory limit, or nothing if there is
# no limit.
automatic_heap() {
  local limit
  limit=$(memory_limit_mb "$1") || return 0
  if [ "$limit" -lt 384 ]; then
    echo "engram: the memory limit is $limit MB, but a server needs at least 384 MB" >&2
    return 64
  fi
  if [ "$(memory_limit_mb "$1" own)" = "$limit" ]; then
    echo "$(heap_for_limit_mb "$limit" "${2:-node}")m"
  else
    # Other processes share an ancestor's limit, as they share a machine.
    echo "$((limit / 4 > 128 ? limit / 4 : 128))m"
  fi
}
