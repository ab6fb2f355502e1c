#include "crmd/recorder/answers.h"

#include <optional>

#include "lib/base/strings.h"
#include "lib/history/access_filter.h"
#include "lib/history/database_source.h"
#include "lib/history/event_table.h"

namespace systole::recorder {
namespace {

namespace ask = history::ask;
using history::AccessFilter;

constexpr std::size_t kRecordsPerPage = 2000;
constexpr std::size_t kBytesPerPage = std::size_t{512} << 10U;

base::Result<ask::Reply> events_page(history::Database& database, const ask::Events& request,
                                     const std::optional<AccessFilter>& access) {
  ask::Reply reply;
  std::size_t seen = 0;
  std::size_t bytes = 0;
  const auto take = [&](const history::Record& record) {
    reply.more = seen++ == kRecordsPerPage || bytes > kBytesPerPage;
    if (reply.more) return false;
    reply.last = record.position;
    bytes += record.body.size();
    // Decoding masks the secrets that an earlier release has left in a configuration change.
    if (!access && record.subset != history::Subset::kConfiguration) {
      reply.records.push_back(record);
    } else if (auto event = history::to_event(record.position, record.body);
               event && (!access || access->filter(*event))) {
      reply.records.push_back(history::to_record(*event, record.from_dc));
    }
    return true;
  };
  const auto read = database.transaction([&] {
    history::scan_records(database,
                          {.begin = request.begin,
                           .end = request.end,
                           .subset = request.subset,
                           .newest = request.newest},
                          take);
  });
  if (!read) return read.error();
  return reply;
}

base::Result<ask::Reply> past_state(history::Source& source, history::Time time,
                                    const std::optional<AccessFilter>& access) {
  auto text = source.state_at(time);
  if (text && access) {
    const auto past = xml::Document::parse(*text);
    if (!past) return past.error();
    text = access->filter_state(past->root());
  }
  if (!text) return text.error();
  return ask::Reply{.text = std::move(*text)};
}

}  // namespace

base::Result<ask::Reply> answer(history::Database& database, bool recording, xml::Element cib,
                                const cib::Subject& subject, const ask::Request& request) {
  std::optional<AccessFilter> access;
  if (!cib::is_exempt(subject.user)) {
    // An older CIB might allow what the current one denies.
    if (!cib) {
      return {base::Errc::kNotConnected,
              "the recorder does not have the current access rules; only root can read the history "
              "now"};
    }
    if (cib::is_restricted(subject, cib)) access.emplace(subject, cib);
  }
  if (access && !access->allows_anything()) {
    return {base::Errc::kPermission, base::cat("user ", subject.user, " may not read the CIB")};
  }
  if (const auto* events = std::get_if<ask::Events>(&request)) {
    return events_page(database, *events, access);
  }
  history::DatabaseSource source(database, recording);
  if (const auto* state = std::get_if<ask::State>(&request)) {
    return past_state(source, state->time, access);
  }
  auto coverage = source.coverage();
  if (!coverage) return coverage.error();
  return ask::Reply{.periods = std::move(*coverage)};
}

}  // namespace systole::recorder
