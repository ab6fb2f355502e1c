#include "crmd/admin/cli/fence/request.h"

#include <algorithm>

#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/text/fence_error.h"

namespace systole::crmd::fence_command {
namespace {

base::Error wrong_word(std::string message) {
  return {base::Errc::kUsage, std::move(message)};
}

/// The first of the names, which are separated by spaces, that the agent has.
std::string first_known(const ocf::Metadata& metadata, std::string_view names) {
  for (const std::string_view name : base::split(names, " ")) {
    if (metadata.parameter(name) != nullptr) return std::string(name);
  }
  return "";
}

bool has_any(const change::Parameters& parameters, std::string_view names) {
  return std::ranges::any_of(base::split(names, " "),
                             [&](std::string_view name) { return parameters.contains(name); });
}

base::Result<void> check_parameter(const std::string& name, const ocf::Metadata& metadata,
                                   const std::vector<std::string>& nodes) {
  const ocf::ParameterMetadata* described = metadata.parameter(name);
  if (text::is_fence_secret(name) || (described != nullptr && described->secret)) {
    return wrong_word(base::cat("other users can see ", name,
                                " on a command line. Leave it out to ",
                                "be asked for a password, or use --password-file or --secret"));
  }
  if (name == "action" || name == "pcmk_host_list") {
    return wrong_word(base::cat("the cluster sets the parameter ", name, " itself"));
  }
  if (name.starts_with("pcmk_") || described != nullptr) return {};
  return wrong_word(base::cat("'", name, "' is neither a node (", base::join(nodes, ", "),
                              ") nor a parameter of ", metadata.name, "; see man ", metadata.name));
}

}  // namespace

base::Result<std::vector<fences::DevicePlan>> plan_devices(const std::string& agent,
                                                           const ocf::Metadata& metadata,
                                                           const std::vector<std::string>& words,
                                                           const std::vector<std::string>& nodes) {
  change::Parameters common;
  change::Parameters by_node;
  for (const std::string& word : words) {
    const std::size_t equals = word.find('=');
    // The word itself is not repeated, because it may be a misplaced password.
    if (equals == std::string::npos || equals + 1 == word.size() || base::printable(word) != word) {
      return wrong_word("after the agent, each word is NODE=VALUE or PARAMETER=VALUE");
    }
    const std::string name = word.substr(0, equals);
    const auto node = std::ranges::find_if(
        nodes, [&](const std::string& each) { return base::equal_ignoring_case(each, name); });
    if (node == nodes.end()) {
      if (auto known = check_parameter(name, metadata, nodes); !known) return known.error();
    }
    auto& values = node == nodes.end() ? common : by_node;
    if (!values.emplace(node == nodes.end() ? name : *node, word.substr(equals + 1)).second) {
      return wrong_word(base::cat(name, " is given twice"));
    }
  }
  const std::string kind = agent.substr(agent.find('_') + 1);
  const std::string address =
      has_any(common, "ip ipaddr") ? "" : first_known(metadata, "ip ipaddr");
  if (by_node.empty())
    return std::vector<fences::DevicePlan>{{"fence-" + kind, agent, nodes, common}};
  const std::string own = address.empty() ? first_known(metadata, "plug port nodename") : address;
  if (own.empty() || common.contains(own)) {
    return wrong_word(base::cat(agent, " takes no value for each node; leave the nodes out"));
  }
  std::vector<fences::DevicePlan> devices;
  for (const auto& [node, value] : by_node) {
    devices.push_back({base::cat("fence-", node, "-", kind), agent, {node}, common, true});
    devices.back().parameters[own] = value;
  }
  return devices;
}

std::string password_parameter(const ocf::Metadata& metadata) {
  return first_known(metadata, "password passwd");
}

bool needs_password(const fences::DevicePlan& device, const ocf::Metadata& metadata) {
  return !password_parameter(metadata).empty() && has_any(device.parameters, "username login") &&
         !has_any(device.parameters, "password passwd password_script passwd_script identity_file");
}

base::Result<std::string> password_in(std::string_view text) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  text = text.substr(0, text.find_last_not_of("\r\n") + 1);
  if (text.empty()) return {base::Errc::kInvalidArgument, "the password is empty"};
  if (base::printable(text) == text) return std::string(text);
  return {base::Errc::kInvalidArgument, "a password must be one line of UTF-8 text"};
}

}  // namespace systole::crmd::fence_command
