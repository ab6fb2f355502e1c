#include "crmd/core/replication/takeover.h"

#include <algorithm>
#include <utility>

#include "crmd/core/replication/ancestry.h"
#include "crmd/core/replication/disk.h"
#include "lib/base/strings.h"
#include "lib/cib/patchset.h"

namespace systole::crmd {
namespace {

/// A change asked for here that the winning replica may or may not contain.
void fail_pending_calls(const StorageContext& state) {
  for (auto call = state.storage.calls.begin(); call != state.storage.calls.end();) {
    if (!call->second.applied) {
      ++call;
      continue;
    }
    CibAnswer answer;
    answer.error = base::Error{base::Errc::kNotConnected,
                               "partitions merged before the change was on disk, and it may have "
                               "been overridden; check the current configuration"};
    state.out.push_back(effect::ReplyCib{CallToken(call->first), std::move(answer)});
    call = state.storage.calls.erase(call);
  }
}

/// The lineage of the configuration that the round has chosen.
Lineage agreed_lineage(const Agreement& agreement) {
  const auto& summaries = agreement.summaries;
  Lineage lineage = summaries.at(agreement.source).stamp.lineage;
  for (const auto& [node, summary] : summaries) {
    lineage.active_at = std::max(lineage.active_at, summary.stamp.lineage.active_at);
  }
  if (!have_majority_generations(summaries)) lineage.majority_generation = 0;
  return lineage;
}

void announce_replacement(const StorageContext& state, const xml::Document& old) {
  const xml::Element root = state.replica.document.root();
  std::optional<xml::Document> patchset = cib::create_patchset(old.root(), root);
  if (!patchset) return;
  xml::Document tuple = xml::Document::create("generation_tuple");
  for (const xml::Attribute attribute : root.attributes()) {
    tuple.root().set_attribute(attribute.name, attribute.value);
  }
  effect::NotifyCib notice;
  notice.operation = "cib_replace";
  notice.object_type = "cib";
  notice.generation = tuple.compact();
  notice.patchset = patchset->compact();
  constexpr std::uint32_t kEverything = 7;
  notice.refreshed = kEverything;
  state.out.push_back(std::move(notice));
}

}  // namespace

void keep_as_conflict(const StorageContext& state, const cib::Document& document) {
  state.out.push_back(effect::KeepConflict{stored_text(document)});
}

base::Result<void> adopt_configuration(const StorageContext& state, const std::string& text,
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
      cib::Document::adopt(std::move(parsed).value(), state.replica.schemas);
  if (!document) return document.error();
  state.replica.document = std::move(document).value();
  state.replica.stamp.base = std::max(state.replica.stamp.base, stamp.base);
  state.replica.stamp.provisional = stamp.provisional;
  state.replica.stamp.configured = state.replica.stamp.configured || stamp.configured;
  return {};
}

void adopt_lineage(const StorageContext& state) {
  state.replica.stamp.lineage = agreed_lineage(state.agreement);
}

void finish_takeover(const StorageContext& state, const cib::Document& old) {
  const Agreement& agreement = state.agreement;
  const message::Summary& own = agreement.summaries.at(state.self());
  const message::Summary& source = agreement.summaries.at(agreement.source);
  const bool replaced = own.user_digest != user_digest(state.replica.document);
  if (replaced) ++state.storage.replaced_configurations;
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
  state.storage.durability.phase = Durability::Phase::kNone;
  if (overridden) fail_pending_calls(state);
  announce_replacement(state, old.xml());
}

}  // namespace systole::crmd
