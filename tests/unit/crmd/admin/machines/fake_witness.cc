#include "tests/unit/crmd/admin/machines/fake_witness.h"

#include <gtest/gtest.h>
#include <algorithm>
#include "crmd/admin/change/editing.h"
#include "lib/base/strings.h"
#include "lib/witness/settings.h"

namespace systole::crmd::fake {
namespace {

witness::Settings witness_settings_in(const Host& host,
                                      std::string_view path = witness::kSettingsPath) {
  return witness::parse_settings(host.text(std::string(path))).value_or({});
}

machines::JobResult fake_guard(const Process& process) {
  World& world = process.world;
  if (process.has("report")) return printed(model::to_text(guard_report(world, process.host)));
  if (process.has("read")) return printed(process.host.recall("claim report"));
  if (process.has("take") || process.has("force")) {
    world.shared["claim"] = base::join({process.argv.begin() + 1, process.argv.end()}, " ");
    return printed();
  }
  const witness::Settings named = witness_settings_in(process.host, process.argv.back());
  if (named.urls.empty() ||
      (!named.host.empty() && !world.hosts.at("node3").runs("systole-witness-" + named.id)))
    return exited(1);
  if (process.has("delete")) world.shared.erase("record " + named.id);
  if (process.has("follow")) {
    const std::string present = "record " + witness_settings_in(process.host).id;
    if (!world.shared.contains(present)) return exited(1);
    world.shared["record " + named.id] = "nobody";
    for (const char* node : {"node1", "node2"}) {
      Host& host = world.hosts.at(node);
      EXPECT_EQ(witness_settings_in(host, process.argv.back()), named) << node << " cannot follow";
      host.put(std::string(witness::kSettingsPath), to_text(named));
    }
  }
  if (!process.has("create")) return printed();
  for (const char* node : {"node1", "node2"}) {
    const model::WitnessReport report = guard_report(world, world.hosts.at(node));
    EXPECT_TRUE(report.id == named.id && report.trouble == "missing" && report.is_clear)
        << "the record is created while " << node << " reports " << model::to_text(report);
  }
  world.shared["record " + named.id] = "nobody";
  return printed();
}

machines::JobResult fake_install(const Process& process) {
  if (!process.has("-d")) process.host.put(process.argv.back(), "");
  return printed();
}

machines::JobResult fake_route(const Process& process) {
  if (process.has("default")) return printed(process.host.recall("default route"));
  if (process.argv.back() == "show") {
    std::string lines;
    for (const std::string& each : process.host.addresses)
      lines += base::cat("2: net", each.substr(0, each.find('.')), " inet ", each, "/24\n");
    return printed(lines);
  }
  const std::string& address = process.argv.back();
  const bool is_own =
      address.starts_with("127.") || std::ranges::count(process.host.addresses, address) > 0;
  return printed(base::cat(is_own ? "local " : "", address));
}

}  // namespace

Programs witness_programs() {
  return {{"systole-guard", fake_guard},
          {"install", fake_install},
          {"ip", fake_route},
          {"systemd-sysusers", [](const Process&) { return printed(); }}};
}

model::WitnessReport guard_report(const World& world, const Host& host) {
  if (!host.runs("systole-guard")) return {.trouble = "no-guard"};
  const witness::Settings settings = witness_settings_in(host);
  model::WitnessReport report{
      .id = settings.id,
      .trouble = host.recall("witness trouble"),
      .is_sole = host.memory.contains("sole"),
      .is_clear = !host.memory.contains("sole"),
      .hears_peer = world.hosts.at("node1").runs("systole-guard") &&
                    world.hosts.at("node2").runs("systole-guard"),
      .expires = base::parse_integer<std::int64_t>(host.recall("certificate ends"))};
  if (!world.shared.contains("record " + settings.id)) report.trouble = "missing";
  if (settings.urls.empty()) report.trouble = "unarmed";
  return report;
}

void follow_witness_settings(const World& world, Host& host) {
  const witness::Settings settings = witness_settings_in(host);
  if (!settings.id.empty() || host.active.erase(std::string(witness::kGuardUnit)) == 0) return;
  for (const auto& [name, other] : world.hosts) {
    EXPECT_TRUE(!host.runs("pacemaker") || witness_settings_in(other).urls.empty())
        << "a guard has ended while " << name << " is armed";
  }
}

void publish_guard_reports(const World& world, xml::Element cib) {
  for (const auto& [name, host] : world.hosts) {
    xml::Element state = cib.first_child("status").first_child("node_state", name);
    if (!state) continue;
    xml::Element values = state.first_child("transient_attributes");
    if (values) change::remove_value(values, change::kInstance, model::kWitnessAttribute);
    if (!host.runs("systole-guard")) continue;
    if (!values) values = change::append_with_id(state, "transient_attributes", name);
    change::set_value(values, change::kInstance, model::kWitnessAttribute,
                      model::to_text(guard_report(world, host)));
  }
}

}  // namespace systole::crmd::fake
