#pragma once

#include <string>

#include "tests/policy/properties/dice.h"
#include "tests/policy/properties/test_cluster.h"

namespace systole::properties {

/// Adds what real configurations have and the generator leaves out: a default stickiness,
/// parameters that rules choose, and options that are written out with their default value. Call it
/// before the cluster has run.
void add_everyday_settings(Dice& dice, TestCluster& cluster);

/// Makes one change that is routine in a running cluster: an edit, a failure, a standby, a lost
/// node or a removal. The CIB stays valid. Returns a description, which is empty if the cluster has
/// nothing that the chosen change applies to.
std::string make_everyday_change(Dice& dice, TestCluster& cluster);

}  // namespace systole::properties
