#include "agents/native/ip/claims.h"

#include <optional>

#include "agents/native/common/file_lock.h"
#include "agents/native/common/small_file.h"
#include "lib/base/strings.h"

namespace systole::native::ip {
namespace {

constexpr std::string_view kClaimsHeader = "systole-addresses 2";
constexpr std::string_view kFirstClaimsHeader = "systole-addresses 1";

std::string claims_path(const std::string& state_directory) {
  return state_directory + "/systole-addresses";
}

std::optional<Claim> parse_claim(std::string_view line, bool is_first_version) {
  const std::vector<std::string_view> fields = base::split(line, " ");
  const size_t resource_field = is_first_version ? 5 : 7;
  if (fields.size() <= resource_field) return std::nullopt;
  const auto address = netlink::IpAddress::parse(fields[0]);
  const auto prefix_length = base::parse_integer<int>(fields[1]);
  const auto link = base::parse_integer<int>(fields[2]);
  const auto configured = base::parse_integer<int>(fields[4]);
  if (!address || !prefix_length || !link || !configured) return std::nullopt;
  const auto resource =
      line.substr(static_cast<size_t>(fields[resource_field].data() - line.data()));
  Claim claim{*address,    *prefix_length,       *link, fields[3] == "named",
              *configured, std::string(resource)};
  if (is_first_version) return claim;
  claim.is_adopted = fields[5] == "adopted";
  claim.created = base::parse_integer<uint32_t>(fields[6]).value_or(0);
  return claim;
}

}  // namespace

bool Claim::has_place_of(const netlink::InterfaceAddress& entry) const {
  return address == entry.address && prefix_length == entry.prefix_length && link == entry.link;
}

bool Claim::is_for(const netlink::InterfaceAddress& entry) const {
  return has_place_of(entry) && (created == 0 || created == entry.created);
}

base::Result<Claims> read_claims(const std::string& state_directory) {
  const std::string path = claims_path(state_directory);
  const base::Result<std::string> text = read_file(path);
  if (!text && text.error().code == base::Errc::kNoSuchFile) return Claims();
  if (!text) return text.error();
  const std::vector<std::string_view> lines = base::split(*text, "\n");
  const bool is_first_version = !lines.empty() && lines.front() == kFirstClaimsHeader;
  if (!lines.empty() && lines.front() != kClaimsHeader && !is_first_version) {
    return {base::Errc::kVersion, base::cat("cannot read ", path, ": the format is unknown")};
  }
  Claims claims;
  for (const std::string_view line : lines) {
    if (std::optional<Claim> claim = parse_claim(line, is_first_version)) {
      claims.push_back(*std::move(claim));
    }
  }
  return claims;
}

base::Result<process::UniqueFd> lock_claims(const std::string& state_directory,
                                            std::chrono::milliseconds wait) {
  return lock_file(claims_path(state_directory) + ".lock", wait);
}

base::Result<void> write_claims(const std::string& state_directory, const Claims& claims) {
  if (claims.empty()) return remove_file(claims_path(state_directory));
  std::string text = base::cat(kClaimsHeader, "\n");
  for (const Claim& claim : claims) {
    text += base::cat(claim.address.text(), " ", claim.prefix_length, " ", claim.link,
                      claim.names_interface ? " named " : " routed ", claim.configured_length,
                      claim.is_adopted ? " adopted " : " added ", claim.created, " ",
                      claim.resource, "\n");
  }
  return replace_file(claims_path(state_directory), text);
}

}  // namespace systole::native::ip
