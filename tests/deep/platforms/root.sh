# Sourced by the scripts in this directory: a minimal Debian 13 root that is kept between runs, so that builds are incremental.
source_dir=$(realpath "$(dirname "$(realpath "$0")")/../../..")
root=${QW_ROOTS:-$source_dir/.cache/roots}/$(basename "$0")
jobs=${QW_JOBS:-$(nproc)}

unavailable() {
  echo "$0: $1" >&2
  exit 77
}

# The Debian mirror in this machine's own apt sources.
mirror() {
  apt-get indextargets --no-release-info --format '$(RELEASE) $(REPO_URI)' | awk '$1 ~ /^(bookworm|trixie)$/ && !found++ { print $2 }'
}

make_root() {
  [ "$(id -u)" -eq 0 ] || unavailable "must be run as root"
  [ ! -e "$root/.complete" ] || return 0
  command -v debootstrap >/dev/null || unavailable "debootstrap is not installed (tests/packages installs it)"
  rm -rf --one-file-system "$root"
  mkdir -p "$root"
  # Without a mirror, debootstrap uses its default.
  debootstrap --variant=minbase trixie "$root" $(mirror) >"$root.log" 2>&1 || { tail -n 20 "$root.log"; exit 1; }
  grep -ls '^Acquire' /etc/apt/apt.conf.d/* | xargs -r -I{} cp --parents {} "$root" || true
  touch "$root/.complete"
}

# inside COMMAND...: runs it in the root, with the checkout mounted read-only at /src. The mounts end with the command.
inside() {
  mkdir -p "$root/src"
  unshare --mount --propagation private bash -c '
    mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev" && mount --rbind /sys "$0/sys" && mount --bind -o ro "$1" "$0/src" &&
    exec chroot "$0" env -i -C /src PATH=/usr/local/bin:/usr/sbin:/usr/bin HOME=/root LANG=C.UTF-8 "${@:2}"' "$root" "$source_dir" "$@"
}

# install_packages NAME...: also installs the build tools, and the programs that unit tests run.
install_packages() {
  set -- binutils ca-certificates ninja-build ccache pkgconf cmark-gfm promtool openssl "$@"
  inside sh -c 'apt-get -q update && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "$@"' sh "$@" >"$root.log" 2>&1 ||
    { tail -n 20 "$root.log"; exit 1; }
  command -v micromamba >/dev/null || unavailable "micromamba is not installed"
  install "$(command -v micromamba)" "$root/usr/bin"
  cp /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs"
  inside deploy/dependencies/toolchain --check 2>/dev/null || inside deploy/dependencies/toolchain
}

# build DIRECTORY CMAKE-ARGUMENTS...: the daemon and the unit tests, without optimisation.
build() {
  inside cmake -G Ninja -B "$@" --log-level=WARNING -DCMAKE_BUILD_TYPE=None -DCMAKE_CXX_FLAGS=-DQW_SLOW_BUILD \
    -DBUILD_TESTING=ON -DQW_ASSERTIONS=ON -DQW_CCACHE=ON
  inside ninja -C "$1" -j "$jobs" -k 0 manual_files unit_programs
}
