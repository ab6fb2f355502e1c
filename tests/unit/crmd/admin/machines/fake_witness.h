#pragma once

#include "lib/model/witness.h"
#include "lib/xml/element.h"
#include "tests/unit/crmd/admin/machines/fake_world.h"

/// The guards and etcd on the fake machines. World::shared has "record ID" for each record. The
/// entries "witness trouble", "sole", "certificate ends" and "old watcher" of Host::memory disturb
/// a guard.
namespace systole::crmd::fake {

Programs witness_programs();

model::WitnessReport guard_report(const World& world, const Host& host);

/// Lets the guard and the mirror "web" of `host` react to its settings. The test fails if a running
/// node could now take a record that its peer does not obey.
void follow_witness_settings(const World& world, Host& host);

/// Does what the fencers do with the reports.
void publish_guard_reports(const World& world, xml::Element cib);

}  // namespace systole::crmd::fake
