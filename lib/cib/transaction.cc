#include "lib/cib/transaction.h"

#include <cstdint>
#include <optional>
#include <utility>

#include "lib/base/strings.h"
#include "lib/cib/patchset.h"

namespace systole::cib {
namespace {

base::Result<Request> read_transaction_step(xml::Element step, const Origin& origin) {
  const std::string_view name = step.attribute_or("cib_op", {});
  const std::optional<Operation> operation = operation_named(name);
  if (!operation || !modifies(*operation)) {
    return {base::Errc::kUnsupported, base::cat("'", name, "' cannot be part of a transaction")};
  }
  const auto options = base::parse_integer<std::uint32_t>(step.attribute_or("cib_callopt", "0"));
  if (!options) return {base::Errc::kInvalidArgument, "its call options are not a number"};
  Request request;
  request.operation = *operation;
  request.target = step.attribute_or("cib_section", {});
  // The transaction is counted, stamped and announced once, as a whole.
  request.options = CallOptions(*options) | CallOption::kInhibitBroadcast | CallOption::kNoMtime |
                    CallOption::kInhibitNotify;
  if (const xml::Element data = step.first_child("cib_calldata")) {
    request.input = data.first_child();
  }
  request.origin = origin;
  return request;
}

/// As for a single request, a replacement of the whole CIB is about its configuration. The state of
/// the nodes and the results of operations stay.
base::Result<void> apply_transaction_step(Document& copy, const Request& request) {
  const bool replaces_status =
      request.operation == Operation::kErase ||
      (request.operation == Operation::kReplace && request.input && request.input.is("cib"));
  const xml::Element status = copy.root().first_child("status");
  if (!replaces_status || !status) return copy.apply(request).verdict;
  const xml::Document before = xml::Document::copy_of(copy.root());
  if (auto applied = copy.apply(request).verdict; !applied) return applied;
  xml::Element root = copy.root();
  if (xml::Element replaced = root.first_child("status")) replaced.remove();
  root.append_copy(before.root().first_child("status"));
  for (const std::string_view name : {"have-quorum", "dc-uuid"}) {
    if (const auto value = before.root().attribute(name)) root.set_attribute(name, *value);
  }
  return {};
}

}  // namespace

base::Result<xml::Document> transaction_patchset(const Document& document, xml::Element transaction,
                                                 const Origin& origin) {
  if (!transaction || !transaction.is("cib_transaction")) {
    return {base::Errc::kInvalidArgument, "a commit without a cib_transaction element"};
  }
  base::Result<Document> copy = Document::adopt(document.xml().clone());
  if (!copy) return copy.error();
  int number = 0;
  for (const xml::Element step : transaction.children()) {
    if (++number > kTransactionRequestsMax) {
      return {base::Errc::kTooLarge,
              base::cat("a transaction has more than ", kTransactionRequestsMax, " requests")};
    }
    const base::Result<Request> request = read_transaction_step(step, origin);
    const base::Result<void> applied =
        request ? apply_transaction_step(*copy, *request) : base::Result<void>(request.error());
    if (applied) continue;
    return {applied.error().code,
            base::cat("request ", number, " of the transaction: ", applied.error().message)};
  }
  std::optional<xml::Document> patchset = create_patchset(document.root(), copy->root());
  if (!patchset) {
    patchset = xml::Document::create("diff");
    patchset->root().set_attribute("format", 2);
  }
  if (xml::Element versions = patchset->root().first_child("version")) versions.remove();
  return std::move(*patchset);
}

}  // namespace systole::cib
