#include "crmd/survey/node/host_name.h"
#include "crmd/survey/node/inspection.h"
#include "crmd/survey/node/memory_store.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

/// Those of the paths that are as a package has installed them.
std::string list_defaults(Survey& survey, std::string_view paths) {
  Inventory found;
  for (const std::string_view line : base::split(paths, "\n"))
    found.files.emplace(line, survey.describe_file(std::string(line), true));
  survey.add_packages(found);
  std::string text;
  for (const auto& [path, file] : found.files) {
    if (!file.package.empty()) text += base::cat(path, "\n");
  }
  return text;
}

base::Result<std::string> compare_with_profile(Survey& survey, const Request& request,
                                               Memory& memory) {
  const std::string& node = survey.node().name;
  const auto profile = parse_profile(request.profile);
  if (!profile) return {base::Errc::kProtocol, "the profile has an unknown format"};
  model::ReadinessReport report{
      probe_system_disk(node),
      {profile->node == node ? own_readiness(*profile)
                             : judge_standby(survey, request.service, *profile, memory)}};
  if (auto renamed = probe_host_name(node)) report.of_node.push_back(*std::move(renamed));
  return model::readiness_value(report);
}

}  // namespace

base::Result<std::string> answer(std::string_view verb, std::string_view input,
                                 const std::string& address) {
  Request request;
  std::vector<Request> requests;
  std::vector<Service> services;
  for (const std::string_view line : base::split(verb == "defaults" ? "" : input, "\n")) {
    request = parse_request(line).value_or(Request());
    if (request.key.empty()) break;
    requests.push_back(request);
    services.push_back(request.service);
  }
  if (verb != "defaults" && request.key.empty())
    return {base::Errc::kProtocol, "the request has an unknown format"};
  const OwnNode node{request.node, address.empty() ? request.node : address, request.key};
  Caches caches;
  MemoryStore memories;
  Survey survey(caches, node, request.cluster, services);
  if (verb == "defaults") return list_defaults(survey, input);
  if (verb == "settings") {
    std::string rows(kSettingsHeading);
    for (const Service& each : services)
      append_settings(survey, each, memories.of(each.name), rows);
    return rows;
  }
  std::vector<std::string> lines;
  for (const Request& each : requests) {
    Memory& memory = memories.of(each.service.name);
    const base::Result<std::string> line =
        verb == "describe"
            ? to_text(describe_service(survey, each.service, Caller::kCommand, memory))
            : compare_with_profile(survey, each, memory);
    if (!line) return line;
    lines.push_back(*line);
  }
  return base::join(lines, "\n");
}

}  // namespace systole::observer
