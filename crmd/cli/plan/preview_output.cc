#include "crmd/cli/plan/preview_output.h"

#include <algorithm>
#include <numeric>

#include "crmd/cli/plan/placement.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/history/time_text.h"
#include "policy/render/view_messages.h"
#include "policy/render/view_names.h"

namespace systole::crmd::plan_command {
namespace {

using base::cat;
using history::JsonWriter;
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
             history::duration_text(downtime->length), ")");
}

/// A resource that is disabled on purpose is no news.
std::vector<prediction::Outage> unintended_outages(const Preview& preview) {
  std::vector<prediction::Outage> outages = preview.prediction.outages;
  std::erase_if(outages, [](const prediction::Outage& outage) {
    return outage.cause == prediction::OutageCause::kIntended;
  });
  return outages;
}

Warnings all_warnings(const Preview& preview) {
  Warnings warnings = preview.warnings;
  const prediction::Prediction& prediction = preview.prediction;
  warnings.insert(warnings.end(), prediction.caveats.begin(), prediction.caveats.end());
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

void add_section(std::string& text, std::string_view heading,
                 const std::vector<std::string>& lines) {
  if (lines.empty()) return;
  text += cat(heading, ":\n");
  for (const std::string& line : lines) text += cat("  ", base::printable(line), "\n");
  text += "\n";
}

std::string counted(std::size_t count, std::string_view noun) {
  return cat(count, " ", noun, count == 1 ? "" : "s");
}

void optional_text(JsonWriter& json, const std::optional<std::string>& value) {
  value ? json.text(*value) : json.null();
}

void write_change(JsonWriter& json, const ObjectChange& change) {
  json.begin_object();
  json.key("kind").text(words_of(change.kind).name);
  json.key("type").text(change.type);
  json.key("id").text_or_null(change.id);
  json.key("settings").list(change.settings, [](JsonWriter& out, const SettingChange& setting) {
    out.begin_object();
    out.key("name").text(setting.name);
    optional_text(out.key("before"), setting.before);
    optional_text(out.key("after"), setting.after);
    out.end_object();
  });
  json.end_object();
}

void write_step(JsonWriter& json, const Preview& preview, std::size_t position) {
  const Step& step = preview.prediction.steps[position];
  const std::optional<Downtime>& downtime = preview.downtimes[position];
  const policy::view::PlannedAction& action = step.action;
  json.begin_object();
  json.key("kind").text(policy::render::name_of(action.kind));
  optional_text(json.key("resource"), action.resource);
  json.key("node").text(action.node);
  optional_text(json.key("from_node"), action.from_node);
  json.key("role").text_or_null(action.role ? policy::render::name_of(*action.role) : "");
  optional_text(json.key("fence_action"), action.fence_action);
  json.key("reason").text(step.reason);
  json.key("blocked").boolean(action.blocked);
  json.key("interrupts").boolean(step.interrupts);
  json.key("transition").integer(step.transition);
  json.key("downtime");
  if (downtime) {
    json.begin_object();
    json.key("milliseconds").integer(downtime->length.count());
    json.key("lower_bound").boolean(downtime->is_lower_bound);
    json.end_object();
  } else {
    json.null();
  }
  json.key("message").text(action_text(preview, step));
  json.end_object();
}

void write_outage(JsonWriter& json, const prediction::Outage& outage) {
  json.begin_object();
  json.key("resource").text(outage.resource);
  json.key("cause").text(prediction::name_of(outage.cause));
  json.key("reason").text(outage.reason);
  json.end_object();
}

void write_placement(JsonWriter& json, const Placement& placement) {
  json.begin_object();
  json.key("resource").text(placement.resource);
  json.key("node").text(placement.node);
  json.key("promoted").boolean(placement.promoted);
  json.end_object();
}

}  // namespace

std::string preview_text(const Preview& preview) {
  std::vector<std::string> interruptions;
  std::vector<std::string> others;
  std::vector<std::string> blocked;
  for (std::size_t i = 0; i < preview.prediction.steps.size(); ++i) {
    const Step& step = preview.prediction.steps[i];
    (step.action.blocked ? blocked : (step.interrupts ? interruptions : others))
        .push_back(step_text(preview, i));
  }
  std::string text;
  if (preview.changes.empty()) {
    add_section(text, "Warnings", preview.warnings);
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
  add_section(text, "Interruptions", interruptions);
  add_section(text, interruptions.empty() ? "Actions" : "Other actions", others);
  add_section(text, "Blocked actions", blocked);
  add_section(text, "Down afterwards", down);
  add_section(text, "Configuration changes", change_lines(preview.changes));
  add_section(text, "Warnings", all_warnings(preview));
  return cat(text, "Plan ", plan_id(preview), ": ", counted(preview.changes.size(), "change"), ", ",
             counted(interruptions.size() + others.size(), "action"), ", ",
             counted(interruptions.size(), "interruption"), ".\n");
}

void write_preview(JsonWriter& json, const Preview& preview) {
  const prediction::Prediction& prediction = preview.prediction;
  std::vector<std::size_t> positions(prediction.steps.size());
  std::iota(positions.begin(), positions.end(), 0);
  json.begin_object();
  json.key("version").integer(1);
  json.key("id").text(plan_id(preview));
  json.key("cib_version").text(cib::to_string(cib::read_version(preview.cib.root())));
  json.key("changed").boolean(!preview.changes.empty());
  json.key("interrupts").boolean(preview.interrupts());
  json.key("settles").boolean(prediction.settled);
  json.key("changes").list(preview.changes, write_change);
  json.key("actions").list(positions,
                           [&](JsonWriter& out, std::size_t i) { write_step(out, preview, i); });
  json.key("down").list(unintended_outages(preview), write_outage);
  json.key("placement").list(placements_of(prediction.after), write_placement);
  json.key("warnings").list(all_warnings(preview), [](JsonWriter& out, const std::string& text) {
    out.text(text);
  });
  json.end_object();
}

}  // namespace systole::crmd::plan_command
