#include "crmd/survey/core/host_named_data.h"

#include <algorithm>
#include <optional>
#include <set>

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

constexpr std::size_t kNone = std::string_view::npos;
/// A host may have one of these names, but files have them for other reasons.
constexpr std::string_view kCommonWords =
    "app backup base data default file files git global home index local mail main master media "
    "primary public server share sql storage store web www";

/// Nothing looks for a name with a time or a date, such as that of a mail in a Maildir.
bool has_time_stamp(std::string_view name) {
  constexpr std::size_t kDigitsOfDate = 8;
  std::string shape(name);
  std::ranges::replace_if(
      shape, [](char c) { return c >= '0' && c <= '9'; }, '0');
  return shape.contains(std::string(kDigitsOfDate, '0')) || shape.contains("0000-00-00");
}

/// Where a name of a file has the host's name.
std::size_t find_host(std::string_view name, std::string_view host) {
  const std::string_view label = host.substr(0, host.find('.'));
  const std::size_t at = find_word(name, label);
  if (at == kNone || label == "localhost" || has_time_stamp(name)) return kNone;
  const std::string_view rest = name.substr(at);
  // "ann@node1.example.net" is a mailbox.
  if (at > 0 && name[at - 1] == '@') return rest == label || rest == host ? at : kNone;
  const bool is_common =
      label.size() <= 2 || std::ranges::contains(base::split(kCommonWords, " "), label);
  return is_common ? kNone : at;
}

struct NamedPart {
  std::string before;  ///< the path up to the host's name
  std::string whole;   ///< up to the end of the name that contains it
};

/// The name of the mount itself is the same on all nodes.
std::optional<NamedPart> find_named_part(const std::string& path, std::string_view host,
                                         const std::vector<std::string>& mounts) {
  std::size_t end = 0;
  for (const std::string& mount : mounts) {
    if (lies_in(path, mount)) end = std::max(end, mount.size());
  }
  while (end > 0 && end < path.size()) {
    const std::size_t begin = end + 1;
    end = std::min(path.find('/', begin), path.size());
    const std::size_t at = find_host(std::string_view(path).substr(begin, end - begin), host);
    if (at != kNone) return NamedPart{path.substr(0, begin + at), path.substr(0, end)};
  }
  return std::nullopt;
}

}  // namespace

Usage::Paths written_under_host_names(const Service& service, const Usage& usage,
                                      const std::vector<std::string>& hosts) {
  constexpr std::size_t kMostForOneHost = 20;
  const std::vector<std::string> mounts = service.names_of(Member::Kind::kMount);
  Usage::Paths found;
  for (const std::string& host : hosts) {
    std::set<std::string> parts;
    for (const auto& [path, writer] : usage.written) {
      const auto part = find_named_part(path, host, mounts);
      if (part && service.keeps_data_through(writer) && parts.size() < kMostForOneHost &&
          parts.insert(part->whole).second)
        found.emplace(path, writer);
    }
  }
  return found;
}

std::vector<std::string> data_named_after(std::string_view host,
                                          const std::vector<std::string>& others,
                                          const Service& service, const Usage::Paths& written) {
  const std::vector<std::string> mounts = service.names_of(Member::Kind::kMount);
  std::set<std::string> for_all_hosts;
  for (const std::string& other : others) {
    if (other.substr(0, other.find('.')) == host.substr(0, host.find('.'))) continue;
    for (const auto& each : written) {
      if (const auto part = find_named_part(each.first, other, mounts))
        for_all_hosts.insert(part->before);
    }
  }
  std::vector<std::string> paths;
  for (const auto& each : written) {
    const auto part = find_named_part(each.first, host, mounts);
    if (part && !for_all_hosts.contains(part->before)) paths.push_back(part->whole);
  }
  return paths;
}

}  // namespace systole::observer
