#include "crmd/shell/storage/stamp_file.h"

#include <algorithm>
#include <optional>
#include <span>
#include <tuple>
#include <vector>

#include "lib/base/strings.h"
#include "lib/cib/store/durable_file.h"

namespace systole::crmd {
namespace {

using base::Errc;
using base::Result;

constexpr std::string_view kHeading = "systole-stamps ";
constexpr unsigned kReleaseOneFormat = 3;
constexpr unsigned kCurrentFormat = 4;
constexpr std::size_t kSizeMax = std::size_t{4} << 20;
constexpr std::size_t kStampWords = 9;
constexpr std::size_t kLineageWords = 8;  ///< without its branches
constexpr std::string_view kNoOrigin = "-";
/// Release 0.2 refuses more words in a line, but ignores the stamp of an unknown signature. Each
/// Lineage::majority_generation is therefore the generation of a stamp of its own.
constexpr std::string_view kMajorityPrefix = "majority-1:";

std::string lineage_text(const Lineage& lineage) {
  std::string out =
      base::cat(lineage.origin.empty() ? kNoOrigin : lineage.origin, " ", lineage.head.admin_epoch,
                " ", lineage.head.epoch, " ", lineage.supersedes.admin_epoch, " ",
                lineage.supersedes.epoch, " ", lineage.quorate ? "yes" : "no", " ",
                lineage.shared_with_release_one ? "yes" : "no", " ", lineage.active_at.count());
  for (const Lineage::Branch& branch : lineage.branches) {
    std::vector<std::string> counts;
    std::vector<std::string> edges;
    for (const auto& [node, count] : branch.changes)
      counts.push_back(base::cat(node.value(), "=", count));
    for (const auto& [node, id] : branch.edges) edges.push_back(base::cat(node.value(), "=", id));
    out += base::cat(" ", branch.id, "/", base::join(counts, ","), "/", base::join(edges, ","));
  }
  return out;
}

/// Reads "NODE=NUMBER,NODE=NUMBER".
std::optional<std::vector<Lineage::Request>> read_node_numbers(std::string_view text) {
  const std::vector<std::string_view> parts = base::split(text, ",=");
  if (parts.size() % 2 != 0) return std::nullopt;
  std::vector<Lineage::Request> pairs;
  for (std::size_t i = 0; i < parts.size(); i += 2) {
    const auto node = base::parse_integer<std::uint32_t>(parts[i]);
    const auto number = base::parse_integer<std::uint64_t>(parts[i + 1]);
    if (!node || !number) return std::nullopt;
    pairs.push_back({NodeNumber(*node), *number});
  }
  return pairs;
}

/// Reads "ID/COUNTS/EDGES".
std::optional<Lineage::Branch> read_branch(std::string_view word) {
  const std::vector<std::string_view> parts = base::split(word, "/");
  if (parts.size() != 3) return std::nullopt;
  const auto counts = read_node_numbers(parts[1]);
  auto edges = read_node_numbers(parts[2]);
  if (!counts || !edges) return std::nullopt;
  Lineage::Branch branch{std::string(parts[0]), {}, std::move(*edges)};
  for (const auto& [node, count] : *counts) branch.changes[node] = count;
  return branch;
}

std::optional<Version> read_epochs(std::string_view first, std::string_view second) {
  const auto admin_epoch = base::parse_integer<int>(first);
  const auto epoch = base::parse_integer<int>(second);
  if (!admin_epoch || !epoch) return std::nullopt;
  return Version{.admin_epoch = *admin_epoch, .epoch = *epoch};
}

std::optional<Lineage> read_lineage(std::span<const std::string_view> words) {
  if (words.size() < kLineageWords) return std::nullopt;
  const auto head = read_epochs(words[1], words[2]);
  const auto supersedes = read_epochs(words[3], words[4]);
  const auto quorate = base::parse_bool(words[5]);
  const auto shared = base::parse_bool(words[6]);
  const auto active_at = base::parse_integer<std::int64_t>(words[7]);
  if (!head || !supersedes || !quorate || !shared || !active_at) return std::nullopt;
  Lineage lineage{.origin = std::string(words[0] == kNoOrigin ? std::string_view() : words[0]),
                  .branches = {},
                  .head = *head,
                  .quorate = *quorate,
                  .shared_with_release_one = *shared,
                  .supersedes = *supersedes,
                  .active_at = std::min(Milliseconds(*active_at), kLongest)};
  for (const std::string_view word : words.subspan(kLineageWords)) {
    std::optional<Lineage::Branch> branch = read_branch(word);
    if (!branch) return std::nullopt;
    lineage.branches.push_back(std::move(*branch));
  }
  return lineage;
}

std::optional<Stamp> read_stamp(const std::vector<std::string_view>& words, unsigned format) {
  if (words.size() < kStampWords) return std::nullopt;
  std::optional<Lineage> lineage;
  if (format == kCurrentFormat) {
    lineage = read_lineage(std::span(words).subspan(kStampWords));
  } else if (words.size() == kStampWords) {
    lineage.emplace();
  }
  if (!lineage) return std::nullopt;
  const auto generation = base::parse_integer<std::uint64_t>(words[1]);
  const auto promised = base::parse_integer<std::uint64_t>(words[2]);
  const auto admin_epoch = base::parse_integer<int>(words[3]);
  const auto epoch = base::parse_integer<int>(words[4]);
  const auto num_updates = base::parse_integer<int>(words[5]);
  const auto provisional = base::parse_bool(words[6]);
  const auto from_outside = base::parse_bool(words[7]);
  const auto configured = base::parse_bool(words[8]);
  if (!generation || !promised || !admin_epoch || !epoch || !num_updates || !provisional ||
      !from_outside || !configured) {
    return std::nullopt;
  }
  return Stamp{.generation = *generation,
               .promised = *promised,
               .base = {*admin_epoch, *epoch, *num_updates},
               .provisional = *provisional,
               .from_outside = *from_outside,
               .configured = *configured,
               .lineage = std::move(*lineage)};
}

std::string stamp_line(std::string_view signature, const Stamp& stamp) {
  return base::cat(signature, " ", stamp.generation, " ", stamp.promised, " ",
                   stamp.base.admin_epoch, " ", stamp.base.epoch, " ", stamp.base.num_updates, " ",
                   stamp.provisional ? "yes" : "no", " ", stamp.from_outside ? "yes" : "no", " ",
                   stamp.configured ? "yes" : "no", " ", lineage_text(stamp.lineage), "\n");
}

void take_majority_generations(Stamps& stamps) {
  for (auto& [signature, stamp] : stamps) {
    const auto found = stamps.find(base::cat(kMajorityPrefix, signature));
    if (found != stamps.end()) stamp.lineage.majority_generation = found->second.generation;
  }
  std::erase_if(stamps, [](const auto& entry) { return entry.first.starts_with(kMajorityPrefix); });
}

}  // namespace

std::string encode_stamps(const Stamps& stamps) {
  std::string out = base::cat(kHeading, kCurrentFormat, "\n");
  for (const auto& [signature, stamp] : stamps) {
    out += stamp_line(signature, stamp);
    if (stamp.lineage.majority_generation == 0) continue;
    out += stamp_line(base::cat(kMajorityPrefix, signature),
                      {.generation = stamp.lineage.majority_generation, .base = {}});
  }
  return out;
}

Result<Stamps> decode_stamps(std::string_view text) {
  const std::vector<std::string_view> lines = base::split(text, "\n");
  unsigned format = 0;
  if (!lines.empty() && lines.front().starts_with(kHeading)) {
    format = base::parse_integer<unsigned>(lines.front().substr(kHeading.size())).value_or(0);
  }
  if (format > kCurrentFormat) {
    return {Errc::kUnsupported,
            base::cat("format ", format, " was written by a newer release; this release reads up ",
                      "to format ", kCurrentFormat)};
  }
  if (format < kReleaseOneFormat) return {Errc::kIo, "the stamps begin with no known heading"};
  if (!text.ends_with('\n')) return {Errc::kIo, "the last line of the stamps is incomplete"};
  Stamps stamps;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const std::vector<std::string_view> words = base::split(lines[i], " ");
    const auto stamp = read_stamp(words, format);
    if (!stamp) return {Errc::kIo, base::cat("line ", i + 1, " of the stamps is no stamp")};
    stamps.insert_or_assign(std::string(words[0]), *stamp);
  }
  take_majority_generations(stamps);
  return stamps;
}

Stamp stamp_for(const Stamps& stamps, std::string_view signature) {
  const auto found = stamps.find(std::string(signature));
  Stamp out = found == stamps.end() ? Stamp{} : found->second;
  for (const auto& [other, stamp] : stamps) out.promised = std::max(out.promised, stamp.promised);
  return out;
}

Stamp stamp_from_outside(const Stamps& stamps) {
  Stamp out;
  for (const auto& [signature, stamp] : stamps) {
    if (std::tie(stamp.generation, stamp.base) >= std::tie(out.generation, out.base)) out = stamp;
  }
  out.promised = stamp_for(stamps, {}).promised;
  out.provisional = true;
  out.from_outside = true;
  return out;
}

Result<Stamps> load_stamps(const std::string& path) {
  auto text = cib::read_file(path, kSizeMax);
  if (!text) return text.error();
  if (!text->has_value()) return Stamps{};
  auto stamps = decode_stamps(**text);
  if (!stamps) return {stamps.error().code, base::cat("'", path, "': ", stamps.error().message)};
  return stamps;
}

Result<void> save_stamps(const std::string& path, const Stamps& stamps) {
  return cib::replace_file(path, encode_stamps(stamps));
}

}  // namespace systole::crmd
