#include "lib/client/claims_client.h"

#include <algorithm>
#include <chrono>
#include <tuple>

#include "lib/client/control_message.h"
#include "lib/ipc/endpoints.h"

namespace systole::client {
namespace {

constexpr std::chrono::seconds kClaimsTimeout{15};

xml::Document claims_request(const std::string& task) {
  return ControlFrame("claims").request({.task = task, .subsystem = "crmd"});
}

/// Returns the element `claims` of the answer.
base::Result<xml::Document> ask_about_claims(const xml::Document& request) {
  const auto connection = ipc::Client::connect(ipc::endpoint::kController);
  if (!connection) return connection.error();
  if (const auto sent = (*connection)->send(request.compact()); !sent) return sent.error();
  const auto answer = next_answer(**connection, kClaimsTimeout);
  if (!answer && answer.error().code == base::Errc::kTimeout) {
    return {base::Errc::kTimeout, "the controller did not answer; it may be busy"};
  }
  if (!answer) return answer.error();
  const xml::Element data = answer->root().first_child("crm_xml");
  const xml::Element claims = data ? data.first_child("claims") : data;
  if (!claims || claims.attribute("version") != "1") {
    return {base::Errc::kProtocol, "the controller's answer has an unknown format"};
  }
  if (const auto error = claims.attribute("error")) {
    return {*error == "permission" ? base::Errc::kPermission : base::Errc::kBusy,
            std::string(claims.attribute_or("reason", *error))};
  }
  return xml::Document::copy_of(claims);
}

}  // namespace

base::Result<ClaimList> list_claims() {
  const auto answer = ask_about_claims(claims_request("list-claims"));
  if (!answer) return answer.error();
  ClaimList list;
  for (const xml::Element entry : answer->root().children("claim")) {
    list.claims.push_back({.node = std::string(entry.attribute_or("node", "")),
                           .resource = std::string(entry.attribute_or("resource", "")),
                           .agent = std::string(entry.attribute_or("agent", "")),
                           .promoted = entry.attribute("promoted") == "true",
                           .pinned = entry.attribute("pinned") == "true",
                           .assumed = entry.attribute("assumed") == "true",
                           .deleted = entry.attribute("deleted") == "true",
                           .node_down = entry.attribute("node-down") == "true"});
  }
  std::ranges::sort(list.claims, {},
                    [](const Claim& claim) { return std::tie(claim.resource, claim.node); });
  for (const xml::Element entry : answer->root().children("unknown")) {
    list.unknown_nodes.emplace_back(entry.attribute_or("node", ""));
  }
  return list;
}

base::Result<void> release_claim(const std::string& resource, const std::string& node) {
  xml::Document request = claims_request("release-claim");
  request.root().set_attribute("resource", resource);
  request.root().set_attribute("uname", node);
  const auto answer = ask_about_claims(request);
  if (!answer) return answer.error();
  return {};
}

}  // namespace systole::client
