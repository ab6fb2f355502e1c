#include "crmd/shell/endpoints/claim_requests.h"

#include "crmd/shell/endpoints/element_text.h"
#include "lib/base/strings.h"
#include "lib/cib/document.h"

namespace systole::crmd {
namespace {

ElementText claims_element() {
  ElementText element("claims");
  element.set("version", 1);
  return element;
}

std::string claims_error(std::string_view error, std::string_view reason) {
  return claims_element().set("error", error).set("reason", reason).text();
}

bool may_read_all(const cib::Permissions& permissions, xml::Element element) {
  if (!element) return true;
  bool is_readable = permissions.may_read(element);
  for (const xml::Element child : element.children()) {
    // A claim shows no parameters, so a hidden password does not matter.
    if (child.is("instance_attributes")) continue;
    is_readable = is_readable && may_read_all(permissions, child);
  }
  return is_readable;
}

bool may_list_claims(xml::Element root, const cib::Subject& subject) {
  if (!cib::is_restricted(subject, root)) return true;
  const auto permissions = cib::Permissions::of(subject, root);
  return may_read_all(permissions, root.first_child("status")) &&
         may_read_all(permissions, root.first_child("configuration").first_child("resources"));
}

std::string encode_claim(const ClaimView& claim) {
  const auto flag = [](bool value) { return value ? "true" : "false"; };
  return ElementText("claim")
      .set("node", claim.node)
      .set("resource", claim.resource)
      .set("agent", claim.agent)
      .set("promoted", flag(claim.promoted))
      .set("pinned", flag(claim.pinned))
      .set("assumed", flag(claim.assumed))
      .set("deleted", flag(claim.deleted))
      .set("node-down", flag(claim.node_down))
      .text();
}

}  // namespace

std::string answer_claim_list(const Controller& controller, const cib::Subject& subject) {
  if (!may_list_claims(controller.document().root(), subject)) {
    return claims_error("permission", base::cat("user ", subject.user,
                                                " may not read all resources and their status"));
  }
  const auto claims = controller.claims();
  if (!claims) {
    return claims_error("unavailable", "the members of the cluster are changing; try again");
  }
  ElementText list = claims_element();
  for (const ClaimView& claim : *claims) list.append(encode_claim(claim));
  for (const std::string& node : controller.unknown_nodes()) {
    list.append(ElementText("unknown").set("node", node).text());
  }
  return list.text();
}

bool may_release_claim(xml::Element cib, const ResourceRequest& request) {
  const cib::Subject subject{request.user, request.groups};
  if (!cib::is_restricted(subject, cib)) return true;
  const xml::Element status = cib.first_child("status");
  if (!status) return false;
  const auto permissions = cib::Permissions::of(subject, cib);
  for (const xml::Element state : status.children("node_state")) {
    if (state.attribute_or("uname", state.id()) == request.node)
      return permissions.may_write(state);
  }
  return permissions.may_write(status);
}

std::string encode_denied_release(const ResourceRequest& request) {
  return claims_error("permission", base::cat("user ", request.user,
                                              " may not write the status of ", request.node));
}

std::string encode_release(const ResourceAnswer& answer) {
  if (answer.rc == 0) return claims_element().text();
  return claims_error("unavailable", answer.reason);
}

}  // namespace systole::crmd
