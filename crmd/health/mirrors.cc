// The problems of the mirrors.

#include <algorithm>

#include "crmd/health/parts.h"
#include "lib/base/shell_quote.h"
#include "lib/model/agent_traits.h"

namespace systole::crmd::health {
namespace {

model::MirrorReport report_of(const MirrorCopy& copy) {
  return copy.report.value_or(model::MirrorReport());
}

std::string place_of(const MirrorCopy& copy) {
  return cat(copy.mirror, " on ", copy.node);
}

Problem of_copy(const MirrorCopy& copy, Problem problem) {
  problem.resource = copy.mirror;
  problem.node = copy.node;
  return problem;
}

bool avoids_resync(const MirrorCopy& copy) {
  return report_of(copy).disk_fault == model::disk_fault::kUnreadable && copy.state != "diskless";
}

/// A problem of both copies is listed for the first one that reports it.
bool is_first_to_report(const View& view, const MirrorCopy& copy, const auto& test) {
  const auto first = std::ranges::find_if(view.mirror_copies, [&](const MirrorCopy& each) {
    return each.mirror == copy.mirror && test(report_of(each));
  });
  return first != view.mirror_copies.end() && &*first == &copy;
}

/// The nodes on which the service of a mirror runs. Both have the same name.
std::vector<std::string> serving_nodes(const View& view, const std::string& mirror) {
  const auto service = std::ranges::find(view.resources, mirror, &Resource::id);
  return service == view.resources.end() ? std::vector<std::string>() : service->nodes;
}

/// Names the copy to discard only if the service runs on the other one.
std::string standalone_advice(const View& view, const std::string& mirror) {
  const std::vector<std::string> serving = serving_nodes(view, mirror);
  for (const MirrorCopy& copy : view.mirror_copies) {
    if (serving.size() != 1 || copy.mirror != mirror || copy.node == serving.front()) continue;
    return cat("try drbdadm connect ", mirror, " there. If that does not help, and ",
               serving.front(), " has the data to keep, save what you need from ", copy.node,
               " and run systole mirror discard ", mirror, " ", copy.node);
  }
  return "see systole mirror --help";
}

void describe_disconnected(const View& view, const std::string& mirror, Problem& problem) {
  const bool is_alone = std::ranges::count(view.mirror_copies, mirror, &MirrorCopy::mirror) == 1;
  const auto unclean = std::ranges::find(view.nodes, NodeState::kUnclean, &Node::state);
  // In an ordinary failover, the copy keeps this state until a monitor follows its promotion.
  const bool is_stuck = unclean == view.nodes.end() && view.planned_actions.empty() &&
                        view.pending_operations.empty() && serving_nodes(view, mirror).empty();
  if (is_alone && unclean != view.nodes.end() && view.nodes.size() == 2) {
    problem.text +=
        cat(" has lost its peer, and cannot take over before ", unclean->name, " is fenced");
  } else if (is_alone && is_stuck) {
    problem.text += " is disconnected, and the other copy may be newer";
    problem.advice = "bring the other node back; to go on without it, see systole mirror --help";
  } else {
    problem.text += " is disconnected and cannot take over";
  }
}

void describe_diskless(const MirrorCopy& copy, Problem& problem) {
  const model::MirrorReport report = report_of(copy);
  if (report.disk_fault == model::disk_fault::kUnreadable) {
    problem.text += " has lost its disk during a resync; it tries to attach it again";
    problem.advice = "do not replace that disk, because it has the only complete copy";
    return;
  }
  problem.command = cat("systole mirror replace ", copy.mirror, " ", copy.node, " ");
  if (report.disk_fault == model::disk_fault::kOlder) {
    problem.text += cat(" does not use ", report.found_disks,
                        ", because that disk has gone back in time, as to a snapshot, or was "
                        "mounted or changed without DRBD");
    problem.command += report.found_disks;
    problem.advice = cat("to fill it from the other copy, run ", problem.command);
    return;
  }
  problem.text += cat(" has lost its disk", report.disk.empty() ? "" : " ", report.disk);
  if (report.disk_fault != model::disk_fault::kUncertain) {
    if (copy.report) problem.text += "; it tries to attach it again, except in maintenance";
    problem.command += "DISK";
    problem.advice = cat("to use a new one, run ", problem.command);
    return;
  }
  const bool is_one = report.found_disks.find(',') == std::string::npos;
  problem.text += cat(is_one ? "; " : "; each of ", report.found_disks,
                      " has its data, but may be a snapshot or a second path");
  problem.command += is_one ? report.found_disks : "DISK";
  problem.advice = cat("if it is the disk itself, run ", problem.command);
}

/// Whether a resync, an absent node, a stop or another problem explains why a copy is not current.
bool lags_as_expected(const View& view, const MirrorCopy& copy) {
  if (copy.state == "diskless") return false;
  const model::MirrorReport report = report_of(copy);
  const auto peer = std::ranges::find(view.nodes, report.peer, &Node::name);
  const auto service = std::ranges::find(view.services, copy.mirror, &Service::name);
  return copy.state == "syncing" || report.has_split_brain || report.needs_consent ||
         (peer != view.nodes.end() ? !peer->is_in_service() : view.is_left_alone()) ||
         (copy.state == "stopped" && service != view.services.end() &&
          !view.resources[service->main].should_run());
}

std::string wait_advice(const View& view, const std::string& peer) {
  const auto node = std::ranges::find(view.nodes, peer, &Node::name);
  if (node != view.nodes.end() &&
      (node->state == NodeState::kOnline || node->state == NodeState::kPending)) {
    return cat("repair the mirror's network, or run systole fence node ", peer);
  }
  if (uses_witness(view)) return witness_override(view, peer);
  return cat("power ", peer, " off and only then run systole cluster unblock --confirm",
             view.cluster.quorate ? " " + peer : "");
}

std::string consent_advice(const View& view, const MirrorCopy& copy, const std::string& peer) {
  if (uses_witness(view) && copy.state != "outdated")
    return cat("bring the copy on ", peer, " back, or ", witness_override(view, peer));
  return cat("bring the copy on ", peer, " back; to go on without it, run systole cluster unblock",
             copy.state == "outdated" ? " --force" : "", " on ", copy.node, ", with --confirm if ",
             peer, " is off and cannot be fenced");
}

std::string hang_advice(const View& view, const MirrorCopy& copy, const std::string& peer) {
  const auto has_disk = [&](const MirrorCopy& each) {
    return each.mirror == copy.mirror && each.state != "diskless";
  };
  if (std::ranges::any_of(view.mirror_copies, has_disk))
    return cat("check its network and the disk of ", peer);
  return cat("repair its disks; the write ends only when ", copy.node, " is fenced or reboots");
}

/// A fencing of the primary helps only if the other copy can take over.
std::string stall_advice(const View& view, const MirrorCopy& copy, bool is_primary) {
  const auto can_take_over = [&](const MirrorCopy& other) {
    return other.mirror == copy.mirror && other.node != copy.node && other.is_current() &&
           !(other.report && other.report->is_stalled);
  };
  if (is_primary && std::ranges::any_of(view.mirror_copies, can_take_over)) {
    return cat("the service fails over after stall_limit; to do that now, run systole fence node ",
               copy.node);
  }
  return cat("check the storage of ", copy.node,
             is_primary ? "; the other copy cannot take over" : "");
}

/// Names the copy to discard only if the other one is the only primary.
std::string discard_advice(const View& view, const std::string& mirror) {
  std::vector<std::string> choices;
  for (const MirrorCopy& copy : view.mirror_copies) {
    if (copy.mirror != mirror || !copy.report || !copy.report->is_primary) continue;
    choices.push_back(cat("if ", copy.node, " has the data to keep, save what you need from ",
                          copy.report->peer, " and run systole mirror discard ", mirror, " ",
                          copy.report->peer));
  }
  if (choices.size() == 1) return choices.front();
  return cat("choose the copy to overwrite, and run systole mirror discard ", mirror, " NODE");
}

}  // namespace

Found find_waiting_writes(const View& view, const MirrorCopy& copy) {
  const model::MirrorReport report = report_of(copy);
  if (!report.writes_wait) return {};
  return of_copy(copy,
                 {.text = cat("Writes to the mirror ", place_of(copy), " are held",
                              report.wait_limit ? cat(" for up to ", *report.wait_limit, " s") : "",
                              ", because it has lost the copy on ", report.peer),
                  .advice = cat("to release them, ", wait_advice(view, report.peer)),
                  .severity = Health::kDown});
}

Found find_stalled_disk(const View& view, const MirrorCopy& copy) {
  const model::MirrorReport report = report_of(copy);
  if (!report.is_stalled) return {};
  return of_copy(copy, {.text = cat("The disk of the mirror ", place_of(copy), " has stalled"),
                        .advice = stall_advice(view, copy, report.is_primary),
                        .severity = report.is_primary ? Health::kDown : Health::kDegraded});
}

Found find_blocked_writes(const View& view, const MirrorCopy& copy) {
  const model::MirrorReport report = report_of(copy);
  if (report.writes_hang) {
    return of_copy(copy, {.text = cat("The mirror ", place_of(copy), " completes no write"),
                          .advice = hang_advice(view, copy, report.peer),
                          .severity = Health::kDown});
  }
  if (!report.is_frozen) return {};
  const std::string directory =
      report.directory.starts_with('/') ? base::shell_quote(report.directory) : "DIRECTORY";
  return of_copy(
      copy, {.text = cat("Writes to the mirror ", place_of(copy), " are held by fsfreeze"),
             .advice = cat("unless a backup still needs that, run fsfreeze --unfreeze ", directory,
                           " on ", copy.node),
             .severity = Health::kDown});
}

Found find_unfit_link(const View& view, const MirrorCopy& copy) {
  if (!is_first_to_report(view, copy, [](const auto& each) { return !each.link_fault.empty(); }))
    return {};
  const model::MirrorReport report = report_of(copy);
  // DRBD cannot connect while it waits for a disk.
  const auto is_stalled = [&](const MirrorCopy& each) {
    return each.mirror == copy.mirror && report_of(each).is_stalled;
  };
  if (report.link_fault == model::link_fault::kPort &&
      std::ranges::any_of(view.mirror_copies, is_stalled))
    return {};
  const std::string link = cat("The link of the mirror ", copy.mirror, " from ", copy.node, " to ",
                               report.peer_address.empty() ? report.peer : report.peer_address);
  const std::string port = report.peer_port ? cat("TCP port ", *report.peer_port) : "its TCP port";
  Problem problem{.resource = copy.mirror};
  if (report.link_fault == model::link_fault::kLargePackets) {
    problem.text = link + " drops large packets";
    problem.advice =
        "give both nodes an MTU that the switches carry; the copies then connect again";
  } else if (report.link_fault == model::link_fault::kPort) {
    problem.text = cat(link, " carries pings, but no connection to ", port);
    problem.advice =
        "open that port in both firewalls; if the mirror is encrypted, open it for UDP too, and "
        "look for errors of its tunnel in journalctl -t systole-mirror";
  } else {
    problem.text = cat(link, " carries neither pings nor a connection to ", port);
    problem.advice = "check its cable, its addresses and the firewalls";
  }
  return problem;
}

Found find_needed_consent(const View& view, const MirrorCopy& copy) {
  if (!report_of(copy).needs_consent) return {};
  return of_copy(copy, {.text = cat("The copy of the mirror ", place_of(copy),
                                    " is intact, but is not promoted because it may lack writes"),
                        .advice = consent_advice(view, copy, report_of(copy).peer)});
}

Found find_split_brain(const View& view, const MirrorCopy& copy) {
  if (!is_first_to_report(view, copy, [](const auto& each) { return each.has_split_brain; }))
    return {};
  return Problem{.text = cat("The mirror ", copy.mirror,
                             " has a split brain: both copies have writes of their own"),
                 .advice = discard_advice(view, copy.mirror),
                 .resource = copy.mirror};
}

Found find_lagging_copy(const View& view, const MirrorCopy& copy) {
  if (copy.is_current() || avoids_resync(copy)) return {};
  const model::MirrorReport report = report_of(copy);
  Problem problem{.text = cat("The copy of the mirror ", place_of(copy)),
                  .node = copy.node,
                  .is_expected = lags_as_expected(view, copy)};
  if (copy.percent) {
    problem.text += cat(" is catching up: ", *copy.percent, " % done");
  } else if (report.is_half_copied) {
    problem.text += cat(" is incomplete, because its resync was interrupted; only the copy on ",
                        report.peer, " can complete it");
  } else if (copy.state == "diskless") {
    describe_diskless(copy, problem);
  } else if (copy.state != "standalone" && copy.state != "disconnected") {
    problem.text += cat(" is ", copy.state, " and cannot take over");
  } else if (copy.report) {
    // What needs a person has a problem of its own.
    problem.text += cat(" has no connection to ", report.peer,
                        report.has_split_brain ? "" : "; it keeps trying, except in maintenance");
  } else if (copy.state == "standalone") {
    problem.text += " refuses to connect, as after a split brain";
    problem.advice = standalone_advice(view, copy.mirror);
  } else {
    describe_disconnected(view, copy.mirror, problem);
  }
  return problem;
}

Found find_unfit_disk(const View&, const MirrorCopy& copy) {
  const model::MirrorReport report = report_of(copy);
  const std::string disk = cat("The disk ", report.disk, " of the mirror ", place_of(copy));
  if (report.disk_fault == model::disk_fault::kForeign) {
    return of_copy(copy, {.text = disk + " has another file system, and is not promoted",
                          .advice = cat("to attach the right disk, run systole drain ", copy.node,
                                        " and systole resume ", copy.node)});
  }
  if (avoids_resync(copy)) {
    return of_copy(
        copy,
        {.text = disk + " has failed during two resyncs, so the only complete copy serves alone",
         .advice = cat("make a backup now; rewrite the sectors that journalctl -k names on ",
                       copy.node, ", and then run drbdadm connect ", copy.mirror, " there")});
  }
  if (report.disk_fault != model::disk_fault::kSectors) return {};
  return of_copy(copy, {.text = disk + " has larger sectors than its file system allows",
                        .advice = cat("run systole mirror replace ", copy.mirror, " ", copy.node,
                                      " DISK with a disk that has sectors of 512 bytes")});
}

Found find_low_space(const View&, const MirrorCopy& copy) {
  const model::MirrorReport report = report_of(copy);
  if (!report.is_low_on_space) return {};
  const std::string left =
      report.free_percent ? cat(": ", *report.free_percent, " % of its space or inodes are free")
                          : "";
  return of_copy(copy, repaired_by(cat("The file system of the mirror ", place_of(copy),
                                       " is nearly full", left),
                                   "delete files, or enlarge both disks and",
                                   cat("systole mirror grow ", copy.mirror)));
}

Found find_damage(const View&, const MirrorCopy& copy) {
  if (!report_of(copy).has_file_system_errors) return {};
  return of_copy(copy,
                 repaired_by(cat("The file system of the mirror ", place_of(copy), " has errors"),
                             "to check and repair it,", cat("systole restart ", copy.mirror)));
}

Found find_differing_copies(const View& view, const MirrorCopy& copy) {
  if (!is_first_to_report(view, copy, [](const auto& each) { return each.differing_kib > 0; }))
    return {};
  return Problem{.text = cat("The copies of the mirror ", copy.mirror, " differ in ",
                             report_of(copy).differing_kib.value_or(0), " KiB"),
                 .advice = discard_advice(view, copy.mirror),
                 .resource = copy.mirror};
}

/// The ids tell a mirror that `service add` has made from the user's own DRBD, which
/// `mirror convert` does not handle.
Found find_unconverted_mirror(const View& view, const Resource& clone) {
  if (!clone.instances || !clone.id.ends_with("-mirror") || &clone == &view.resources.back())
    return {};
  const std::string name = clone.id.substr(0, clone.id.rfind('-'));
  const Resource& instance = *std::next(&clone);
  const model::AgentTraits traits = model::traits_of_name(instance.agent.value_or(""));
  if (instance.configured_id != name + "-drbd" || !traits.is(model::AgentRole::kMirror) ||
      traits.is_native)
    return {};
  Problem problem = repaired_by(
      cat("The mirror ", name, " is from release 0.4, and can lose writes in a long split"),
      "to convert it, which restarts its service,", cat("systole mirror convert ", name));
  problem.subject = name;
  return problem;
}

}  // namespace systole::crmd::health
