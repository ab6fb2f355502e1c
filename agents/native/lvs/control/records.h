#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"

/// The text format of the state file and of the messages on the checker's socket. The first line is
/// "systole-lvs 1" and the last is "end". Each line between is a record: fields that are separated
/// by tabs, in which a tab, a newline and a backslash are written as \t, \n and \\.
///
/// A checker keeps running through a package upgrade, so a later release must still read and write
/// version 1. It may add records and append fields, because readers ignore those they do not know.
namespace systole::lvs {

/// The first field names the kind of record. A decoded record always has that field.
using Record = std::vector<std::string>;
using Records = std::vector<Record>;

std::string encode_records(const Records& records);
/// Fails with kVersion for another version, and with kProtocol for other or incomplete text.
base::Result<Records> decode_records(std::string_view text);

}  // namespace systole::lvs
