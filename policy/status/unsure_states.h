#pragma once

#include "lib/model/snapshot.h"

/// What a record leaves possible, whatever role a plan assumes for the resource. An operation that
/// has failed or has no result may have done all of its work, or none.
namespace systole::policy {

/// Whether the record has no proof that the resource is stopped. A record without operations does
/// not count.
bool may_still_run(const model::HistoryResource& record);

/// For the record of an active instance: whether it has no proof that the instance is unpromoted.
bool may_still_be_promoted(const model::HistoryResource& record);

}  // namespace systole::policy
