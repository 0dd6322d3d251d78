# shellcheck shell=bash
# Installs the programs that only the long suite needs. Sourced after tools.sh.

# provide_programs 'PROGRAM...' NAME PACKAGE...: puts only those programs first on PATH.
provide_programs() {
  local program prefix=${tools:?}/$2
  conda_install "${@:2}" || setup_failed "the long suite needs $1; ${conda_hint:?}"
  mkdir -p "$prefix/exported"
  for program in $1; do
    ln -sf "../bin/$program" "$prefix/exported/"
  done
  PATH=$prefix/exported:$PATH
}

require_packages() {
  apt_install "$@" ||
    setup_failed "the long suite needs system packages; on Debian, run as root: apt-get install $*"
}

# RedisVL refuses redis-py 7.2 and newer, and the cluster client of 7.1 cannot send its FT._LIST.
provide_redisvl() {
  [ -n "${REDISVL_PYTHON:-}" ] && return
  conda_install redisvl-0.16.0 redisvl=0.16.0 redis-py=6.4.0 ||
    setup_failed "the long suite needs RedisVL 0.16; set REDISVL_PYTHON, or ${conda_hint:?}"
  export REDISVL_PYTHON=$tools/redisvl-0.16.0/bin/python
}

provide_cluster_tools() {
  compgen -G '/usr/lib/*/faketime/libfaketimeMT.so.1' >/dev/null || require_packages libfaketime
  provide_redis_py
  provide_redisvl
  has chromium || require_packages chromium fonts-liberation
  has sidekiq || require_packages ruby-sidekiq
  /usr/bin/python3 -c 'import celery' 2>/dev/null || require_packages python3-celery
  provide_programs aws awscli awscli=2.36.47
  provide_programs terraform terraform terraform=1.15.5 terraform-provider-aws=6.46.0
}

provide_container_tools() {
  [ "$(id -u)" -eq 0 ] || setup_failed "the parts 'install' and 'kubernetes' create namespaces and" \
    "containers, so they need root; the parts 'cluster' and 'flash' do not"
  { has runc && has umoci && has ip && has dnsmasq; } ||
    require_packages runc umoci iproute2 dnsmasq-base
  [ -d /usr/share/i18n/locales ] || require_packages locales
  has promtool || require_packages prometheus
  has skopeo || require_packages skopeo
  has systemd-analyze || require_packages systemd
}

# debian_unpack_arm64_java PREFIX VERSION: PREFIX/bin/java runs that Java under emulation.
debian_unpack_arm64_java() {
  local java=$1/usr/lib/jvm/java-$2-openjdk-arm64
  debian_architecture=arm64 debian_unpack "$1" "openjdk-$2-jre-headless" || return
  mkdir -p "$1/bin" && ln -sfn usr/lib "$1/lib" && cp "$java/release" "$1/" || return
  printf '#!/usr/bin/env bash\nexec qemu-aarch64 -cpu neoverse-n1 -L %q %q "$@"\n' \
    "$1" "$java/bin/java" >"$1/bin/java" && chmod +x "$1/bin/java"
}

provide_arm64_java() {
  [ -n "${ENGRAM_ARM64_JAVA:-}" ] && return
  has qemu-aarch64 || require_packages qemu-user
  install_once arm64-java debian_unpack_arm64_java 25 ||
    setup_failed "the part 'arm64' needs Debian, or ENGRAM_ARM64_JAVA set to an ARM64 Java 25"
  export ENGRAM_ARM64_JAVA=$tools/arm64-java/bin/java
}

# provide_long_suite_tools 'PART...'
provide_long_suite_tools() {
  [[ $1 =~ install|kubernetes ]] && provide_container_tools
  [[ $1 =~ arm64 ]] && provide_arm64_java
  [[ $1 =~ cluster ]] && provide_cluster_tools
  [[ $1 =~ cluster|install|kubernetes ]] && provide_programs weed seaweedfs seaweedfs=4.18
  [[ $1 =~ install ]] && provide_programs docker-compose compose docker-compose=5.5.1
  [[ $1 =~ kubernetes ]] &&
    provide_programs 'etcd helm kubectl kube-apiserver kube-controller-manager kube-scheduler' \
      kubernetes kubernetes-server=1.34.3 kubernetes-client=1.34.3 etcd=3.4.16 kubernetes-helm=4.2.0
  return 0
}
