#include <corosync/cfg.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/cluster/cluster.h"
#include "lib/cluster/cmap.h"
#include "lib/cluster/corosync_error.h"
#include "lib/cluster/corosync_group.h"
#include "lib/daemon/event_loop.h"

namespace systole::cluster {

using base::cat;
using base::log;
using base::LogLevel;

namespace {

// A reload changes many keys at once, so the settings are read a moment after the first change.
// This is also the pause between attempts while Corosync is busy.
constexpr std::chrono::milliseconds kRefreshDelay{50};

/// The values that can change while Corosync runs and that no notification carries.
struct CorosyncSettings {
  std::string cluster_name;
  std::vector<ConfiguredNode> nodes;
  std::uint32_t expected_votes = 0;
  std::uint32_t device_votes = 0;
  std::chrono::milliseconds device_sync_timeout{};
  unsigned flags = 0;  ///< VOTEQUORUM_INFO_*

  bool operator==(const CorosyncSettings&) const = default;
};

std::string host_name() {
  std::array<char, 256> name{};
  gethostname(name.data(), name.size() - 1);
  return name.data();
}

class CorosyncCluster : public Cluster {
 public:
  CorosyncCluster(daemon::EventLoop& loop, std::unique_ptr<Cmap> cmap)
      : loop_(loop), cmap_(std::move(cmap)) {}
  ~CorosyncCluster() override;

  Result<void> connect(std::chrono::milliseconds limit);

  NodeNumber local_node() const override { return local_; }
  const std::string& local_name() const override { return local_name_; }
  const std::string& name() const override { return name_; }
  std::vector<ConfiguredNode> nodes() const override { return nodes_; }
  const Quorum& quorum() const override { return quorum_; }
  std::optional<bool> has_device_vote() const override;
  Result<void> start(Handlers handlers) override;
  Result<std::unique_ptr<Group>> join(std::string_view name, Group::Handlers handlers) override;

 private:
  static void quorum_notified(quorum_handle_t handle, std::uint32_t quorate, std::uint64_t ring,
                              std::uint32_t count, std::uint32_t* members);
  static void votes_notified(votequorum_handle_t handle, std::uint64_t context,
                             std::uint32_t expected_votes);
  static void votes_recounted(votequorum_handle_t handle, std::uint64_t context,
                              std::uint32_t quorate, std::uint32_t count, votequorum_node_t* nodes);
  static void stop_asked(corosync_cfg_handle_t handle, corosync_cfg_shutdown_flags_t flags);

  Result<void> watch(int fd, std::function<cs_error_t()> dispatch, std::string_view what);
  void dispatched(cs_error_t code, std::string_view what);
  Result<CorosyncSettings> read_settings_once() const;
  Result<CorosyncSettings> read_settings() const;
  Result<void> load_settings();
  void store_settings(CorosyncSettings settings);
  void schedule_refresh();
  void refresh_settings();
  void report_quorum();
  void answer_stop();
  void lose(const Error& error);

  daemon::EventLoop& loop_;
  Handlers handlers_;
  std::unique_ptr<Cmap> cmap_;
  std::optional<quorum_handle_t> quorum_handle_;
  std::optional<votequorum_handle_t> votes_handle_;
  std::optional<corosync_cfg_handle_t> cfg_handle_;
  NodeNumber local_;
  std::string local_name_;
  std::string name_;
  std::vector<ConfiguredNode> nodes_;
  Quorum quorum_;
  bool quorum_changed_ = false;
  bool quorum_known_ = false;  // the first quorum notification has arrived
  bool settings_changed_ = false;
  bool stop_question_ = false;
  bool lost_ = false;
  std::vector<daemon::Watch> watches_;
  daemon::Timer refresh_;
  daemon::Timer stop_answer_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);

  // cfg's callbacks carry no context; a process has one connection.
  static CorosyncCluster* cfg_user_;
};

CorosyncCluster* CorosyncCluster::cfg_user_ = nullptr;

CorosyncCluster::~CorosyncCluster() {
  *alive_ = false;
  watches_.clear();
  if (cfg_user_ == this) cfg_user_ = nullptr;
  if (quorum_handle_) quorum_finalize(*quorum_handle_);
  if (votes_handle_) votequorum_finalize(*votes_handle_);
  if (cfg_handle_) corosync_cfg_finalize(*cfg_handle_);
}

Result<void> CorosyncCluster::connect(std::chrono::milliseconds limit) {
  corosync_cfg_callbacks_t cfg_callbacks = {.corosync_cfg_shutdown_callback = stop_asked};
  corosync_cfg_handle_t cfg = 0;
  cs_error_t code =
      retry_connect(limit, [&] { return corosync_cfg_initialize(&cfg, &cfg_callbacks); });
  if (code != CS_OK) return corosync_error("cannot connect to Corosync", code);
  cfg_handle_ = cfg;
  unsigned number = 0;
  code = retry_while_busy([&] { return corosync_cfg_local_get(cfg, &number); });
  if (code != CS_OK) return corosync_error("cannot learn this node's number", code);
  local_ = NodeNumber(number);

  quorum_callbacks_t quorum_callbacks = {.quorum_notify_fn = quorum_notified};
  quorum_handle_t quorum = 0;
  std::uint32_t type = QUORUM_FREE;
  code = retry_connect(limit, [&] { return quorum_initialize(&quorum, &quorum_callbacks, &type); });
  if (code != CS_OK) return corosync_error("cannot follow Corosync's quorum", code);
  quorum_handle_ = quorum;
  if (type != QUORUM_SET) {
    return Error{Errc::kUnsupported,
                 "Corosync runs without a quorum provider; set quorum.provider in corosync.conf"};
  }
  votequorum_handle_t votes = 0;
  votequorum_callbacks_t votes_callbacks = {};
  votes_callbacks.votequorum_expectedvotes_notify_fn = votes_notified;
  votes_callbacks.votequorum_quorum_notify_fn = votes_recounted;
  code = retry_connect(limit, [&] { return votequorum_initialize(&votes, &votes_callbacks); });
  if (code != CS_OK) return corosync_error("cannot follow Corosync's votes", code);
  votes_handle_ = votes;
  return load_settings();
}

Result<void> CorosyncCluster::start(Handlers handlers) {
  handlers_ = std::move(handlers);
  int fd = -1;
  quorum_context_set(*quorum_handle_, this);
  cs_error_t code = quorum_fd_get(*quorum_handle_, &fd);
  if (code == CS_OK) {
    code = retry_while_busy(
        [this] { return quorum_trackstart(*quorum_handle_, CS_TRACK_CURRENT | CS_TRACK_CHANGES); });
  }
  if (code != CS_OK) return corosync_error("cannot follow Corosync's quorum", code);
  auto watched = watch(
      fd, [this] { return quorum_dispatch(*quorum_handle_, CS_DISPATCH_ALL); }, "quorum");
  if (!watched) return watched;

  code = votequorum_fd_get(*votes_handle_, &fd);
  if (code == CS_OK) {
    votequorum_context_set(*votes_handle_, this);
    code = retry_while_busy(
        [this] { return votequorum_trackstart(*votes_handle_, 0, CS_TRACK_CHANGES); });
  }
  if (code != CS_OK) return corosync_error("cannot follow Corosync's votes", code);
  watched = watch(
      fd, [this] { return votequorum_dispatch(*votes_handle_, CS_DISPATCH_ALL); }, "votequorum");
  if (!watched) return watched;

  cfg_user_ = this;
  code = corosync_cfg_fd_get(*cfg_handle_, &fd);
  if (code == CS_OK) {
    code = retry_while_busy([this] { return corosync_cfg_trackstart(*cfg_handle_, 0); });
  }
  if (code != CS_OK) return corosync_error("cannot be asked before Corosync stops", code);
  watched = watch(
      fd, [this] { return corosync_cfg_dispatch(*cfg_handle_, CS_DISPATCH_ALL); }, "cfg");
  if (!watched) return watched;

  // Not all of "quorum.": Corosync 3.1 frees the value of quorum.cancel_wait_for_all before it
  // tells the clients that track the key, so unblocking the quorum could crash it.
  auto tracked = cmap_->track(
      {"nodelist.", "quorum.allow_downscale", "quorum.auto_tie_breaker", "quorum.device.",
       "quorum.expected_votes", "quorum.last_man_standing", "quorum.two_node", "quorum.votes",
       "quorum.wait_for_all", "runtime.votequorum.", "totem.cluster_name"},
      [this] { settings_changed_ = true; });
  if (!tracked) return tracked;
  // The settings may have changed between connect() and the start of tracking.
  schedule_refresh();
  return watch(
      cmap_->fd(), [this] { return cmap_->dispatch() ? CS_OK : CS_ERR_LIBRARY; }, "cmap");
}

Result<std::unique_ptr<Group>> CorosyncCluster::join(std::string_view name,
                                                     Group::Handlers handlers) {
  auto group = CorosyncGroup::join(loop_, name, std::move(handlers),
                                   [this, alive = alive_](const Error& error) {
                                     if (*alive) lose(error);
                                   });
  if (!group) return group.error();
  return std::unique_ptr<Group>(std::move(*group));
}

Result<void> CorosyncCluster::watch(int fd, std::function<cs_error_t()> dispatch,
                                    std::string_view what) {
  auto created = loop_.watch(fd, {.readable = true},
                             [this, dispatch = std::move(dispatch), what = std::string(what)](
                                 daemon::Readiness) { dispatched(dispatch(), what); });
  if (!created) return created.error();
  watches_.push_back(std::move(*created));
  return {};
}

// The libraries' callbacks only note what happened, so that our own are called outside of them.
void CorosyncCluster::dispatched(cs_error_t code, std::string_view what) {
  if (std::exchange(quorum_changed_, false)) report_quorum();
  if (std::exchange(settings_changed_, false)) schedule_refresh();
  if (std::exchange(stop_question_, false)) answer_stop();
  if (code != CS_OK && !is_transient(code)) {
    lose(corosync_error(cat("lost Corosync's ", what, " service"), code));
  }
}

void CorosyncCluster::quorum_notified(quorum_handle_t handle, std::uint32_t quorate,
                                      std::uint64_t ring, std::uint32_t count,
                                      std::uint32_t* members) {
  const void* context = nullptr;
  if (quorum_context_get(handle, &context) != CS_OK || context == nullptr) return;
  auto* self = static_cast<CorosyncCluster*>(const_cast<void*>(context));
  Quorum& quorum = self->quorum_;
  quorum.quorate = quorate != 0;
  quorum.ring = ring;
  quorum.members.clear();
  for (std::uint32_t i = 0; i < count; ++i) quorum.members.push_back(NodeNumber(members[i]));
  std::sort(quorum.members.begin(), quorum.members.end());
  self->quorum_changed_ = true;
  self->quorum_known_ = true;
}

void CorosyncCluster::votes_notified(votequorum_handle_t handle, std::uint64_t,
                                     std::uint32_t expected_votes) {
  void* context = nullptr;
  if (votequorum_context_get(handle, &context) != CS_OK || context == nullptr) return;
  auto* self = static_cast<CorosyncCluster*>(context);
  self->quorum_changed_ = self->quorum_changed_ || self->quorum_.expected_votes != expected_votes;
  self->quorum_.expected_votes = expected_votes;
  self->settings_changed_ = true;
}

// last_man_standing, a third node under two_node and a quorum device that registers all change the
// settings without a reload.
void CorosyncCluster::votes_recounted(votequorum_handle_t handle, std::uint64_t, std::uint32_t,
                                      std::uint32_t, votequorum_node_t*) {
  void* context = nullptr;
  if (votequorum_context_get(handle, &context) != CS_OK || context == nullptr) return;
  static_cast<CorosyncCluster*>(context)->settings_changed_ = true;
}

Result<CorosyncSettings> CorosyncCluster::read_settings_once() const {
  const auto name = cmap_->text("totem.cluster_name");
  if (!name) return name.error();
  auto nodes = cmap_->nodes();
  if (!nodes) return nodes.error();
  const auto device_model = cmap_->text("quorum.device.model");
  if (!device_model) return device_model.error();
  const auto sync_timeout = cmap_->number("quorum.device.sync_timeout");
  if (!sync_timeout) return sync_timeout.error();
  const std::chrono::milliseconds device_sync_timeout(
      device_model->has_value() ? sync_timeout->value_or(VOTEQUORUM_QDEVICE_DEFAULT_SYNC_TIMEOUT)
                                : 0);
  votequorum_info info = {};
  const cs_error_t code = votequorum_getinfo(*votes_handle_, local_.value(), &info);
  if (code != CS_OK) return corosync_error("cannot read the expected votes", code);
  const bool has_device = (info.flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED) != 0;
  return CorosyncSettings{.cluster_name = name->value_or(""),
                          .nodes = std::move(*nodes),
                          .expected_votes = info.node_expected_votes,
                          .device_votes = has_device ? info.qdevice_votes : 0,
                          .device_sync_timeout = device_sync_timeout,
                          .flags = info.flags};
}

std::optional<bool> CorosyncCluster::has_device_vote() const {
  constexpr unsigned kVoting =
      VOTEQUORUM_INFO_QDEVICE_REGISTERED | VOTEQUORUM_INFO_QDEVICE_CAST_VOTE;
  votequorum_info info = {};
  if (!votes_handle_ || votequorum_getinfo(*votes_handle_, local_.value(), &info) != CS_OK)
    return std::nullopt;
  return (info.flags & kVoting) == kVoting;
}

// cmap has no transactions, so a reload during a read could pair one node's id with another's name.
Result<CorosyncSettings> CorosyncCluster::read_settings() const {
  auto first = read_settings_once();
  if (!first) return first;
  auto second = read_settings_once();
  if (!second || *first == *second) return second;
  return Error{Errc::kBusy, "Corosync's configuration changed while it was being read"};
}

Result<void> CorosyncCluster::load_settings() {
  const auto deadline = std::chrono::steady_clock::now() + kBusyLimit;
  for (int attempt = 0;; ++attempt) {
    auto settings = read_settings();
    if (settings) {
      store_settings(std::move(*settings));
      return {};
    }
    if (settings.error().code != Errc::kBusy || !pause_before_retry(deadline, attempt)) {
      return settings.error();
    }
  }
}

void CorosyncCluster::store_settings(CorosyncSettings settings) {
  name_ = std::move(settings.cluster_name);
  nodes_ = std::move(settings.nodes);
  const auto own = std::ranges::find(nodes_, local_, &ConfiguredNode::number);
  if (local_name_.empty()) {
    local_name_ = own != nodes_.end() && !own->name.empty() ? own->name : host_name();
  }
  if (own != nodes_.end()) own->name = local_name_;
  quorum_.expected_votes = settings.expected_votes;
  quorum_.device_votes = settings.device_votes;
  quorum_.device_sync_timeout = settings.device_sync_timeout;
  quorum_.two_node = (settings.flags & VOTEQUORUM_INFO_TWONODE) != 0;
  quorum_.wait_for_all = (settings.flags & VOTEQUORUM_INFO_WAIT_FOR_ALL) != 0;
  quorum_.last_man_standing = (settings.flags & VOTEQUORUM_INFO_LAST_MAN_STANDING) != 0;
  quorum_.auto_tie_breaker = (settings.flags & VOTEQUORUM_INFO_AUTO_TIE_BREAKER) != 0;
}

void CorosyncCluster::schedule_refresh() {
  if (lost_ || refresh_.pending()) return;
  refresh_ = loop_.call_after(kRefreshDelay, [this] { refresh_settings(); });
}

void CorosyncCluster::refresh_settings() {
  refresh_.cancel();
  auto settings = read_settings();
  if (!settings) {
    if (settings.error().code == Errc::kBusy) {
      schedule_refresh();
    } else {
      lose(settings.error());
    }
    return;
  }
  const std::string name_before = name_;
  const std::vector<ConfiguredNode> nodes_before = nodes_;
  const Quorum quorum_before = quorum_;
  store_settings(std::move(*settings));
  const bool renamed = name_ != name_before;
  if ((renamed || nodes_ != nodes_before) && handlers_.on_nodes) handlers_.on_nodes(nodes_);
  if (quorum_ != quorum_before) report_quorum();
}

void CorosyncCluster::report_quorum() {
  if (quorum_known_ && handlers_.on_quorum) handlers_.on_quorum(quorum_);
}

void CorosyncCluster::stop_asked(corosync_cfg_handle_t, corosync_cfg_shutdown_flags_t) {
  if (cfg_user_ != nullptr) cfg_user_->stop_question_ = true;
}

void CorosyncCluster::answer_stop() {
  const bool allowed = !handlers_.may_stop || handlers_.may_stop();
  const cs_error_t code = corosync_cfg_replyto_shutdown(
      *cfg_handle_, allowed ? COROSYNC_CFG_SHUTDOWN_FLAG_YES : COROSYNC_CFG_SHUTDOWN_FLAG_NO);
  if (is_transient(code)) {
    stop_answer_ = loop_.call_after(kRefreshDelay, [this] { answer_stop(); });
  } else if (code != CS_OK) {
    log(LogLevel::kWarning, corosync_error("cannot answer whether Corosync may stop", code).message,
        ", ignoring");
  }
}

void CorosyncCluster::lose(const Error& error) {
  if (std::exchange(lost_, true)) return;
  for (daemon::Watch& each : watches_) each.cancel();
  refresh_.cancel();
  stop_answer_.cancel();
  // From the loop, never from inside a call of the user.
  loop_.post([this, alive = alive_, error] {
    if (*alive && handlers_.on_lost) handlers_.on_lost(error);
  });
}

}  // namespace

Result<std::unique_ptr<Cluster>> connect_corosync(daemon::EventLoop& loop,
                                                  std::chrono::milliseconds limit) {
  auto cmap = Cmap::open(limit);
  if (!cmap) return cmap.error();
  auto cluster = std::make_unique<CorosyncCluster>(loop, std::move(*cmap));
  const auto connected = cluster->connect(limit);
  if (!connected) return connected.error();
  return std::unique_ptr<Cluster>(std::move(cluster));
}

}  // namespace systole::cluster
