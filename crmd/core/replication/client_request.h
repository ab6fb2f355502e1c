#pragma once

#include <optional>
#include <string_view>

#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/requests.h"
#include "lib/base/result.h"
#include "lib/cib/request.h"
#include "lib/xml/document.h"

namespace systole::crmd {

/// A request in the document's terms, with the parsed input that it points into.
struct ParsedRequest {
  cib::Request request;
  std::optional<xml::Document> input;
};

/// Whether a request with this operation has to be applied by all members.
bool changes_cib(std::string_view operation);

/// What a client's request means for this replica. A transaction becomes a
/// patchset, so it passes the same guards as any other; its error is that of its first failing
/// step.
base::Result<ParsedRequest> parse_request(const Replica& replica, const CibRequest& text,
                                          cib::Origin origin);

}  // namespace systole::crmd
