#include "crmd/tools/cibadmin/upgrade.h"

#include <optional>
#include <string>

#include "lib/cib/patchset.h"
#include "lib/cib/properties.h"
#include "lib/cib/upgrade/upgrade.h"
#include "lib/cib/version.h"
#include "lib/process/file.h"
#include "lib/process/find_program.h"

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

bool is_held_back_by_sbd(client::CibClient& cib) {
  if (!cib.is_live()) return false;
  const base::Result<xml::Document> document = cib.query();
  if (!document || !cib::property_is_true(document->root(), "have-watchdog")) return false;
  const base::Result<std::string> program = process::read_file(process::find_program("sbd"));
  return program && program->find("libcrmcommon.so.34") != std::string::npos;
}

base::Result<void> prepare_for_upgrade(client::CibClient& cib, const client::CibCall& upgrade) {
  for (int attempt = 1;; ++attempt) {
    base::Result<void> prepared = try_to_prepare(cib, upgrade);
    const bool was_overtaken = !prepared && prepared.error().code == base::Errc::kOldData;
    if (!was_overtaken || attempt == kPreparationAttempts) return prepared;
  }
}

}  // namespace systole::crmd::cibadmin
