#include "crmd/survey/request.h"

#include "lib/base/install_paths.h"
#include "lib/base/strings.h"
#include "lib/model/rows.h"

namespace systole::observer {
namespace {

constexpr std::string_view kRequestHeading = "observer-request,1";

Member::Kind parse_member_kind(std::string_view text) {
  const auto number = base::parse_integer<unsigned>(text);
  return number && *number <= static_cast<unsigned>(Member::Kind::kCheck)
             ? static_cast<Member::Kind>(*number)
             : Member::Kind::kOther;
}

}  // namespace

std::string program_path() {
  return base::cat(base::kDaemonDirectory, "/systole-observer");
}

std::string to_text(const Request& request) {
  std::string text(kRequestHeading);
  model::append_row(
      {"service", request.service.name, request.service.is_cloned ? "cloned" : "", request.node,
       request.key, request.cluster.accepted, request.profile,
       request.service.has_mirror ? "mirror" : "", request.service.is_new ? "new" : "",
       request.service.is_stateless ? "stateless" : ""},
      text);
  for (const Member& member : request.service.members) {
    model::append_row({"member", member.id, base::cat(static_cast<int>(member.kind)), member.name,
                       member.is_recorded ? "recorded" : ""},
                      text);
    for (const std::string& file : member.files) model::append_row({"file", file}, text);
  }
  for (const std::string& path : request.service.paths) model::append_row({"path", path}, text);
  for (const std::string& path : request.cluster.mounts) model::append_row({"mount", path}, text);
  for (const std::string& node : request.cluster.nodes) model::append_row({"node", node}, text);
  for (const std::string& each : request.cluster.addresses)
    model::append_row({"address", each}, text);
  return text;
}

std::optional<Request> parse_request(std::string_view text) {
  const std::vector<std::string_view> rows = model::rows_after(kRequestHeading, text);
  if (rows.empty()) return std::nullopt;
  const model::Row first(rows.front());
  if (first[0] != "service") return std::nullopt;
  Request request{.service = {.name = first[1],
                              .is_cloned = !first[2].empty(),
                              .has_mirror = !first[7].empty(),
                              .is_new = !first[8].empty(),
                              .is_stateless = !first[9].empty()},
                  .cluster = {.accepted = first[5]},
                  .node = first[3],
                  .key = first[4],
                  .profile = first[6]};
  std::vector<Member>& members = request.service.members;
  for (const std::string_view each : rows) {
    const model::Row row(each);
    if (row[0] == "member")
      members.push_back({row[1], parse_member_kind(row[2]), row[3], {}, !row[4].empty()});
    if (row[0] == "file" && !members.empty()) members.back().files.push_back(row[1]);
    if (row[0] == "path") request.service.paths.push_back(row[1]);
    if (row[0] == "mount") request.cluster.mounts.push_back(row[1]);
    if (row[0] == "node") request.cluster.nodes.push_back(row[1]);
    if (row[0] == "address") request.cluster.addresses.push_back(row[1]);
  }
  return request;
}

}  // namespace systole::observer
