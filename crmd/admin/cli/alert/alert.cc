// systole alert: mail and SNMP traps through the alert agents that come with Systole.

#include <algorithm>
#include <array>

#include "crmd/admin/change/application.h"
#include "crmd/admin/change/editing.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/facts/setting_names.h"
#include "lib/base/strings.h"
#include "lib/cli/table.h"
#include "lib/text/masking.h"
#include "lib/text/time_text.h"

namespace systole::crmd::alert_command {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using change::Parameters;

constexpr std::string_view kAlertHelp =
    "A recipient learns of failed operations, of nodes that leave, join or are fenced, of\n"
    "lost links, and of the problems of mirrors.\n"
    "\n"
    "The exit status and the JSON are those of 'systole apply'.";

constexpr std::string_view kAlertAddHelp =
    "Mail needs the command sendmail on each node, and SNMP needs the package snmp. If the\n"
    "recipient already has these settings, nothing is changed and no test is sent.\n"
    "\n"
    "The settings of mail are email_sender, email_cluster and\n"
    "email_resource_events=failures|all. Those of SNMP include trap_community, trap_version\n"
    "and trap_options.\n"
    "\n"
    "Examples:\n"
    "  Mail the administrator:\n"
    "    systole alert add mail admin@example.com\n"
    "  Send traps:\n"
    "    systole alert add snmp 192.0.2.9 trap_community=sesame";

constexpr std::string_view kAlertTestHelp =
    "Each node sends a test message to a recipient that you have added. Check that all of\n"
    "them arrive.\n"
    "\n"
    "Example:\n"
    "  Test the mail after a change of the mail server:\n"
    "    systole alert test mail admin@example.com";

constexpr std::string_view kAlertRemoveHelp =
    "Removes the recipient and its settings. If there is no such recipient, nothing changes.\n"
    "\n"
    "Example:\n"
    "  Stop sending traps:\n"
    "    systole alert remove snmp 192.0.2.9";

constexpr std::string_view kAlertListHelp =
    "The list includes the alerts that other tools have configured. It is printed only as\n"
    "text.\n"
    "\n"
    "Example:\n"
    "  See who is notified:\n"
    "    systole alert list";

std::vector<cli::CommandAction> alert_actions() {
  return {
      {"add", "send a test from each node, and add the recipient",
       "mail|snmp RECIPIENT [NAME=VALUE]...", change::with_verb_options({machines::kSshUser}),
       kAlertAddHelp},
      {"test", "send the test again", "mail|snmp RECIPIENT", {machines::kSshUser}, kAlertTestHelp},
      {"remove", "stop sending to a recipient", "mail|snmp RECIPIENT", change::with_verb_options(),
       kAlertRemoveHelp},
      {"list", "show all recipients", "", {facts::kFile, facts::kLive}, kAlertListHelp},
  };
}

struct Channel {
  std::string_view name;  ///< also the id of its alert
  std::string_view agent;
  std::string_view program;
  std::string_view package;
  std::string_view settings;
};

constexpr std::array kChannels = {
    Channel{"mail", "/usr/share/pacemaker/alerts/alert_smtp.sh.sample", "sendmail",
            "a mail server such as postfix or nullmailer",
            "email_sender email_cluster email_resource_events"},
    Channel{"snmp", "/usr/share/pacemaker/alerts/alert_snmp.sh.sample", "snmptrap",
            "the package snmp",
            "trap_version trap_community trap_options trap_node_states trap_fencing_tasks "
            "trap_resource_tasks trap_monitor_success"},
};

struct Recipient {
  const Channel* channel;
  std::string address;
  Parameters settings{};
};

Result<Recipient> read_recipient(const std::vector<std::string>& words) {
  const auto* channel =
      std::ranges::find(kChannels, words.size() > 2 ? words[1] : "", &Channel::name);
  if (channel == kChannels.end() || (words.size() > 3 && words[0] != "add")) {
    return {Errc::kUsage, cat("say '", words[0], " mail ADDRESS' or '", words[0], " snmp HOST'")};
  }
  Recipient recipient{channel, words[2]};
  if (words[2].empty() || words[2].starts_with('-') ||
      words[2].find_first_of(" \t\n=") != std::string::npos) {
    return {Errc::kUsage, cat("'", text::mask_text(words[2]), "' is not a recipient")};
  }
  const std::vector<std::string_view> known = base::split(channel->settings, " ");
  for (std::size_t i = 3; i < words.size(); ++i) {
    const std::size_t equals = words[i].find('=');
    const std::string name = words[i].substr(0, equals);
    if (equals == std::string::npos || std::ranges::count(known, name) == 0) {
      const auto intended = facts::intended_name(name, {known.begin(), known.end()});
      return {Errc::kUsage, cat("'", name, "' is no NAME=VALUE of ", channel->name, "; ",
                                intended ? cat("did you mean ", *intended, "=VALUE?")
                                         : cat("the names are ", channel->settings))};
    }
    recipient.settings[name] = words[i].substr(equals + 1);
  }
  return recipient;
}

xml::Element find_alert(xml::Element configuration, const Channel& channel) {
  const xml::Element alerts = configuration.first_child("alerts");
  if (!alerts) return {};
  for (const xml::Element alert : alerts.children("alert")) {
    if (alert.attribute("path") == channel.agent) return alert;
  }
  return {};
}

xml::Element find_recipient(xml::Element configuration, const Recipient& recipient) {
  const xml::Element alert = find_alert(configuration, *recipient.channel);
  if (!alert) return {};
  for (const xml::Element each : alert.children("recipient")) {
    if (each.attribute("value") == recipient.address) return each;
  }
  return {};
}

Result<void> put_recipient(xml::Element configuration, const Recipient& recipient) {
  const std::string name(recipient.channel->name);
  xml::Element alert = find_alert(configuration, *recipient.channel);
  if (!alert) {
    if (!configuration.first_child("alerts")) configuration.append("alerts");
    alert = change::append_with_id(configuration.first_child("alerts"), "alert", "alert-" + name);
    alert.set_attribute("path", recipient.channel->agent);
    if (name == "mail")
      change::set_value(alert, change::kInstance, "email_resource_events", "failures");
  }
  xml::Element entry = find_recipient(configuration, recipient);
  if (!entry) entry = change::append_with_id(alert, "recipient", cat(alert.id(), "-recipient"));
  entry.set_attribute("value", recipient.address);
  for (const auto& [key, value] : recipient.settings) {
    change::set_value(entry, change::kInstance, key, value);
  }
  return {};
}

Result<void> erase_recipient(xml::Element configuration, const Recipient& recipient) {
  xml::Element entry = find_recipient(configuration, recipient);
  if (!entry) return {};
  xml::Element alert = entry.parent();
  entry.remove();
  if (!alert.first_child("recipient")) alert.remove();
  return {};
}

/// Runs the agent as the cluster would. The shell reads the settings from its input, so that no
/// command line has a secret.
Result<void> send_test(machines::Machine& node, const Channel& channel, xml::Element entry) {
  const history::Time now = history::current_time();
  Parameters variables = {
      {"CRM_alert_kind", "configuration"},
      {"CRM_alert_task", "test"},
      {"CRM_alert_desc", cat("This is a test of the alerts from ", node.name())},
      {"CRM_alert_node", node.name()},
      {"CRM_alert_recipient", std::string(entry.attribute_or("value", ""))},
      {"CRM_alert_timestamp", text::local_clock(now)},
      {"CRM_alert_timestamp_epoch", cat(now.time_since_epoch().count() / 1000)}};
  for (const std::string_view name : base::split(channel.settings, " ")) {
    for (const xml::Element owner : {entry, entry.parent()}) {
      if (const auto value = change::value_of(owner, change::kInstance, name))
        variables.emplace(name, *value);
    }
  }
  machines::Job job{{"runuser", "-u", "hacluster", "--", "sh", "-c",
                     R"(while IFS= read -r line; do export "$line"; done; exec "$0")",
                     std::string(channel.agent)}};
  for (const auto& [name, value] : variables) job.input += cat(name, "=", value, "\n");
  const auto result = node.attempt(job);
  if (!result) return result.error();
  if (result->code == 0) return {};
  return {Errc::kIo, cat("the test from ", node.name(),
                         " has failed: ", text::mask_text(base::trim(result->err + result->out)))};
}

Result<void> send_tests(cli::Call& call, change::Application& application,
                        const Recipient& recipient, xml::Element configuration) {
  const xml::Element entry = find_recipient(configuration, recipient);
  if (!entry)
    return {Errc::kNotFound, cat(recipient.address, " is no recipient; see systole alert list")};
  auto cluster = machines::RunningCluster::open(call);
  const auto all = cluster ? cluster->sessions() : cluster.error();
  if (!all) return all.error();
  for (machines::Machine* node : *all) {
    const auto found = node->attempt(
        {{"sh", "-c", R"(command -v "$0")", std::string(recipient.channel->program)}});
    if (!found) return found.error();
    if (found->code != 0)
      return {Errc::kNoSuchFile, cat(node->name(), " needs ", recipient.channel->package)};
  }
  for (machines::Machine* node : *all) {
    if (auto sent = send_test(*node, *recipient.channel, entry); !sent) return sent;
    application.say(
        cat(node->name(), " has sent a test to ", recipient.address, ". Check that it arrives."));
  }
  return {};
}

Result<int> list_recipients(cli::Call& call) {
  const auto source = facts::choose_source(call);
  const auto cib = source ? source->read_cib() : source.error();
  if (!cib) return cib.error();
  std::vector<cli::Row> rows = {{"KIND", "RECIPIENT"}};
  for (const xml::Element each : change::elements_in(cib->document.root())) {
    const bool is_alone = each.is("alert") && !each.first_child("recipient");
    if (!each.is("recipient") && !is_alone) continue;
    const std::string_view path = (is_alone ? each : each.parent()).attribute_or("path", "");
    const auto* channel = std::ranges::find(kChannels, path, &Channel::agent);
    rows.push_back({channel == kChannels.end() ? path : channel->name,
                    text::mask_text(each.attribute_or("value", ""))});
  }
  call.print(rows.size() > 1 ? cli::table_text(rows, call.terminal())
                             : "The cluster sends no alerts.\n");
  return 0;
}

Result<int> run_alert(cli::Call& call) {
  const std::vector<std::string>& words = call.arguments();
  const std::string action = words.empty() ? "" : words.front();
  if (action == "list" && words.size() == 1 && call.wants_text()) return list_recipients(call);
  if (action != "add" && action != "remove" && action != "test") {
    return {Errc::kUsage, "name an action: add, test, remove or list; 'list' prints only text"};
  }
  const auto recipient = read_recipient(words);
  auto application = recipient ? change::Application::open(call) : recipient.error();
  if (!application) return application.error();
  const facts::Source& source = application->source();
  if (action == "remove") {
    return application->complete(change::ChangeRequest{
        .edit = [&](xml::Element root) { return erase_recipient(root, *recipient); }});
  }
  if (action == "test") {
    if (!source.is_local() || call.has(change::kDryRun)) {
      return {Errc::kUsage, "'test' works only on a node, and has no --dry-run"};
    }
    const auto cib = source.read_cib();
    const auto sent = cib ? send_tests(call, *application, *recipient,
                                       cib->document.root().first_child("configuration"))
                          : cib.error();
    return sent ? Result<int>(0) : sent.error();
  }
  auto plan = application->plan(
      {.edit = [&](xml::Element root) { return put_recipient(root, *recipient); }});
  if (!plan) return plan.error();
  const auto test = [&, configuration = plan->configuration.root()]() -> Result<void> {
    const auto sent = send_tests(call, *application, *recipient, configuration);
    if (sent) return {};
    if (!call.has(change::kForce)) {
      return {sent.error().code,
              cat(sent.error().message, "\nNothing was changed. To go on anyway, add --force.")};
    }
    call.warn(sent.error().message);
    return {};
  };
  if (source.is_local()) plan->steps[change::Phase::kPreparation] = {{.run = test}};
  return application->complete(*std::move(plan));
}

}  // namespace

cli::Command command() {
  return {.name = "alert",
          .summary = "send mail or SNMP traps when something fails",
          .usage = "ACTION [ARGUMENT...]",
          .max_arguments = cli::kAnyNumber,
          .options = change::with_verb_options({machines::kSshUser}),
          .help = kAlertHelp,
          .run = run_alert,
          .actions = alert_actions()};
}

}  // namespace systole::crmd::alert_command
