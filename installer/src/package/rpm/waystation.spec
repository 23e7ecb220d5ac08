# Packages the files staged by package.sh unchanged: no stripping, no jar repacking.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _buildhost localhost
%global _binary_filedigest_algorithm 8
%global use_source_date_epoch_as_buildtime 1
%global _rpmfilename waystation-%{package_version}-1.%{_target_cpu}.rpm

Name: waystation
Version: %{package_version}
Release: 1
Summary: Highly available message queue for RocketMQ and JMS applications
License: Apache-2.0
ExclusiveArch: x86_64 aarch64
# The runtime's libraries are private, and its desktop libraries (X11, ALSA) are never loaded.
AutoReqProv: no
Requires: %{runtime_requires}, util-linux >= 2.32, coreutils, grep
Requires(post): /usr/sbin/useradd, util-linux, coreutils

%description
Waystation combines a name server, a replicated broker and a web console in
one service. The package includes its own Java runtime.

%install
mkdir -p "%{buildroot}"
cp -al "%{staged}/." "%{buildroot}"

%post
/usr/lib/waystation/libexec/post-install prepare || exit
[ ! -d /run/systemd/system ] || systemctl daemon-reload
if [ "$1" -eq 1 ]; then
  systemctl --no-reload preset waystation.service > /dev/null 2>&1 || :
  /usr/lib/waystation/libexec/post-install welcome
fi

%preun
if [ "$1" -eq 0 ]; then
  systemctl --no-reload disable --now waystation.service > /dev/null 2>&1 || :
  [ ! -e /var/lib/waystation/data/node.state ] || waystation stop --home /var/lib/waystation
fi

%postun
[ "$1" -ne 0 ] || rm -rf /usr/lib/waystation-releases
[ ! -d /run/systemd/system ] || systemctl daemon-reload || :

%posttrans
# Only now have the jars of the old version been removed.
/usr/lib/waystation/libexec/post-install publish

%files
%defattr(-,root,root,-)
%config(noreplace) /etc/waystation/jvm.options
%config(noreplace) /etc/waystation/logback.xml
/usr/bin/waystation
/usr/lib/systemd/system/waystation.service
/usr/lib/waystation
/usr/share/applications/waystation.desktop
/usr/share/bash-completion/completions/waystation
/usr/share/doc/waystation
/usr/share/man/man1/waystation.1.gz
/usr/share/waystation
