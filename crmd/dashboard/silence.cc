#include "crmd/dashboard/queries.h"
#include "crmd/facts/near_misses.h"
#include "lib/cli/json.h"
#include "lib/text/time_text.h"

namespace systole::crmd::dashboard {

Response answer_silence() {
  using cli::Json;
  const facts::Source source;
  const auto history = source.open_history();
  const auto longest =
      history ? facts::read_longest_silence(**history, history::current_time()) : history.error();
  if (!longest) {
    const base::Error& error = longest.error();
    return error_response(error.code == base::Errc::kPermission ? 403 : 503, error.message);
  }
  const auto corosync = source.corosync();
  const auto settings = corosync ? corosync->value : std::nullopt;
  if (!settings) return error_response(503, "cannot read Corosync's settings");
  const std::optional<facts::SurvivedSilence>& found = *longest;
  return {.body =
              cli::json_text({{"limit_ms", (settings->token + settings->consensus).count()},
                              {"longest_ms", found ? Json(found->miss.silence.count()) : Json()},
                              {"node", found ? Json(found->miss.node) : Json()},
                              {"time", found ? Json(text::utc_text(found->time)) : Json()}})};
}

}  // namespace systole::crmd::dashboard
