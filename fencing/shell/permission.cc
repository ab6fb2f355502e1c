#include "fencing/shell/permission.h"

#include <optional>

#include "lib/cib/access.h"
#include "lib/cib/read_only_account.h"
#include "lib/ipc/credentials.h"
#include "lib/xml/element.h"

namespace systole::fencing {
namespace {

using xml::Element;

Element state_of(Element status, std::string_view node) {
  for (const Element state : status.children("node_state")) {
    if (state.attribute_or("uname", state.id()) == node) return state;
  }
  return status;
}

/// What access control says of the user; nothing where it does not concern it. Without a CIB nobody
/// may do anything.
std::optional<cib::Permissions> restrictions(Element cib, const std::string& user) {
  if (cib::is_exempt(user)) return std::nullopt;
  if (!cib) return cib::Permissions();
  if (!cib::access_control_enabled(cib)) return std::nullopt;
  return cib::Permissions::of({.user = user, .groups = ipc::groups_listing(user)}, cib);
}

Element resolve(Element configuration, Element element) {
  const auto reference = element.attribute("id-ref");
  return reference ? xml::find(configuration, element.name(), *reference) : element;
}

bool may_read_values(const cib::Permissions& permissions, Element configuration, Element owner) {
  for (const Element child : owner.children("instance_attributes")) {
    const Element set = resolve(configuration, child);
    if (!set) continue;
    for (const Element pair : set.children("nvpair")) {
      const Element value = resolve(configuration, pair);
      if (value && !permissions.may_read(value)) return false;
    }
  }
  return true;
}

bool may_read_device(const cib::Permissions& permissions, Element cib, std::string_view id) {
  const Element configuration = cib ? cib.first_child("configuration") : Element();
  const Element primitive = configuration ? xml::find(configuration, "primitive", id) : Element();
  if (!primitive || !permissions.may_read(primitive)) return false;
  if (!may_read_values(permissions, configuration, primitive)) return false;
  const auto name = primitive.attribute("template");
  const Element base = name ? xml::find(configuration, "template", *name) : Element();
  return !base || may_read_values(permissions, configuration, base);
}

}  // namespace

bool may_fence(Element cib, const std::string& user, std::string_view target) {
  if (cib::is_read_only_account(user)) return false;
  const auto permissions = restrictions(cib, user);
  if (!permissions) return true;
  const Element status = cib ? cib.first_child("status") : Element();
  return status && permissions->may_write(state_of(status, target));
}

bool may_read_device(Element cib, const std::string& user, std::string_view id) {
  if (cib::is_read_only_account(user)) return false;
  const auto permissions = restrictions(cib, user);
  return !permissions || may_read_device(*permissions, cib, id);
}

void hide_parameters(Element cib, const std::string& user, std::vector<QueryRow>& rows) {
  const auto permissions =
      cib::is_read_only_account(user) ? cib::Permissions() : restrictions(cib, user);
  if (!permissions) return;
  for (QueryRow& row : rows) {
    if (!may_read_device(*permissions, cib, row.device.id)) row.device.parameters.clear();
  }
}

}  // namespace systole::fencing
