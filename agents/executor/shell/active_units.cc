#include "agents/executor/shell/active_units.h"

#include <systemd/sd-bus.h>

#include "agents/executor/shell/systemd_bus.h"

namespace systole::executor {

void ActiveUnits::follow(std::set<std::string> units) {
  if (units == units_) return;
  units_ = std::move(units);
  connect();
}

bool ActiveUnits::is_active(const std::string& unit) const {
  return state_of(unit) != State::kDown;
}

bool ActiveUnits::is_changing(const std::string& unit) const {
  return state_of(unit) == State::kChanging;
}

ActiveUnits::State ActiveUnits::state_of(const std::string& unit) const {
  const auto path = paths_.find(unit);
  return path == paths_.end() ? State::kDown : states_.at(path->second);
}

void ActiveUnits::connect_later() {
  next_attempt_ = loop_.call_after(std::chrono::seconds(30), [this] { connect(); });
}

void ActiveUnits::connect() {
  bus_.reset();
  next_attempt_.cancel();
  paths_.clear();
  states_.clear();
  changed_();
  if (units_.empty()) return;
  auto opened = open_system_bus();
  if (!opened) return connect_later();
  auto bus = BusConnection::attach(loop_, std::move(*opened),
                                   [this](const base::Error&) { connect_later(); });
  if (!bus) return connect_later();
  bus_ = std::move(*bus);
  const auto on_change = [this](sd_bus_message* message) {
    const char* const path = sd_bus_message_get_path(message);
    if (path != nullptr && read_string(message) == kUnitInterface)
      note_state(path, read_unit_change(message).active_state);
  };
  if (!bus_->watch_signal(kSystemdBusName, kProperties, "PropertiesChanged", on_change))
    return connect_later();
  bus_->call({kSystemdBusName, kManagerPath, kManager, "Subscribe"}, {},
             [this](const base::Result<sd_bus_message*>& done) {
               if (!done) connect_later();
             });
  for (const std::string& unit : units_) ask_state(unit);
}

void ActiveUnits::ask_state(const std::string& unit) {
  const auto on_loaded = [this, unit](const base::Result<sd_bus_message*>& loaded) {
    if (!loaded) return;
    const std::string path = paths_[unit] = read_path(*loaded);
    states_.try_emplace(path, State::kDown);
    bus_->call({kSystemdBusName, path.c_str(), kProperties, "Get"}, {kUnitInterface, "ActiveState"},
               [this, path](const base::Result<sd_bus_message*>& state) {
                 if (state) note_state(path, read_variant_string(*state));
               });
  };
  bus_->call({kSystemdBusName, kManagerPath, kManager, "LoadUnit"}, {unit}, on_loaded);
}

void ActiveUnits::note_state(const std::string& path, const std::string& state) {
  const auto known = states_.find(path);
  if (known == states_.end() || state.empty()) return;
  State now = State::kUp;
  if (state == "inactive" || state == "failed") now = State::kDown;
  if (state == "activating" || state == "deactivating") now = State::kChanging;
  if (std::exchange(known->second, now) != now) changed_();
}

}  // namespace systole::executor
