#include "crmd/survey/core/profile.h"

#include "lib/base/strings.h"
#include "lib/model/rows.h"

namespace systole::observer {
namespace {

using model::append_row;

constexpr std::string_view kProfileHeading = "observer-profile,1";

std::string_view flag_text(bool value) {
  return value ? "1" : "";
}

void append_pairs(std::string_view kind, const std::map<std::string, std::string>& pairs,
                  std::string& text) {
  for (const auto& [name, value] : pairs) append_row({kind, name, value}, text);
}

void read_profile_row(const model::Row& row, Profile& profile) {
  Inventory& needs = profile.needs;
  const std::string& kind = row[0];
  const std::string& name = row[1];
  if (kind == "file" && name.starts_with('/')) {
    needs.files[name] = {static_cast<File::Type>(row[2][0]),
                         row[3],
                         row[4],
                         row[5],
                         row[6],
                         row[7],
                         row[8],
                         !row[9].empty(),
                         base::parse_integer<std::uint64_t>(row[10]).value_or(0),
                         !row[11].empty()};
  } else if (kind == "program") {
    needs.programs[name] = {row[2], row[3], row[4]};
  } else if (kind == "package") {
    needs.packages[name] = {row[2], base::parse_integer<UnixTime>(row[3]).value_or(0),
                            !row[4].empty()};
  } else if (kind == "user") {
    needs.users[name] = {row[2], row[3], row[4], row[5],           row[6],
                         row[7], row[8], row[9], !row[10].empty(), !row[11].empty()};
  } else if (kind == "group") {
    needs.groups[name] = row[2];
  } else if (kind == "host") {
    needs.hosts[name] = row[2];
  } else if (kind == "listener") {
    needs.listeners.push_back({name, row[2]});
  } else if (kind == "address") {
    needs.bound_addresses[name] = row[2];
  } else if (kind == "image") {
    needs.images[name] = {row[2], !row[3].empty()};
  } else if (kind == "network") {
    needs.networks.push_back({static_cast<Network::Kind>(row[2][0]), name, row[3]});
  } else if (kind == "guest") {
    needs.guests[name] = row[2];
  } else if (kind == "facility") {
    needs.facilities[name] = row[2];
  } else if (kind == "finding") {
    profile.findings.push_back({name, row[2], row[3], row[4], row[5]});
  } else if (kind == "service" && name.empty() && row[2] == "server") {
    needs.servers.push_back({row[3], row[4], row[5], row[6], !row[7].empty()});
  } else if (kind != "service") {
    needs.note_gap(profile.node + " has a later release of Systole");
  }
}

}  // namespace

std::string_view source_version(std::string_view version) {
  const std::size_t suffix = version.rfind("+b");
  const bool is_rebuilt =
      suffix != std::string_view::npos && base::parse_integer<unsigned>(version.substr(suffix + 2));
  return is_rebuilt ? version.substr(0, suffix) : version;
}

std::string to_text(const Profile& profile) {
  const Inventory& needs = profile.needs;
  std::string text(kProfileHeading);
  // The empty field would make release 0.6 compare the accounts of all people.
  append_row({"service", profile.service, profile.node, profile.key_id, "",
              flag_text(needs.has_hosts), flag_text(needs.gap.empty()), needs.gap, needs.processor},
             text);
  for (const auto& [name, each] : needs.programs)
    append_row({"program", name, each.resource, each.state, each.file}, text);
  for (const auto& [path, each] : needs.files) {
    append_row(
        {"file", path, base::cat(static_cast<char>(each.type)), each.owner, each.mode, each.digest,
         each.neutral_digest, each.package, each.reader, flag_text(each.is_listed),
         each.capabilities == 0 ? "" : base::cat(each.capabilities), flag_text(each.is_native)},
        text);
  }
  for (const auto& [name, each] : needs.packages) {
    append_row(
        {"package", name, each.version, base::cat(each.installed), flag_text(each.is_dependency)},
        text);
  }
  for (const auto& [name, each] : needs.users) {
    append_row(
        {"user", name, each.id, each.group, each.groups, each.home, each.shell, each.expiry,
         each.password, each.password_age, flag_text(each.is_person), flag_text(each.is_locked)},
        text);
  }
  append_pairs("group", needs.groups, text);
  append_pairs("host", needs.hosts, text);
  append_pairs("address", needs.bound_addresses, text);
  append_pairs("guest", needs.guests, text);
  append_pairs("facility", needs.facilities, text);
  for (const Listener& each : needs.listeners)
    append_row({"listener", each.port, each.address}, text);
  for (const auto& [name, each] : needs.images)
    append_row({"image", name, each.digest, flag_text(each.is_outdated)}, text);
  for (const Network& each : needs.networks)
    append_row({"network", each.name, base::cat(static_cast<char>(each.kind)), each.options}, text);
  // Release 0.6 skips further rows of the kind "service", and takes any new kind for a gap.
  for (const Server& each : needs.servers) {
    append_row({"service", "", "server", each.port, each.address, each.name, each.host_keys,
                flag_text(each.can_be_member)},
               text);
  }
  for (const model::ReadinessFinding& each : profile.findings)
    append_row({"finding", each.rule, each.subject, each.text, each.repair, each.repair_node},
               text);
  return text;
}

std::optional<Profile> parse_profile(std::string_view text) {
  const std::vector<std::string_view> rows = model::rows_after(kProfileHeading, text);
  if (rows.empty()) return std::nullopt;
  const model::Row first(rows.front());
  if (first[0] != "service") return std::nullopt;
  Profile profile{first[1], first[2], first[3]};
  profile.needs.has_hosts = !first[5].empty();
  profile.needs.gap = first[7];
  profile.needs.processor = first[8];
  if (first[6].empty()) profile.needs.note_gap("the survey of " + profile.node + " is incomplete");
  for (const std::string_view row : rows) read_profile_row(model::Row(row), profile);
  return profile;
}

}  // namespace systole::observer
