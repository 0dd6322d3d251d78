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

# Prints the value of a directive, such as 64mb, as whole megabytes; 0 if it is no size.
directive_mb() {
  local factor=1
  [[ $1 =~ ^0*([0-9]{1,15})([kKmMgG]?)[bB]?$ ]] || { echo 0; return; }
  case ${BASH_REMATCH[2]} in
    [kK]) factor=1024 ;;
    [mM]) factor=1048576 ;;
    [gG]) factor=1073741824 ;;
  esac
  echo $(((BASH_REMATCH[1] * factor + 1048575) / 1048576))
}

# values_in_file NAME FILE DEPTH: prints each value of a directive, also from included files.
values_in_file() {
  local name value file
  [ -f "$2" ] && [ -r "$2" ] && [ "$3" -le 4 ] || return 0
  while IFS=$' \t' read -r name value || [ -n "$name" ]; do
    value=${value%$'\r'}
    value=${value#[\"\']}
    value=${value%[\"\']}
    if [[ $name = "$1" ]]; then
      echo "$value"
    elif [[ $name = include ]]; then
      [[ $value = /* || $2 != */* ]] || value=${2%/*}/$value
      local IFS=
      for file in $value; do values_in_file "$1" "$file" $(($3 + 1)); done
    fi
  done <"$2"
}

# directive NAME ARGUMENT...: prints its value for a server's command line. As in the server, a flag
# overrides the environment, which overrides the file. Call it in a subshell.
directive() {
  local name=$1 value variable
  shift
  shopt -s nocasematch
  value=$(values_in_file "$name" "${1:-}" 0)
  value=${value##*$'\n'}
  for variable in "${!ENGRAM_@}"; do
    [[ ${variable//_/-} != "engram-$name" ]] || value=${!variable}
  done
  while [ $# -gt 0 ]; do
    case $1 in
      "--$name") value=${2:-} ;;
      "--$name="*) value=${1#*=} ;;
    esac
    shift
  done
  echo "$value"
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

# heap_for_limit_mb LIMIT COMMAND [POOL]: prints the heap for a memory limit, by the rule of
# MemorySizing. POOL is what socket buffers and Lua get, in megabytes, or "roomy" for the rule of a
# flash tier and of earlier releases. A host keeps a third, because each member needs its own pool.
heap_for_limit_mb() {
  local third=$((($1 - 192) * 2 / 3)) roomy=$(($1 * 19 / 20 - 320)) pool=${3:-} dense
  roomy=$((third > roomy ? third : roomy))
  if [ "$2" = host ]; then
    echo "$third"
  elif [ "$pool" = roomy ]; then
    echo "$roomy"
  else
    dense=$((($1 - 240 - ${pool:-$((64 + $1 / 128))}) * 48 / 49))
    [ -n "$pool" ] || [ "$dense" -ge 256 ] || dense=$roomy
    echo "$dense"
  fi
}

# endpoint_heap_mb [LIMIT]: prints the largest heap of `engram endpoint`.
endpoint_heap_mb() {
  local heap=$(((${1:-1024} - 128) / 2))
  echo $((heap < 64 ? 64 : heap > 256 ? 256 : heap))
}

# region_mb HEAP: prints the size of G1's regions. Each holds a page of keys, and every young
# collection visits all pages, so a heap has at most 4,096 as long as they stay quick to copy.
region_mb() {
  local region=2
  while [ "$region" -lt 32 ] && [ "$1" -gt $((region * 4096)) ]; do region=$((region * 2)); done
  echo "$region"
}

# has_flash_tier ARGUMENT...: succeeds if the node with this command line has a flash tier.
has_flash_tier() {
  [ "$(directive_mb "$(directive flash-size "$@")")" -gt 0 ]
}

# chosen_pool ARGUMENT...: prints the POOL of the node with this command line. A node keeps the rule
# that it began with, so a new one marks its directory.
chosen_pool() {
  local pool directory marker
  pool=$(directive_mb "$(directive native-pool-size "$@")")
  directory=$(directive dir "$@")
  marker=${directory:=.}/dense-heap
  if has_flash_tier "$@"; then
    echo roomy
  elif [ "$pool" -gt 0 ]; then
    echo "$pool"
    mark "$marker" || true
  elif [ ! -e "$marker" ]; then
    { [ -z "$(ls -A "$directory/log" 2>/dev/null)" ] && mark "$marker"; } || echo roomy
  fi
}

mark() {
  { mkdir -p "${1%/*}" && echo 'ENGRAM_HEAP=auto gives this node the larger heap.' >"$1"; } 2>/dev/null
}

# automatic_heap ROOT [COMMAND ARGUMENT...]: prints the heap that fits the memory limit, or nothing
# if there is no limit.
automatic_heap() {
  local limit pool='' heap
  limit=$(memory_limit_mb "$1") || return 0
  if [ "$limit" -lt 384 ]; then
    echo "engram: the memory limit is $limit MB, but a server needs at least 384 MB" >&2
    return 64
  fi
  if [ "$(memory_limit_mb "$1" own)" = "$limit" ]; then
    [ "${2:-host}" = host ] || pool=$(chosen_pool "${@:3}")
    heap=$(heap_for_limit_mb "$limit" "${2:-node}" "$pool")
    if [ "$heap" -lt 128 ]; then
      echo "engram: native-pool-size leaves less than 128 MB of the $limit MB for the heap" >&2
      return 64
    fi
    echo "${heap}m"
  else
    # Other processes share an ancestor's limit, as they share a machine.
    echo "$((limit / 4 > 128 ? limit / 4 : 128))m"
  fi
}
