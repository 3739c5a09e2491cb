# shellcheck shell=bash
# Installs packages without removing any, and without starting, restarting or enabling a service. Needs $root.

cache=$root/.cache/packages
no_cluster=/etc/postgresql-common/createcluster.d/quorumwatch.conf

say() { echo "packages: $*"; }
fail() { say "$@" >&2; exit 1; }

apt_get() { apt-get -q -o DPkg::Lock::Timeout=500 --no-install-recommends "$@"; }

prepare_apt() {
  local program
  export DEBIAN_FRONTEND=noninteractive LC_ALL=C NEEDRESTART_SUSPEND=1 UCF_FORCE_CONFFOLD=1
  umask 022
  # Two installations at once would each take the other for an interrupted one.
  exec 9</var/lib/dpkg
  flock 9
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  chmod 755 "$scratch"
  # Package scripts control services through these programs. Unlike a policy-rc.d, a PATH affects only this run.
  mkdir "$scratch/bin"
  for program in invoke-rc.d deb-systemd-invoke service; do ln -s /bin/true "$scratch/bin/$program"; done
  dpkg_path=$scratch/bin:/usr/sbin:/usr/bin:/sbin:/bin
  apt-get -q update | tail -n 1
  if dpkg-query -W -f '${db:Status-Status}\n' | grep -E '^(half-|unpacked|triggers-)' >/dev/null ||
    compgen -G '/var/lib/dpkg/updates/[0-9]*' >/dev/null; then
    say "completing an interrupted installation"
    # This fails for packages whose dependencies are missing, which the next command installs.
    PATH=$dpkg_path dpkg --force-confold --configure --pending >/dev/null 2>&1 || true
    install_packages --fix-broken
  fi
}

# announce TEXT [NAME...]
announce() { [ $# -eq 1 ] || say "$1 ($(($# - 1))): ${*:2}"; }

install_packages() {
  local plan
  local -a removed added upgraded
  plan=$(apt_get install --simulate "$@") || fail "apt cannot install these packages:"$'\n'"$plan"
  mapfile -t removed < <(awk '$1 == "Remv" { print $2 }' <<<"$plan")
  mapfile -t added < <(awk '$1 == "Inst" && $3 !~ /^\[/ { print $2 }' <<<"$plan" | sort)
  mapfile -t upgraded < <(awk '$1 == "Inst" && $3 ~ /^\[/ { print $2 }' <<<"$plan" | sort)
  [ ${#removed[@]} -eq 0 ] ||
    fail "nothing was installed, because apt would remove: ${removed[*]}. Use a container or another machine."
  announce "will install, with all services disabled" "${added[@]}"
  announce "will upgrade, because other packages need the newer version" "${upgraded[@]}"

  # Without a terminal of its own, dpkg receives the same signals as this script.
  apt_get install -y --no-remove -o "DPkg::Path=$dpkg_path" -o DPkg::Options::=--force-confold -o DPkg::Use-Pty=false \
    -o "DPkg::Pre-Install-Pkgs::=${root@Q}/deploy/dependencies/keep-disabled $no_cluster" "$@" </dev/null 9<&- 2>&1 |
    tee "$scratch/log" | show_progress || fail "apt failed:"$'\n'"$(tail -n 40 "$scratch/log")"
  # After an interruption, this file stays until PostgreSQL is configured.
  rm -f "$no_cluster"
}

show_progress() {
  local line unpacked=0 configured=0
  while read -r line; do
    case $line in
      "Need to get "* | "Fetched "* | "Waiting for "*) say "$line" ;;
      "Unpacking "*) ((++unpacked % 20)) || say "$unpacked unpacked" ;;
      "Setting up "*) ((++configured % 20)) || say "$configured set up" ;;
    esac
  done
}

libraries_of() { apt-cache depends --important "$@" | awk '$1 == "Depends:" && $2 ~ /^lib/ { print $2 }'; }

# unpack_programs PACKAGE: copies the package's programs to $cache/bin. None of its scripts run.
unpack_programs() {
  local work=$scratch/$1
  install -d -o _apt "$work"
  (cd "$work" && apt-get -qq download "$1")
  dpkg-deb --extract "$work"/*.deb "$work/files"
  mkdir -p "$cache/bin"
  find "$work/files" -type f -regex '.*/s?bin/[^/]*' -exec install -t "$cache/bin" {} +
  touch "$cache/$1.unpacked"
  # After sudo, the owner of the source tree must still be able to write to the cache.
  chown -h --reference="$root" "$root/.cache"
  chown -hR --reference="$root" "$cache"
}
