#pragma once

#include <string>
#include <string_view>

#include "crmd/observer/follow/core/replica.h"
#include "crmd/observer/follow/store.h"

namespace systole::observer::follow {

struct CommandContext {
  Replica& replica;
  StoredLedger& ledger;
  Store& store;
  Tree& tree;
  Now now;
};

/// Answers a request of `systole files`; lib/model/followed.h has the formats.
std::string answer_command(const CommandContext& context, std::string_view request);

/// The answer that reports an error.
std::string refusal(const base::Error& error);

}  // namespace systole::observer::follow
