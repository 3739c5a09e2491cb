# The tarball's files at the usual paths of an RPM. `pack` defines the qw_ macros.

# The files are already stripped and compressed, and stay identical to the tarball's.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# Every version of rpm can read gzip.
%global _binary_payload w6.gzdio
# Under /usr/libexec, SELinux labels the files as programs.
%global bundle /usr/libexec/quorumwatch

Name: quorumwatch
Version: %{qw_version}
Release: %{qw_release}
Summary: Prometheus exporter and alerting daemon for clustered systems
License: Apache-2.0, and others for the bundled libraries
Source0: %{qw_name}.tar.gz
# The bundled libraries are private: they satisfy no other package, and need none.
AutoReqProv: no
# The unit reloads with it.
Requires: /usr/bin/kill

%description
%{qw_description}

%prep
%setup -q -n %{qw_name}

%install
for directory in %{bundle} /usr/bin /usr/lib/systemd/system /usr/share/licenses /etc/quorumwatch /etc/default; do
  mkdir -p %{buildroot}$directory
done
cp -a quorumwatch lib %{buildroot}%{bundle}
ln -s ../libexec/quorumwatch/quorumwatch %{buildroot}/usr/bin/quorumwatch
cp -a share %{buildroot}/usr
cp -a licenses %{buildroot}/usr/share/licenses/quorumwatch
cp -a LICENSE %{buildroot}/usr/share/licenses/quorumwatch
sed -i 's|/opt/quorumwatch/share|/usr/share|; s|/opt/quorumwatch|%{bundle}|' quorumwatch.service quorumwatch.yml
cp quorumwatch.service %{buildroot}/usr/lib/systemd/system
cp quorumwatch.yml %{buildroot}/etc/quorumwatch
cp %{qw_deploy}/debian/default %{buildroot}/etc/default/quorumwatch

%post
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || true
fi

%preun
# The argument is 0 for a removal, and 1 for an upgrade.
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then
  systemctl disable --quiet --now quorumwatch.service || true
fi

%postun
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || true
fi

%posttrans
%(sed -n '/^check_configuration/,/^. >&2$/p' %{qw_deploy}/debian/postinst)
if [ -d /run/systemd/system ] && systemctl --quiet is-active quorumwatch.service && check_configuration; then
  systemctl try-restart quorumwatch.service || true
fi

%files
%defattr(-, root, root, -)
%{bundle}
/usr/bin/quorumwatch
/usr/lib/systemd/system/quorumwatch.service
%dir /etc/quorumwatch
%config(noreplace) /etc/quorumwatch/quorumwatch.yml
%config(noreplace) /etc/default/quorumwatch
/usr/share/quorumwatch
%doc /usr/share/doc/quorumwatch
%doc /usr/share/man/man1/quorumwatch.1.gz
%license /usr/share/licenses/quorumwatch
/usr/share/bash-completion/completions/quorumwatch
/usr/share/fish/vendor_completions.d/quorumwatch.fish
/usr/share/zsh/site-functions/_quorumwatch
