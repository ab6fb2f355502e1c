#include "crmd/core/replication/client_request.h"

#include <utility>

#include "lib/base/strings.h"
#include "lib/cib/transaction.h"

namespace systole::crmd {
namespace {

base::Result<void> resolve_transaction(const Replica& replica, ParsedRequest& parsed) {
  cib::Request& request = parsed.request;
  auto patchset = cib::transaction_patchset(replica.document, request.input, request.origin);
  if (!patchset) return patchset.error();
  parsed.input = std::move(*patchset);
  request.input = parsed.input->root();
  request.target = cib::kCommitTransaction;
  return {};
}

}  // namespace

bool changes_cib(std::string_view operation) {
  const std::optional<cib::Operation> known = cib::operation_named(operation);
  return known ? cib::modifies(*known) : operation == cib::kCommitTransaction;
}

base::Result<ParsedRequest> parse_request(const Replica& replica, const CibRequest& text,
                                          cib::Origin origin) {
  const bool is_transaction = text.operation == cib::kCommitTransaction;
  const std::optional<cib::Operation> operation =
      is_transaction ? cib::Operation::kApplyDiff : cib::operation_named(text.operation);
  if (!operation) {
    return {base::Errc::kUnsupported, base::cat("unknown operation ", text.operation)};
  }
  ParsedRequest out;
  if (!text.input.empty()) {
    base::Result<xml::Document> input = xml::Document::parse(text.input);
    if (!input) return input.error();
    out.input.emplace(std::move(input).value());
    out.request.input = out.input->root();
  }
  out.request.operation = *operation;
  out.request.target = text.section;
  // A client must not mark its own request as a transaction. Neither name is a section.
  if (cib::is_transaction(out.request)) out.request.target = "-";
  out.request.options = cib::CallOptions(text.options);
  out.request.origin = std::move(origin);
  out.request.digest = text.digest;
  if (is_transaction) {
    if (auto resolved = resolve_transaction(replica, out); !resolved) return resolved.error();
  }
  return out;
}

}  // namespace systole::crmd
