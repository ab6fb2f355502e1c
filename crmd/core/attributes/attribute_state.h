#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "crmd/core/attributes/attribute_table.h"
#include "crmd/core/membership/membership_state.h"
#include "crmd/core/replication/agreement_state.h"
#include "crmd/core/replication/replica.h"

namespace systole::crmd {

/// Changes of attributes that clients of this node asked for, on their way to the group. A message
/// costs every node far more than a change does, so the first change goes at once, and those that
/// follow are collected for a moment, and for as long as the last message is under way. All changes
/// of a message are one change of the CIB.
struct AttributeQueue {
  std::vector<AttributeRequest> waiting;
  /// Of changes that wait or are under way.
  std::multiset<std::string> names;
  bool collecting = false;  ///< the moment after a message is not over
  bool under_way = false;   ///< a message was sent and is not delivered
  /// Where the effects after the last such message begin, in the current step.
  std::ptrdiff_t sent_until = 0;
  /// Queries that were asked after changes, to be answered with them.
  std::vector<event::AttributeQueryCall> queries_of_waiting;
  std::vector<event::AttributeQueryCall> queries_of_under_way;
};

struct Attributes {
  AttributeTable table;  ///< the same on all members of a synchronised group
  AttributeQueue queue;
  bool published = false;  ///< this node's standard attributes, since the last agreement
};

struct AttributeContext : ReplicaContext {
  const Agreement& agreement;
  const Members& members;
  Attributes& attributes;
};

void check_invariants(const Attributes& attributes);

}  // namespace systole::crmd
