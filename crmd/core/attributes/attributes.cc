#include "crmd/core/attributes/attributes.h"

#include <algorithm>
#include <set>
#include <utility>

#include "crmd/core/attributes/attribute_queue.h"
#include "crmd/core/attributes/attribute_table.h"
#include "crmd/core/attributes/planned_attributes.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/replication/alerts.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/replication/permission.h"
#include "lib/base/fnv.h"
#include "lib/base/release.h"
#include "lib/base/strings.h"
#include "lib/cib/access.h"

namespace systole::crmd {
namespace {

using Attribute = AttributeTable::Attribute;

/// What is due while the members have not agreed is due again after this time.
constexpr Milliseconds kWhileMembersChange = std::chrono::seconds(1);

/// A name as part of an XML id.
std::string id_part(std::string_view name) {
  std::string out(name);
  for (char& c : out) {
    const bool fits = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                      c == '-' || c == '_' || c == '.' ||
                      (static_cast<unsigned char>(c) & 0x80) != 0;
    if (!fits) c = '.';
  }
  return out;
}

/// One element for `name` below the parent with `id`, made if it is not there yet.
xml::Element branch(xml::Element parent, std::string_view name, std::string_view id) {
  if (const xml::Element found = parent.first_child(name, id)) return found;
  xml::Element made = parent.append(name);
  made.set_attribute("id", id);
  return made;
}

/// Collects values to be written in one request.
class StatusWriter {
 public:
  explicit StatusWriter(const AttributeContext& state)
      : state_(state), status_(xml::Document::create("status")) {}

  /// Returns whether the value in the CIB changes.
  bool add(const std::string& name, const Attribute& attribute, const std::string& node,
           const AttributeTable::Value& value) {
    const std::string id = attribute_node_id(state_.replica, node);
    const bool is_utilization = attribute.set.starts_with(kUtilizationSet);
    const std::string_view tag = is_utilization ? "utilization" : "instance_attributes";
    const std::string named = attribute.set.substr(is_utilization ? kUtilizationSet.size() : 0);
    const std::string set = named.empty() ? base::cat("status-", id) : named;
    const std::string pair_id = base::cat(set, "-", id_part(name));
    const xml::Element old = shown(id, tag, set, pair_id);
    if (!value.value && !old) return false;
    const bool changes = !value.value || !old || old.attribute("value") != *value.value;
    xml::Element entry = branch(status_.root(), "node_state", id);
    if (!node_state(state_.replica, id)) entry.set_attribute("uname", node);
    xml::Element parent = branch(entry, "transient_attributes", id);
    xml::Element pair = branch(parent, tag, set).append("nvpair");
    pair.set_attribute("id", pair_id);
    pair.set_attribute("name", name);
    pair.set_attribute("value", value.value.value_or(""));
    if (!value.value) pair.set_attribute("__delete__", "value");
    any_ = true;
    // Two names may have one id. Only the coordinator plans, and a new one plans in any case.
    needs_plan_ = needs_plan_ || (old && old.attribute("name") != name) ||
                  coordinator_of(state_.agreement, state_.members) != state_.self() ||
                  plans_may_read(state_.replica.document.root(), name);
    return changes;
  }

  void write() {
    if (any_) modify_status(state_, status_, needs_plan_ ? Cause::kAttribute : Cause::kExpected);
  }

  bool may_write(const Actor& actor) {
    return !any_ || may_modify_status(state_.replica, actor, status_);
  }

 private:
  xml::Element shown(std::string_view id, std::string_view tag, std::string_view set,
                     std::string_view pair) const {
    xml::Element at = node_state(state_.replica, id);
    if (at) at = at.first_child("transient_attributes");
    if (at) at = at.first_child(tag, set);
    return at ? at.first_child("nvpair", pair) : xml::Element();
  }

  const AttributeContext& state_;
  xml::Document status_;
  bool any_ = false;
  bool needs_plan_ = false;
};

/// Marks and writes the unwritten values of the named attributes.
void write_values(const AttributeContext& state, const std::vector<std::string>& names) {
  StatusWriter writer(state);
  for (const std::string& name : names) {
    const auto found = state.attributes.table.attributes().find(name);
    if (found == state.attributes.table.attributes().end()) continue;
    Attribute& attribute = found->second;
    if (attribute.is_private) continue;
    for (auto& [node, value] : attribute.nodes) {
      if (value.written) continue;
      const bool changes = writer.add(name, attribute, node, value);
      if (changes && coordinator_of(state.agreement, state.members) == state.self()) {
        alert_of_attribute(state, node, name, value.value);
      }
      value.written = true;
    }
  }
  writer.write();
}

std::uint64_t timer_number(std::string_view name) {
  // Two attributes with one number share a timer, which only writes one of them earlier.
  return base::fnv1a(name);
}

bool has_unwritten(const Attribute& attribute) {
  return std::any_of(attribute.nodes.begin(), attribute.nodes.end(),
                     [](const auto& entry) { return !entry.second.written; });
}

std::vector<std::string> affected(const Attributes& attributes, const AttributeRequest& request) {
  if (request.task == AttributeRequest::Task::kClearFailure) {
    return attributes.table.failures(request);
  }
  if (!request.pattern.empty() && !attributes.table.attributes().contains(request.name)) {
    return {};
  }
  return {request.name};
}

/// Whether that changes anything.
bool set_dampening(const AttributeContext& state, const AttributeRequest& request) {
  const auto found = state.attributes.table.attributes().find(request.name);
  if (found == state.attributes.table.attributes().end()) return false;
  const Milliseconds wanted = request.dampening.value_or(Milliseconds::zero());
  return std::exchange(found->second.dampening, wanted) != wanted;
}

void rewrite_all(const AttributeContext& state) {
  std::vector<std::string> names;
  for (auto& [name, attribute] : state.attributes.table.attributes()) {
    for (auto& [node, value] : attribute.nodes) value.written = attribute.is_private;
    names.push_back(name);
  }
  write_values(state, names);
}

std::string transient_path(std::string_view node_id) {
  return base::cat(node_state_path(node_id), "/transient_attributes");
}

void forget_node(const AttributeContext& state, const std::string& node) {
  const std::string id = attribute_node_id(state.replica, node);
  if (id.find('\'') != std::string::npos) return;
  delete_path(state, transient_path(id), Cause::kAttribute);
  state.attributes.table.erase_node(node);
}

/// Whether access control lets the request show what it does in the CIB.
bool is_permitted(const AttributeContext& state, const AttributeRequest& request,
                  const std::vector<std::string>& names, const std::string& node) {
  using Task = AttributeRequest::Task;
  if (cib::is_exempt(request.user)) return true;
  if (request.task == Task::kPeerRemove) {
    const std::string id = attribute_node_id(state.replica, request.node);
    return id.find('\'') != std::string::npos ||
           may_delete(state.replica, actor_of(request), transient_path(id));
  }
  if (request.task == Task::kUpdateDelay || request.task == Task::kRefresh) return true;
  StatusWriter writer(state);
  for (const std::string& name : names) {
    const auto found = state.attributes.table.attributes().find(name);
    const bool known = found != state.attributes.table.attributes().end();
    Attribute attribute;
    attribute.set = known ? found->second.set : request.set;
    if (known ? found->second.is_private : request.is_private) continue;
    const AttributeTable::Value value{request.value};
    if (request.task != Task::kClearFailure || !request.node.empty()) {
      writer.add(name, attribute, node, value);
    } else if (known) {
      for (const auto& [each, old] : found->second.nodes) writer.add(name, attribute, each, value);
    }
  }
  return writer.may_write(actor_of(request));
}

void clear_failures(const AttributeContext& state, const AttributeRequest& request,
                    const std::vector<std::string>& names) {
  AttributeRequest deletion;
  for (const std::string& name : names) {
    const auto found = state.attributes.table.attributes().find(name);
    if (found == state.attributes.table.attributes().end()) continue;
    std::vector<std::string> nodes;
    if (!request.node.empty()) nodes.push_back(request.node);
    for (const auto& [node, value] : found->second.nodes) {
      if (request.node.empty()) nodes.push_back(node);
    }
    for (const std::string& node : nodes) state.attributes.table.update(name, node, deletion);
  }
}

/// Applies the changes of one message, and shows them in the CIB together.
class ChangeApplier {
 public:
  ChangeApplier(const AttributeContext& state, NodeNumber sender)
      : state_(state), sender_(sender) {}

  void apply(const AttributeRequest& request);

  /// Writes what is due.
  void write() {
    write_values(state_, {due_.begin(), due_.end()});
    due_.clear();
  }

 private:
  void change(const AttributeRequest& request, const std::vector<std::string>& names,
              const std::string& node);
  void write_or_wait(const std::vector<std::string>& names);

  const AttributeContext& state_;
  NodeNumber sender_;
  std::set<std::string> due_;  ///< attributes with values that are to be written at once
};

void ChangeApplier::apply(const AttributeRequest& request) {
  // What a user may do depends on what the CIB shows.
  if (!cib::is_exempt(request.user)) write();
  const std::vector<std::string> names = affected(state_.attributes, request);
  const std::string node = request.node.empty() ? node_name(state_.replica, sender_) : request.node;
  if (!is_permitted(state_, request, names, node)) {
    if (sender_ == state_.self()) {
      state_.log(base::LogLevel::kWarning,
                 base::cat("user ", request.user, " may not change attributes of ", node,
                           request.name.empty() ? "" : ": ", request.name));
    }
    return;
  }
  change(request, names, node);
}

void ChangeApplier::change(const AttributeRequest& request, const std::vector<std::string>& names,
                           const std::string& node) {
  using Task = AttributeRequest::Task;
  std::vector<std::string> changed;
  switch (request.task) {
    case Task::kUpdateBoth:
      if (set_dampening(state_, request)) due_.insert(request.name);
      [[fallthrough]];
    case Task::kUpdate:
      for (const std::string& name : names) {
        // What is told again, as monitors do, must not put off what waits.
        if (state_.attributes.table.update(name, node, request)) changed.push_back(name);
      }
      break;
    case Task::kUpdateDelay:
      if (set_dampening(state_, request)) due_.insert(request.name);
      break;
    case Task::kRefresh:
      rewrite_all(state_);
      return;
    case Task::kPeerRemove:
      forget_node(state_, request.node);
      return;
    case Task::kClearFailure:
      clear_failures(state_, request, names);
      changed = names;
      break;
  }
  write_or_wait(changed);
}

void ChangeApplier::write_or_wait(const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    const auto found = state_.attributes.table.attributes().find(name);
    if (found == state_.attributes.table.attributes().end()) continue;
    if (found->second.dampening == Milliseconds::zero()) {
      due_.insert(name);
    } else if (coordinator_of(state_.agreement, state_.members) == state_.self()) {
      state_.out.push_back(effect::ArmTimer{{TimerId::Kind::kAttributes, timer_number(name)},
                                            found->second.dampening});
    }
  }
}

}  // namespace

void on_attribute_changes(const AttributeContext& state, NodeNumber sender,
                          const message::AttributeChanges& message) {
  if (sender == state.self()) forget_queued_names(state, message.requests);
  ChangeApplier applier(state, sender);
  for (const AttributeRequest& request : message.requests) applier.apply(request);
  applier.write();
}

void on_attribute_flush(const AttributeContext& state, const message::AttributeFlush& message) {
  write_values(state, message.names);
}

void on_attribute_timer(const AttributeContext& state, std::uint64_t number) {
  if (!state.agreement.synchronized()) {
    state.out.push_back(
        effect::ArmTimer{{TimerId::Kind::kAttributes, number}, kWhileMembersChange});
    return;
  }
  if (coordinator_of(state.agreement, state.members) != state.self()) return;
  message::AttributeFlush flush{state.now, {}};
  for (const auto& [name, attribute] : state.attributes.table.attributes()) {
    if (timer_number(name) == number && has_unwritten(attribute)) flush.names.push_back(name);
  }
  if (!flush.names.empty()) state.multicast(flush);
}

void set_attribute(const AttributeContext& state, const std::string& node, const std::string& name,
                   const std::string& value) {
  AttributeRequest request;
  request.value = value;
  state.attributes.table.update(name, node, request);
  write_values(state, {name});
}

void delete_attribute(const AttributeContext& state, const std::string& node,
                      const std::string& name) {
  const AttributeRequest deletion;
  if (state.attributes.table.update(name, node, deletion)) write_values(state, {name});
}

void clear_fail_counts(const AttributeContext& state, const std::string& node,
                       const std::string& resource) {
  AttributeRequest request;
  request.task = AttributeRequest::Task::kClearFailure;
  request.resource = resource;
  request.node = node;
  const std::vector<std::string> names = state.attributes.table.failures(request);
  clear_failures(state, request, names);
  write_values(state, names);
}

void write_attributes_of(const AttributeContext& state, const std::string& node) {
  state.attributes.table.mark_unwritten(node);
  std::vector<std::string> names;
  for (const auto& [name, attribute] : state.attributes.table.attributes()) {
    if (attribute.nodes.contains(node)) names.push_back(name);
  }
  write_values(state, names);
}

void publish_own_attributes(const AttributeContext& state) {
  if (state.attributes.published || !state.agreement.synchronized() || state.exiting) return;
  const auto self = state.members.peers.find(state.self());
  if (self == state.members.peers.end() || self->second.state != Peer::State::kMember) return;
  state.attributes.published = true;
  // One message is one change of the CIB, so the version causes no transition of its own.
  message::AttributeChanges changes{state.now, {}};
  const auto own = state.attributes.table.values_of(node_name(state.replica, state.self()));
  const auto publish = [&](std::string_view name, std::string_view value) {
    const auto known = std::ranges::find(own, name, &message::AttributeValue::name);
    if (known != own.end() && known->value == value) return;
    AttributeRequest& request = changes.requests.emplace_back();
    request.name = name;
    request.value = value;
  };
  publish("#feature-set", cib::kFeatureSet);
  publish(base::kVersionAttribute, base::release_version());
  if (!changes.requests.empty()) state.multicast(changes);
}

void flush_waiting_attributes(const Step& step, const AttributeTable& table) {
  message::AttributeFlush flush{step.now, {}};
  for (const auto& [name, attribute] : table.attributes()) {
    if (has_unwritten(attribute)) flush.names.push_back(name);
  }
  if (!flush.names.empty()) step.multicast(flush);
}

}  // namespace systole::crmd
