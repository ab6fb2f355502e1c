#include "crmd/shell/remote/proxied_request.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "lib/base/strings.h"
#include "lib/cib/access.h"
#include "lib/xml/write.h"

namespace systole::crmd {
namespace {

using base::Errc;
using xml::Element;

/// Tasks that end a daemon of the node that is asked.
constexpr std::array<std::string_view, 2> kEnding = {"quit", "start_shutdown"};

struct ServiceRule {
  std::string_view service;
  const char* user_attribute;  ///< in which a trusted client names who it acts for; null: none
};

constexpr std::array kServiceRules = {
    ServiceRule{"cib_ro", "cib_user"},  ServiceRule{"cib_rw", "cib_user"},
    ServiceRule{"cib_shm", "cib_user"}, ServiceRule{"attrd", "attr_user"},
    ServiceRule{"crmd", "crm_user"},
};

const char* user_attribute(std::string_view service) {
  for (const ServiceRule& rule : kServiceRules) {
    if (rule.service == service) return rule.user_attribute;
  }
  return nullptr;
}

/// Queries and clearings without a node are about all of them.
bool is_about_own_node(Element change, std::string_view task) {
  return change.attribute_or("task", task).starts_with("update") &&
         change.attribute_or("attr_host", "").empty() &&
         change.attribute_or("attr_host_id", "").empty();
}

/// A message about attributes can name a user for each of its changes, who counts before the
/// message's own.
void name_user(Element message, const char* attribute, const std::string& user) {
  message.set_attribute(attribute, user);
  for (Element part : message.children()) {
    if (part.attribute(attribute)) part.set_attribute(attribute, user);
  }
}

void name_node_of_attributes(Element message, const std::string& node) {
  const std::string task(message.attribute_or("task", ""));
  const Element first = message.first_child("op");
  for (Element change = first ? first : message; change;
       change = first ? change.next() : Element()) {
    if (is_about_own_node(change, task)) change.set_attribute("attr_host", node);
  }
}

}  // namespace

base::Result<std::string> adapt(ProxiedRequest request) {
  Element& message = request.message;
  const std::string task(message.attribute_or("crm_task", ""));
  if (std::find(kEnding.begin(), kEnding.end(), task) != kEnding.end()) {
    return {Errc::kPermission, base::cat(task, " from another node")};
  }
  const char* const attribute = user_attribute(request.service);
  if (!cib::is_exempt(request.user)) {
    if (attribute == nullptr || task == "lrm_fail") {
      return {Errc::kPermission, base::cat("user ", request.user, " of node ", request.node)};
    }
    name_user(message, attribute, request.user);
  }
  if (request.service == "attrd") name_node_of_attributes(message, request.node);
  const bool asks_who_it_is = task == "node-info" && message.attribute_or("id", "").empty() &&
                              message.attribute_or("uname", "").empty();
  if (asks_who_it_is) message.set_attribute("uname", request.node);
  return xml::to_string(message);
}

}  // namespace systole::crmd
