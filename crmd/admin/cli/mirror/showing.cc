// systole mirror status.

#include <algorithm>
#include <array>
#include <ctime>
#include <span>

#include "crmd/admin/cli/mirror/actions.h"
#include "crmd/admin/mirrors/configured.h"
#include "crmd/facts/failed_fencings.h"
#include "crmd/health/judge.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cli/table.h"
#include "policy/render/view_json.h"
#include "policy/render/view_messages.h"

namespace systole::crmd::mirror_command {
namespace {

using policy::view::Health;
using policy::view::MirrorCopy;
using policy::view::Problem;
using policy::view::View;

/// Keeps the copies of these mirrors, their problems, and those of their clones.
void keep_only(const std::vector<mirrors::ConfiguredMirror>& mirrors, View& view) {
  const auto is_foreign = [&](const std::string& name) {
    return std::ranges::count(mirrors, name, &mirrors::ConfiguredMirror::name) == 0;
  };
  std::erase_if(view.problems, [&](const Problem& problem) {
    if (!problem.mirror.empty()) return is_foreign(problem.mirror);
    return std::ranges::none_of(mirrors, [&](const mirrors::ConfiguredMirror& mirror) {
      return problem.resource == mirror.clone() || problem.resource == mirror.primitive.id() ||
             (!problem.resource && std::ranges::count(mirror.nodes, problem.node.value_or("")) > 0);
    });
  });
  std::erase_if(view.mirror_copies,
                [&](const MirrorCopy& copy) { return is_foreign(copy.mirror); });
  health::summarize(view);
}

std::string verified_text(const MirrorCopy& copy) {
  const std::time_t time = copy.report.value_or(model::MirrorReport()).verified_at.value_or(0);
  std::tm local{};
  if (time == 0 || localtime_r(&time, &local) == nullptr) return "never";
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%F", &local)};
}

std::string status_text(const View& view, const cli::Terminal& terminal) {
  std::vector<cli::Row> rows = {{"MIRROR", "NODE", "COPY", "VERIFIED", "NOTES"}};
  for (const MirrorCopy& copy : view.mirror_copies) {
    const std::string progress = copy.percent ? base::cat(" ", copy.percent.value_or(0), " %") : "";
    rows.push_back({copy.mirror, copy.node, copy.state + progress, verified_text(copy),
                    policy::render::mirror_notes(copy)});
  }
  std::string text =
      rows.size() > 1 ? cli::table_text(rows, terminal) : "No copy of a mirror is running.\n";
  if (!view.problems.empty()) text += "\n";
  for (const Problem& problem : view.problems) {
    if (!problem.shown.empty()) text += base::printable(problem.shown) + "\n";
  }
  return text;
}

}  // namespace

base::Result<int> show_status(cli::Call& call, const std::string& name) {
  const auto source = facts::choose_source(call);
  const auto cib = source ? source->read_cib() : source.error();
  if (!cib) return cib.error();
  const xml::Element configuration = cib->document.root().first_child("configuration");
  std::vector<mirrors::ConfiguredMirror> mirrors = mirrors::find_mirrors(configuration);
  if (!name.empty()) {
    const auto named = mirrors::find_mirror(configuration, name);
    if (!named) return named.error();
    mirrors = {*named};
  }
  View view = facts::status_view(
      policy::plan(*cib->snapshot), cib->document.root(), cib->is_partial,
      [&] { return facts::read_failed_fencings(*source); }, source->corosync_file());
  keep_only(mirrors, view);
  call.print(call.wants_json() ? policy::render::view_json(view)
                               : status_text(view, call.terminal()));
  if (view.health == Health::kHealthy) return 0;
  return view.health == Health::kDegraded ? 1 : 2;
}

}  // namespace systole::crmd::mirror_command
