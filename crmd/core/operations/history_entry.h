#pragma once

#include <string>
#include <vector>

#include "crmd/core/wire/operation.h"
#include "lib/xml/element.h"

namespace systole::crmd {

inline constexpr int kPromotedRc = 8;  ///< what a monitor finds of a promoted instance

/// Appends the `lrm_resource` of the operation's resource to `resources`, empty.
xml::Element append_lrm_resource(xml::Element resources, const Operation& operation);

/// Appends the record of an operation that was just started.
void append_pending(xml::Element lrm_resource, const Operation& operation, std::int64_t now);

/// Appends the records of a result: the one of its kind, and one more of a failure.
void append_result(xml::Element lrm_resource, const OperationResult& result, bool failure);

/// The `op-digest` that a result of the operation gets.
std::string digest_of(const Operation& operation);

/// Recorded as begun, with no word of its end.
bool is_pending(xml::Element entry);

/// Whether the entry has another result than its plan has expected.
bool has_failed(xml::Element entry);

/// Whether the record has an entry that is not pending.
bool has_result(xml::Element lrm_resource);

/// The executor's call id of an entry, or 0.
std::int64_t call_of(xml::Element entry);

/// Whether a demotion or a stop, which end monitoring, came after the recurring operation of this
/// entry. What it found stays on record until the coordinator ends it or it runs again.
bool was_overtaken(xml::Element lrm_resource, xml::Element entry);

/// The id under which an operation is recorded: RSC_last_0, or the key of a recurring one, of a
/// migration or a notification.
std::string history_id(const Operation& operation);

/// Whether the newest of its operations leaves the resource running.
bool is_recorded_as_active(xml::Element lrm_resource);

/// Whether it is active, or has failed or is on its way and was not stopped since.
bool may_be_running(xml::Element lrm_resource);

/// Whether `lrm_resource` has the result of a later operation than all that `other` knows. Both are
/// records of one resource on one node. Recurring operations do not count for `lrm_resource`.
bool is_ahead_of(xml::Element lrm_resource, xml::Element other);

/// Appends to `resources` a record without operations, which says only that the resource of
/// `lrm_resource` may be running.
void append_doubt(xml::Element resources, xml::Element lrm_resource);

/// Whether `append_doubt` began this record. It stays so when operations have ended the doubt.
bool was_doubted(xml::Element lrm_resource);

/// The ids of the entries that tell of a failure and are not needed to know the resource's state:
/// the copy of the last one, and once the resource is stopped its monitors that failed.
std::vector<std::string> past_failures(xml::Element lrm_resource);

/// Whether the record names an agent, and not that of the operation.
bool is_of_another_agent(xml::Element lrm_resource, const Operation& operation);

}  // namespace systole::crmd
