#include "crmd/admin/change/ownership.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <cstddef>
#include <random>

#include "crmd/admin/change/editing.h"
#include "lib/client/controller_client.h"
#include "lib/model/command_owner.h"
#include "lib/model/records.h"

namespace systole::crmd::change {
namespace {

const std::string& own_token() {
  static const std::string kToken = base::cat(std::random_device()());
  return kToken;
}

int bind_own_socket() {
  const std::string name = model::CommandOwner{"", own_token()}.socket_name();
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  name.copy(&address.sun_path[1], sizeof address.sun_path - 1);
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
  const int fd = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  return ::bind(fd, reinterpret_cast<const sockaddr*>(&address), size) == 0 ? fd : -1;
}

std::string own_node_id() {
  const auto controller = client::ControllerClient::connect("systole");
  const auto node =
      controller ? (*controller)->node_info("", "", std::chrono::seconds(5)) : controller.error();
  return node ? node->id : "";
}

}  // namespace

int ownership_socket() {
  static const int kSocket = bind_own_socket();
  return kSocket;
}

void mark_own_temporaries(xml::Element wanted, xml::Element current) {
  std::vector<xml::Element> rules = elements_in(wanted);
  std::erase_if(rules, [&](xml::Element each) {
    return !each.is("rule") || !each.id().starts_with(model::kTemporaryPrefix) ||
           model::owner_of_rule(each.id()) || has_id(current, each.id());
  });
  if (rules.empty() || ownership_socket() < 0) return;
  const model::CommandOwner owner{own_node_id(), own_token()};
  if (owner.node_id.empty()) return;
  for (xml::Element rule : rules)
    rule.set_attribute("id", model::owned_rule_id(rule.parent().id(), owner));
}

}  // namespace systole::crmd::change
