// The findings that need no comparison, because they hold for every standby.

#include <algorithm>

#include "crmd/survey/core/comparison.h"
#include "crmd/survey/core/paths.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

using base::cat;
using base::shell_quote;

/// Without a mirror, the copy goes into a folder for root alone, because the mount may be a share.
/// The folder above it is readable and has a plain name, or it would break the dumps of MariaDB.
std::string move_command(const Service& service, const std::string& mount,
                         const std::string& path) {
  if (service.has_mirror)
    return cat("systole service change ", shell_quote(service.name), " --mirror ",
               shell_quote(path));
  const auto program = std::ranges::find_if(service.members, &Member::is_program);
  if (program == service.members.end()) return "";
  std::string name = path.substr(1);
  std::ranges::replace(name, '/', '-');
  const std::string folder = mount + "/systole_data/private";
  const std::string copy = cat(folder, "/", name);
  return cat("systole stop ", shell_quote(program->id), " && install -d -m 700 ",
             shell_quote(folder), " && cp -aT ", shell_quote(path), " ", shell_quote(copy),
             " && systole service change ", shell_quote(service.name), " --mount ",
             shell_quote(cat(copy, ",", path, ",none,bind")), " && systole start ",
             shell_quote(program->id));
}

/// Empty if the projects keep their own volumes on a mount already, so that this one is external.
std::string move_volumes_command(const Service& service, const std::string& mount) {
  for (const Member& member : service.members) {
    if (member.kind != Member::Kind::kProject || !member.files.empty()) continue;
    return cat("systole set ", shell_quote(member.id), " ",
               shell_quote(cat("volumes=", mount, "/systole_data/volumes")));
  }
  return "";
}

model::ReadinessFinding describe_local_data(const Service& service, const std::string& node,
                                            const std::string& mount, const LocalData& data) {
  const std::string keeper =
      data.job.empty() ? service.name : cat("The job ", data.job, " of ", service.name);
  model::ReadinessFinding finding{
      std::string(model::readiness_rule::kDataOutside), data.path,
      cat(keeper, " keeps data in ", data.path, ", which would stay on ", node), "", node};
  const std::string on_mount = mount.empty() ? "on a mirror" : "below " + mount;
  switch (data.kind) {
    case LocalData::Kind::kLikelyDirectory:
      finding.text =
          cat(service.name, " seems to keep data in ", data.path, ", which would stay on ", node);
      [[fallthrough]];
    case LocalData::Kind::kDirectory:
      if (!data.detail.empty()) finding.text += cat(" (such as ", name_of(data.detail), ")");
      if (mount.empty()) {
        // Only a person can choose the disk.
        finding.text += cat("; give it a mirror, with --mirror DISK,", shell_quote(data.path));
      } else {
        finding.repair = move_command(service, mount, data.path);
      }
      break;
    case LocalData::Kind::kFile:
      finding.text += "; configure the application to keep it " + on_mount;
      break;
    case LocalData::Kind::kVolume:
      finding.text = cat(service.name, " keeps data in the volume at ", data.path, " in ",
                         data.detail, ", which would stay on ", node);
      if (!mount.empty()) finding.repair = move_volumes_command(service, mount);
      break;
    case LocalData::Kind::kVolumeOfUnit:
      finding.text = cat(service.name, " keeps data in the volume ", data.detail,
                         ", which would stay on ", node, "; let the container mount a folder ",
                         on_mount, " instead, and copy ", data.path, " there");
      break;
    case LocalData::Kind::kNamedAfterHost:
      finding.text =
          cat(service.name, " keeps data in ", data.path, ", which is named after ", node,
              " and would not be used on another node; give the application a fixed "
              "name in its settings, and rename the data as its manual says");
      break;
    case LocalData::Kind::kGuestDisk:
      if (mount.empty() || data.detail.empty()) break;
      finding.repair =
          cat("virsh blockcopy ", shell_quote(data.detail), " ", shell_quote(data.path), " ",
              shell_quote(cat(mount, "/moved-", name_of(data.path))),
              " --transient-job --wait --pivot && systole sync ", shell_quote(service.name));
      break;
  }
  return finding;
}

/// Servers for SIP, DNS and NTP open a socket for each address that the node has when they start.
bool binds_each_address(const Profile& profile, const std::vector<Listener>& listeners) {
  return profile.needs.bound_addresses.empty() &&
         std::ranges::any_of(listeners, [&](const Listener& each) {
           return !each.is_loopback() && !each.is_wildcard() &&
                  std::ranges::contains(listeners, Listener{each.port, "127.0.0.1"});
         });
}

void judge_listeners(const Service& service, const Profile& profile,
                     const std::vector<Listener>& listeners, model::ReadinessFindings& findings) {
  const std::vector<std::string> addresses = service.names_of(Member::Kind::kAddress);
  const auto reaches_clients = [&](const Listener& listener) {
    return std::ranges::any_of(addresses,
                               [&](const std::string& each) { return listener.covers(each); });
  };
  // A service without any listener may be a router, or use its address only as a source.
  if (addresses.empty() || listeners.empty() || std::ranges::any_of(listeners, reaches_clients) ||
      !service.names_of(Member::Kind::kKernel).empty())
    return;
  // The cluster will start it after its address.
  if (service.is_new && binds_each_address(profile, listeners)) return;
  model::ReadinessFinding finding{
      std::string(model::readiness_rule::kNotListening), addresses.front(),
      cat("Nothing of ", service.name, " listens at ", addresses.front(), "; its port ",
          listeners.front().port, " is bound to ", listeners.front().address),
      "", profile.node};
  if (const auto& bound = profile.needs.bound_addresses; !bound.empty()) {
    finding.repair = rebind_command(service, bound.begin()->first, bound.begin()->second);
  }
  if (finding.repair.empty()) {
    finding.text += ". Add the address to the application's settings first";
    finding.repair = cat("systole sync ", shell_quote(service.name), " && systole restart ",
                         shell_quote(service.name));
  }
  findings.push_back(std::move(finding));
}

}  // namespace

std::string rebind_command(const Service& service, const std::string& address,
                           const std::string& file) {
  const auto is_ipv6 = [](const std::string& each) { return each.find(':') != std::string::npos; };
  for (const std::string& own : service.names_of(Member::Kind::kAddress)) {
    if (is_ipv6(own) != is_ipv6(address)) continue;
    return cat(
        "sed -i ", shell_quote(cat("s/\\b", address, "\\b/", own, "/g")), " ", shell_quote(file),
        file.starts_with("/etc/systemd/") ? " && systemctl daemon-reload" : "", " && systole sync ",
        shell_quote(service.name), " && systole restart ", shell_quote(service.name));
  }
  return "";
}

model::ReadinessFindings judge_serving_node(const Service& service, const Profile& profile,
                                            const std::vector<LocalData>& data,
                                            const std::vector<Listener>& listeners) {
  model::ReadinessFindings findings;
  if (service.is_cloned) return findings;
  const std::vector<std::string> mounts = service.names_of(Member::Kind::kMount);
  for (const LocalData& each : data) {
    // A guest does not even start without its disk.
    if (service.is_stateless && each.kind != LocalData::Kind::kGuestDisk) continue;
    findings.push_back(
        describe_local_data(service, profile.node, mounts.empty() ? "" : mounts.front(), each));
  }
  // A masked unit keeps running until its next restart.
  for (const auto& [name, program] : profile.needs.programs) {
    if (program.state != "masked") continue;
    findings.push_back(
        {std::string(model::readiness_rule::kAgentMissing), program.resource,
         cat(profile.node, " cannot start ", program.resource, " again: ", name, " is masked"),
         "systemctl unmask " + shell_quote(name), profile.node});
  }
  judge_listeners(service, profile, listeners, findings);
  return findings;
}

}  // namespace systole::observer
