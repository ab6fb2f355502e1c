#pragma once

#include <string_view>

#include "lib/base/result.h"
#include "lib/cib/document.h"
#include "lib/cib/request.h"
#include "lib/xml/document.h"

namespace systole::cib {

/// The operation that applies several requests as one. Its input is a `cib_transaction` element
/// whose children are the requests, as a client would send them singly.
inline constexpr std::string_view kCommitTransaction = "cib_commit_transact";

/// Every member runs all requests of a transaction in one step, and does nothing else meanwhile.
inline constexpr int kTransactionRequestsMax = 1000;

/// Whether `request` applies the patchset of a transaction. Its target says so.
inline bool is_transaction(const Request& request) {
  return request.target == kCommitTransaction;
}

/// The patchset, without versions, that does to `document` what the transaction does. The requests
/// run in order on a copy, all on behalf of `origin`. Only their joint result has to fit the
/// schema, which is checked when the patchset is applied. Errors: that of the first request that
/// fails; kInvalidArgument for an input that is no transaction; kUnsupported for a request that
/// changes nothing or is a transaction itself; kTooLarge for too many requests.
base::Result<xml::Document> transaction_patchset(const Document& document, xml::Element transaction,
                                                 const Origin& origin);

}  // namespace systole::cib
