#include "crmd/observer/follow/core/transfer.h"

#include <algorithm>
#include <utility>

#include "crmd/observer/follow/core/peers.h"
#include "lib/base/strings.h"
#include "lib/model/rows.h"

// The kinds of messages, after those of peers.cc:
//
//   fetch-1   the source; then a row for each content, with its key, the version's id and an offset
//   pieces-1  the node that has asked; then those rows with a length, a line feed, and the bytes.
//             The length is empty if the source no longer has that version.
namespace systole::observer::follow {

namespace {

constexpr int kDeletionPhase = 6;

}  // namespace

InstallationRank::InstallationRank(std::string_view of_key, const State& present,
                                   const State& wanted)
    : key(of_key) {
  using enum State::Kind;
  if (!key.starts_with('/')) {
    const int rank = key.starts_with("group:") ? 0 : (key.starts_with("user:") ? 1 : 2);
    phase = wanted.exists() ? rank : kDeletionPhase + 4 - rank;
  } else if (!wanted.exists()) {
    phase = kDeletionPhase;
  } else if (present.kind == kFolder && wanted.kind != kFolder) {
    phase = kDeletionPhase + 1;
  } else {
    // A link comes after the files, because it may switch to a new release.
    phase = wanted.kind == kFolder ? 3 : (wanted.kind == kFile ? 4 : 5);
  }
}

bool InstallationRank::operator<(const InstallationRank& other) const {
  if (phase != other.phase) return phase < other.phase;
  return phase == kDeletionPhase ? key > other.key : key < other.key;
}

Transfer::Transfer(Tree& tree, std::vector<Installation> installations)
    : tree_(tree), installations_(std::move(installations)), received_(installations_.size()) {
  for (std::size_t i = 0; i < installations_.size(); ++i) {
    if (const auto staged = tree_.stage(i, 0, ""); !staged)
      installations_[i].result = staged.error();
  }
}

bool Transfer::is_missing(std::size_t position) const {
  const Installation& each = installations_[position];
  return received_[position] < each.version.size && each.result.error().code == base::Errc::kBusy;
}

bool Transfer::is_finished() const {
  for (std::size_t i = 0; i < installations_.size(); ++i) {
    if (is_missing(i)) return is_abandoned_;
  }
  return true;
}

std::optional<std::string> Transfer::next_request(Now now) {
  if (asked_until_.count() > 0 && now.boot >= asked_until_) is_abandoned_ = true;
  if (asked_until_.count() > 0 || is_finished()) return std::nullopt;
  std::string source;
  std::string text;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < installations_.size() && bytes < kMostMessageBytes; ++i) {
    const Installation& each = installations_[i];
    if (!is_missing(i)) continue;
    if (source.empty()) model::append_row({"fetch-1", source = each.source}, text);
    if (each.source != source) continue;
    model::append_row({each.key, base::cat(each.version.id), base::cat(received_[i])}, text);
    bytes += each.key.size() + static_cast<std::size_t>(each.version.size - received_[i]);
  }
  asked_until_ = now.boot + kAnswerLimit;
  return text;
}

void Transfer::receive(const std::string& source, const std::string& own_name,
                       std::string_view message) {
  const std::string_view head = message.substr(0, message.find('\n'));
  const std::vector<std::string_view> rows = base::split(head, " ");
  const model::Row first(rows.empty() ? "" : rows.front());
  if (first[0] != "pieces-1" || first[1] != own_name) return;
  std::string_view bytes = message.substr(std::min(head.size() + 1, message.size()));
  for (const std::string_view text : std::span(rows).subspan(1)) {
    const model::Row row(text);
    const auto length = base::parse_integer<std::size_t>(row[3]).value_or(0);
    const std::string_view piece = bytes.substr(0, length);
    bytes.remove_prefix(piece.size());
    const auto wanted = std::ranges::find(installations_, row[0], &Installation::key);
    const auto position = static_cast<std::size_t>(wanted - installations_.begin());
    if (wanted == installations_.end() || wanted->source != source ||
        base::cat(wanted->version.id) != row[1] || base::cat(received_[position]) != row[2])
      continue;
    asked_until_ = {};
    if (piece.empty()) {
      is_abandoned_ = true;
      lost_key_ = wanted->key;
    }
    if (const auto staged = tree_.stage(position, received_[position], piece); !staged)
      wanted->result = staged.error();
    received_[position] += std::ssize(piece);
  }
}

std::optional<std::string> answer_request(Tree& tree, Ledger& ledger, const std::string& own_name,
                                          const std::string& asker, std::string_view message) {
  if (!message.starts_with("fetch-1,")) return std::nullopt;
  const std::vector<std::string_view> rows = base::split(message, " ");
  if (model::Row(rows.front())[1] != own_name) return std::nullopt;
  std::string text;
  std::string bytes;
  model::append_row({"pieces-1", asker}, text);
  for (const std::string_view each : std::span(rows).subspan(1)) {
    if (bytes.size() >= kMostMessageBytes) break;
    const model::Row row(each);
    const Entry own = ledger.find(row[0]).own;
    const auto offset = base::parse_integer<std::int64_t>(row[2]).value_or(-1);
    std::string piece;
    if (own.version.id != 0 && base::cat(own.version.id) == row[1] && offset >= 0 &&
        tree.stamp(row[0]) == own.stamp)
      piece = tree.read(row[0], offset, kMostMessageBytes - bytes.size()).value_or("");
    model::append_row({row[0], row[1], row[2], piece.empty() ? "" : base::cat(piece.size())}, text);
    bytes += piece;
  }
  return base::cat(text, "\n", bytes);
}

}  // namespace systole::observer::follow
