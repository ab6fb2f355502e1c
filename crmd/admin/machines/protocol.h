#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"

/// The messages between a command and `systole cluster serve` on a node, version 1.
///
/// A message is one line: the byte 0x1e, and then its fields in base64 with a space between them.
/// An empty field is "-". Other output, such as that of a login script, is not part of the
/// protocol. The server greets first, and then answers each request. An answer begins with "ok", or
/// is "error", the legacy number of an Errc, and the message.
namespace systole::crmd::machines {

inline constexpr std::string_view kProtocolName = "systole-node 1";
inline constexpr char kMessageMark = '\x1e';
/// The largest file that is compared or copied.
inline constexpr std::size_t kLargestFile = std::size_t{64} << 20;
inline constexpr std::size_t kLargestMessage = 2 * kLargestFile;

using Message = std::vector<std::string>;

/// With the mark and the line feed.
std::string encode(const Message& message);
/// `line` is without them. Errors: kProtocol.
base::Result<Message> decode(std::string_view line);

Message answer_of(base::Result<Message> result);
/// The fields after "ok", or the error that the server reported.
base::Result<Message> result_of(Message answer);

}  // namespace systole::crmd::machines
