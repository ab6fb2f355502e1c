#include "crmd/core/replication/takeover.h"

#include <algorithm>
#include <utility>

#include "crmd/core/image.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/replication/ancestry.h"
#include "crmd/core/replication/disk.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

/// A change asked for here that the winning replica may or may not contain.
void fail_pending_calls(ControllerState& state) {
  for (auto call = state.calls.begin(); call != state.calls.end();) {
    if (!call->second.applied) {
      ++call;
      continue;
    }
    CibAnswer answer;
    answer.error = base::Error{base::Errc::kNotConnected,
                               "partitions merged before the change was on disk, and it may have "
                               "been overridden; check the current configuration"};
    state.out.push_back(effect::ReplyCib{CallToken(call->first), std::move(answer)});
    call = state.calls.erase(call);
  }
}

/// What only this replica knows of this node. Of a replica that was taken over itself and that has
/// not heard this node's report yet, that is the report.
OwnReport own_report(const ControllerState& state) {
  if (state.report) return *state.report;
  OwnReport report;
  if (!state.live) return report;
  report.history = history_text(state, state.self());
  report.replaces_history = true;
  const auto running = state.replica.running.find(node_id(state.self()));
  if (running != state.replica.running.end()) report.running = running->second;
  for (const auto& [key, flight] : state.replica.in_flight) {
    if (flight.target == state.self()) report.operations.push_back(flight.operation);
  }
  return report;
}

/// Replaces the configuration and keeps the status.
base::Result<void> adopt_configuration(ControllerState& state, const std::string& text,
                                       const Stamp& stamp) {
  base::Result<xml::Document> parsed = xml::Document::parse(text);
  if (!parsed) return parsed.error();
  xml::Element root = parsed->root();
  const xml::Element current = state.replica.document.root();
  if (xml::Element status = root.first_child("status")) status.remove();
  if (const xml::Element status = current.first_child("status")) root.append_copy(status);
  for (const std::string_view name : {"have-quorum", "dc-uuid"}) {
    root.remove_attribute(name);
    if (const auto value = current.attribute(name)) root.set_attribute(name, *value);
  }
  // Clients discard a CIB whose version is not higher than the one that they have.
  const Version before = state.replica.document.version();
  Version version = stored_part(cib::read_version(root));
  if (version.admin_epoch == before.admin_epoch && version.epoch <= before.epoch) {
    version.epoch = cib::successor(before.epoch);
  }
  cib::write_version(root, version);
  base::Result<cib::Document> document =
      cib::Document::adopt(std::move(parsed).value(), state.schemas);
  if (!document) return document.error();
  state.replica.document = std::move(document).value();
  state.stamp.base = std::max(state.stamp.base, stamp.base);
  state.stamp.provisional = stamp.provisional;
  state.stamp.configured = state.stamp.configured || stamp.configured;
  // The other configuration may lack nodes and properties that the coordinator has added here.
  state.coordination.described = false;
  return {};
}

/// The lineage of the configuration that the round has chosen. An authority of release 1 has
/// none, but a newer member with an equal replica has.
Lineage agreed_lineage(const ControllerState& state) {
  const auto& summaries = state.agreement.summaries;
  const message::Summary& source = summaries.at(state.agreement.source);
  const auto tracks_it = [&](const auto& entry) {
    return entry.second.digest == source.digest && !entry.second.stamp.lineage.origin.empty();
  };
  Lineage lineage = source.stamp.lineage;
  if (lineage.origin.empty()) {
    const auto equal = std::find_if(summaries.begin(), summaries.end(), tracks_it);
    if (equal != summaries.end()) {
      lineage = equal->second.stamp.lineage;
    } else {
      lineage.origin = user_digest(state.replica.document);
    }
  }
  if (state.agreement.has_release_one && state.agreement.round_quorate) {
    share_with_release_one(lineage, state.replica.document);
  }
  for (const auto& [node, summary] : summaries) {
    lineage.active_at = std::max(lineage.active_at, summary.stamp.lineage.active_at);
  }
  return lineage;
}

}  // namespace

void keep_as_conflict(ControllerState& state, const cib::Document& document) {
  state.out.push_back(effect::KeepConflict{stored_text(document)});
}

base::Result<void> take_over_replica(ControllerState& state) {
  const Agreement& agreement = state.agreement;
  const message::Summary& own = agreement.summaries.at(state.self());
  const message::Summary& source = agreement.summaries.at(agreement.source);
  const bool outdated = agreement.outdated.contains(state.self());
  if (!outdated && !agreement.configuration) {
    state.stamp.lineage = agreed_lineage(state);
    return {};
  }
  const cib::Document old = state.replica.document.clone();
  if (outdated) {
    OwnReport report = own_report(state);
    if (auto adopted = adopt_image(state, *agreement.image); !adopted) return adopted;
    state.report = std::move(report);
  }
  if (agreement.configuration) {
    if (auto adopted = adopt_configuration(state, *agreement.configuration, source.stamp);
        !adopted) {
      return adopted;
    }
  }
  state.stamp.lineage = agreed_lineage(state);
  const bool replaced = own.user_digest != user_digest(state.replica.document);
  if (replaced) ++state.replaced_configurations;
  const bool overridden = replaced && may_have_own_changes(own, source);
  if (overridden) keep_as_conflict(state, old);
  if (replaced && !overridden && !provably_descends_from(source, own)) {
    state.log(base::LogLevel::kNotice,
              base::cat("replacing configuration ", to_string(stored_part(own.version)),
                        " by the higher version of node ", source.name,
                        "; release 1 records no ancestry, so check that nothing is missing ",
                        "(the old configuration is in the newest cib-*.raw backups)"));
  }
  // What is on how many disks is known of the old one.
  state.durability.phase = Durability::Phase::kNone;
  if (overridden || agreement.level == 1) fail_pending_calls(state);
  announce_replacement(state, old.xml());
  return {};
}

}  // namespace systole::crmd
