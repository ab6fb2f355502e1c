#include "crmd/admin/machines/new_node.h"

#include <algorithm>
#include <set>

#include "crmd/admin/machines/conf_rollout.h"
#include "crmd/admin/machines/mount_points.h"
#include "crmd/admin/machines/network.h"
#include "crmd/admin/machines/sbd.h"
#include "crmd/admin/machines/site.h"
#include "crmd/admin/machines/start_conditions.h"
#include "crmd/admin/machines/witness_files.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/client/cib_file.h"
#include "lib/text/time_text.h"

namespace systole::crmd::machines {
namespace {

using base::cat;
using base::Errc;
using base::Result;

constexpr std::uint32_t kFirstPort = 5405;
constexpr base::Milliseconds kLargestClockOffset = std::chrono::seconds(2);
constexpr int kProbeRounds = 10;

/// Whether this is corosync.conf as the package installs it.
bool is_package_example(Machine& session, const std::string& text) {
  const auto files =
      session.run({{"dpkg-query", "--show", "--showformat=${Conffiles}", "corosync"}});
  return files && files->find(cat(kConfPath, " ", base::md5_hex(text))) != std::string::npos;
}

Result<bool> has_resources(Machine& session) {
  const auto text = session.read(cat(client::kCibDirectory, "/cib.xml"));
  if (!text) return text.error();
  const std::string cib = text->value_or("");
  return cib.find("<primitive") != std::string::npos || cib.find("<bundle") != std::string::npos;
}

Result<base::Milliseconds> clock_offset(Machine& session) {
  const auto before = std::chrono::system_clock::now();
  const auto answer = session.call({"time"});
  const auto middle = before + (std::chrono::system_clock::now() - before) / 2;
  if (!answer) return answer.error();
  const auto time = base::parse_integer<std::int64_t>(answer->empty() ? "" : answer->front());
  return base::Milliseconds(time.value_or(0)) -
         std::chrono::floor<base::Milliseconds>(middle.time_since_epoch());
}

std::string_view short_name(std::string_view host) {
  return host.substr(0, host.find('.'));
}

Result<std::vector<std::string>> compare_machines(const std::vector<NewNode>& machines) {
  std::vector<std::string> objections;
  Machine& first = *machines.front().session;
  const auto reference = clock_offset(first);
  if (!reference) return reference.error();
  for (const NewNode& machine : machines) {
    const std::string& name = machine.node.name;
    const Message& greeting = machine.session->greeting();
    if (machine.state == NewNode::State::kUnused &&
        !base::equal_ignoring_case(short_name(greeting[2]), short_name(name))) {
      objections.push_back(cat("the host name of ", name, " is ", greeting[2],
                               ", and sbd needs the two to be equal"));
    }
    if (greeting[1] != first.greeting()[1]) {
      objections.push_back(cat(name, " has Systole ", greeting[1], ", but ", first.name(), " has ",
                               first.greeting()[1]));
    }
    const auto offset = clock_offset(*machine.session);
    if (!offset) return offset.error();
    if (const auto apart = std::chrono::abs(*offset - *reference); apart > kLargestClockOffset) {
      objections.push_back(cat("the clocks of ", first.name(), " and ", name, " are ",
                               text::duration_text(apart), " apart"));
    }
  }
  return objections;
}

/// Sends a datagram from each other machine to each link of `receiver`. Returns the senders.
Result<std::set<std::string>> send_probes(const std::vector<NewNode>& machines,
                                          const NewNode& receiver) {
  std::set<std::string> senders;
  for (const NewNode& sender : machines) {
    for (const auto& [link, address] : receiver.node.links) {
      if (&sender == &receiver || !sender.node.links.contains(link)) continue;
      const std::vector<std::string> own = resolve(sender.node.links.at(link));
      if (own.empty()) continue;
      const auto sent =
          sender.session->call({"probe", own.front(), address, cat(kFirstPort + link)});
      if (!sent) return sent.error();
      senders.insert(own.front());
    }
  }
  return senders;
}

Result<void> check_reachable(const std::vector<NewNode>& machines, const NewNode& receiver) {
  std::set<std::string> heard;
  for (int round = 1;; ++round) {
    auto silent = send_probes(machines, receiver);
    const auto received = silent ? receiver.session->call({"received"}) : silent.error();
    if (!received) return received.error();
    heard.insert(received->begin(), received->end());
    std::erase_if(*silent, [&](const std::string& sender) { return heard.contains(sender); });
    if (silent->empty()) return {};
    if (round == kProbeRounds) {
      return {Errc::kUnreachable, cat(receiver.node.name, " gets no UDP packets from ",
                                      *silent->begin(), ". Open UDP port ", kFirstPort,
                                      " in its firewall, and the next for each more link")};
    }
    Site::current().sleep(round * base::Milliseconds(20));
  }
}

std::vector<std::string> units_of(const corosync_conf::Settings& settings) {
  std::vector<std::string> units = {"corosync", "pacemaker"};
  if (settings.device) units.emplace_back("corosync-qdevice");
  return units;
}

/// Debian enables sbd when it is installed. Without settings it fails or takes the watchdog, and
/// Corosync requires it.
Result<void> disable_unconfigured_sbd(Machine& session) {
  const auto sbd = read_enabled_sbd(session);
  if (!sbd) return sbd.error();
  const std::optional<facts::SbdSettings>& settings = *sbd;
  if (!settings || !settings->devices.empty()) return {};
  const auto disabled = session.run({{"systemctl", "disable", "sbd"}});
  return disabled ? Result<void>() : disabled.error();
}

Result<void> clear_machine(Machine& session) {
  // Disabled units keep a reboot from making a new state before corosync.conf is replaced.
  const auto stopped = session.run({{"systemctl", "disable", "--now", "pacemaker", "corosync"}});
  if (!stopped) return stopped.error();
  Result<void> done = disable_unconfigured_sbd(session);
  if (done) done = clear_witness(session);
  if (done) done = session.set_aside(std::string(client::kCibDirectory));
  if (done) done = session.set_aside("/var/lib/pacemaker/history");
  return done ? session.set_aside("/run/crm", "systole-*") : done;
}

}  // namespace

Result<NewNode::State> inspect(Machine& session, const std::string& text,
                               const corosync_conf::Settings& settings) {
  for (const std::string& unit : units_of(settings)) {
    const auto report = session.check_agent({{"systemd", "", unit}, unit});
    if (!report) return report.error();
    if (report->state == AgentReport::State::kReady) continue;
    return {Errc::kNoSuchFile, cat(session.name(), ": ", report->reason, "; it needs the package ",
                                   unit == "pacemaker" ? "systole" : unit)};
  }
  const auto present = session.read(kConfPath);
  if (!present) return present.error();
  if (*present == text) {
    const auto runs = is_active(session, "corosync");
    if (!runs) return runs.error();
    return *runs ? NewNode::State::kRunning : NewNode::State::kPrepared;
  }
  if (present->has_value() && !is_package_example(session, present->value_or(""))) {
    return {
        Errc::kExists,
        cat(session.name(), " already belongs to a cluster. To change that one, use 'systole ",
            "cluster add', 'link' or 'tune'. To give it up, run 'systole cluster destroy' there")};
  }
  const auto is_used = has_resources(session);
  if (!is_used) return is_used.error();
  if (!*is_used) return NewNode::State::kUnused;
  return {Errc::kExists, cat(session.name(), " has a configuration with resources. To give it up, ",
                             "stop the cluster and remove ", client::kCibDirectory, "/* there")};
}

Result<void> check_ports(const std::vector<NewNode>& machines) {
  std::vector<const NewNode*> receivers;
  for (const NewNode& machine : machines) {
    if (machine.state == NewNode::State::kRunning) continue;
    receivers.push_back(&machine);
    for (const auto& [link, address] : machine.node.links) {
      const auto bound = machine.session->call({"listen", address, cat(kFirstPort + link)});
      if (!bound) return bound.error();
    }
  }
  for (const NewNode* receiver : receivers) {
    if (auto reachable = check_reachable(machines, *receiver); !reachable) return reachable;
    if (auto closed = receiver->session->call({"unlisten"}); !closed) return closed.error();
  }
  return {};
}

Result<std::vector<std::string>> check_machines(const std::vector<NewNode>& machines) {
  if (auto open = check_ports(machines); !open) return open.error();
  return compare_machines(machines);
}

Step clear_step(std::string description, const NewNode& machine) {
  return {.description = std::move(description), .run = [machine] {
            return machine.state == NewNode::State::kUnused ? clear_machine(*machine.session)
                                                            : Result<void>();
          }};
}

Steps retire(Machine& node, const corosync_conf::Settings& settings, Runner& runner) {
  const auto disable = [&node, has_device = settings.device.has_value()]() -> Result<void> {
    // The units need not be installed.
    auto done = node.attempt({{"systemctl", "disable", "sbd"}});
    if (done && has_device) done = node.attempt({{"systemctl", "disable", "corosync-qdevice"}});
    return done ? Result<void>() : done.error();
  };
  return {stop_nodes({&node}),
          {.description = cat("Moving the cluster's files on ", node.name(), " to ",
                              node.backup_folder(), "."),
           .run = disable},
          passive_step([&] { return remove_conditions(node, {}, runner); }),
          passive_step([&] { return release_mount_points(node, {}); }),
          {.run = [&] { return clear_machine(node); }},
          {.run = [&] { return node.set_aside("/etc/corosync", "authkey"); }},
          {.run = [&] { return node.set_aside("/etc/corosync", "corosync.conf"); }}};
}

Result<void> copy_files(Machine& from, Machine& to, const std::string& path, Depth depth) {
  const auto files = from.list(path, depth);
  if (!files) return files.error();
  for (const FileInfo& file : *files) {
    const auto content =
        file.kind == FileInfo::Kind::kFile ? from.read(file.path) : std::optional<std::string>();
    if (!content) return content.error();
    if (auto written = to.write(file, content->value_or("")); !written) return written;
  }
  return {};
}

Steps install_cluster_files(Machine& session, const std::string& key, const std::string& text,
                            const corosync_conf::Settings& settings) {
  Steps steps;
  if (!key.empty()) steps.push_back(write_step("", session, {.path = kKeyPath, .mode = 0400}, key));
  steps.push_back(passive_step([&session, text] { return test_new_conf(session, text); }));
  steps.push_back(write_step("", session, {kConfPath}, text));
  Job enable{units_of(settings)};
  enable.argv.insert(enable.argv.begin(), {"systemctl", "enable"});
  steps.push_back(job_step("", session, enable));
  return steps;
}

}  // namespace systole::crmd::machines
