#include "crmd/shell/endpoints/masked_cib.h"

#include <utility>

#include "crmd/shell/endpoints/cib_protocol.h"
#include "lib/base/check.h"
#include "lib/base/strings.h"
#include "lib/cib/document.h"
#include "lib/text/masking.h"
#include "lib/xml/write.h"

namespace systole::crmd {

CibAnswer answer_from_masked_cib(xml::Element cib, const CibRequest& request) {
  CibAnswer answer;
  if (cib::operation_named(request.operation) != cib::Operation::kQuery) {
    answer.error = {base::Errc::kPermission, base::cat("user ", request.user, " may only read")};
    return answer;
  }
  xml::Document copy = xml::Document::copy_of(cib);
  text::mask_xml(copy.root());
  auto masked = cib::Document::adopt(std::move(copy));
  CHECK(masked.ok());
  cib::Request query;
  query.operation = cib::Operation::kQuery;
  query.target = request.section;
  query.options = cib::CallOptions(request.options);
  query.origin.user = request.user;
  query.origin.groups = request.groups;
  const cib::Outcome outcome = masked->apply(query);
  if (!outcome.verdict) answer.error = outcome.verdict.error();
  if (outcome.output) answer.data = xml::to_string(outcome.output);
  return answer;
}

std::string encode_masked_diff_notice(const effect::NotifyCib& change) {
  const auto patchset = xml::Document::parse(change.patchset);
  if (!patchset) return {};
  text::mask_xml(patchset->root());
  effect::NotifyCib masked = change;
  masked.input.clear();
  masked.patchset = xml::to_string(patchset->root());
  return encode_cib_diff_notice(masked);
}

}  // namespace systole::crmd
