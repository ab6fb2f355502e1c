#pragma once

#include <vector>

#include "lib/xml/element.h"

/// Cyrus extends an index and then raises the count in its header. Unless the file system keeps the
/// order of these writes, a power cut can make the mailbox unreadable.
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
