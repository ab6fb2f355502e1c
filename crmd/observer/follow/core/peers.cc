#include "crmd/observer/follow/core/peers.h"

#include <algorithm>
#include <utility>

#include "lib/base/strings.h"
#include "lib/model/rows.h"

// A message consists of rows. The first one has the kind:
//
//   status-1    the node, and its Status; then its scope, some keys that wait, and its packages
//               if they have changed
//   ask-1       the node that is asked, and the number after which it is to send its versions
//   versions-1  the node that has asked, that number, and the last one; then the versions
namespace systole::observer::follow {
namespace {

using base::cat;

std::string_view mark(bool value) {
  return value ? "1" : "";
}

std::uint64_t count_in(const std::string& field) {
  return base::parse_integer<std::uint64_t>(field).value_or(0);
}

std::string status_message(const Status& status, const std::optional<Status>& before) {
  const NodeFacts& facts = status.facts;
  const bool has_packages = !before || before->facts.packages != facts.packages;
  std::string text;
  model::append_row(
      {"status-1", facts.name, mark(!before), mark(has_packages), mark(facts.is_on), facts.pause,
       mark(facts.is_failing), mark(facts.serves), cat(status.last), mark(status.is_scanning),
       mark(status.is_recording), cat(status.waiting), facts.processor},
      text);
  append_scope(status.scope, text);
  for (const std::string& key : status.first_waiting) model::append_row({"waiting", key}, text);
  if (!has_packages) return text;
  for (const auto& [name, version] : facts.packages)
    model::append_row({"package", name, version}, text);
  return text;
}

}  // namespace

std::string Peers::node_of(const std::string& member) const {
  const auto found = nodes_.find(member);
  return found == nodes_.end() ? "" : found->second;
}

bool Peers::is_waiting(const std::string& key) const {
  return std::ranges::any_of(
      peers_, [&](const auto& each) { return each.second.status.first_waiting.contains(key); });
}

void Peers::update(const Status& own, Now now) {
  own_name_ = own.facts.name;
  // A scan drops the versions that have left the scope, which a copy learns only if it is new.
  if (announced_ && announced_->scope != own.scope) greet();
  if (announced_ != own) outbox_.push_back(status_message(own, std::exchange(announced_, own)));
  for (auto& [name, peer] : peers_) {
    if (peer.copied == peer.status.last || peer.status.is_scanning || now.boot < peer.asked_until)
      continue;
    peer.asked_until = now.boot + kAnswerLimit;
    model::append_row({"ask-1", name, cat(peer.copied)}, outbox_.emplace_back());
  }
}

void Peers::forget(const std::string& member) {
  // The copy stays in the ledger, so that the node's versions remain among our ancestors.
  if (const auto gone = nodes_.extract(member)) peers_.erase(gone.mapped());
}

Peers::News Peers::receive(const std::string& member, std::string_view message) {
  News news;
  const model::Row first(message.substr(0, message.find(' ')));
  if (first[0] == "status-1") read_status(member, message, news);
  const auto sender = peers_.find(node_of(member));
  if (sender == peers_.end()) return news;
  Peer& peer = sender->second;
  if (first[0] == "ask-1" && first[1] == own_name_) send_versions(sender->first, first[2]);
  if (first[0] == "versions-1" && first[1] == own_name_ && count_in(first[2]) == peer.copied)
    read_versions(peer, message, news);
  const bool is_known =
      !peer.status.is_scanning && (peer.is_known || peer.copied == peer.status.last);
  news.has_new_peer = is_known && !peer.is_known;
  news.has_new_facts = news.has_new_facts || is_known != peer.is_known;
  peer.is_known = is_known;
  return news;
}

void Peers::read_status(const std::string& member, std::string_view message, News& news) {
  const std::vector<std::string_view> rows = base::split(message, " ");
  const model::Row row(rows.front());
  const std::string& name = row[1];
  if (name.empty() || name == own_name_) return;
  if (!row[2].empty()) {
    std::erase_if(nodes_, [&](const auto& each) { return each.second == name; });
    forget(member);
    nodes_[member] = name;
    peers_[name] = {};
    ledger_.clear_peer(name);
    news.has_new_facts = true;
  }
  if (node_of(member) != name) return;
  Status& known = peers_[name].status;
  Status status{{name, !row[4].empty(), row[5], !row[6].empty(), !row[7].empty()},
                parse_scope(message),
                count_in(row[8]),
                !row[9].empty(),
                !row[10].empty(),
                count_in(row[11])};
  status.facts.processor = row[12];
  if (row[3].empty()) status.facts.packages = known.facts.packages;
  for (const std::string_view each : rows) {
    const model::Row item(each);
    if (item[0] == "package") status.facts.packages[item[1]] = item[2];
    if (item[0] == "waiting" && is_valid_key(item[1])) status.first_waiting.insert(item[1]);
  }
  news.has_new_facts = news.has_new_facts || status.facts != known.facts;
  known = std::move(status);
}

void Peers::send_versions(const std::string& to, const std::string& after) {
  constexpr std::size_t kMostVersions = 250;
  const std::vector<Ledger::Numbered> all = ledger_.after_number(count_in(after), kMostVersions);
  std::uint64_t last = ledger_.last_number();
  std::string rows;
  for (const Ledger::Numbered& each : all) {
    rows += " " + each.row;
    if (rows.size() < kMostMessageBytes && (&each != &all.back() || all.size() < kMostVersions))
      continue;
    last = each.number;
    break;
  }
  model::append_row({"versions-1", to, after, cat(last)}, outbox_.emplace_back());
  outbox_.back() += rows;
}

void Peers::read_versions(Peer& peer, std::string_view message, News& news) {
  const std::vector<std::string_view> rows = base::split(message, " ");
  for (const std::string_view each : rows) {
    auto parsed = parse_version_row(each);
    if (!parsed) continue;
    ledger_.put_peer(peer.status.facts.name, parsed->key, parsed->version);
    if (peer.is_known) news.keys.push_back(std::move(parsed->key));
  }
  peer.copied = count_in(model::Row(rows.front())[3]);
  // The status with this number is still on its way. Until then, it may be a part of a change.
  if (peer.copied > peer.status.last) peer.status.is_recording = true;
  peer.status.last = std::max(peer.status.last, peer.copied);
  peer.asked_until = {};
}

}  // namespace systole::observer::follow
