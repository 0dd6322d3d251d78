# shellcheck shell=bash
# Finds or installs the programs that the build and the tests need. Sourced by the launcher.
#
# Only apt_install needs root or sudo; everything else goes into the user's cache. A function that
# cannot provide a required program exits with 3.

tools=${ENGRAM_TOOLS:-${XDG_CACHE_HOME:-${HOME:-}/.cache}/engram}
[[ $tools = /* ]] || export ENGRAM_TOOLS=$PWD/$tools
tools=${ENGRAM_TOOLS:-$tools}
find_java=$(dirname "${BASH_SOURCE[0]}")/java25
conda_hint="install micromamba, mamba or conda and run this command again"

# shellcheck source=.mvn/debian-tools.sh
. "$(dirname "${BASH_SOURCE[0]}")/debian-tools.sh"

has() { command -v "$1" >/dev/null; }
has_java() { "$find_java" >/dev/null 2>&1; }
has_maven() { has mvn && [[ $(mvn --version 2>/dev/null) =~ Apache\ Maven\ (3\.[1-9][0-9]|[4-9])\. ]]; }
has_node() { has npm && [[ $(node --version 2>/dev/null) =~ ^v([0-9]+) ]] && [ "${BASH_REMATCH[1]}" -ge 26 ]; }

setup_failed() {
  echo "engram: $*" >&2
  exit 3
}

# install_once NAME INSTALLER ARGUMENT...: calls INSTALLER PREFIX ARGUMENT... to create $tools/NAME,
# unless an earlier call with the same arguments succeeded.
install_once() (
  prefix=$tools/$1 installer=$2
  shift 2
  installed() { [ "$(cat "$prefix/.installed" 2>/dev/null)" = "$*" ]; }
  installed "$@" && return
  mkdir -p "$tools" || return
  if has flock; then
    exec 8>"$prefix.lock" && flock 8
    installed "$@" && return
  fi
  rm -rf "$prefix"
  "$installer" "$prefix" "$@" >&2 && echo "$*" >"$prefix/.installed"
)

conda_create() {
  local conda
  conda=$(command -v micromamba || command -v mamba || command -v conda) || return
  echo "engram: installing ${*:2} from conda-forge into $1 ..."
  "$conda" create -y -q -p "$1" -c conda-forge --override-channels "${@:2}"
}

# conda_install NAME PACKAGE...: provides the packages in $tools/NAME.
conda_install() { install_once "$1" conda_create "${@:2}"; }

# unpack_archive PREFIX FILE SHA256: unpacks the top directory of a .tar.gz file as PREFIX.
unpack_archive() {
  if [ "$(sha256 <"$2")" != "$3  -" ]; then
    echo "engram: ${2##*/} does not have the expected SHA-256 checksum"
    return 1
  fi
  mkdir "$1" && tar -xzf "$2" -C "$1" --strip-components=1 --no-same-owner
}

sha256() { if has sha256sum; then sha256sum; else shasum -a 256; fi; }

# unpack_download PREFIX URL SHA256
unpack_download() (
  work=$(mktemp -d) || return
  trap 'rm -rf "$work"' EXIT
  archive=$work/${2##*/}
  echo "engram: downloading ${2##*/} into $1 ..."
  if has curl; then
    curl -fsSL --connect-timeout 20 --speed-time 60 -o "$archive" "$2"
  else
    wget -nv --timeout=60 --tries=1 -O "$archive" "$2"
  fi || return
  unpack_archive "$1" "$archive" "$3"
)

# conda_use NAME PACKAGE...: also appends them to PATH, where they hide no system program.
conda_use() {
  conda_install "$@" && PATH=$PATH:$tools/$1/bin
}

apt_install() (
  apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq)
  has apt-get || return
  if [ "$(id -u)" -ne 0 ]; then
    has sudo || return
    if [ -t 0 ]; then apt=(sudo "${apt[@]}"); else apt=(sudo -n "${apt[@]}"); fi
  fi
  # Checks may run side by side, and a second apt-get would fail.
  if has flock && mkdir -p "$tools" 2>/dev/null && [ -w "$tools" ]; then
    exec 8>"$tools/apt.lock" && flock 8
  fi
  echo "engram: installing $* with apt-get ..." >&2
  "${apt[@]}" update >&2 && "${apt[@]}" install -y --no-install-recommends "$@" >&2
)

provide_java() {
  has_java || conda_install jdk-25 openjdk=25 ||
    install_once debian-jdk debian_unpack_jdk 25 || apt_install openjdk-25-jdk-headless
  has_java || setup_failed "no Java 25 found; install a JDK 25 (for example Temurin 25)," \
    "set ENGRAM_JAVA to its bin/java, or $conda_hint"
}

# Prints flags with which javac needs a fifth less CPU time, unless the user has chosen a collector.
maven_memory_flags() {
  [[ "${MAVEN_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" != *+Use*GC* ]] || return 0
  echo -n "-XX:+UseParallelGC -XX:InitialRAMPercentage=6 -XX:MetaspaceSize=256m "
  [ "$(uname -s)" != Linux ] || echo -n "-XX:+UseTransparentHugePages "
}

provide_any_maven() {
  if has mvn || conda_use maven maven openjdk=25; then
    return
  elif install_once debian-maven debian_unpack maven; then
    PATH=$PATH:$tools/debian-maven/usr/share/maven/bin
  else
    apt_install maven
  fi
}

# download_maven PREFIX VERSION SHA256: an older Maven fetches the release, so the user's mirrors
# and proxies apply.
download_maven() (
  provide_any_maven && work=$(mktemp -d) || return
  trap 'rm -rf "$work"' EXIT
  echo "engram: downloading Maven $2 into $1 ..."
  # The empty .mvn hides the configuration of any project above this directory.
  mkdir "$work/.mvn" && cd "$work" &&
    mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
      "-Dartifact=org.apache.maven:apache-maven:$2:tar.gz:bin" -DoutputDirectory=. </dev/null &&
    unpack_archive "$1" "apache-maven-$2-bin.tar.gz" "$3"
)

provide_maven() {
  # Maven's toolchain discovery reads variables named JAVA*_HOME.
  JAVA25_HOME=$(dirname "$(dirname "$(readlink -f "$("$find_java")")")")
  export JAVA25_HOME
  if [ -x "$JAVA25_HOME/bin/javac" ]; then
    # On this JDK Maven compiles in its own process, instead of starting javac for each module.
    export JAVA_HOME=$JAVA25_HOME
    MAVEN_OPTS=$(maven_memory_flags)${MAVEN_OPTS:-}
    export MAVEN_OPTS="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow $MAVEN_OPTS"
  fi
  has java || export JAVA_HOME=${JAVA_HOME:-$JAVA25_HOME}
  has_maven && return
  install_once maven-release download_maven 3.10.3 b1700e1b386c37af31b844749c33b478b7074646af6bd7f399eede47538176a1 ||
    setup_failed "the build needs Maven 3.10 or newer; install it, or $conda_hint"
  PATH=$tools/maven-release/bin:$PATH
}

# prepare_build CHECKOUT
prepare_build() {
  local jar
  # A build of release 0.3 leaves resources and generated sources that now belong to other modules.
  [ ! -e "$1/node/server/target/classes/commands/search.json" ] || rm -rf "$1"/node/{core,server}/target
  # Release 0.4 generated these from a message that has another name now.
  rm -f "$1"/node/server/target/generated-sources/protobuf/io/engramdb/node/transaction/v1/Bell{,OrBuilder}.java
  # Maven writes into the jars that it replaces; servers that run go on reading the old ones.
  for jar in "$1"/node/target/*.jar "$1"/node/target/lib/{node,txlog,snapshot}-*.jar; do
    [ -f "$jar" ] && cp -p "$jar" "$jar.new" && mv "$jar.new" "$jar"
  done
}

# provide_server VARIABLE PROGRAM VERSION CONSEQUENCE: exports the path of a reference server.
provide_server() {
  if [ -n "${!1:-}" ]; then
    has "${!1}" || setup_failed "$1 is '${!1}', which is not an executable"
  elif conda_install "$2-$3" "$2=$3"; then
    export "$1=$tools/$2-$3/bin/$2"
  else
    echo "engram: warning: no $2 $3, so $4; set $1, or $conda_hint" >&2
  fi
}

# Prints the Debian packages of the missing test dependencies.
missing_packages() {
  has redis-server || echo redis-server
  { has redis-cli && has redis-benchmark; } || echo redis-tools
  has openssl || echo openssl
  has tclsh || echo tcl
  has ss || echo iproute2
  has patch || echo patch
  has xz || echo xz-utils
  type -P kill >/dev/null || echo procps
  local module package
  for module in flask flask_restful redis.cluster rq; do
    package=${module%.*}
    /usr/bin/python3 -c "import $module" 2>/dev/null || echo "python3-${package/_/-}"
  done
}

# provide_python_packages PACKAGE...: makes Debian's packages visible to the system's Python. Unlike
# PYTHONPATH, the user's site directory does not affect other versions of Python.
provide_python_packages() {
  install_once debian-python debian_unpack_python "$@" && export PYTHONUSERBASE=$tools/debian-python
}

provide_packages() {
  local missing
  read -r -a missing <<<"$(missing_packages | xargs)"
  if [ ${#missing[@]} -gt 0 ] && ! apt_install "${missing[@]}"; then
    conda_use programs redis-server=7.2.5 openssl tk
    read -r -a missing <<<"$(missing_packages | grep ^python3- | xargs)"
    [ ${#missing[@]} -eq 0 ] || provide_python_packages "${missing[@]}"
  fi
  read -r -a missing <<<"$(missing_packages | xargs)"
  [ ${#missing[@]} -eq 0 ] || setup_failed "the tests need system packages that could not be" \
    "installed; on Debian, run as root: apt-get install ${missing[*]}"
}

download_node() {
  local version=v26.13.1 cpu sum
  case $(uname -sm) in
    'Linux x86_64') cpu=x64 sum=518674de2b621728a5e4486f5fb3b7d2900bb3cc4aa97969edaa463db99f9778 ;;
    'Linux aarch64') cpu=arm64 sum=80a330b35415382878df18d41afbd106ea89bfb3be0087d6608e289a14c5cc7d ;;
    *) return 1 ;;
  esac
  install_once nodejs-release unpack_download \
    "${ENGRAM_NODEJS_MIRROR:-https://nodejs.org/dist}/$version/node-$version-linux-$cpu.tar.gz" "$sum"
}

provide_node() {
  has_node && return
  if conda_install nodejs nodejs=26; then
    PATH=$tools/nodejs/bin:$PATH
  elif download_node; then
    PATH=$tools/nodejs-release/bin:$PATH
    has_node || apt_install libatomic1 # The release links to it, and a minimal system lacks it.
  fi
  has_node || setup_failed "the console and the tests need npm and Node.js 26 or newer;" \
    "install them, or $conda_hint"
}

provide_linters() {
  local pinned=(ruff==0.16.9 mypy==2.3.0) prefix=$tools/linters
  conda_install linters "${pinned[@]}" shellcheck==0.11.0 || has shellcheck || apt_install shellcheck
  has rubocop || apt_install rubocop || echo "rubocop is missing: Ruby files are not linted" >&2
  # The pinned linters take precedence on PATH; the Python that came with them must not.
  local linter
  mkdir -p "$prefix/exported"
  PATH=$prefix/exported:$PATH
  for linter in shellcheck ruff mypy; do
    [ -x "$prefix/bin/$linter" ] && ln -sf "../bin/$linter" "$prefix/exported/"
    has "$linter" || setup_failed "$linter is missing; install it, or $conda_hint"
  done
}

# Debian 12's redis-py is too old for RESP3.
provide_redis_py() {
  [ -n "${REDIS_PY_PYTHON:-}" ] && return
  if conda_install redis-py-7.4.0 redis-py=7.4.0; then
    export REDIS_PY_PYTHON=$tools/redis-py-7.4.0/bin/python
  else
    echo "engram: warning: no redis-py 7.4.0, so the test of its JSON API is skipped;" \
      "set REDIS_PY_PYTHON, or $conda_hint" >&2
  fi
}

provide_test_tools() {
  provide_java
  provide_maven
  provide_packages
  provide_node
  provide_linters
  provide_server ENGRAM_ORACLE redis-server 7.2.5 "replies are compared with the Redis on PATH"
  provide_server VALKEY_SERVER valkey-server 9.1.0 "the tests against Valkey are skipped"
  provide_server REDIS8_SERVER redis-server 8.8.0 "the tests of its commands and RDB files are skipped"
}
