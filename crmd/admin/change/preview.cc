#include "crmd/admin/change/preview.h"

#include <unistd.h>

#include <algorithm>
#include <set>

#include "crmd/admin/change/agent_verdicts.h"
#include "crmd/admin/change/outcome.h"
#include "crmd/admin/change/pitfalls.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/cib/access.h"
#include "lib/client/conditional_patch.h"
#include "lib/ipc/credentials.h"
#include "lib/text/masking.h"
#include "lib/xml/xpath.h"
#include "policy/plan.h"
#include "policy/verify/problem.h"

namespace systole::crmd::change {
namespace {

using base::cat;
using base::Errc;
using base::Result;

/// Enough for several runs of each operation in a large cluster, and read in a few milliseconds.
constexpr std::size_t kEventsForDurations = 20000;
constexpr std::size_t kPlanIdLength = 12;

/// Puts another configuration into a CIB for the lifetime of this object. A copy of the whole CIB
/// would take longer than the prediction.
class ReplacedConfiguration {
 public:
  ReplacedConfiguration(xml::Element cib, xml::Element configuration) : cib_(cib) {
    xml::Element original = cib.first_child("configuration");
    replacement_ = cib.insert_copy(configuration, original);
    original_ = original.detach();
  }
  ~ReplacedConfiguration() {
    cib_.attach(std::move(original_), replacement_);
    replacement_.remove();
  }
  ReplacedConfiguration(const ReplacedConfiguration&) = delete;
  ReplacedConfiguration& operator=(const ReplacedConfiguration&) = delete;

 private:
  xml::Element cib_;
  xml::Element replacement_;
  xml::Detached original_;
};

/// A client would validate and copy the file, which takes a quarter of the time of a plan. It is
/// needed only to apply access control.
Result<xml::Document> read_cib_file(const std::string& path) {
  auto cib = facts::read_xml_file(path);
  if (!cib) return cib;
  if (!cib->root().is("cib") || !cib->root().first_child("configuration")) {
    return {Errc::kInvalidArgument, cat(path, ": expected a CIB, as cibadmin --query prints it")};
  }
  cib::write_version(cib->root(), cib::read_version(cib->root()));
  if (!cib->root().first_child("status")) cib->root().append("status");
  return cib;
}

std::string acting_user(const client::CibClient& target) {
  std::string user = client::user_of({});
  return user.empty() && target.is_here() ? ipc::user_name(geteuid()) : user;
}

void check_access(client::CibClient& target, Preview& preview) {
  const std::string user = acting_user(target);
  const xml::Element cib = preview.cib.root();
  if (cib::is_exempt(user)) return;
  const auto denials = xml::xpath(cib, "/cib/configuration/acls//acl_permission[@kind='deny']");
  const bool sees_rules = static_cast<bool>(xml::at_path(cib, "/cib/configuration/acls"));
  if (cib::access_control_enabled(cib) && (!sees_rules || !denials || !denials->empty())) {
    preview.warnings.push_back(cat("Access control may hide parts of the CIB from user ", user,
                                   ", so the prediction can be wrong."));
  }
  if (preview.changes.empty()) return;
  const xml::Document patch = client::conditional_patch(cib, preview.configuration.root(), {});
  patch.root().first_child("version").remove();
  const auto allowed = target.change({.operation = cib::Operation::kApplyDiff,
                                      .options = cib::CallOption::kDryRun,
                                      .input = patch.root()});
  if (allowed || allowed.error().code != Errc::kPermission) return;
  preview.refusal = cat("access control does not allow user ", user, " to make this change");
  preview.warnings.push_back(cat("The change cannot be applied: ", *preview.refusal, "."));
}

/// What crm_verify would report.
std::set<std::string> problems_of(xml::Element cib, const model::Snapshot& snapshot) {
  std::set<std::string> texts;
  const policy::Status status = policy::read_status(snapshot, policy::Reasons::kRemarks);
  // The checks would also walk through the status section, which is far larger.
  const xml::Document without_status = xml::Document::create("cib");
  without_status.root().append_copy(cib.first_child("configuration"));
  for (const policy::Problem& problem : policy::find_problems(without_status.root(), status)) {
    if (problem.is_fault || problem.is_misread_value) texts.insert(problem.text);
  }
  return texts;
}

Durations read_durations(const facts::Source& source) {
  const auto opened = source.open_history();
  if (!opened) return Durations({});
  const auto events = (*opened)->events(
      {.subset = history::Subset::kSignificant, .limit = kEventsForDurations, .newest = true});
  return Durations(events.value_or({}));
}

void add_downtimes(Preview& preview, const model::Snapshot& snapshot, const facts::Source& source) {
  const Durations durations = read_durations(source);
  if (durations.empty()) return;
  preview.downtimes =
      estimate_downtimes(preview.prediction.steps, policy::plan(snapshot).graph, durations);
}

/// A second prediction takes time, and a quiet cluster needs none.
bool may_have_background(const Preview& preview) {
  return !preview.prediction.before.failures.empty() || !retried_in(preview.prediction).empty() ||
         (preview.source.is_cluster() && !OperationLog(preview.cib.root()).pending().empty());
}

Result<void> add_prediction(Preview& preview, const facts::Source& source) {
  const cib_model::ReadOptions options = source.read_options();
  const xml::Element cib = preview.cib.root();
  std::optional<ReplacedConfiguration> replaced(std::in_place, cib, preview.configuration.root());
  const auto changed = cib_model::read_snapshot(cib, options);
  if (!changed) return changed.error();
  std::set<std::string> problems;
  if (!preview.changes.empty()) problems = problems_of(cib, *changed);
  replaced.reset();
  preview.read_options = options;
  preview.prediction = prediction::predict(*changed);
  if (!preview.changes.empty() && may_have_background(preview)) {
    if (const auto unchanged = cib_model::read_snapshot(cib, options))
      preview.background = take_background(preview.prediction, prediction::predict(*unchanged),
                                           edited_resources(preview));
  }
  preview.downtimes.resize(preview.prediction.steps.size());
  if (preview.interrupts() && source.has_history()) add_downtimes(preview, *changed, source);
  if (problems.empty()) return {};
  if (const auto snapshot = cib_model::read_snapshot(cib, options)) {
    for (const std::string& known : problems_of(cib, *snapshot)) problems.erase(known);
  }
  for (const std::string& text : problems) preview.warnings.push_back(text::mask_text(text));
  return {};
}

/// A promotion that the cluster would make without the change too is not the command's doing.
void refuse_forced_promotion(Preview& preview, const facts::Source& source) {
  const auto forced = find_forced_promotion(preview.prediction);
  if (!forced || preview.changes.empty() || preview.refusal) return;
  const auto unchanged = cib_model::read_snapshot(preview.cib.root(), source.read_options());
  if (unchanged && find_forced_promotion(prediction::predict(*unchanged)) == forced) return;
  preview.refusal = forced;
  preview.warnings.push_back(cat("The change cannot be applied: ", forced.value_or(""), "."));
}

}  // namespace

Result<xml::Document> read_whole_cib(client::CibClient& target) {
  auto cib = target.query();
  if (!cib && cib.error().code != Errc::kPermission) return cib;
  if (!cib || !cib->root().attribute("epoch") || !cib->root().first_child("status")) {
    return {
        Errc::kPermission,
        "a prediction needs the version and the status of the CIB; ask for read access to /cib"};
  }
  if (!cib->root().first_child("configuration")) {
    return {Errc::kInvalidArgument, "the CIB has no configuration that you may read"};
  }
  return cib;
}

Result<Preview> make_preview(const Invocation& invocation) {
  const facts::Source& source = invocation.source;
  std::unique_ptr<client::CibClient> target;
  if (source.is_cluster() || !cib::is_exempt(client::user_of({}))) {
    auto opened = facts::connect(source.cib);
    if (!opened) return opened.error();
    target = *std::move(opened);
  }
  auto cib = target ? read_whole_cib(*target) : read_cib_file(source.cib.file);
  if (!cib) return cib.error();
  const bool filtered = target && !cib::is_exempt(acting_user(*target));
  auto proposal =
      propose(cib->root(), invocation, filtered ? Visibility::kFiltered : Visibility::kWhole);
  if (!proposal) return proposal.error();
  Preview preview{.cib = *std::move(cib),
                  .configuration = std::move(proposal->configuration),
                  .warnings = std::move(proposal->warnings),
                  .source = source};
  const xml::Element root = preview.cib.root();
  preview.changes =
      compare_configurations(root.first_child("configuration"), preview.configuration.root());
  if (!root.first_child("status").first_child()) {
    preview.warnings.emplace_back(
        "The CIB has no status, so the prediction assumes that no node is online. Save a CIB with "
        "cibadmin --query.");
  }
  if (target) check_access(*target, preview);
  const auto added = add_prediction(preview, source);
  if (!added) return added.error();
  refuse_forced_promotion(preview, source);
  const Warnings pitfalls = find_pitfalls(preview, invocation.change);
  preview.warnings.insert(preview.warnings.end(), pitfalls.begin(), pitfalls.end());
  return preview;
}

Result<prediction::Prediction> predict_with(xml::Element cib, xml::Element configuration,
                                            const cib_model::ReadOptions& options) {
  const ReplacedConfiguration replaced(cib, configuration);
  const auto snapshot = cib_model::read_snapshot(cib, options);
  if (!snapshot) return snapshot.error();
  return prediction::predict(*snapshot);
}

ResourceIds edited_resources(const Preview& preview) {
  const policy::view::View& view = preview.prediction.before;
  ResourceIds ids;
  for (const ObjectChange& change : preview.changes) {
    // A cleanup names its objects like "web:0 on node1".
    if (!change.id.empty()) ids.insert(change.id.substr(0, change.id.find_first_of(": ")));
    for (const SettingChange& setting : change.settings) {
      if (setting.name == "rsc") ids.insert(setting.after.value_or(setting.before.value_or("")));
    }
    if (change.type != "node") continue;
    for (const policy::view::Resource& each : view.resources) {
      if (std::ranges::count(each.nodes, change.id) > 0) ids.insert(each.configured_id);
    }
  }
  return with_relatives(std::move(ids), view);
}

std::vector<std::string> left_stopped(const Preview& preview) {
  ResourceIds active;
  for (const policy::view::Resource& each : preview.prediction.before.resources) {
    if (!each.nodes.empty()) active.insert(each.id);
  }
  std::vector<std::string> ids;
  const std::vector<policy::view::Resource>& after = preview.prediction.after.resources;
  for (const policy::view::Resource& each : after) {
    if (!each.nodes.empty() || each.instance || !active.contains(each.id)) continue;
    // A fence device works without running.
    if (each.agent.value_or("").starts_with("stonith:") && each.should_run()) continue;
    if (!each.parent || !after[*each.parent].nodes.empty()) ids.push_back(each.id);
  }
  return ids;
}

xml::Document changed_cib(const Preview& preview) {
  const ReplacedConfiguration replaced(preview.cib.root(), preview.configuration.root());
  return preview.cib.clone();
}

void add_restart_downtimes(Preview& preview) {
  if (!preview.source.has_history()) return;
  preview.downtimes = estimate_restart(preview.prediction.steps, read_durations(preview.source));
}

std::string plan_id(const Preview& preview) {
  std::string text = base::join(action_list(preview.prediction), "\n");
  // --force must override only those that were shown.
  for (const std::string& clause : preview.objections) text += cat("\n!", clause);
  for (const ObjectChange& change : preview.changes) {
    text += cat("\n", static_cast<int>(change.kind), " ", change.type, " ", change.id);
    for (const SettingChange& setting : change.settings) {
      text += cat("\n", setting.name, setting.before ? "\n-" : "", setting.before.value_or(""),
                  setting.after ? "\n+" : "", setting.after.value_or(""));
    }
  }
  return base::md5_hex(text).substr(0, kPlanIdLength);
}

}  // namespace systole::crmd::change
