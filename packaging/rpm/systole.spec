# The paths, users and package names are those of upstream Pacemaker's RPMs, which pcs and crmsh expect on RPM systems.
# This file is built and checked on Debian (./dev rpm). It has not been tried on RHEL, Fedora or SLES.

# The flags of the project's release build instead of the distribution's, to share its compiler cache.
%bcond_with quick

# The release of Pacemaker whose clients are served. pcs 0.12 requires at least this one.
%global pacemaker_version 3.0.0
%global daemondir %{_libexecdir}/pacemaker
%global ocfdir %{_prefix}/lib/ocf/resource.d
%global settingsdir %{_sysconfdir}/sysconfig
%global statedir %{_localstatedir}/lib/pacemaker
%{!?_unitdir:%global _unitdir %{_prefix}/lib/systemd/system}
%{!?_tmpfilesdir:%global _tmpfilesdir %{_prefix}/lib/tmpfiles.d}
%global completiondir %{_datadir}/bash-completion/completions

Name:           systole
Version:        0.7.0
Release:        1%{?dist}
Summary:        High-availability cluster resource manager
License:        GPL-2.0-or-later
Group:          System/Daemons
Source0:        %{name}-%{version}.tar.gz

BuildRequires:  cmake >= 4.4
BuildRequires:  cmake(GTest)
BuildRequires:  cmake(benchmark)
BuildRequires:  cmake(nlohmann_json) >= 3.11
BuildRequires:  gcc-c++ >= 16
BuildRequires:  glibc-static
BuildRequires:  libstdc++-static
BuildRequires:  yaml-cpp-static
BuildRequires:  ninja-build
BuildRequires:  pam-devel
BuildRequires:  pkgconfig(blkid)
BuildRequires:  pkgconfig(bzip2)
BuildRequires:  pkgconfig(gmock)
BuildRequires:  pkgconfig(gnutls)
BuildRequires:  pkgconfig(libcfg)
BuildRequires:  pkgconfig(libcmap)
BuildRequires:  pkgconfig(libcpg)
BuildRequires:  pkgconfig(libcurl)
BuildRequires:  pkgconfig(libmicrohttpd)
BuildRequires:  pkgconfig(libmnl)
BuildRequires:  pkgconfig(libqb)
BuildRequires:  pkgconfig(libquorum)
BuildRequires:  pkgconfig(libsystemd)
BuildRequires:  pkgconfig(libvotequorum)
BuildRequires:  pkgconfig(libxml-2.0)
BuildRequires:  pkgconfig(mount)
BuildRequires:  pkgconfig(sqlite3)
BuildRequires:  pkgconfig(zlib)
BuildRequires:  python3
BuildRequires:  systemd-rpm-macros

Requires:       %{name}-cli = %{version}-%{release}
Requires:       corosync >= 3.1
Requires:       gnutls
Requires:       iproute
Requires:       nftables
Requires(pre):  %{name}-common = %{version}-%{release}
Requires(pre):  shadow-utils
Recommends:     resource-agents
Suggests:       criu
Suggests:       drbd-utils
Suggests:       wireguard-tools
Suggests:       fence-agents-all
Provides:       pacemaker = %{pacemaker_version}
Provides:       pcmk-cluster-manager = %{pacemaker_version}
Conflicts:      pacemaker
Conflicts:      pacemaker-remote

%description
Systole keeps services alive on a cluster of machines. It decides which node
runs what, starts and stops services through resource agents, and fences lost
nodes before their services start elsewhere. It takes the place of Pacemaker on
Corosync, with the same configuration, agents and tools.

This package has the daemons and pacemaker.service.

%package remote
Summary:        Remote node daemon of the Systole cluster resource manager
Group:          System/Daemons
Requires:       %{name}-cli = %{version}-%{release}
Requires:       gnutls
Requires:       iproute
Recommends:     resource-agents
Suggests:       criu
Provides:       pacemaker-remote = %{pacemaker_version}
Conflicts:      pacemaker
Conflicts:      pacemaker-remote

%description remote
The daemon for machines and containers that run services for a cluster without
being members of Corosync.

%package cli
Summary:        Command-line tools of the Systole cluster resource manager
Group:          System/Management
Requires:       %{name}-common = %{version}-%{release}
Requires:       bzip2
Requires:       gnutls
Provides:       pacemaker-cli = %{pacemaker_version}
Conflicts:      pacemaker-cli

%description cli
The tools that show, change, check and simulate a cluster, with the names and
options of Pacemaker's tools, and the command that explains its decisions.

%package common
Summary:        Common files of the Systole cluster resource manager
Group:          System/Daemons
BuildArch:      noarch
Requires:       logrotate
Requires(pre):  shadow-utils
# Without a version, because Pacemaker's libraries, which sbd needs, require the schemas of their own exact version.
Provides:       pacemaker-schemas
Provides:       group(haclient)
Provides:       user(hacluster)
Conflicts:      pacemaker-schemas

%description common
The schemas of the cluster's configuration, the manual, the settings of the
daemons, and the user, group and folders that they use.

%prep
%setup -q

%build
%if %{with quick}
unset CFLAGS CXXFLAGS LDFLAGS LANG
%{?caller_lang:export LANG=%{caller_lang}}
%global build_options --preset release
%else
%{?set_build_flags}
%global build_options -DCMAKE_BUILD_TYPE=None -DCMAKE_UNITY_BUILD=ON -DSYSTOLE_WERROR=OFF
%endif
cmake -S . -B build/release -G Ninja %{build_options} -DCMAKE_INSTALL_PREFIX=%{_prefix} \
    -DSYSTOLE_DAEMON_DIRECTORY=libexec/pacemaker -DSYSTOLE_SETTINGS_DIRECTORY=%{settingsdir} \
    -DSYSTOLE_ZSH_DIRECTORY=share/zsh/site-functions -DSYSTOLE_DOCUMENTATION=ON -DSYSTOLE_INSTALL_TEST_AGENTS=OFF
cmake --build build/release --target product -- %{?_smp_mflags}

%install
DESTDIR=%{buildroot} cmake --install build/release %{?with_quick:--strip}
# The units and settings are those of the Debian packages, with this system's folders.
put() {
    install -d "%{buildroot}$(dirname "$2")"
    sed 's|/etc/default/|%{settingsdir}/|; s|/usr/lib/pacemaker/|%{daemondir}/|' "$1" >"%{buildroot}$2"
}
put packaging/debian/systole.pacemaker.service %{_unitdir}/pacemaker.service
put packaging/debian/systole.systole-dashboard.service %{_unitdir}/systole-dashboard.service
put packaging/debian/systole.systole-actions.service %{_unitdir}/systole-actions.service
put packaging/debian/systole.systole-actions.socket %{_unitdir}/systole-actions.socket
put packaging/debian/systole.systole-corosync-metrics.socket %{_unitdir}/systole-corosync-metrics.socket
put packaging/debian/systole@.systole-corosync-metrics.service %{_unitdir}/systole-corosync-metrics@.service
put packaging/debian/systole.systole-guard.service %{_unitdir}/systole-guard.service
put packaging/debian/systole.systole-lone-start.service %{_unitdir}/systole-lone-start.service
put agents/remote/pacemaker_remote.service %{_unitdir}/pacemaker_remote.service
put packaging/debian/corosync.service.d/40-systole.conf %{_unitdir}/corosync.service.d/40-systole.conf
put packaging/debian/drbd.service.d/40-systole.conf %{_unitdir}/drbd.service.d/40-systole.conf
put packaging/debian/docker.service.d/40-systole.conf %{_unitdir}/docker.service.d/40-systole.conf
put packaging/debian/docker.service.d/41-systole-compose.conf %{_unitdir}/docker.service.d/41-systole-compose.conf
put packaging/debian/41-systole-vm.conf %{_unitdir}/libvirtd.service.d/41-systole-vm.conf
for unit in libvirt-guests virtqemud; do
    install -d %{buildroot}%{_unitdir}/$unit.service.d
    ln -s ../libvirtd.service.d/41-systole-vm.conf %{buildroot}%{_unitdir}/$unit.service.d/
done
install -D -m 755 packaging/debian/etc/libvirt/hooks/qemu.d/systole %{buildroot}%{_sysconfdir}/libvirt/hooks/qemu.d/systole
put packaging/debian/etc/needrestart/conf.d/systole.conf %{_sysconfdir}/needrestart/conf.d/systole.conf
put packaging/debian/etc/default/pacemaker %{settingsdir}/pacemaker
put packaging/debian/systole-common.pacemaker.logrotate %{_sysconfdir}/logrotate.d/pacemaker
put packaging/debian/systole-common.pacemaker.tmpfiles %{_tmpfilesdir}/pacemaker.conf
sed 's|^|%{buildroot}/|' packaging/debian/systole-common.dirs | xargs install -d
# Debian's rpm runs this script with dash, where it fails to compress the manual pages.
bash %{_rpmconfigdir}/brp-compress %{_prefix}

%check
%{buildroot}%{_sbindir}/systole --version | grep -F %{version}

# The text of the file follows each script. The accounts already exist before an upgrade, so a refusal has changed nothing.
%pre cli -f packaging/check-upgrade.sh

%pre remote -f packaging/check-upgrade.sh

%pre common -f packaging/check-upgrade.sh
getent group haclient >/dev/null || groupadd --system --gid 189 haclient
getent passwd hacluster >/dev/null ||
    useradd --system --uid 189 --gid haclient --home-dir %{statedir} --shell /sbin/nologin --comment "cluster manager" hacluster

%pre -f packaging/check-upgrade.sh
getent group systole-dashboard >/dev/null || groupadd --system systole-dashboard
getent passwd systole-dashboard >/dev/null ||
    useradd --system --gid systole-dashboard --home-dir / --shell /sbin/nologin --comment "cluster dashboard" systole-dashboard
# Release 0.6 put the account into haclient, whose members can read passwords.
[ "$(id -gn systole-dashboard)" != haclient ] || usermod --gid systole-dashboard systole-dashboard

# An upgrade neither stops nor starts a node. It restarts the dashboard if that runs. Debian's rpm lacks these macros.
%if %{defined systemd_post}
%post
%{ocfdir}/systole/mirror disk learn-all || :
[ ! -d /run/systemd/system ] || /lib/systemd/systemd-sysctl 60-systole.conf || :
%systemd_post pacemaker.service systole-dashboard.service systole-corosync-metrics.socket systole-actions.socket systole-actions.service systole-lone-start.service

%preun
%systemd_preun pacemaker.service systole-dashboard.service systole-corosync-metrics.socket systole-actions.socket systole-actions.service systole-lone-start.service

%postun
# Without the cluster, nothing would let the guarded units start.
if [ "$1" -eq 0 ]; then
    rm -f %{_sysconfdir}/systemd/system/*.d/40-systole-guard-1.conf %{_sysconfdir}/systemd/system.control/*.d/zzz-systole-*-1.conf
    systemctl daemon-reload || :
fi
%systemd_postun pacemaker.service
%systemd_postun_with_restart systole-dashboard.service

%post remote
%systemd_post pacemaker_remote.service

%preun remote
%systemd_preun pacemaker_remote.service

%postun remote
%systemd_postun pacemaker_remote.service
%endif

%files
%{daemondir}
%{ocfdir}/pacemaker
%{ocfdir}/systole
%{_sbindir}/crm_node
%{_sbindir}/fence_*
%{_sbindir}/pacemakerd
%{_prefix}/lib/sysctl.d/60-systole.conf
%{_prefix}/lib/systole
%{_unitdir}/corosync.service.d
%{_unitdir}/drbd.service.d
%{_unitdir}/pacemaker.service
%{_unitdir}/systole-actions.*
%{_unitdir}/systole-corosync-metrics*
%{_unitdir}/systole-dashboard.service
%{_unitdir}/systole-guard.service
%{_unitdir}/systole-lone-start.service
%{completiondir}/crm_node
%{completiondir}/pacemakerd
%{_mandir}/man7/*
%{_mandir}/man8/crm_node.8*
%{_mandir}/man8/fence_*
%{_mandir}/man8/pacemakerd.8*
%{_datadir}/systole/dashboard
%{_datadir}/systole/prometheus
%{_datadir}/systole/machine-files
%{_datadir}/systole/set-id
%{_datadir}/systole/guest-hook
%config(noreplace) %{_sysconfdir}/libvirt/hooks/qemu.d/systole

%files remote
%dir %{daemondir}
%{daemondir}/systole-agent-keeper
%{daemondir}/systole-mirror
%{daemondir}/systole-watch-finder
%{ocfdir}/pacemaker
%{ocfdir}/systole
%{_sbindir}/crm_node
%{_sbindir}/pacemaker?remoted
%{_sbindir}/systole-remote
%{_unitdir}/pacemaker_remote.service
%{completiondir}/crm_node
%{_mandir}/man7/ocf_*
%{_mandir}/man8/crm_node.8*
%{_mandir}/man8/pacemaker?remoted.8*
%{_mandir}/man8/systole-remote.8*

%files cli
%{_sbindir}/attrd_updater
%{_sbindir}/cib*
%{_sbindir}/crm_[!n]*
%{_sbindir}/crmadmin
%{_sbindir}/iso8601
%{_sbindir}/stonith_admin
%{_sbindir}/systole
%{completiondir}/attrd_updater
%{completiondir}/cib*
%{completiondir}/crm_[!n]*
%{completiondir}/crmadmin
%{completiondir}/iso8601
%{completiondir}/stonith_admin
%{completiondir}/systole
%{_datadir}/zsh/site-functions/_systole
%{_mandir}/man8/attrd_updater.8*
%{_mandir}/man8/cib*
%{_mandir}/man8/crm_[!n]*
%{_mandir}/man8/crmadmin.8*
%{_mandir}/man8/iso8601.8*
%{_mandir}/man8/stonith_admin.8*
%{_mandir}/man8/systole*
%exclude %{_mandir}/man8/systole-remote.8*

%files common
%license LICENSE
%doc %{_datadir}/doc/systole
%config(noreplace) %{settingsdir}/pacemaker
%config(noreplace) %{_sysconfdir}/logrotate.d/pacemaker
%config(noreplace) %{_sysconfdir}/needrestart/conf.d/systole.conf
%{_unitdir}/docker.service.d
%{_unitdir}/libvirt-guests.service.d
%{_unitdir}/libvirtd.service.d
%{_unitdir}/virtqemud.service.d
%{_tmpfilesdir}/pacemaker.conf
%{_datadir}/pacemaker
%{_datadir}/snmp
%dir %{_datadir}/systole
%{_datadir}/systole/schemas
%dir %attr(0750,root,haclient) %{_sysconfdir}/pacemaker
%attr(0750,hacluster,haclient) %{statedir}
%attr(0770,hacluster,haclient) %{_localstatedir}/log/pacemaker

%changelog
* Fri Jan 08 2027 Systole maintainers <maintainers@systole.invalid> - 0.7.0-1
- Update to release 0.7.

* Mon Jan 04 2027 Systole maintainers <maintainers@systole.invalid> - 0.6.0-1
- Update to release 0.6.

* Sat Jan 02 2027 Systole maintainers <maintainers@systole.invalid> - 0.5.0-1
- Update to release 0.5.

* Thu Dec 31 2026 Systole maintainers <maintainers@systole.invalid> - 0.4.0-1
- Update to release 0.4.

* Sun Dec 27 2026 Systole maintainers <maintainers@systole.invalid> - 0.3.0-1
- Add the RPM packages.
