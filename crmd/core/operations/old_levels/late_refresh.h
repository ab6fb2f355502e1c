#pragma once

#include "crmd/core/operations/operation_state.h"

/// A node may get its order to leave between a refresh and the probe that follows it. It leaves its
/// unmanaged resources running, and without their records they would be started elsewhere too.
namespace systole::crmd {

/// Call it before a request erases records. A node that shuts down keeps those of its active
/// resources.
void keep_own_records(const OperationContext& state);

/// Whether a kept record is that of a service, and no result has replaced it.
bool has_unrecorded_services(const OperationContext& state);

/// Asks the group to store the kept records again, unless a result has replaced them.
void restore_own_records(const OperationContext& state);

/// Call it when this node is told to leave. A failure may be all that says that a resource still
/// runs here. Its record is marked as doubted, because the failure can expire.
void doubt_own_failures(const OperationContext& state);

/// A remote node can lose its connection before the probe that follows a refresh, and need not be
/// fenced for that. Its active resources must not count as stopped meanwhile (decision 0015).
xml::Document doubts_after_refresh(const OperationContext& state, const std::string& node,
                                   std::string_view resource);

}  // namespace systole::crmd
