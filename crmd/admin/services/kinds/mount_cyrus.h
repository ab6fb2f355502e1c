#pragma once

#include <vector>

#include "lib/xml/element.h"

/// See lib/model/data_journal.h. An option in the configuration also restarts a mount that runs.
namespace systole::crmd::services {

struct Takeover;
struct Wish;

/// If the wishes have Cyrus, lets the ext4 among them match what add_journal_for_cyrus() makes of
/// it.
void expect_journal_for_cyrus(std::vector<Wish>& wishes);

/// If the group runs Cyrus, gives data=journal to each ext4 whose options choose no other mode.
void add_journal_for_cyrus(xml::Element group);

/// xfs has no such option.
void object_to_cyrus_on_xfs(const Takeover& takeover);

}  // namespace systole::crmd::services
