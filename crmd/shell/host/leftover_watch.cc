#include "crmd/shell/host/leftover_watch.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <utility>

#include "crmd/shell/host/own_attributes.h"
#include "lib/cib/document.h"
#include "lib/cib/request.h"
#include "lib/cib/services.h"
#include "lib/model/records.h"
#include "lib/process/unique_fd.h"

namespace systole::crmd {
namespace {

/// A leftover is deleted at the second review in a row, so a short loss of a node deletes nothing.
constexpr std::chrono::seconds kBetweenLeftoverReviews{2};

struct PossibleLeftovers {
  std::vector<std::string> owned_rules;
  std::vector<xml::Element> containers;  ///< the nvpairs
  std::set<std::string_view> resources;
  bool has_running_drill = false;

  void collect(xml::Element element) {
    const std::string_view name = element.attribute_or("name", "");
    if (element.is("primitive") || element.is("group") || element.is("clone") ||
        element.is("bundle")) {
      resources.insert(element.id());
    } else if (element.is("rule") && element.id().starts_with(model::kTemporaryPrefix)) {
      if (model::owner_of_rule(element.id())) owned_rules.emplace_back(element.id());
    } else if (name == model::kDrillResult) {
      has_running_drill = element.attribute("value") == model::kDrillRunning;
    } else if (name == "container" && element.parent().is("meta_attributes") &&
               cib::traits_of(element.parent().parent()).is(model::AgentRole::kCheck)) {
      containers.push_back(element);
    }
    for (const xml::Element child : element.children()) collect(child);
  }
};

/// Any other error says nothing about the command.
bool is_socket_unbound(const std::string& name) {
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  const std::size_t length = name.copy(&address.sun_path[1], sizeof address.sun_path - 1);
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + length);
  const process::UniqueFd probe(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  return ::connect(probe.get(), reinterpret_cast<const sockaddr*>(&address), size) != 0 &&
         errno == ECONNREFUSED;
}

CibRequest deletion_of_leftover(const std::string& xpath) {
  CibRequest request;
  request.operation = cib::wire_name(cib::Operation::kDelete);
  request.section = xpath;
  request.options = static_cast<std::uint32_t>(cib::CallOption::kXpath);
  request.user = "hacluster";
  request.client = "crmd";
  return request;
}

}  // namespace

void LeftoverWatch::note_change() {
  const std::string version = configuration_version(context_.controller.document().root());
  if (std::exchange(configuration_version_, version) != version) review_later();
}

void LeftoverWatch::review_later() {
  if (review_.pending()) return;
  review_ = context_.loop.call_after(kBetweenLeftoverReviews, [this] {
    review_.cancel();
    review();
  });
}

void LeftoverWatch::review() {
  const std::set<std::string> earlier = std::exchange(suspects_, {});
  const Controller& controller = context_.controller;
  if (!controller.synchronized()) return review_later();
  PossibleLeftovers found;
  if (const xml::Element configuration = controller.document().root().first_child("configuration"))
    found.collect(configuration);
  std::erase_if(found.containers, [&](xml::Element pair) {
    return found.resources.contains(pair.attribute_or("value", ""));
  });
  if (found.owned_rules.empty() && found.containers.empty()) return;
  review_later();
  // Another node takes a drill over, with its constraints.
  if (!controller.quorate() || found.has_running_drill) return;
  // The rule's id keeps this from deleting the constraint of a later command.
  for (const std::string& id : found.owned_rules) {
    if (has_ended(model::owner_of_rule(id).value_or(model::CommandOwner())))
      suspects_.insert(base::cat("/cib/configuration//*[rule/@id='", id, "']"));
  }
  for (const xml::Element pair : found.containers) {
    if (is_coordinator())
      suspects_.insert(base::cat("/cib/configuration//nvpair[@id='", pair.id(), "']"));
  }
  for (const std::string& xpath : suspects_) {
    if (earlier.contains(xpath))
      context_.deliver(event::CibCall{CallToken(), deletion_of_leftover(xpath)});
  }
}

bool LeftoverWatch::has_ended(const model::CommandOwner& owner) const {
  if (owner.node_id == base::cat(context_.self.value()))
    return is_socket_unbound(owner.socket_name());
  const auto is_present_owner = [&](const NodeView& node) {
    return node.in_cluster && base::cat(node.number.value()) == owner.node_id;
  };
  return is_coordinator() && std::ranges::none_of(context_.controller.nodes(), is_present_owner);
}

}  // namespace systole::crmd
