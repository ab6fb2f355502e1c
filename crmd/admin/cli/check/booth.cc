#include "crmd/admin/cli/check/booth.h"

#include <cstdint>
#include <optional>

#include "lib/base/strings.h"

namespace systole::crmd::check_command {
namespace {

/// Booth takes seconds, or milliseconds with the suffix "ms".
std::optional<base::Milliseconds> booth_time(std::string_view text) {
  const bool is_milliseconds = text.ends_with("ms");
  if (is_milliseconds) text.remove_suffix(2);
  const auto number = base::parse_integer<std::uint32_t>(text);
  if (!number) return std::nullopt;
  return base::Milliseconds(std::int64_t{*number} * (is_milliseconds ? 1 : 1000));
}

}  // namespace

TicketWaits read_ticket_waits(std::string_view text) {
  constexpr std::string_view kDefaults = "__defaults__";
  TicketWaits waits = {{std::string(kDefaults), {}}};
  std::string ticket;
  for (std::string_view line : base::split(text, "\n")) {
    line = line.substr(0, line.find('#'));
    const std::size_t equals = line.find('=');
    if (equals == line.npos) continue;
    const std::string_view key = base::trim(line.substr(0, equals));
    std::string_view value = base::trim(line.substr(equals + 1));
    if (value.size() > 1 && value.front() == value.back() && (value[0] == '"' || value[0] == '\''))
      value = value.substr(1, value.size() - 2);
    if (key == "ticket") {
      ticket = value;
      waits.emplace(ticket, waits[std::string(kDefaults)]);
    } else if (key == "acquire-after" && !ticket.empty()) {
      const auto time = booth_time(value);
      waits.erase(ticket);
      if (time) waits.emplace(ticket, *time);
    }
  }
  waits.erase(std::string(kDefaults));
  return waits;
}

}  // namespace systole::crmd::check_command
