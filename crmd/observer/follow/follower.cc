#include "crmd/observer/follow/follower.h"

#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <ranges>

#include "crmd/observer/follow/commands.h"
#include "crmd/observer/follow/core/findings.h"
#include "crmd/observer/follow/node_words.h"
#include "crmd/survey/core/gap.h"
#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/disk.h"
#include "lib/base/log.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/model/followed.h"
#include "lib/model/start_condition.h"
#include "lib/process/boot_clock.h"
#include "lib/process/file.h"

namespace systole::observer::follow {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr const char* kListsFile = "/usr/share/systole/machine-files";
constexpr const char* kStateFolder = "/var/lib/systole";
constexpr milliseconds kLongestStep{100};
/// Events gather for this long. By then, the watch of the services has named the writer.
constexpr milliseconds kEventDelay{500};
constexpr seconds kClusterAge{2};
/// While a change waits, a failure of a service must be noticed before a fencing could follow.
constexpr seconds kWaitingInterval{3};
/// inotify misses writes through a mapping, or through a link in another folder.
constexpr std::chrono::hours kScanInterval{1};
constexpr std::size_t kMostNamedFolders = 200;

Now read_clocks() {
  return {process::time_since_boot(), std::time(nullptr)};
}

std::uint64_t random_id() {
  std::uint64_t id = 0;
  while (id == 0) CHECK(getrandom(&id, sizeof id, 0) == sizeof id);
  return id;
}

void add_failed_reloads(const std::vector<Service>& services, Queries& queries,
                        NodeCondition& condition) {
  Queries::Query query{{"systemctl", "show", "--property=Id,ReloadResult", "--"}, {}};
  const std::size_t options = query.argv.size();
  for (const Service& each : services) query.argv.append_range(each.names_of(Member::Kind::kUnit));
  const std::string shown = query.argv.size() > options ? queries.ask(query).value_or("") : "";
  for (const auto text : std::views::split(shown, std::string_view("\n\n"))) {
    const Unit unit{std::string_view(text)};
    if (!unit.has_failed_reload()) continue;
    condition.failures.insert("reload " + unit.id());
    condition.is_failing = true;
    for (const Service& each : services) {
      if (std::ranges::contains(each.members, unit.id(), &Member::name))
        condition.failed_services.insert(each.name);
    }
  }
}

void tell_history(const std::string& sentence) {
  constexpr std::size_t kKeptLines = 20;
  base::log(base::LogLevel::kNotice, sentence);
  const std::string before = read_text(model::kFollowedFile);
  const std::vector<std::string_view> lines = base::split(before, "\n");
  std::string text;
  for (const std::string_view line : std::span(lines).last(std::min(lines.size(), kKeptLines)))
    text += base::cat(line, "\n");
  text += base::cat(process::time_since_boot().count(), " ", base::printable(sentence), "\n");
  if (const auto done = process::replace_file(model::kFollowedFile, text, {.mode = 0644}); !done)
    base::log(base::LogLevel::kInfo, done.error().message, ", ignoring");
}

}  // namespace

base::Result<std::unique_ptr<Follower>> Follower::start(Context context) {
  const auto text = process::read_file(kListsFile);
  auto lists = text ? parse_machine_files(*text) : text.error();
  if (!lists) return {lists.error().code, base::cat(kListsFile, ": ", lists.error().message)};
  const std::string folder(folder_of(model::kAlignmentOrder));
  mkdir(kStateFolder, 0700);
  mkdir(folder.c_str(), 0700);
  auto ledger = StoredLedger::open(folder + "/ledger");
  if (!ledger) return ledger.error();
  std::unique_ptr<Follower> made(
      new Follower(std::move(context), *std::move(lists), *std::move(ledger)));
  Follower& self = *made;
  if (self.tree_.events_fd() < 0) return process::system_error("use inotify", errno);
  const OwnNode& node = self.context_.view.node();
  const auto begun = self.ledger_->transaction([&] {
    self.replica_ = std::make_unique<Replica>(
        Recorder::Context{self.tree_, *self.ledger_, self.lists_, node.name, random_id});
  });
  if (!begun) return begun.error();
  auto channel = Channel::join(self.context_.loop, node.key, node.id,
                               {.on_join = [&self] { self.step([&] { self.replica_->greet(); }); },
                                .on_leave =
                                    [&self](const std::string& member) {
                                      self.step([&] { self.replica_->forget(member); });
                                    },
                                .on_message =
                                    [&self](const std::string& member, std::string_view message) {
                                      self.step([&] { self.replica_->receive(member, message); });
                                    }});
  if (!channel) return channel.error();
  self.channel_ = *std::move(channel);
  self.watch_events();
  return made;
}

Follower::Follower(Context context, MachineFiles lists, std::unique_ptr<StoredLedger> ledger)
    : context_(std::move(context)),
      key_(context_.view.node().key),
      lists_(std::move(lists)),
      ledger_(std::move(ledger)),
      store_(kStateFolder, *ledger_),
      tree_(context_.packages, store_),
      failures_seen_(context_.view.condition().failures) {
  store_.clear_staged();
}

void Follower::watch_events() {
  auto watch =
      context_.loop.watch(tree_.events_fd(), {.readable = true}, [this](daemon::Readiness) {
        events_.cancel();
        events_timer_ = context_.loop.call_after(kEventDelay, [this] {
          step([this] { read_events(); });
          watch_events();
        });
      });
  if (watch) {
    events_ = *std::move(watch);
  } else {
    failure_ = watch.error();
  }
}

void Follower::read_events() {
  tree_.add_recent_writes(context_.take_writes());
  if (!tree_.read_events(replica_->recorder())) replica_->recorder().scan(scope_);
}

Scope Follower::wanted_scope() {
  const ClusterFacts& cluster = context_.view.facts();
  Scope scope{usual_roots(),
              scope_.roots.empty() ? replica_->recorder().scanned().named : scope_.named,
              {},
              cluster.accepted};
  const std::string synced = read_text(base::cat(kStateFolder, "/sync-paths"));
  for (const std::string_view line : base::split(synced, "\r\n")) {
    if (line.starts_with('/') && is_valid_key(line)) scope.roots.emplace(line);
  }
  for (const auto& peer : replica_->peers().all())
    scope.named.insert_range(peer.second.status.scope.named);
  scope.named.insert_range(folders_);
  Disk disk(cluster.mounts);
  for (const std::string& root : usual_roots()) {
    if (const Disk::Resolved real = disk.resolve(root);
        !real.links.empty() && !real.path.contains('*') && real.place == Disk::Place::kOwn &&
        is_valid_key(real.path))
      scope.named.insert(real.path);
  }
  for (const std::string& mount : disk.foreign_mounts()) {
    if (scope.covers(mount)) scope.closed.insert(mount);
  }
  // The cluster starts these units, so it does not matter on which nodes somebody has enabled them.
  std::set<std::string> unit_paths = unit_paths_;
  for (const Service& service : context_.view.services()) {
    for (const std::string& unit : service.names_of(Member::Kind::kUnit)) {
      scope.closed.insert("/etc/systemd/system/multi-user.target.wants/" + unit);
      unit_paths.merge(administrators_unit_paths(unit));
    }
  }
  // No repair may copy the mask of a unit that a service needs. The service's finding removes it.
  for (const std::string& path : unit_paths) {
    if (read_link(path) == "/dev/null") scope.closed.insert(path);
  }
  return scope;
}

void Follower::watch_failures(const NodeCondition& condition) {
  const Now now = read_clocks();
  if (!std::ranges::includes(std::exchange(failures_seen_, condition.failures),
                             condition.failures)) {
    // The change that has caused the failure may not have been noticed yet.
    read_events();
    has_new_failure_ = true;
    failed_services_.insert_range(condition.failed_services);
    last_trouble_ = now.boot;
  }
  if (failed_services_.empty()) return;
  // A cleanup erases the failures before the service has shown that it works. One that has been
  // removed is not waited for.
  for (const Service& each : context_.view.services()) {
    if (failed_services_.contains(each.name) && !condition.whole_services.contains(each.name))
      last_trouble_ = now.boot;
  }
  if (condition.is_failing || now.boot < last_trouble_ + kTimeToProve) return;
  failed_services_.clear();
  replica_->recorder().note_recovery(now);
}

void Follower::read_cluster() {
  const milliseconds now = process::time_since_boot();
  ClusterView& view = context_.view;
  cluster_read_ = now;
  const bool is_known = view.update().ok();
  if (view.node().key != key_) failure_ = {base::Errc::kReset, "Corosync has a new key"};
  NodeCondition condition = view.condition();
  add_failed_reloads(view.services(), context_.queries, condition);
  watch_failures(condition);
  context_.packages.refresh();
  NodeFacts facts{.is_on = condition.follows,
                  .pause = is_known ? condition.pause : "has no answer from its controller",
                  .is_failing = condition.is_failing,
                  .serves = std::ranges::any_of(view.services(),
                                                std::bind_front(&ClusterView::runs_here, &view)),
                  .packages = context_.packages.versions(),
                  .processor = own_processor()};
  if (facts.pause.empty() &&
      std::abs(std::time(nullptr) - context_.packages.last_change()) < kQuietTime.count())
    facts.pause = model::kPackagesPause;
  replica_->set_facts(std::move(facts));
  tree_.surroundings().cluster_mounts = view.facts().mounts;
  if (Scope wanted = wanted_scope(); wanted != scope_ || now >= scan_due_) {
    scope_ = std::move(wanted);
    scan_due_ = now + kScanInterval;
    store_.prune(std::chrono::system_clock::now(), store_.allowance());
    tree_.surroundings().node = view.node().name;
    tree_.surroundings().node_words = read_node_words(view.node().name, view.facts());
    replica_->recorder().scan(scope_);
  }
}

void Follower::align_if_ordered() {
  const auto& peers = replica_->peers().all();
  const auto is_ready = [&](const auto& peer) {
    return peer.second.is_current() && peer.second.status.scope.named == scope_.named;
  };
  if (!has_order_ || peers.empty() || peers.size() + 1 < channel_->member_count() ||
      replica_->is_comparing() || !std::ranges::all_of(peers, is_ready))
    return;
  struct stat status {};
  stat(model::kAlignmentOrder, &status);
  const seconds age(std::time(nullptr) - status.st_mtime);
  // The observers of the other nodes may not have begun yet.
  if (peers.size() + 1 < context_.view.condition().compared_nodes && age < std::chrono::minutes(1))
    return;
  has_order_ = false;
  const bool replaces = read_text(model::kAlignmentOrder).starts_with(model::kReplacingOrder);
  // An order that is this old may have come back with a snapshot.
  if (age < std::chrono::hours(1))
    replica_->align(replaces ? Alignment::kReplace : Alignment::kFill, read_clocks());
  unlink(model::kAlignmentOrder);
}

void Follower::end_run() {
  const Store::Run run = store_.end_run();
  if (const auto settled = ledger_->settle(); !settled) failure_ = settled.error();
  if (run.count == 0) return;
  const std::string sources = base::join({run.sources.begin(), run.sources.end()}, " and ");
  const std::string& own = replica_->facts().name;
  tell_history(base::cat(title_of(run.first_key),
                         run.count > 1 ? base::cat(" and ", run.count - 1, " more") : "",
                         sources == own ? " came back from the kept versions on "
                                        : base::cat(" followed from ", sources, " to "),
                         own));
  for (const std::string& command : run.refreshes) {
    if (!context_.queries.ask(
            {base::split(command, " ") | std::ranges::to<std::vector<std::string>>(), {}}))
      base::log(base::LogLevel::kWarning, "Cannot run ", command, ", ignoring");
  }
}

void Follower::step(const std::function<void()>& work) {
  if (failure_) return;
  const milliseconds began = process::time_since_boot();
  const auto done = ledger_->transaction([&] {
    if (began >= cluster_read_ + kClusterAge) read_cluster();
    work();
    Now now = read_clocks();
    do {
      if (!replica_->recorder().is_looking() && std::exchange(has_new_failure_, false))
        replica_->recorder().note_failure();
      replica_->work(now);
      now = read_clocks();
    } while ((has_new_failure_ || replica_->due().value_or(milliseconds::max()) <= now.boot) &&
             now.boot < began + kLongestStep);
    align_if_ordered();
  });
  tree_.forget_mounts();
  if (!done) failure_ = done.error();
  for (const std::string& message : replica_->take_messages()) {
    if (failure_) break;
    if (const auto sent = channel_->send(message); !sent) failure_ = sent.error();
  }
  if (store_.has_run() && !replica_->is_transferring()) end_run();
  std::optional<milliseconds> due = replica_->due();
  if (replica_->recorder().waiting_count() > 0)
    due = std::min(due.value_or(milliseconds::max()), began + kWaitingInterval);
  if (due)
    step_timer_ = context_.loop.call_after(
        std::max(*due - process::time_since_boot(), milliseconds()), [this] { step([] {}); });
  if (!news_timer_.pending()) news_timer_ = context_.loop.call_after(seconds(1), context_.on_news);
  late_news_timer_ = context_.loop.call_after(kConfirmation + seconds(1), context_.on_news);
}

void Follower::note_round(const std::set<std::string>& folders, std::set<std::string> data,
                          ServiceSettings::Use settings) {
  for (const std::string& each : folders) {
    if (scope_.named.size() < kMostNamedFolders && is_valid_key(each)) folders_.insert(each);
  }
  unit_paths_.clear();
  for (const std::set<std::string>* paths : {&settings.here, &settings.elsewhere}) {
    for (const std::string& path : *paths) {
      if (folder_of(path) == model::kAdministratorsUnits) unit_paths_.insert(path);
    }
  }
  tree_.surroundings().data = std::move(data);
  has_order_ = access(model::kAlignmentOrder, F_OK) == 0;
  cluster_read_ = {};
  step([&] {
    if (replica_->facts().is_failing) settings.here.clear();
    replica_->recorder().note_settings(settings, read_clocks());
    read_events();
  });
  // A person may replace such a file later.
  if (!replica_->recorder().is_looking()) tree_.forget_recent_writes();
}

void Follower::create_folders(const Profile& profile) {
  const NodeFacts& facts = replica_->facts();
  if (!facts.is_on || !facts.pause.empty()) return;
  for (const auto& [path, file] : profile.needs.files) {
    if (file.type == File::Type::kFolder && file.package.empty() && is_valid_key(path) &&
        lies_in_any(path, "/var/cache /var/log") &&
        !model::is_accepted(scope_.accepted, model::readiness_rule::kFileDiffers, path) &&
        tree_.create_folder(path, file.owner))
      tell_history(
          base::cat("The folder ", path, " followed from ", profile.node, " to ", facts.name));
  }
  tree_.forget_mounts();
}

void Follower::amend(model::ReadinessReport& report) const {
  const ClusterView& view = context_.view;
  const bool is_standby =
      !std::ranges::all_of(view.services(), std::bind_front(&ClusterView::runs_here, &view));
  amend_report(*replica_, is_standby, read_clocks(), report);
  if (tree_.lacks_watches())
    add_gap(view.node().name + " cannot watch all folders; raise fs.inotify.max_user_watches",
            report);
}

std::string Follower::answer(std::string_view request) {
  std::string text;
  // The command may follow an edit at once.
  step([this] { read_events(); });
  step([&] {
    text = answer_command({*replica_, *ledger_, store_, tree_, read_clocks()}, request);
  });
  return failure_ ? refusal(*failure_) : text;
}

}  // namespace systole::observer::follow
