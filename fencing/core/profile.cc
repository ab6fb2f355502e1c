#include "fencing/core/profile.h"

#include <algorithm>

#include "lib/base/duration.h"
#include "lib/base/strings.h"
#include "lib/model/fence_method.h"

namespace systole::fencing {
namespace {

using namespace std::chrono_literals;

/// vCenter's default. Management controllers and power switches have similar ones.
constexpr int kUsualBudget = 5;

struct AgentDefaults {
  std::string_view agents;  ///< without "fence_"
  Profile profile;
};

constexpr Profile kUnknownAgent{.answer_time = 5s, .login_budget = kUsualBudget};

constexpr AgentDefaults kAgentDefaults[] = {
    // IPMI locks no account by default, and ipmitool does not say why a session has failed.
    {"dummy heuristics_ping idrac ilo3 ilo4 ilo5 imm ipmilan ipmilanplus netns",
     {.answer_time = 2s}},
    {"apc_snmp eaton_snmp emerson ipdu lindypdu tripplite_snmp", {.answer_time = 2s}},
    {"apc cdu cyberpower_ssh netio raritan wti",
     {.answer_time = 5s, .sessions = 1, .login_budget = kUsualBudget}},
    {"alom bladecenter drac drac5 hpblade ilo ilo2 ilo3_ssh ilo4_ssh ilo5_ssh ilo_mp ilo_ssh lpar "
     "rsa rsb",
     {.answer_time = 10s, .login_budget = kUsualBudget}},
    {"kubevirt pve rhevm vbox virsh virt vmware_rest xenapi xvm",
     {.answer_time = 5s, .login_budget = kUsualBudget, .runs_guests = true}},
    {"vmware vmware_soap vmware_vcloud",
     {.answer_time = 15s,
      .power_off_time = 30s,
      .login_budget = kUsualBudget,
      .runs_guests = true}},
    // The timeouts are those of the providers' guides for AWS and Azure.
    {"aliyun aws ecloud gce ibm_powervs ibm_vpc openstack",
     {.answer_time = 15s,
      .power_off_time = 60s,
      .login_budget = kUsualBudget,
      .runs_guests = true,
      .least_timeout = 480s}},
    {"azure_arm",
     {.answer_time = 20s,
      .power_off_time = 120s,
      .login_budget = kUsualBudget,
      .runs_guests = true,
      .least_timeout = 900s}},
};

Profile defaults_for(std::string_view agent) {
  constexpr std::string_view kPrefix = "fence_";
  if (!agent.starts_with(kPrefix)) return kUnknownAgent;
  agent.remove_prefix(kPrefix.size());
  for (const AgentDefaults& row : kAgentDefaults) {
    if (std::ranges::count(base::split(row.agents, " "), agent) > 0) return row.profile;
  }
  return kUnknownAgent;
}

void override_time(std::string_view text, milliseconds& time) {
  const milliseconds stated = base::parse_duration(text).value_or({});
  if (stated > 0s) time = std::min<milliseconds>(stated, 1h);
}

void override_count(std::string_view text, int& count) {
  const int stated = base::parse_integer<int>(text).value_or(-1);
  if (stated >= 0) count = stated;
}

}  // namespace

milliseconds Profile::silence_limit() const {
  return busy_pause() + answer_time + 2s;
}

milliseconds Profile::poll_pause() const {
  return std::max<milliseconds>(answer_time / 5, 1s);
}

milliseconds Profile::busy_pause() const {
  return answer_time + 2s;
}

Profile profile_of(const Device& device) {
  Profile profile = defaults_for(device.agent);
  if (device.parameter("username").empty() && device.parameter("login").empty()) {
    profile.login_budget = 0;
  }
  for (const auto& [name, value] : device.profile) {
    if (name == kAnswerTimeSetting) override_time(value, profile.answer_time);
    if (name == kPowerOffTimeSetting) override_time(value, profile.power_off_time);
    if (name == kSessionsSetting) override_count(value, profile.sessions);
    if (name == kLoginBudgetSetting) override_count(value, profile.login_budget);
  }
  return profile;
}

milliseconds power_timeout(const Device& device, Action action, milliseconds usual) {
  const Profile profile = profile_of(device);
  // A reboot takes five or more requests.
  const milliseconds needed =
      std::max({8 * profile.answer_time, 3 * profile.power_off_time, profile.least_timeout});
  // A timeout below the default of one minute is somebody's choice, which suits a quick device.
  return device.timeout_of(action, needed > 1min ? std::max(usual, needed) : usual);
}

bool switches_power(const Device& device) {
  const model::FenceMethod method = model::fence_method(device.agent);
  const bool is_power =
      method == model::FenceMethod::kExternalPower || method == model::FenceMethod::kOnBoard;
  // fence_dummy keeps its state in a file, and people try clusters with it.
  return is_power && cuts_off(device) && device.agent != "fence_dummy" &&
         !device.capabilities.automatic_on && device.parameter("provides").empty();
}

}  // namespace systole::fencing
