#include "lib/model/data_journal.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::model {

bool needs_data_journal(std::string_view agent_type) {
  return agent_type == "cyrus-imapd" || agent_type == "cyrus-imapd.service";
}

std::string with_data_journal(std::string_view options) {
  const auto is_mode = [](std::string_view option) { return option.starts_with("data="); };
  if (std::ranges::any_of(base::split(options, ","), is_mode)) return std::string(options);
  return base::cat(options, options.empty() ? "" : ",", "data=journal");
}

}  // namespace systole::model
