#pragma once

#include <string>
#include <string_view>

/// Cyrus extends an index and then raises the count in its header. Unless the file system keeps the
/// order of these writes, a power cut can make the mailbox unreadable.
namespace systole::model {

/// Marks the start of a mount in the group of such a program. It is not a part of the digest, so a
/// mount that runs is not restarted for it.
inline constexpr std::string_view kDataJournalParameter = "CRM_meta_data_journal";

/// Whether the program of a unit or an init script needs the mount option data=journal.
bool needs_data_journal(std::string_view agent_type);

/// The options of an ext4 with data=journal, unless they choose a mode themselves.
std::string with_data_journal(std::string_view options);

}  // namespace systole::model
