#include "crmd/admin/services/job_copy.h"

#include <algorithm>
#include <set>

#include "crmd/admin/services/settings_copy.h"
#include "crmd/observer/jobs/core/attribution.h"
#include "crmd/observer/jobs/core/gate_text.h"
#include "crmd/observer/jobs/core/job_files.h"
#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"
#include "lib/model/start_condition.h"

namespace systole::crmd::services {
namespace {

using machines::FileInfo;
using observer::JobForm;

machines::Job reloading() {
  return {{"systemctl", "daemon-reload"}};
}

base::Result<observer::Unit> show_unit(machines::Machine& node, const std::string& name) {
  const auto shown = node.attempt({{"systemctl", "show", "--", name}});
  if (!shown) return shown.error();
  return observer::Unit(shown->out);
}

std::optional<FileInfo> info_of(machines::Machine& node, const std::string& path) {
  const std::vector<FileInfo> listed = node.list(path, machines::Depth::kItself).value_or({});
  return listed.empty() ? std::nullopt : std::optional(listed.front());
}

/// Gives `node` a system account that only `source` has, with the same ids if they are free. The
/// accounts of people follow by themselves.
machines::Steps account_steps(machines::Machine& source, machines::Machine& node,
                              const std::string& user) {
  constexpr std::uint32_t kFirstPerson = 1000;
  constexpr const char* kDescribe =
      R"sh(id -u -- "$0" && id -g -- "$0" && id -gn -- "$0" && getent passwd "$0" | cut -d: -f6,7 | tr : '\n')sh";
  constexpr const char* kCreate = R"sh(export PATH="$PATH:/usr/sbin"
getent group "$3" || groupadd --system --gid "$2" -- "$3" || groupadd --system -- "$3"
getent passwd "$1" && set -- "" "$@" || set -- "--uid=$1" "$@"
useradd --system --no-create-home $1 --gid "$4" --home-dir "$5" --shell "$6" -- "$0")sh";
  const machines::Job exists{{"id", "--", user}};
  if (user.empty() || user == "root" || node.execute(exists)) return {};
  const std::string described = source.run({{"sh", "-c", kDescribe, user}}).value_or("");
  const std::vector<std::string_view> fields = base::split(described, "\n");
  if (fields.size() != 5 ||
      base::parse_integer<std::uint32_t>(fields[0]).value_or(kFirstPerson) >= kFirstPerson)
    return {};
  machines::Job create{{"sh", "-c", kCreate, user}};
  for (const std::string_view field : fields) create.argv.emplace_back(field);
  machines::Step step = machines::job_step(
      base::cat("Creating the account ", user, " on ", node.name(), "."), node, create);
  step.is_done = [&node, exists] { return node.execute(exists).ok(); };
  step.take_back = machines::nothing_to_take_back;
  return {step};
}

/// The paths in a job's commands and in the local scripts that they call.
std::set<std::string> paths_of_job(machines::Machine& node, const std::string& commands) {
  std::set<std::string> paths = observer::paths_in_text(commands);
  for (const std::string& path : auto(paths)) {
    if (observer::lies_in_any(path, "/bin /dev /proc /sbin /sys /usr/bin /usr/lib /usr/sbin"))
      continue;
    const std::string text =
        node.run({{"sh", "-c", R"(test -f "$0" -a -x "$0" && head -c 65536 "$0")", path}})
            .value_or("");
    if (text.starts_with("#!")) paths.merge(observer::paths_in_text(text));
  }
  return paths;
}

}  // namespace

base::Result<void> JobCopy::add_file(const std::string& path) {
  const auto listed = node_->list(path, machines::Depth::kItself);
  const auto content = listed ? node_->read(path) : listed.error();
  if (!content) return content.error();
  if (!listed->empty()) files_.push_back({listed->front(), content->value_or("")});
  return {};
}

base::Result<JobCopy> JobCopy::read(machines::Machine& node, const std::string& job) {
  JobCopy copy(node, job);
  std::vector<std::string> paths = {observer::file_of_job(job)};
  if (copy.is_timer()) {
    const auto timer = show_unit(node, job);
    if (!timer) return timer.error();
    copy.timer_ = *timer;
    const auto unit = copy.exists() ? show_unit(node, timer->value("Triggers")) : observer::Unit();
    if (!unit) return unit.error();
    copy.unit_ = *unit;
    paths.assign_range(timer->related("FragmentPath DropInPaths"));
    paths.append_range(unit->related("FragmentPath DropInPaths"));
    std::erase_if(paths, [](const std::string& path) {
      return !observer::lies_in_any(path, "/etc/systemd/system /usr/local") ||
             observer::is_kept_by_jobs(path) || path.ends_with(model::kConditionDropIn);
    });
  }
  for (const std::string& path : paths) {
    if (const auto added = copy.add_file(path); !added) return added.error();
  }
  return copy;
}

const JobCopy::File* JobCopy::find_file(const std::string& path) const {
  const auto found =
      std::ranges::find(files_, path, [](const File& each) { return each.info.path; });
  return found == files_.end() ? nullptr : &*found;
}

bool JobCopy::exists() const {
  return is_timer() ? timer_.value("LoadState") == "loaded" : !files_.empty();
}

bool JobCopy::is_in_use() const {
  return is_timer() ? timer_.is_active() || timer_.is_enabled() : exists() && !commands().empty();
}

bool JobCopy::has_scheduler() const {
  return is_timer() ||
         node_->execute({{"systemctl", "is-active", "cron.service", "crond.service"}});
}

std::string JobCopy::commands() const {
  if (is_timer())
    return base::join(unit_.values("ExecStart"), "\n") + " " + unit_.value("WorkingDirectory");
  if (observer::form_of_job(job_) == JobForm::kScript) return files_.front().content;
  std::string text;
  for (const observer::CronEntry& each : observer::read_table(job_, files_.front().content))
    text += each.command + "\n";
  return text;
}

base::Result<void> JobCopy::check_usable() const {
  if (!exists()) return {base::Errc::kNotFound, "no node has the job " + job_};
  if (is_timer()) {
    if (unit_.id().ends_with(".service")) return {};
    return {base::Errc::kUsage, job_ + " starts no service of systemd, so it cannot be a job"};
  }
  if (files_.front().info.kind != FileInfo::Kind::kFile) {
    return {base::Errc::kUsage, base::cat(job_, " is not a regular file on ", node_->name(),
                                          "; replace a link with a copy of its target")};
  }
  const auto gated = observer::with_gate(job_, files_.front().content);
  return gated ? base::Result<void>() : gated.error();
}

bool JobCopy::can_get(const JobCopy& model) const {
  if (!is_timer()) return node_->execute({{"id", "--", model.files_.front().info.owner}}).ok();
  return exists() || (timer_.value("LoadState") != "masked" &&
                      model.find_file(model.timer_.value("FragmentPath")) != nullptr);
}

bool JobCopy::has_lines_beyond(const JobCopy& model) const {
  const std::string& content = files_.front().content;
  const std::string& wanted = model.files_.front().content;
  if (observer::form_of_job(job_) == JobForm::kScript)
    return observer::without_gate(job_, content) != observer::without_gate(job_, wanted);
  const std::vector<observer::CronEntry> kept = observer::read_table(job_, wanted);
  return std::ranges::any_of(observer::read_table(job_, content), [&](const auto& each) {
    return !std::ranges::contains(kept, each.command, &observer::CronEntry::command);
  });
}

std::string JobCopy::objection(const JobCopy& model) const {
  const std::string& name = node_->name();
  if (!node_->execute({{"test", "-x", std::string(observer::kGateProgram)}}))
    return base::cat(name, " has a release of Systole that knows no jobs; upgrade it first");
  if (is_timer() && !can_get(model))
    return base::cat(name, " lacks ", job_, ", or has masked it; install its package there");
  if (is_timer() || !exists() || !has_lines_beyond(model)) return "";
  return base::cat(job_, " has commands on ", name, " that it lacks on ", model.node_->name(),
                   "; first move them to another file, or make both copies equal");
}

machines::Steps JobCopy::folder_steps(const JobCopy& model,
                                      const std::vector<std::string>& mounts) const {
  std::set<std::string> paths;
  for (const std::string& path : paths_of_job(*model.node_, model.commands())) {
    if (observer::lies_in_any(path, "/dev /etc /proc /run /sys /tmp /usr /var/run") ||
        observer::lies_in_any(path, mounts))
      continue;
    for (std::string_view each = path; each.size() > 1; each = observer::folder_of(each))
      paths.emplace(each);
  }
  machines::Steps steps = account_steps(*model.node_, *node_, model.unit_.value("User"));
  if (!is_timer() && observer::form_of_job(job_) != JobForm::kScript) {
    for (const observer::CronEntry& each : observer::read_table(job_, model.files_.front().content))
      machines::append(steps, account_steps(*model.node_, *node_, each.user));
  }
  for (const std::string& path : paths) {
    // Describing a file would read all of it.
    if (node_->execute({{"test", "-e", path}}) || !model.node_->execute({{"test", "-d", path}}))
      continue;
    const auto folder = info_of(*model.node_, path);
    if (!folder) continue;
    machines::append(steps, account_steps(*model.node_, *node_, folder->owner));
    machines::Machine* node = node_;
    steps.push_back({.description = base::cat("Creating ", path, " on ", node->name(), "."),
                     // A person's folder may have to wait for the account.
                     .is_done =
                         [node, folder] {
                           return node->execute({{"test", "-e", folder->path}}).ok() ||
                                  !KnownAccounts(*node).can_own(*folder);
                         },
                     .run = [node, folder] { return node->write(*folder, ""); },
                     .take_back =
                         [node, path] {
                           static_cast<void>(node->execute({{"rmdir", "--", path}}));
                           return base::Result<void>();
                         }});
  }
  return steps;
}

machines::Steps JobCopy::timer_steps(const JobCopy& model) const {
  std::vector<File> files = model.files_;
  files.push_back({{observer::gate_drop_in_path(model.unit_.id())}, observer::gate_drop_in(job_)});
  machines::Steps steps;
  for (const auto& [info, content] : files) {
    if (node_->read(info.path).value_or(std::nullopt) == content) continue;
    // A linked unit arrives as a plain file.
    const FileInfo plain = info.kind == FileInfo::Kind::kFile ? info : FileInfo{info.path};
    steps.push_back(
        machines::write_step(base::cat("Writing ", info.path, " on ", node_->name(), "."), *node_,
                             plain, content, reloading()));
  }
  if (timer_.is_active() && timer_.value("UnitFileState") != "disabled") return steps;
  // With an old stamp, a persistent timer would repeat what another node has done since.
  const std::string script =
      R"(touch -c "/var/lib/systemd/timers/stamp-$0" && systemctl enable --now -- "$0")";
  machines::Job undo{{"systemctl", timer_.is_enabled() ? "stop" : "disable", "--", job_}};
  if (!timer_.is_active() && !timer_.is_enabled()) undo.argv.insert(undo.argv.begin() + 2, "--now");
  steps.push_back(machines::job_step(base::cat("Enabling ", job_, " on ", node_->name(), "."),
                                     *node_, {{"sh", "-c", script, job_}}, undo));
  return steps;
}

machines::Steps JobCopy::adoption(const JobCopy& model,
                                  const std::vector<std::string>& mounts) const {
  machines::Steps steps = model.node_ == node_ ? machines::Steps() : folder_steps(model, mounts);
  if (is_timer()) {
    machines::append(steps, timer_steps(model));
    return steps;
  }
  const File& file = model.files_.front();
  const std::string gated = observer::with_gate(job_, file.content).value_or(file.content);
  if (exists() && files_.front().content == gated) return steps;
  steps.push_back(machines::write_step(
      base::cat("Writing ", file.info.path, " on ", node_->name(), "."), *node_, file.info, gated));
  return steps;
}

machines::Steps JobCopy::release() const {
  if (!exists()) return {};
  std::string description = base::cat("Letting ", job_, " run by itself on ", node_->name(), ".");
  if (!is_timer()) {
    return {machines::write_step(std::move(description), *node_, files_.front().info,
                                 observer::without_gate(job_, files_.front().content))};
  }
  return {machines::job_step(
      std::move(description), *node_,
      {{"sh", "-c", R"(rm -f "$0"; rmdir "${0%/*}" 2>/dev/null; systemctl daemon-reload)",
        observer::gate_drop_in_path(unit_.id())}})};
}

machines::Steps JobCopy::removal() const {
  if (!exists()) return {};
  if (is_timer()) {
    machines::Steps steps = release();
    steps.front().description.clear();
    steps.insert(steps.begin(),
                 machines::job_step(base::cat("Disabling ", job_, " on ", node_->name(), "."),
                                    *node_, {{"systemctl", "disable", "--now", "--", job_}}));
    return steps;
  }
  const std::string& path = files_.front().info.path;
  return {{.description = base::cat("Moving ", path, " on ", node_->name(), " to ",
                                    node_->backup_folder(), "."),
           .run = [node = node_, path] { return node->move_aside(path); }}};
}

}  // namespace systole::crmd::services
