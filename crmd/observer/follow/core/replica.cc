#include "crmd/observer/follow/core/replica.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "crmd/observer/jobs/core/job_files.h"
#include "crmd/survey/core/paths.h"

namespace systole::observer::follow {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t kReviewsInOneStep = 500;
constexpr std::size_t kMostAnnouncedKeys = 100;
constexpr std::size_t kLongestTransfer = 200;
constexpr std::int64_t kLargestTransfer = 32 << 20;
/// An owner's account may be on its way, so only the second failure is reported.
constexpr std::chrono::seconds kFirstRetry{15};
constexpr std::chrono::seconds kLaterRetry{60};
constexpr std::chrono::seconds kRestTime{5};

/// A link in /etc/systemd enables or masks a unit.
bool is_behaviour(const MachineFiles& lists, const std::string& key, const Version& one,
                  const Version& other) {
  return lists.is_behaviour(key) ||
         (lies_in(key, "/etc/systemd") &&
          (one.state.kind == State::Kind::kLink || other.state.kind == State::Kind::kLink));
}

bool starts_cluster_at_boot(const std::string& key) {
  return lies_in(key, "/etc/systemd") &&
         (key.ends_with(".wants/corosync.service") || key.ends_with(".wants/pacemaker.service"));
}

/// For some keys, it is always safer to have them.
void correct_advice(const std::string& key, const Version& at_target, Verdict& verdict) {
  // A new file outside of the settings, such as a backup, harms nothing and has no other copy.
  if (verdict.reason == Reason::kSuspect && !at_target.state.exists() && !lies_in(key, "/etc"))
    verdict.advises_source = true;
  if (starts_cluster_at_boot(key)) verdict.advises_source = !at_target.state.exists();
}

}  // namespace

Replica::Replica(const Recorder::Context& context)
    : context_(context),
      recorder_(context),
      peers_(context.ledger, outbox_),
      facts_{.name = context.node} {}

void Replica::set_facts(NodeFacts facts) {
  facts.name = context_.node;
  recorder_.set_serving(facts.serves);
  if (std::exchange(facts_, facts) != facts) review_all_differences();
}

void Replica::forget(const std::string& member) {
  peers_.forget(member);
  review_all_differences();
}

void Replica::review_all_differences() {
  for (const auto& each : differences_) reviews_.insert(each.first);
}

void Replica::receive(const std::string& member, std::string_view message) {
  const std::string node = peers_.node_of(member);
  if (message.starts_with("pieces-1,")) {
    if (transfer_) transfer_->receive(node, facts_.name, message);
    return;
  }
  if (!node.empty()) {
    auto answer = answer_request(context_.tree, context_.ledger, facts_.name, node, message);
    if (answer) return outbox_.push_back(*std::move(answer));
  }
  Peers::News news = peers_.receive(member, message);
  reviews_.insert_range(news.keys);
  if (news.has_new_facts) review_all_differences();
  if (news.has_new_peer) pass_ = "";
}

bool Replica::is_comparing() const {
  return recorder_.is_scanning() || pass_ ||
         std::ranges::any_of(peers_.all(), [](const auto& each) { return !each.second.is_known; });
}

Verdict Replica::verdict_on(const std::string& key, Ledger::Row& row) {
  Verdict worst;
  if (!recorder_.scanned().covers(key)) return worst;
  for (const auto& [name, peer] : peers_.all()) {
    if (!peer.is_known || !peer.status.scope.covers(key)) continue;
    const Version& theirs = row.peers[name];
    const bool is_equal = theirs.state == row.own.version.state;
    if (!is_equal && !recorder_.covers(key)) continue;
    Verdict verdict =
        is_equal ? Verdict()
                 : judge({facts_, row.own.version}, {peer.status.facts, theirs},
                         is_behaviour(context_.lists, key, row.own.version, theirs), wall_);
    correct_advice(key, verdict.target == name ? theirs : row.own.version, verdict);
    if (verdict.reason <= Reason::kAlike) recorder_.adopt(key, row, theirs);
    // A version that follows to this node may end its differences with all others.
    const auto weight = [&](const Verdict& each) {
      return std::pair(each.reason == Reason::kFollows && each.target == facts_.name, each.reason);
    };
    if (weight(verdict) > weight(worst)) worst = verdict;
  }
  return worst;
}

void Replica::review(const std::string& key, Now now) {
  Ledger::Row row = context_.ledger.find(key);
  Verdict verdict = verdict_on(key, row);
  const bool is_ours = verdict.reason == Reason::kFollows && verdict.target == facts_.name;
  if (const auto failure = failures_.find(key); failure != failures_.end()) {
    const base::Error& error = failure->second.error;
    if (!is_ours || row.peers[verdict.source].id != failure->second.id) {
      failures_.erase(failure);
    } else if (error.code == base::Errc::kNotFound || failure->second.count > 1) {
      verdict.reason =
          error.code == base::Errc::kNotFound ? Reason::kNotApplicable : Reason::kBlocked;
      verdict.detail = error.message;
    }
  }
  if (verdict.reason <= Reason::kAlike) return void(differences_.erase(key));
  needs_plan_ = needs_plan_ || is_ours;
  Difference& difference = differences_[key];
  if (difference.verdict.reason != verdict.reason) difference.since = now.boot;
  difference.verdict = std::move(verdict);
}

void Replica::review_some(Now now) {
  if (pass_ && reviews_.empty()) {
    const std::vector<std::string> keys = context_.ledger.after_key(*pass_, kReviewsInOneStep);
    reviews_.insert_range(keys);
    pass_ = keys.empty() ? std::nullopt : std::optional(keys.back());
  }
  for (std::size_t step = 0; step < kReviewsInOneStep && !reviews_.empty(); ++step)
    review(reviews_.extract(reviews_.begin()).value(), now);
}

bool Replica::is_fetched(const std::string& key, const Difference& difference) const {
  const auto failure = failures_.find(key);
  if (failure != failures_.end()) return failure->second.retry == milliseconds();
  return difference.verdict.reason == Reason::kFollows && difference.verdict.target == facts_.name;
}

/// The whole of a change must be known, or its parts could arrive in the wrong order.
bool Replica::may_begin_transfer() const {
  return !transfer_ && (needs_plan_ || !plan_.empty()) && reviews_.empty() && !pass_ &&
         !recorder_.is_scanning() && std::ranges::all_of(peers_.all(), [](const auto& each) {
           return !each.second.is_known || each.second.is_current();
         });
}

void Replica::make_plan() {
  std::vector<InstallationRank> order;
  for (const auto& [key, difference] : differences_) {
    if (!is_fetched(key, difference)) continue;
    Ledger::Row row = context_.ledger.find(key);
    order.emplace_back(key, row.own.version.state, row.peers[difference.verdict.source].state);
  }
  std::sort(order.begin(), order.end());
  for (const InstallationRank& each : order) plan_.emplace_back(each.key);
  needs_plan_ = false;
}

void Replica::begin_transfer(Now now) {
  if (plan_.empty()) make_plan();
  std::vector<Installation> installations;
  for (std::int64_t bytes = 0;
       !plan_.empty() && installations.size() < kLongestTransfer && bytes < kLargestTransfer;
       plan_.pop_front()) {
    const std::string& key = plan_.front();
    Ledger::Row row = context_.ledger.find(key);
    const Verdict verdict = verdict_on(key, row);
    if (verdict.reason != Reason::kFollows || verdict.target != facts_.name) continue;
    // The own change becomes a version, or is taken back. Look again then.
    if (recorder_.is_waiting(key)) {
      failures_[key] = {
          row.peers[verdict.source].id, {base::Errc::kBusy, ""}, now.boot + kFirstRetry};
      continue;
    }
    installations.push_back({key, row.peers[verdict.source], verdict.source, row.own});
    bytes += installations.back().version.size;
  }
  if (!installations.empty())
    transfer_ = std::make_unique<Transfer>(context_.tree, std::move(installations));
}

void Replica::finish_transfer(Now now) {
  std::vector<Installation> all = std::move(transfer_->installations());
  const auto is_still_due = [&](const Installation& each) {
    Ledger::Row row = context_.ledger.find(each.key);
    const Verdict verdict = verdict_on(each.key, row);
    return verdict.reason == Reason::kFollows && verdict.source == each.source &&
           row.peers[each.source].id == each.version.id;
  };
  const bool is_whole = !transfer_->is_abandoned() && std::ranges::all_of(all, is_still_due);
  const std::string lost = transfer_->lost_key();
  transfer_.reset();
  if (!is_whole) {
    plan_.clear();
    needs_plan_ = true;
    rests_until_ = now.boot + kRestTime;
    // A file that keeps changing on its source must not hold the others back for ever.
    if (const auto found = std::ranges::find(all, lost, &Installation::key); found != all.end())
      failures_[lost] = {found->version.id, {base::Errc::kBusy, ""}, now.boot + kLaterRetry};
    return;
  }
  context_.tree.install(all);
  for (const Installation& each : all) {
    reviews_.insert(each.key);
    if (each.result) {
      recorder_.note_installed(each);
      failures_.erase(each.key);
      continue;
    }
    Failure& failure = failures_[each.key];
    const bool is_busy = each.result.error().code == base::Errc::kBusy;
    const int count = is_busy ? 0 : failure.count + 1;
    failure = {each.version.id, each.result.error(),
               now.boot + (count > 1 ? kLaterRetry : kFirstRetry), count};
    if (is_busy) recorder_.notice(each.key, false);
  }
}

void Replica::work(Now now) {
  wall_ = now.wall;
  const bool was_scanning = recorder_.is_scanning();
  const std::vector<std::string> changed = recorder_.work(now);
  if (!was_scanning) reviews_.insert_range(changed);
  if (was_scanning && !recorder_.is_scanning()) {
    pass_ = "";
    review_all_differences();
  }
  for (auto& [key, failure] : failures_) {
    if (failure.retry == milliseconds() || now.boot < failure.retry) continue;
    failure.retry = {};
    reviews_.insert(key);
  }
  if (!recorder_.is_scanning()) review_some(now);
  if (may_begin_transfer() && now.boot >= rests_until_) begin_transfer(now);
  if (transfer_) {
    if (auto request = transfer_->next_request(now)) outbox_.push_back(*std::move(request));
    if (transfer_->is_finished()) finish_transfer(now);
  }
  peers_.update(status(), now);
}

std::optional<milliseconds> Replica::due() const {
  std::optional<milliseconds> first = recorder_.due();
  const auto add = [&](milliseconds time) { first = std::min(first.value_or(time), time); };
  if (!recorder_.is_scanning() && (pass_ || !reviews_.empty())) add({});
  if (may_begin_transfer()) add(rests_until_);
  if (transfer_) add(transfer_->asked_until());
  for (const auto& each : failures_) {
    if (each.second.retry != milliseconds()) add(each.second.retry);
  }
  for (const auto& [name, peer] : peers_.all()) {
    if (peer.copied != peer.status.last && !peer.status.is_scanning) add(peer.asked_until);
  }
  return first;
}

Status Replica::status() const {
  if (recorder_.is_scanning()) return {facts_, recorder_.scanned()};
  const std::vector<std::string> first = recorder_.waiting_keys(kMostAnnouncedKeys);
  return {facts_,
          recorder_.scanned(),
          context_.ledger.last_number(),
          false,
          recorder_.is_recording(),
          recorder_.waiting_count(),
          {first.begin(), first.end()}};
}

std::vector<std::string> Replica::choose(const std::vector<std::string>& names) const {
  // What belongs to a package, a job or a service's data is chosen only by its own name.
  const auto is_named = [&](const std::string& key, bool counts_in_folder) {
    return std::ranges::any_of(names, [&](const std::string& name) {
      return key == name || (counts_in_folder && (name == "/" || lies_in(key, name)));
    });
  };
  std::set<std::string> keys;
  for (const auto& [key, difference] : differences_) {
    const Verdict& verdict = difference.verdict;
    const bool is_chosen = names.empty() ? verdict.reason >= Reason::kOff &&
                                               verdict.advised() == facts_.name && !is_changing(key)
                                         : is_named(key, verdict.reason >= Reason::kPaused);
    if (!is_chosen) continue;
    keys.insert(key);
    if (!key.starts_with('/') || !context_.ledger.find(key).own.version.state.exists()) continue;
    for (std::string above(folder_of(key)); above != "/"; above = folder_of(above)) {
      const auto is_no_folder = [](const auto& peer) {
        return peer.second.state.kind != State::Kind::kFolder;
      };
      if (!differences_.contains(above)) continue;
      const Ledger::Row row = context_.ledger.find(above);
      if (row.peers.size() < peers_.all().size() || std::ranges::any_of(row.peers, is_no_folder))
        keys.insert(above);
    }
  }
  for (std::string& key : recorder_.waiting_keys(names.empty() ? 0 : kMostKeys)) {
    if (is_named(key, !is_job_file(key))) keys.insert(std::move(key));
  }
  return {keys.begin(), keys.end()};
}

std::size_t Replica::align(Alignment alignment, Now now) {
  std::vector<std::string> keys;
  for (const auto& [key, difference] : differences_) {
    Ledger::Row row = context_.ledger.find(key);
    const auto is_content = [&](const auto& peer) {
      const Side own{facts_, row.own.version};
      const Side other{peer.second.status.facts, row.peers[peer.first]};
      const Verdict verdict = judge(own, other, false, now.wall);
      return verdict.reason <= Reason::kAlike ||
             (!is_behaviour(context_.lists, key, own.version, other.version) &&
              aligns(own, other, verdict, alignment));
    };
    if (std::ranges::all_of(peers_.all(), is_content)) keys.push_back(key);
  }
  recorder_.insist(keys, now);
  return keys.size();
}

}  // namespace systole::observer::follow
