#pragma once

#include <string>

#include "crmd/core/attributes/attribute_state.h"
#include "crmd/core/attributes/attribute_table.h"
#include "crmd/core/wire/message.h"
#include "crmd/core/wire/step.h"

/// The attribute service: values are replicated on delivery, and shown in the CIB at once or, with
/// dampening, when the coordinator says that the time is over.
namespace systole::crmd {

/// The CIB shows all changes of a message in one change of its own.
void on_attribute_changes(const AttributeContext& state, NodeNumber sender,
                          const message::AttributeChanges& message);
void on_attribute_flush(const AttributeContext& state, const message::AttributeFlush& message);

/// Dampening is over: the coordinator tells all.
void on_attribute_timer(const AttributeContext& state, std::uint64_t number);

/// Sets values as part of the application of another message.
void set_attribute(const AttributeContext& state, const std::string& node, const std::string& name,
                   const std::string& value);

/// Deletes a value in the same way. Nothing happens where there is none.
void delete_attribute(const AttributeContext& state, const std::string& node,
                      const std::string& name);

/// Deletes the fail counts of a resource on a node in the same way.
void clear_fail_counts(const AttributeContext& state, const std::string& node,
                       const std::string& resource);

/// Writes what the CIB does not show of a node's public values.
void write_attributes_of(const AttributeContext& state, const std::string& node);

/// A new coordinator: values that wait for the end of their dampening.
void flush_waiting_attributes(const Step& step, const AttributeTable& table);

/// Sets what every node tells of itself, once it is a member.
void publish_own_attributes(const AttributeContext& state);

}  // namespace systole::crmd
