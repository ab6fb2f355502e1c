#include "crmd/admin/change/preview_output.h"

#include <algorithm>

#include "crmd/admin/change/placement.h"
#include "crmd/prediction/outages.h"
#include "lib/base/strings.h"
#include "lib/text/time_text.h"
#include "policy/render/view_messages.h"
#include "policy/render/view_names.h"

namespace systole::crmd::change {
namespace {

using base::cat;
using cli::Json;
using cli::json_array;
using cli::or_null;
using cli::Tone;
using prediction::Step;

/// The numbers of anonymous instances mean nothing, and differ from one transition to the next.
bool is_anonymous(const Step& step, const prediction::Prediction& prediction) {
  if (step.action.resource.value_or("").find(':') == std::string::npos) return false;
  const auto matches = [&](const policy::view::Resource& resource) {
    return resource.anonymous && resource.configured_id == step.configured_id;
  };
  const auto& resources = prediction.before.resources;
  return std::any_of(resources.begin(), resources.end(), matches);
}

std::string action_text(const Preview& preview, const Step& step) {
  policy::view::PlannedAction action = step.action;
  if (is_anonymous(step, preview.prediction)) action.resource = step.configured_id;
  action.reason.reset();
  action.blocked = false;
  return policy::render::action_message(action);
}

std::string step_text(const Preview& preview, std::size_t position) {
  const Step& step = preview.prediction.steps[position];
  const std::optional<Downtime>& downtime = preview.downtimes[position];
  std::string text = cat(action_text(preview, step), ": ", step.reason);
  if (!downtime) return text;
  return cat(text, " (down for ", downtime->is_lower_bound ? "at least " : "about ",
             text::duration_text(downtime->length), ")");
}

/// A resource that is disabled on purpose is no news.
std::vector<prediction::Outage> unintended_outages(const Preview& preview) {
  std::vector<prediction::Outage> outages = preview.prediction.outages;
  std::erase_if(outages, [](const prediction::Outage& outage) {
    return outage.cause == prediction::OutageCause::kIntended;
  });
  return outages;
}

/// The planner still wants to start what is ordered after a stopped resource.
bool is_futile(const Step& step, const Preview& preview) {
  return step.action.blocked &&
         std::ranges::any_of(preview.prediction.outages, [&](const prediction::Outage& each) {
           return each.resource == step.action.resource && follows_intended_stop(each);
         });
}

Warnings all_warnings(const Preview& preview) {
  Warnings warnings = preview.warnings;
  const prediction::Prediction& prediction = preview.prediction;
  warnings.insert(warnings.end(), prediction.caveats.begin(), prediction.caveats.end());
  if (const auto ids = left_stopped(preview);
      !ids.empty() && preview.interrupts() && !preview.is_temporary)
    warnings.push_back(
        cat(base::join(ids, ", "), ids.size() == 1 ? " stays" : " stay", " stopped."));
  ResourceIds others;
  for (const Step& step : preview.background) {
    if (!step.action.blocked) others.insert(step.configured_id);
  }
  if (!others.empty()) {
    warnings.push_back(cat("Apart from this change, the cluster has work to do for ",
                           base::join({others.begin(), others.end()}, ", "), "."));
  }
  if (!prediction.settled) {
    warnings.push_back(cat("The cluster would still be busy after ", prediction.transitions,
                           " transitions; the prediction ends there."));
  }
  return warnings;
}

std::string value_text(const std::string& value) {
  return value.empty() ? "\"\"" : value;
}

std::string setting_text(const SettingChange& setting) {
  if (setting.before && setting.after) {
    if (setting.before == setting.after) return cat("~ ", setting.name, ": the secret changes");
    return cat("~ ", setting.name, ": ", value_text(*setting.before), " -> ",
               value_text(*setting.after));
  }
  const std::string value = setting.after.value_or(setting.before.value_or(""));
  return cat(setting.after ? "+ " : "- ", setting.name, value.empty() ? "" : ": ", value);
}

struct KindWords {
  std::string_view sign;
  std::string_view name;
};

KindWords words_of(ObjectChange::Kind kind) {
  if (kind == ObjectChange::Kind::kAdded) return {"+", "added"};
  return kind == ObjectChange::Kind::kRemoved ? KindWords{"-", "removed"}
                                              : KindWords{"~", "changed"};
}

std::vector<std::string> change_lines(const std::vector<ObjectChange>& changes) {
  std::vector<std::string> lines;
  for (const ObjectChange& change : changes) {
    lines.push_back(
        cat(words_of(change.kind).sign, " ", change.type, change.id.empty() ? "" : " ", change.id));
    if (change.kind == ObjectChange::Kind::kChanged && change.settings.empty()) {
      lines.back() += " (only XML ids, comments, empty elements or their order)";
    }
    for (const SettingChange& setting : change.settings) {
      lines.push_back("    " + setting_text(setting));
    }
  }
  return lines;
}

std::string counted(std::size_t count, std::string_view noun) {
  return cat(count, " ", noun, count == 1 ? "" : "s");
}

Json setting_json(const SettingChange& setting) {
  return {{"name", setting.name},
          {"before", or_null(setting.before)},
          {"after", or_null(setting.after)}};
}

Json change_json(const ObjectChange& change) {
  return {{"kind", words_of(change.kind).name},
          {"type", change.type},
          {"id", or_null(change.id)},
          {"settings", json_array(change.settings, setting_json)}};
}

Json step_json(const Preview& preview, std::size_t position) {
  const Step& step = preview.prediction.steps[position];
  const std::optional<Downtime>& downtime = preview.downtimes[position];
  const policy::view::PlannedAction& action = step.action;
  return {{"kind", policy::render::name_of(action.kind)},
          {"resource", or_null(action.resource)},
          {"node", action.node},
          {"from_node", or_null(action.from_node)},
          {"role", or_null(action.role ? policy::render::name_of(*action.role) : "")},
          {"fence_action", or_null(action.fence_action)},
          {"reason", step.reason},
          {"blocked", action.blocked},
          {"interrupts", step.interrupts},
          {"transition", step.transition},
          {"downtime", downtime ? Json{{"milliseconds", downtime->length.count()},
                                       {"lower_bound", downtime->is_lower_bound}}
                                : Json()},
          {"message", action_text(preview, step)}};
}

Json outage_json(const prediction::Outage& outage) {
  return {
      {"resource", outage.resource}, {"cause", name_of(outage.cause)}, {"reason", outage.reason}};
}

Json placement_json(const Placement& placement) {
  return {
      {"resource", placement.resource}, {"node", placement.node}, {"promoted", placement.promoted}};
}

}  // namespace

std::string preview_text(const Preview& preview, const cli::Terminal& terminal) {
  std::vector<std::string> interruptions = preview.other_interruptions;
  std::vector<std::string> others;
  std::vector<std::string> blocked;
  for (std::size_t i = 0; i < preview.prediction.steps.size(); ++i) {
    const Step& step = preview.prediction.steps[i];
    if (is_futile(step, preview)) continue;
    (step.action.blocked ? blocked : (step.interrupts ? interruptions : others))
        .push_back(step_text(preview, i));
  }
  std::string text;
  const auto add_section = [&](std::string_view heading, const std::vector<std::string>& lines,
                               Tone tone = Tone::kPlain) {
    if (lines.empty()) return;
    text += cat(terminal.paint(Tone::kHeading, heading), ":\n");
    for (const std::string& line : lines) text += cat("  ", terminal.paint(tone, line), "\n");
    text += "\n";
  };
  if (preview.changes.empty() && !preview.has_work) {
    add_section("Warnings", preview.warnings, Tone::kWarning);
    text += "No changes: the configuration is already as requested.\n";
    const std::size_t pending = interruptions.size() + others.size();
    if (pending == 0) return text;
    return cat(text, "The cluster still has ", counted(pending, "action"),
               " to do; see systole status.\n");
  }
  std::vector<std::string> down;
  for (const prediction::Outage& outage : unintended_outages(preview)) {
    down.push_back(cat(outage.resource, ": ", outage.reason));
  }
  add_section("Interruptions", interruptions, Tone::kWarning);
  add_section(interruptions.empty() ? "Actions" : "Other actions", others);
  add_section("Blocked actions", blocked);
  add_section("Down afterwards", down, Tone::kBad);
  add_section("Configuration changes", change_lines(preview.changes));
  add_section("Warnings", all_warnings(preview), Tone::kWarning);
  return cat(text, "Plan ", plan_id(preview), ": ", counted(preview.changes.size(), "change"), ", ",
             counted(interruptions.size() + others.size(), "action"), ", ",
             counted(interruptions.size(), "interruption"), ".\n");
}

Json preview_json(const Preview& preview) {
  const prediction::Prediction& prediction = preview.prediction;
  Json actions = Json::array();
  for (std::size_t i = 0; i < prediction.steps.size(); ++i) {
    if (!is_futile(prediction.steps[i], preview)) actions.push_back(step_json(preview, i));
  }
  return {{"version", 1},
          {"id", plan_id(preview)},
          {"cib_version", cib::to_string(cib::read_version(preview.cib.root()))},
          {"changed", !preview.changes.empty()},
          {"interrupts", preview.interrupts()},
          {"settles", prediction.settled},
          {"changes", json_array(preview.changes, change_json)},
          {"actions", std::move(actions)},
          {"down", json_array(unintended_outages(preview), outage_json)},
          {"placement", json_array(placements_of(prediction.after), placement_json)},
          {"warnings", all_warnings(preview)},
          {"objections", preview.objections},
          {"refusal", cli::or_null(preview.refusal)}};
}

}  // namespace systole::crmd::change
