#pragma once

#include <string>
#include <string_view>

#include "crmd/core/controller.h"
#include "crmd/core/wire/requests.h"
#include "lib/cib/access.h"

/// The answers to the tasks list-claims and release-claim, which lib/client/claims_client.h reads.
/// Each is one element `claims` of version 1. A failure has the attributes `error` and `reason`.
namespace systole::crmd {

/// The user must be able to read all resources and the whole status, because a filtered list would
/// suggest that nothing else is claimed.
std::string answer_claim_list(const Controller& controller, const cib::Subject& subject);

/// Whether the user may write the node's status, which confirming a fencing needs too.
bool may_release_claim(xml::Element cib, const ResourceRequest& request);

std::string encode_denied_release(const ResourceRequest& request);
std::string encode_release(const ResourceAnswer& answer);

}  // namespace systole::crmd
