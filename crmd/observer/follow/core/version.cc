#include "crmd/observer/follow/core/version.h"

#include <algorithm>

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"
#include "lib/model/readiness.h"
#include "lib/model/rows.h"

namespace systole::observer::follow {

bool Version::replaces(const Version& other) const {
  return std::ranges::contains(ancestors, other.id);
}

bool Version::names(std::string_view node) const {
  return std::ranges::contains(base::split(named_nodes, " "), node);
}

std::string to_row(std::string_view key, const Version& version) {
  using base::cat;
  std::string ancestors;
  for (const std::uint64_t each : version.ancestors) ancestors += cat(each, ".");
  const State& state = version.state;
  std::string row;
  model::append_row(
      {key, cat(version.id), ancestors, cat(static_cast<char>(state.kind)), state.digest,
       state.owner, cat(state.mode), cat(version.flags), cat(version.size), cat(version.modified),
       version.package, state.attributes, version.neutral, version.named_nodes, version.author,
       cat(version.made), version.earlier_digest, cat(version.unrest), version.system_owner},
      row);
  return row;
}

std::optional<KeyedVersion> parse_version_row(std::string_view text) {
  const model::Row row(text);
  const auto number = [&]<typename T>(std::size_t position, T& value) {
    value = base::parse_integer<T>(row[position]).value_or(0);
  };
  if (!is_valid_key(row[0]) || row[3].size() != 1 || !std::string_view("-fdle").contains(row[3]))
    return std::nullopt;
  Version version{.state = {static_cast<State::Kind>(row[3][0]), row[4], row[5], 0, row[11]},
                  .neutral = row[12],
                  .named_nodes = row[13],
                  .package = row[10],
                  .author = row[14],
                  .earlier_digest = row[16],
                  .system_owner = row[18]};
  number(1, version.id);
  for (const std::string_view each : base::split(row[2], "."))
    version.ancestors.push_back(base::parse_integer<std::uint64_t>(each).value_or(0));
  number(6, version.state.mode);
  number(7, version.flags);
  number(8, version.size);
  number(9, version.modified);
  number(15, version.made);
  number(17, version.unrest);
  if (version.id == 0 || version.size < 0 || version.made < 0) return std::nullopt;
  version.unrest = std::clamp(version.unrest, 0, 1000);
  return KeyedVersion{row[0], std::move(version)};
}

bool is_valid_key(std::string_view key) {
  if (key.contains('\0')) return false;
  if (key.starts_with('/')) return key != "/" && key == normal_path(key);
  // The names become arguments of useradd and its relatives.
  const std::vector<std::string_view> parts = base::split(key, ":");
  const auto is_plain = [](std::string_view name) {
    return !name.starts_with('-') && name.find_first_of("/, \t\r\n#") == std::string_view::npos;
  };
  if (parts.empty() || !std::ranges::all_of(parts, is_plain) || key.contains("::") ||
      key.starts_with(':') || key.ends_with(':'))
    return false;
  if (parts[0] == "member") return parts.size() == 3;
  return parts.size() == 2 && (parts[0] == "user" || parts[0] == "group" || parts[0] == "host");
}

std::string title_of(std::string_view key) {
  if (key.starts_with('/')) return std::string(key);
  const std::vector<std::string_view> parts = base::split(key, ":");
  if (key.starts_with("member:"))
    return base::cat("the membership of ", parts.back(), " in the group ", parts[1]);
  if (key.starts_with("host:")) return base::cat("the entry for ", parts.back(), " in /etc/hosts");
  return base::cat(key.starts_with("user:") ? "the account " : "the group ", parts.back());
}

std::pair<std::string_view, std::string_view> finding_name(std::string_view key) {
  namespace rule = model::readiness_rule;
  if (key.starts_with('/')) return {rule::kFileDiffers, key};
  return {key.starts_with("host:") ? rule::kHostDiffers : rule::kAccountDiffers,
          key.substr(key.rfind(':') + 1)};
}

}  // namespace systole::observer::follow
