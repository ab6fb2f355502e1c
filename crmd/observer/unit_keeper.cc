#include "crmd/observer/unit_keeper.h"

#include <sys/inotify.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <vector>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/client/attribute_client.h"
#include "lib/model/start_condition.h"
#include "lib/model/unit_limits.h"
#include "lib/process/child.h"
#include "lib/process/file.h"

namespace systole::observer {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::minutes kUnitAnswerLifetime{5};
/// The daemons' folder in /run.
constexpr std::string_view kListFolder = model::kMaintenancePermits;

std::optional<UnitList> read_unit_list() {
  const auto text = process::read_file(base::cat(kListFolder, "/", kUnitListFile));
  return text ? std::optional(parse_unit_list(*text)) : std::nullopt;
}

/// The drop-ins that Systole may have written. A unit's first condition comes after its other
/// files.
std::vector<std::string> possible_drop_ins() {
  std::vector<std::string> paths;
  const auto add = [&](std::string_view folder, std::string_view name) {
    std::error_code error;
    for (fs::directory_iterator entry(folder, error), end; !error && entry != end;
         entry.increment(error)) {
      if (entry->path().extension() == ".d") paths.push_back(entry->path() / name);
    }
  };
  add(model::kControlledUnits, model::kTriggersDropIn);
  add(model::kControlledUnits, model::kLastConditionDropIn);
  add(model::kAdministratorsUnits, model::kConditionDropIn);
  return paths;
}

/// systemd warns at each reload about a file that not everybody may read.
base::Result<void> write_drop_in(const fs::path& path, const std::string& text) {
  for (const fs::path& folder : {path.parent_path().parent_path(), path.parent_path()}) {
    std::error_code error;
    if (fs::create_directory(folder, error)) fs::permissions(folder, fs::perms{0755}, error);
  }
  return process::replace_file(path, text, {.mode = 0644, .sync = true});
}

base::Result<void> reload_systemd() {
  const auto outcome = process::run({.argv = {"/bin/systemctl", "daemon-reload"}},
                                    {.timeout = std::chrono::minutes(2)});
  if (!outcome) return outcome.error();
  if (outcome->end == process::End::kExited && outcome->code == 0) return {};
  return {base::Errc::kIo, base::cat("cannot reload systemd: ", base::trim(outcome->err.head))};
}

base::Milliseconds limit_of(const Unit& unit, std::string_view operation) {
  if (unit.has_unlimited(operation)) return {};
  return unit.needed_timeout(operation).value_or(base::Milliseconds());
}

}  // namespace

UnitKeeper::UnitKeeper(daemon::EventLoop& loop) : events_(inotify_init1(IN_CLOEXEC | IN_NONBLOCK)) {
  // If this fails, a new list merely waits for the observer's next round.
  if (inotify_add_watch(events_.get(), std::string(kListFolder).c_str(), IN_MOVED_TO) < 0) return;
  auto watch =
      loop.watch(events_.get(), {.readable = true}, [this](daemon::Readiness) { read_events(); });
  if (watch) watch_ = *std::move(watch);
}

void UnitKeeper::read_events() {
  std::array<char, 4096> bytes{};
  bool is_news = false;
  for (ssize_t size = 0; (size = read(events_.get(), bytes.data(), bytes.size())) > 0;) {
    const std::string_view events(bytes.data(), static_cast<std::size_t>(size));
    is_news = is_news || events.find(kUnitListFile) != std::string_view::npos;
  }
  if (!is_news) return;
  forget_answers();
  review();
}

const Unit& UnitKeeper::show(const std::string& name) {
  const auto [entry, is_new] = units_.try_emplace(name);
  if (!is_new || !has_all_answers_) return entry->second;
  entry->second =
      Unit(queries_.ask({{"systemctl", "show", "--", name}, kUnitAnswerLifetime}).value_or(""));
  // systemd also describes a unit that has no file.
  has_all_answers_ = !entry->second.id().empty();
  return entry->second;
}

UnitKeeper::Files UnitKeeper::plan_files(const UnitList& list) {
  const ShowUnit shown = [this](const std::string& name) -> const Unit& { return show(name); };
  UnitNames guarded;
  for (const ListedUnit& each : list) {
    if (each.kind == ListedUnit::Kind::kManaged ||
        (each.can_have_condition() && access(condition_path(each.unit).c_str(), F_OK) == 0))
      guarded.insert(each.unit);
  }
  Files files;
  for (const auto& [unit, condition] : plan_conditions(shown, list, guarded)) {
    files[condition_path(unit)] = condition.first;
    files[last_condition_path(unit)] = condition.last;
    if (!guarded.contains(unit)) continue;
    if (std::string text = triggers_text(shown, list, unit); !text.empty())
      files[triggers_path(unit)] = std::move(text);
  }
  return files;
}

base::Result<void> UnitKeeper::publish_limits(const UnitList& list) {
  UnitNames entries;
  for (const ListedUnit& each : list) {
    if (each.kind == ListedUnit::Kind::kMount) continue;
    const Unit& unit = show(each.unit);
    base::Milliseconds stop = limit_of(unit, "stop");
    // The stop of a timer waits for that of its job.
    for (const std::string& job : unit.related(each.unit.ends_with(".timer") ? "Triggers" : ""))
      stop = std::max(stop, limit_of(show(job), "stop"));
    entries.insert(model::unit_limits_entry(each.unit, limit_of(unit, "start"), stop));
  }
  if (!has_all_answers_) return {};
  client::AttributeUpdate update{.name = std::string(model::kUnitLimitsAttribute)};
  if (!entries.empty()) update.value = base::join(std::vector(entries.begin(), entries.end()), " ");
  const auto attributes = client::AttributeClient::connect("systole-observer");
  if (!attributes) return attributes.error();
  const auto present = (*attributes)->query(update.name, "localhost").value_or({});
  if ((present.empty() ? std::nullopt : present.front().value) == update.value) return {};
  return (*attributes)->update(update);
}

void UnitKeeper::review() {
  const std::optional<UnitList> list = read_unit_list();
  if (!list || (list->empty() && cleaned_ == list && !needs_reload_)) return;
  units_.clear();
  has_all_answers_ = true;
  const Files files = plan_files(*list);
  if (!has_all_answers_) return forget_answers();
  // A command may have changed the configuration and the files while systemd was answering.
  if (read_unit_list() != list) return;
  std::string error;
  const auto note = [&](const base::Result<void>& done) {
    if (!done && error.empty()) error = done.error().message;
    return done.ok();
  };
  for (const auto& [path, text] : files) {
    if (process::read_file(path).value_or("") == text || !note(write_drop_in(path, text))) continue;
    base::log(base::LogLevel::kInfo, "Wrote ", path);
    needs_reload_ = true;
  }
  // Not at each review, because a command writes the condition of a new unit before its commit.
  if (std::exchange(cleaned_, list) != list) {
    for (const std::string& path : possible_drop_ins()) {
      if (files.contains(path) || unlink(path.c_str()) != 0) continue;
      base::log(base::LogLevel::kInfo, "Removed ", path);
      rmdir(fs::path(path).parent_path().c_str());
      needs_reload_ = true;
    }
  }
  if (needs_reload_) needs_reload_ = !note(reload_systemd());
  note(publish_limits(*list));
  if (std::exchange(last_error_, error) != error && !error.empty()) {
    base::log(base::LogLevel::kWarning,
              "Cannot update the start conditions or the limits of the units: ", error,
              "; trying again later");
  }
}

}  // namespace systole::observer
