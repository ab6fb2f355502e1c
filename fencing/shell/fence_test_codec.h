#pragma once

#include <string>
#include <string_view>

#include "fencing/core/fence_test/tester.h"

namespace systole::fencing::fence_test {

std::string encode_message(const Message& message);

/// Unknown attributes are ignored. kProtocol for anything that is no message of format 1.
base::Result<Message> decode_message(std::string_view bytes);

}  // namespace systole::fencing::fence_test
