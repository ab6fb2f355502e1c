#include "lib/model/agent_hazard.h"

#include <algorithm>
#include <array>

#include "lib/base/strings.h"

namespace systole::model {
namespace {

struct HazardRow {
  AgentHazard hazard;
  std::string_view names;  ///< in any letter case; a final '*' stands for any ending
};

constexpr auto kOcfHazards = std::to_array<HazardRow>({
    {AgentHazard::kGuest, "lxc ManageVE VirtualDomain vm vmware Xen"},
    {AgentHazard::kStorage,
     "AoEtarget clvm controld crypt CTDB drbd Evms* gcp-pd-move ICP iscsi* LinuxSCSI LVM* "
     "ManageRAID mdraid mpathpersist nvmet-* o2cb openstack-cinder-volume oraasm Raid1 "
     "scsi2reservation SCST* ServeRAID sfex sg_persist vdo-vol ZFS"},
    {AgentHazard::kReplica, "galera rabbitmq-cluster rabbitmq-server-ha"},
    {AgentHazard::kNone,
     "attribute AudibleAlarm azure-events* azure-lb ClusterMon Delay ethmonitor Health* ifspeed "
     "IPsrcaddr lxd-info machine-info MailTo NodeUtilization openstack-info ovsmonitor ping pingd "
     "portblock Route SendArp storage-mon symlink SysInfo WinPopup"},
    {AgentHazard::kProgram,
     "apache asterisk compose conntrackd corosync-qnetd db2 dhcpd dovecot Dummy dummypy eDir88 "
     "exportfs garbd ids ipsec jboss jira kamailio ldirectord mariadb minio mysql mysql-proxy "
     "nagios named nfsnotify nfsserver nginx oracle oralsnr pgagent pgsql postfix pound proftpd "
     "Pure-FTPd redis rsyncd rsyslog SAPDatabase SAPInstance slapd smb-share SphinxSearchDaemon "
     "Squid Stateful sybaseASE syslog-ng tomcat varnish vsftpd WAS WAS6 Xinetd zabbixserver"},
});

constexpr auto kUnitHazards = std::to_array<HazardRow>({
    {AgentHazard::kGuest,
     "incus libvirt-guests libvirtd lxc lxc@* lxd pve-container@* qemu* systemd-nspawn@* "
     "vboxautostart* virtqemud xendomains"},
    {AgentHazard::kStorage,
     "ceph-* clvm ctdb dlm drbd drbd@* iscsi iscsid lvmlock* mdadm multipathd nbd-* nvmet o2cb "
     "ocfs2 open-iscsi rbdmap rtslib-fb-targetctl sanlock scst systemd-cryptsetup@* target "
     "targetclid tgt tgtd zfs*"},
});

/// Sites keep copies of agents under their own provider. Such a copy may have been changed, so its
/// name can prove that it is dangerous, but not that it is safe.
constexpr auto kKnownProviders =
    std::to_array<std::string_view>({"heartbeat", "pacemaker", "systole"});

bool row_has_name(const HazardRow& row, std::string_view type) {
  return std::ranges::any_of(base::split(row.names, " "), [&](std::string_view name) {
    if (!name.ends_with('*')) return base::equal_ignoring_case(name, type);
    name.remove_suffix(1);
    return base::equal_ignoring_case(name, type.substr(0, name.size()));
  });
}

}  // namespace

AgentHazard hazard_of(std::string_view standard, std::string_view provider, std::string_view type) {
  if (standard != "ocf") {
    constexpr std::string_view kServiceEnding = ".service";
    if (type.ends_with(kServiceEnding)) type.remove_suffix(kServiceEnding.size());
    for (const HazardRow& row : kUnitHazards) {
      if (row_has_name(row, type)) return row.hazard;
    }
    return AgentHazard::kProgram;
  }
  const bool is_known_provider = std::ranges::count(kKnownProviders, provider) > 0;
  for (const HazardRow& row : kOcfHazards) {
    const bool is_mild = row.hazard == AgentHazard::kNone || row.hazard == AgentHazard::kProgram;
    if (row_has_name(row, type) && (is_known_provider || !is_mild)) return row.hazard;
  }
  return AgentHazard::kUnknown;
}

}  // namespace systole::model
