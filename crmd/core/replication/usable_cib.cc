#include "crmd/core/replication/usable_cib.h"

#include <string_view>

#include "lib/base/strings.h"
#include "lib/cib/schemas.h"
#include "lib/cib/usability.h"

namespace systole::crmd {
namespace {

/// Only such a request can change the feature set or turn validation off. Trying every request on a
/// copy would double the cost of all changes.
bool may_change_root(const cib::Request& request) {
  if (!request.input) return false;
  if (request.operation != cib::Operation::kApplyDiff) return request.input.is("cib");
  for (const xml::Element change : request.input.children("change")) {
    const std::string_view path = change.attribute_or("path", "");
    if (!path.starts_with("/cib/configuration/") && !path.starts_with("/cib/status")) return true;
  }
  return false;
}

}  // namespace

base::Result<void> check_stays_usable(const Replica& replica, const cib::Request& request) {
  const bool unvalidated = replica.document.root().attribute("validate-with") == cib::kNoSchema;
  const bool may_delete =
      request.operation != cib::Operation::kCreate && request.target != "status";
  if (!may_change_root(request) && !(unvalidated && may_delete)) return {};
  cib::Document trial = replica.document.clone();
  if (!trial.apply(request).changed) return {};
  if (trial.root().first_child("configuration")) return {};
  return {base::Errc::kSchema, "the change would leave the CIB without a configuration section"};
}

bool require_usable_cib(const ReplicaContext& state) {
  const base::Result<void> usable = cib::check_usable(state.replica.document);
  if (usable) return true;
  state.exiting = true;
  state.out.push_back(
      effect::Exit{effect::After::kStayDown,
                   base::cat("this node cannot use the CIB and has not changed its files: ",
                             usable.error().message)});
  return false;
}

}  // namespace systole::crmd
