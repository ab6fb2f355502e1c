#include "crmd/core/replication/permission.h"

#include "lib/cib/access.h"
#include "lib/xml/xpath.h"

namespace systole::crmd {

bool may_delete(Replica& replica, const Actor& actor, const std::string& path) {
  const xml::Element root = replica.document.root();
  const cib::Subject subject{actor.user, actor.groups};
  if (!cib::is_restricted(subject, root)) return true;
  const xml::Element element = xml::at_path(root, path);
  return !element || cib::Permissions::of(subject, root).may_write(element);
}

bool may_modify_status(Replica& replica, const Actor& actor, const xml::Document& status) {
  if (cib::is_exempt(actor.user)) return true;
  cib::Request request;
  request.operation = cib::Operation::kModify;
  request.target = "status";
  request.input = status.root();
  // It is tried and leaves no trace.
  request.options =
      cib::CallOption::kDryRun | cib::CallOption::kCanCreate | cib::CallOption::kMixedUpdate;
  request.origin.user = actor.user;
  request.origin.groups = actor.groups;
  const cib::Outcome outcome = replica.document.apply(request);
  return outcome.verdict.ok() || outcome.verdict.error().code != base::Errc::kPermission;
}

}  // namespace systole::crmd
