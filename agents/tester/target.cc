#include "agents/tester/target.h"

#include <filesystem>
#include <system_error>
#include <vector>

#include "lib/base/strings.h"

namespace systole::tester {
namespace {

base::Result<Target> target_by_path(const std::filesystem::path& given) {
  std::error_code error;
  const std::filesystem::path path = std::filesystem::absolute(given, error);
  if (error || !std::filesystem::is_regular_file(path, error)) {
    return {base::Errc::kNoSuchFile, base::cat("there is no agent file ", given.string())};
  }
  const std::filesystem::path folder = path.lexically_normal().parent_path();
  const bool installed = folder.parent_path().filename() == "resource.d";
  return Target{.name = {.standard = "ocf",
                         .provider = installed ? folder.filename().string() : "local",
                         .type = path.filename().string()},
                .path = path.string()};
}

base::Result<Target> target_by_name(const ocf::AgentName& name, const ocf::AgentRoots& roots) {
  if (name.standard != "ocf") {
    return {base::Errc::kUsage, base::cat("cannot test ", ocf::to_string(name),
                                          ": only OCF agents (ocf:PROVIDER:TYPE) can be tested")};
  }
  const base::Result<std::string> path = ocf::agent_path(name, roots);
  if (!path) return {base::Errc::kUsage, path.error().message};
  std::error_code error;
  if (!std::filesystem::is_regular_file(*path, error)) {
    return {base::Errc::kNoSuchFile,
            base::cat(ocf::to_string(name), " is not installed: there is no file ", *path)};
  }
  return Target{.name = name, .path = *path};
}

base::Result<Target> target_by_type(const std::string& type, const ocf::AgentRoots& roots) {
  std::vector<Target> found;
  std::vector<std::string> spellings;
  if (const base::Result<Target> file = target_by_path(type)) {
    found.push_back(*file);
    spellings.push_back("./" + type);
  }
  for (const std::string& provider : ocf::list_providers(roots)) {
    const base::Result<Target> agent = target_by_name({"ocf", provider, type}, roots);
    if (!agent) continue;
    found.push_back(*agent);
    spellings.push_back(ocf::to_string(agent->name));
  }
  if (found.size() == 1) return found.front();
  if (found.empty()) {
    return {base::Errc::kNoSuchFile, base::cat("there is no agent '", type, "' in ", roots.ocf,
                                               "/resource.d or in the working directory")};
  }
  return {base::Errc::kUsage,
          base::cat("'", type, "' is ambiguous; use one of ", base::join(spellings, ", "))};
}

}  // namespace

base::Result<Target> find_target(std::string_view text, const ocf::AgentRoots& roots) {
  if (text.find('/') != std::string_view::npos) return target_by_path(text);
  if (text.find(':') == std::string_view::npos) return target_by_type(std::string(text), roots);
  const base::Result<ocf::AgentName> name = ocf::parse_agent_name(text);
  if (!name) return {base::Errc::kUsage, name.error().message};
  return target_by_name(*name, roots);
}

}  // namespace systole::tester
