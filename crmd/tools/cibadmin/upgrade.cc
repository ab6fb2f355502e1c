#include "crmd/tools/cibadmin/upgrade.h"

#include <optional>

#include "lib/cib/patchset.h"
#include "lib/cib/upgrade/upgrade.h"
#include "lib/cib/version.h"

namespace systole::crmd::cibadmin {
namespace {

constexpr int kPreparationAttempts = 10;

/// Sends a patchset, which fails with kOldData if somebody has changed the CIB since it was read.
/// Replacing the configuration would overwrite their change.
base::Result<void> try_to_prepare(client::CibClient& cib, const client::CibCall& upgrade) {
  const base::Result<xml::Document> before = cib.query();
  if (!before) return before.error();
  const xml::Document after = before->clone();
  if (!cib::prepare_upgrade(after.root())) return {};
  cib::Version version = cib::read_version(after.root());
  version.epoch = cib::successor(version.epoch);
  version.num_updates = 0;
  cib::write_version(after.root(), version);
  const std::optional<xml::Document> patchset = cib::create_patchset(before->root(), after.root());
  if (!patchset) return {};
  client::CibCall call = upgrade;
  call.operation = cib::Operation::kApplyDiff;
  call.target.clear();
  call.input = patchset->root();
  return cib.change(call);
}

}  // namespace

base::Result<void> prepare_for_upgrade(client::CibClient& cib, const client::CibCall& upgrade) {
  for (int attempt = 1;; ++attempt) {
    base::Result<void> prepared = try_to_prepare(cib, upgrade);
    const bool was_overtaken = !prepared && prepared.error().code == base::Errc::kOldData;
    if (!was_overtaken || attempt == kPreparationAttempts) return prepared;
  }
}

}  // namespace systole::crmd::cibadmin
