#pragma once

#include <optional>
#include <string_view>

#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/requests.h"
#include "lib/base/peer_protocol.h"
#include "lib/base/result.h"
#include "lib/cib/request.h"
#include "lib/xml/document.h"

namespace systole::crmd {

/// From this level on, the members apply transactions, upgrade to pacemaker-4.0 and keep transient
/// utilization.
inline constexpr base::ProtocolLevel kPacemaker3Level = 5;

/// A request in the document's terms, with the parsed input that it points into.
struct ParsedRequest {
  cib::Request request;
  std::optional<xml::Document> input;
};

/// Whether a request with this operation has to be applied by all members.
bool changes_cib(std::string_view operation);

/// What a client's request means for this replica at its protocol level. A transaction becomes a
/// patchset, so it passes the same guards as any other; its error is that of its first failing
/// step.
base::Result<ParsedRequest> parse_request(const Replica& replica, const CibRequest& text,
                                          cib::Origin origin);

}  // namespace systole::crmd
