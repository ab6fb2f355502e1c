#include "crmd/observer/follow/commands.h"

#include <algorithm>
#include <map>
#include <ranges>

#include "crmd/observer/follow/core/findings.h"
#include "lib/base/strings.h"
#include "lib/model/followed.h"
#include "lib/model/rows.h"

namespace systole::observer::follow {
namespace {

using base::cat;
using Names = std::vector<std::string>;
using Answer = base::Result<std::string>;

constexpr std::size_t kMostListed = 10'000;

Answer list_differences(const Replica& replica) {
  std::string rows;
  for (const auto& each : replica.peers().all()) model::append_row({"peer", each.first}, rows);
  for (const std::string& key : replica.recorder().waiting_keys(kMostListed)) {
    const std::string& node = replica.facts().name;
    model::append_row({"difference", key, "recent", node, "",
                       cat(title_of(key), " has just been changed on ", node), "waits"},
                      rows);
  }
  auto all = replica.differences() | std::views::transform([](const auto& each) { return &each; }) |
             std::ranges::to<std::vector>();
  std::ranges::stable_sort(all, std::greater(),
                           [](const auto* each) { return each->second.verdict.reason; });
  for (const auto* each : all | std::views::take(kMostListed)) {
    const Verdict& verdict = each->second.verdict;
    const std::string_view weight = verdict.reason >= Reason::kOff      ? "decide"
                                    : verdict.reason >= Reason::kPaused ? "waits"
                                                                        : "expected";
    model::append_row({"difference", each->first, name_of_reason(verdict.reason), verdict.source,
                       verdict.target, describe(each->first, verdict), weight},
                      rows);
  }
  if (all.size() > kMostListed) model::append_row({"omitted", cat(all.size() - kMostListed)}, rows);
  return rows;
}

Answer list_chosen(const CommandContext& context, const Names& names) {
  for (const std::string& name : names) {
    if (name != "/" && (!is_valid_key(name) || !context.replica.recorder().covers(name))) {
      return {base::Errc::kNotFound,
              cat("the nodes do not compare ", name, "; to copy a path anyway, use systole sync")};
    }
  }
  std::string rows;
  for (const std::string& key : context.replica.choose(names)) {
    model::append_row({"key", key, title_of(key), context.tree.stamp(key) == "" ? "deleted" : ""},
                      rows);
  }
  return rows;
}

Answer keep_keys(const CommandContext& context, Names keys) {
  Recorder& recorder = context.replica.recorder();
  std::erase_if(keys, [&](const auto& key) { return !is_valid_key(key) || !recorder.covers(key); });
  recorder.insist(keys, context.now);
  return std::string();
}

/// An account comes back with its group and its memberships.
std::vector<Replacement> replacements_of(StoredLedger& ledger, const std::string& name,
                                         const std::string& since, std::size_t most) {
  if (!name.starts_with("user:")) return ledger.replacements(name, since, most);
  std::vector<Replacement> all = ledger.replacements("", since, kMostKeys);
  std::erase_if(
      all, [&](const Replacement& each) { return finding_name(each.key) != finding_name(name); });
  return all;
}

Answer list_history(StoredLedger& ledger, const std::string& name) {
  std::string rows;
  for (const Replacement& each : replacements_of(ledger, name, "", kMostListed)) {
    const std::string_view change = each.is_deletion          ? "deleted"
                                    : each.old.state.exists() ? "replaced"
                                                              : "created";
    model::append_row({"replacement", each.run, each.key, each.source, change}, rows);
  }
  return rows;
}

/// Gives each key its state from before the run `since`.
Answer restore_keys(const CommandContext& context, const std::string& name,
                    const std::string& since) {
  if (context.replica.is_transferring())
    return {base::Errc::kBusy, "changes are following at the moment; try again"};
  std::map<std::string, Replacement> earliest;
  for (Replacement& each : replacements_of(context.ledger, name, since, kMostKeys))
    earliest[each.key] = each;
  const Names keys = earliest | std::views::keys | std::ranges::to<Names>();
  std::vector<Installation> all;
  for (const auto& [key, present] : std::views::zip(keys, context.tree.look(keys))) {
    if (!present || !context.replica.recorder().covers(key))
      return {base::Errc::kNotFound, cat("the nodes no longer compare ", key)};
    Version old = earliest[key].old;
    old.modified = context.now.wall;
    if (old.state != present->version.state)
      all.push_back({key, old, context.replica.facts().name, *present});
  }
  std::ranges::sort(all, [](const Installation& one, const Installation& other) {
    return InstallationRank(one.key, one.present.version.state, one.version.state) <
           InstallationRank(other.key, other.present.version.state, other.version.state);
  });
  constexpr std::size_t kInOneGo = 200;
  base::Result<void> done;
  for (const auto chunk : all | std::views::chunk(kInOneGo)) {
    for (std::size_t i = 0; i < chunk.size() && done; ++i)
      done = context.store.stage_kept(i, earliest[chunk[static_cast<std::ptrdiff_t>(i)].key]);
    if (!done) return done.error();
    context.tree.install(chunk);
  }
  for (const Installation& each : all) {
    if (!each.result && each.result.error().code != base::Errc::kNotFound)
      done = {each.result.error().code,
              cat("cannot restore ", title_of(each.key), ": ", each.result.error().message)};
  }
  if (!done) return done.error();
  context.replica.recorder().insist(keys, context.now);
  std::string rows;
  for (const std::string& key : keys) model::append_row({"key", key}, rows);
  return rows;
}

Answer carry_out(const CommandContext& context, std::string_view request) {
  Names words;
  for (const std::string_view each : model::rows_after(model::kFilesHeading, request))
    words.push_back(model::Row(each)[1]);
  if (words.empty()) return {base::Errc::kProtocol, "the request has an unknown format"};
  const std::string verb = words.front();
  words.erase(words.begin());
  if (verb == "history") return list_history(context.ledger, words.empty() ? "" : words[0]);
  if (context.replica.recorder().is_overfull())
    return {base::Errc::kTooLarge, "the node has more than 500,000 files to compare"};
  if (context.replica.is_comparing())
    return {base::Errc::kBusy, "the nodes are still comparing their files; try again"};
  if (verb == "list") return list_differences(context.replica);
  if (verb == "choose") return list_chosen(context, words);
  if (verb == "keep") return keep_keys(context, std::move(words));
  if (verb == "restore" && words.size() == 2) return restore_keys(context, words[0], words[1]);
  return {base::Errc::kUnsupported, cat("the observer does not know the request '", verb, "'")};
}

}  // namespace

std::string answer_command(const CommandContext& context, std::string_view request) {
  const Answer rows = carry_out(context, request);
  return rows ? cat(model::kFilesHeading, " ", *rows) : refusal(rows.error());
}

std::string refusal(const base::Error& error) {
  std::string text(model::kFilesHeading);
  model::append_row({"error", cat(base::legacy_number(error.code)), error.message}, text);
  return text;
}

}  // namespace systole::observer::follow
