# shellcheck shell=bash
# Unpacks Debian's packages into a private directory, without privileges. Sourced by tools.sh.
#
# Debian 12 has no JDK 25, but its mirrors also carry Debian 13 and its keyring verifies that
# release. apt runs with its own lists and cache, so the system's packages are not affected.

debian_keyring=/usr/share/keyrings/debian-archive-keyring.gpg

# Prints the configured repositories that may be Debian mirrors.
# shellcheck disable=SC2016 # apt expands the format
debian_mirrors() {
  apt-get indextargets --no-release-info --format '$(RELEASE) $(COMPONENT) $(REPO_URI)' |
    awk '$1 ~ /^(bookworm|trixie|(old)*stable)$/ && $2 == "main" && !seen[$3]++ { print $3 }'
}

# debian_download WORK PACKAGE...: downloads the packages and their dependencies to WORK/archives.
# They come from Debian 13, unless $debian_release names the system's own release.
debian_download() {
  local work=$1 mirror
  mkdir -p "$work"/{lists/partial,archives/partial,empty} || return
  cat >"$work/apt.conf" <<CONF
#clear APT::Update;
#clear APT::Default-Release;
#clear APT::Architectures;
APT::Architecture "${debian_architecture:-$(dpkg --print-architecture)}";
Acquire::Languages "none";
Dir::Cache "$work" { Archives "$work/archives"; };
Dir::State "$work" { Lists "$work/lists"; status "$work/status"; };
Dir::Etc { SourceList "$work/sources.list"; SourceParts "$work/empty"; };
Dir::Etc { Preferences "$work/preferences"; PreferencesParts "$work/empty"; };
CONF
  if [ -n "${debian_release:-}" ]; then
    cp /var/lib/dpkg/status "$work/status" || return
  else
    # Without this entry Maven would bring a second Java runtime.
    printf '%s\n' 'Package: default-jre-headless' 'Status: install ok installed' \
      'Architecture: all' 'Version: 2:25' >"$work/status"
  fi
  for mirror in $(debian_mirrors); do
    echo "deb [signed-by=$debian_keyring] $mirror ${debian_release:-trixie} main" >"$work/sources.list"
    apt-get -c "$work/apt.conf" -qq update --error-on=any &&
      apt-get -c "$work/apt.conf" -qq install --download-only --no-install-recommends "${@:2}" &&
      return
  done
  return 1
}

# debian_unpack PREFIX PACKAGE...
debian_unpack() (
  has apt-get && [ -r "$debian_keyring" ] && work=$(mktemp -d) || return
  trap 'rm -rf "$work"' EXIT
  chmod 755 "$work" # Under root, apt downloads as the user _apt.
  echo "engram: unpacking ${*:2} from Debian ${debian_release:-13} into $1 ..."
  debian_download "$work" "${@:2}" || return
  for package in "$work"/archives/*.deb; do
    dpkg-deb --extract "$package" "$1" || return
  done
  find "$1" -type l -lname '/*' | while IFS= read -r link; do
    ln -sfn "$1$(readlink "$link")" "$link" || exit
  done
)

# debian_unpack_python PREFIX PACKAGE...: PREFIX becomes a PYTHONUSERBASE for the system's Python,
# with these packages and the user's own.
debian_unpack_python() {
  local debian_release site
  debian_release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release) && debian_unpack "$@" &&
    site=$(PYTHONUSERBASE=$1 /usr/bin/python3 -m site --user-site) && mkdir -p "$site" || return
  { echo "$1/usr/lib/python3/dist-packages" && /usr/bin/python3 -m site --user-site; } >"$site/debian.pth"
}

# debian_use_private_libc PREFIX PROGRAM...: links programs to the unpacked C library, because they
# need glibc 2.38. Unlike LD_LIBRARY_PATH, this does not affect the processes that they start.
debian_use_private_libc() {
  local loaders=("$1"/usr/lib/*-linux-gnu/ld-linux*.so.?) program
  local libraries=${loaders[0]%/*}
  for program in "${@:2}"; do
    "${loaders[0]}" --library-path "$libraries" "$1/usr/bin/patchelf" \
      --set-interpreter "${loaders[0]}" --force-rpath --set-rpath "\$ORIGIN/../lib:$libraries" \
      "$program" || return
  done
}

# debian_write_trust_store PREFIX JDK: makes the JDK trust the machine's certificate authorities,
# or Debian's if the machine has none.
debian_write_trust_store() {
  local authorities=("${SSL_CERT_FILE:-/etc/ssl/certs/ca-certificates.crt}")
  [ -s "${authorities[0]}" ] || authorities=("$1"/usr/share/ca-certificates/mozilla/*.crt)
  cat >"$1/TrustStore.java" <<'JAVA'
void main(String[] arguments) throws Exception {
  var store = KeyStore.getInstance("JKS");
  store.load(null, null);
  for (var authority : CertificateFactory.getInstance("X.509").generateCertificates(System.in)) {
    store.setCertificateEntry("authority-" + store.size(), authority);
  }
  try (var out = new FileOutputStream(arguments[0])) {
    store.store(out, "changeit".toCharArray());
  }
}
JAVA
  rm -f "$2/lib/security/cacerts"
  cat "${authorities[@]}" | "$2/bin/java" "$1/TrustStore.java" "$2/lib/security/cacerts"
}

# debian_unpack_jdk PREFIX VERSION: PREFIX/home appears once the JDK is complete.
debian_unpack_jdk() {
  local jdk
  debian_unpack "$1" "openjdk-$2-jdk-headless" patchelf || return
  jdk=$1/usr/lib/jvm/java-$2-openjdk-$(dpkg --print-architecture)
  debian_use_private_libc "$1" "$jdk"/bin/* "$jdk/lib/jspawnhelper" &&
    debian_write_trust_store "$1" "$jdk" &&
    ln -s "$jdk" "$1/home"
}
