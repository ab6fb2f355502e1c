#include "fencing/shell/fencer_daemon.h"

#include <time.h>

#include <chrono>
#include <utility>

#include "fencing/core/watchdog.h"
#include "fencing/shell/cib_reader.h"
#include "fencing/shell/codec.h"
#include "fencing/shell/permission.h"
#include "fencing/shell/service_network.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/cib/fence_devices.h"
#include "lib/cib/version.h"
#include "lib/daemon/own_node.h"
#include "lib/daemon/reset_demand.h"

namespace systole::fencing {
namespace {

/// How long a fencer without a common protocol level stays out before it tries again. Each attempt
/// costs the others an exchange.
constexpr milliseconds kStayOutTime{30000};

/// sbd tries to connect to the CIB every second.
constexpr milliseconds kSbdConnects{10000};

WallTime wall_now() {
  timespec now{};
  clock_gettime(CLOCK_REALTIME, &now);
  return {.seconds = now.tv_sec, .nanoseconds = now.tv_nsec};
}

SteadyTime steady_now() {
  return std::chrono::time_point_cast<milliseconds>(std::chrono::steady_clock::now());
}

/// Whether a change of the CIB can concern fencing: the status section changes all the time.
bool concerns_configuration(xml::Element patch) {
  if (!patch || patch.attribute_or("format", "") != "2") return true;
  for (const xml::Element change : patch.children("change")) {
    const std::string_view path = change.attribute_or("path", "");
    const bool status = path.starts_with("/cib/status");
    const bool root = path == "/cib" && change.attribute_or("operation", "") == "modify";
    if (!status && !root) return true;
  }
  return false;
}

}  // namespace

FencerDaemon::FencerDaemon(daemon::EventLoop& loop, cluster::Cluster& cluster, Options options,
                           std::function<void(const base::Error&)> failed)
    : loop_(loop),
      cluster_(cluster),
      options_(std::move(options)),
      failed_(std::move(failed)),
      runner_(loop, {.agents = options_.agents_folder, .secrets = options_.secrets_folder},
              [this](RunId run, ActionResult result) {
                if (result.ok()) read_service_network();
                feed(AgentFinished{.run = run, .result = std::move(result)});
              }),
      service_(
          state_, [this](Event event) { on_client(std::move(event)); }, access(),
          [this](fence_test::Ask ask) { return tests_.request(std::move(ask)); }),
      tests_(loop, test_handlers()),
      hangs_(options_.hang_limit, steady_now()),
      short_hangs_(std::min(options_.hang_limit, 2 * HangDetector::kPeriod), steady_now()),
      guard_(loop, state_,
             {.changed = [this] { publisher_->set_witness_report(guard_.report()); },
              .reset = [this](const ResetNode& effect) { act(effect); }}),
      keys_(loop, state_, {.agents = options_.agents_folder, .secrets = options_.secrets_folder},
            [this](const std::string& reason) { act(ResetNode{reason}); }) {
  state_.self = {
      .number = cluster.local_node(), .name = cluster.local_name(), .protocol = options_.protocol};
}

FencerDaemon::~FencerDaemon() = default;

StonithService::Access FencerDaemon::access() {
  // Alone it has no configuration that could forbid anything.
  if (!options_.watch_cib) {
    return {.may_fence = [](const std::string&, std::string_view) { return true; },
            .hide_parameters = [](const std::string&, std::vector<QueryRow>&) {},
            .may_read_device = [](const std::string&, std::string_view) { return true; }};
  }
  const auto cib = [this] {
    const xml::Document* known = watcher_ ? watcher_->cib() : nullptr;
    return known != nullptr ? known->root() : xml::Element();
  };
  return {
      .may_fence = [cib](const std::string& user,
                         std::string_view target) { return may_fence(cib(), user, target); },
      .hide_parameters = [cib](const std::string& user,
                               std::vector<QueryRow>& rows) { hide_parameters(cib(), user, rows); },
      .may_read_device =
          [cib](const std::string& user, std::string_view device) {
            return may_read_device(cib(), user, device);
          }};
}

FenceTestService::Handlers FencerDaemon::test_handlers() {
  const auto to_clients = [this](const auto& effect) { service_.apply(effect); };
  return {.world =
              [this] {
                return fence_test::World{state_, steady_now(), wall_now()};
              },
          .execute = [this](const ExecRequested& request) { feed(request); },
          .waiting = to_clients,
          .finished = to_clients,
          .announce = to_clients};
}

base::Result<void> FencerDaemon::start() {
  const auto incarnation = daemon::boot_identity();
  if (!incarnation) return incarnation.error();
  state_.self.incarnation = {.id = *incarnation,
                             .watchdog = daemon::watchdog_time_without_quorum()};
  watch_for_hangs();
  quorum_changed(cluster_.quorum());
  from_cib_.read = !options_.watch_cib;
  configure(from_cib_);
  if (options_.watch_cib) feed(VersionRead{});
  on_client(SbdChanged{.follows = false});
  // First, so that no peer sees this fencer without it and takes it for one of an earlier release.
  if (const auto joined = tests_.join(cluster_); !joined) {
    base::log(base::LogLevel::kWarning,
              "This node cannot take part in fence tests: ", joined.error().message, ", ignoring");
  }
  auto group = cluster_.join(
      cluster::kFencerGroup,
      {.on_view = [this](const cluster::View& view) { on_view(view); },
       .on_message = [this](const cluster::Member& sender,
                            const std::string& bytes) { on_message(sender, bytes); }});
  if (!group) return group.error();
  group_ = std::move(*group);
  if (!options_.watch_cib) return {};
  watcher_ = std::make_unique<client::CibWatcher>(
      loop_, "stonithd",
      client::CibWatcher::Handlers{
          .changed = [this](const xml::Document& cib, xml::Element patch) { on_cib(cib, patch); },
          .lost =
              [](const base::Error& why) {
                base::log(base::LogLevel::kNotice, "the CIB cannot be read (", why.message,
                          "); the configuration known so far stays in force");
              }});
  watcher_->start();
  plan_survey();
  publisher_ = std::make_unique<Publisher>(loop_, cluster_, state_, options_.run, [this] {
    return watcher_->cib() != nullptr ? watcher_->cib()->root() : xml::Element();
  });
  return {};
}

void FencerDaemon::feed(Event event) {
  const Input input{
      .steady = steady_now(), .wall = wall_now(), .random = random_(), .event = std::move(event)};
  Effects effects = step(state_, input);
  for (Effect& effect : effects) apply(effect);
  keys_.follow();
  if (publisher_) publisher_->update_soon();
}

void FencerDaemon::on_client(Event event) {
  // The person has spoken of the boot that they saw, and the target may have booted since.
  if (const auto* confirmation = std::get_if<ConfirmRequested>(&event);
      confirmation != nullptr && short_hangs_.has_hung(steady_now())) {
    FenceReply reply{.token = confirmation->token, .entry = {}};
    reply.entry.id = confirmation->id;
    reply.entry.target = confirmation->target;
    reply.entry.action = Action::kOff;
    reply.entry.state = OperationState::kFailed;
    reply.entry.result =
        failure(ExecutionStatus::kError,
                "the fencer has hung, so this confirmation may be outdated; if the "
                "node is still off, repeat it in 10 seconds");
    return service_.apply(reply);
  }
  if (const auto* sbd = std::get_if<SbdChanged>(&event)) watch_sbd(sbd->follows);
  auto* const registered = std::get_if<DeviceRegistered>(&event);
  if (registered == nullptr) return feed(std::move(event));
  registered->device.capabilities = runner_.capabilities(registered->device.agent);
  feed(std::move(event));
  describe_agents();
}

void FencerDaemon::apply(Effect& effect) {
  std::visit([this](const auto& one) { act(one); }, effect);
}

void FencerDaemon::act(const Multicast& effect) {
  if (!group_) return;
  const auto sent = group_->multicast(encode(effect.message));
  if (!sent) {
    base::log(base::LogLevel::kError,
              "a message to the other fencers cannot be sent: ", sent.error().message);
  }
}

void FencerDaemon::act(const ArmTimer& effect) {
  timers_[effect.timer] = loop_.call_after(effect.after, [this, key = effect.timer] {
    timers_.erase(key);
    feed(TimerFired{key});
  });
}

void FencerDaemon::act(const ExecReply& effect) {
  if ((effect.token.value() & fence_test::kTokenBit) != 0) return tests_.on_reply(effect);
  service_.apply(effect);
}

/// The target may have booted during a hang, and this fencer reads of that only after the result.
void FencerDaemon::act(const FenceNotice& effect) {
  FenceNotice notice = effect;
  const HangDetector& hangs = effect.entry.delegate == kHumanDelegate ? short_hangs_ : hangs_;
  if (hangs.has_hung(steady_now())) notice.entry.target_returned = true;
  service_.apply(notice);
}

void FencerDaemon::act(const LeftOut&) {
  failed_({Errc::kNeedResync,
           "the other nodes excluded this fencer because it did not respond; restarting it"});
}

void FencerDaemon::act(const StayOut& effect) {
  base::log(base::LogLevel::kCritical, effect.reason);
  group_.reset();
  tests_.leave();
  // A fencer that was serving exits at once: that kills its agents and disconnects its clients.
  restart_ = loop_.call_after(serving_ ? milliseconds(0) : kStayOutTime, [this] {
    failed_({Errc::kNeedResync, "restarting to negotiate the peer protocol again"});
  });
}

void FencerDaemon::act(const LogLine& effect) {
  base::log(effect.level, effect.text);
}

void FencerDaemon::act(const ResetNode& effect) {
  // First of all: a message may take a disk. If nobody meets the demand, sbd resets the node, which
  // asks the supervisor whether all is well.
  const auto demanded = daemon::demand_reset(options_.run, effect.reason);
  base::log(base::LogLevel::kCritical, effect.reason);
  if (!demanded) base::log(base::LogLevel::kCritical, demanded.error().message);
}

void FencerDaemon::on_view(const cluster::View& view) {
  if (const xml::Document* cib = watcher_ ? watcher_->cib() : nullptr;
      cib != nullptr && view.members.size() == 1) {
    feed(StandingRead{read_standing(cib->root(), state_.self.name)});
  }
  ViewChanged event;
  for (const cluster::Member& member : view.members) event.members.insert(member.node);
  for (const cluster::Member& member : view.joined) event.joined.insert(member.node);
  feed(std::move(event));
}

void FencerDaemon::on_message(const cluster::Member& sender, const std::string& bytes) {
  auto message = decode(bytes);
  if (!message) {
    base::log(base::LogLevel::kError, "a message of node ", sender.node.value(),
              " is ignored: ", message.error().message);
    return;
  }
  feed(Delivered{{.sender = sender.node, .message = std::move(*message)}});
  serve_when_ready();
}

void FencerDaemon::serve_when_ready() {
  if (serving_ || !state_.sync.complete) return;
  serving_ = true;
  if (auto started = service_.start(loop_); !started) {
    failed_(started.error());
    return;
  }
  base::log(base::LogLevel::kNotice, "ready to fence, with ", state_.sync.members.size(),
            " fencers in all");
}

void FencerDaemon::on_cib(const xml::Document& cib, xml::Element patch) {
  publisher_->update_soon();
  const bool concerned = concerns_configuration(patch);
  if (concerned) {
    from_cib_ = read_configuration(cib.root(), state_.self.name);
    configure(from_cib_);
  }
  if (concerned) guard_.wake();
  const cib::Version read = cib::read_version(cib.root());
  const ConfigurationVersion version{read.admin_epoch, read.epoch};
  if (concerned || version != state_.read_version.version) {
    feed(VersionRead{version, cib::fence_devices_digest(cib.root())});
  }
}

/// At random times, so that the nodes do not keep meeting at a device with one session.
void FencerDaemon::plan_survey() {
  constexpr milliseconds kShortest = std::chrono::minutes(4);
  constexpr std::uint64_t kSpreadMs = 60000;
  survey_ = loop_.call_after(kShortest + milliseconds(random_() % kSpreadMs), [this] {
    feed(TimerFired{{.kind = TimerKey::Kind::kSurvey, .operation = {}}});
    plan_survey();
  });
}

void FencerDaemon::watch_for_hangs() {
  hangs_.tick(steady_now());
  short_hangs_.tick(steady_now());
  if (publisher_) guard_.wake();
  hang_tick_ = loop_.call_after(HangDetector::kPeriod, [this] { watch_for_hangs(); });
}

void FencerDaemon::watch_sbd(bool follows) {
  if (state_.self.incarnation.watchdog == milliseconds(0)) return;
  if (follows) {
    sbd_overdue_.cancel();
    base::log(base::LogLevel::kNotice, "sbd follows the cluster state");
    return;
  }
  sbd_overdue_ = loop_.call_after(kSbdConnects, [] {
    base::log(base::LogLevel::kError,
              "sbd does not follow the cluster state, so the other nodes cannot fence this node by "
              "watchdog; check the log of sbd");
  });
}

void FencerDaemon::nodes_changed() {
  quorum_changed(cluster_.quorum());
  configure(from_cib_);
}

void FencerDaemon::quorum_changed(const cluster::Quorum& quorum) {
  feed(
      QuorumChanged{.quorate = quorum.quorate,
                    .two_node = quorum.two_node,
                    .members = {quorum.members.begin(), quorum.members.end()},
                    .split_possible = cluster::expected_votes_allow_split(quorum, cluster_.nodes()),
                    .device_sync_timeout = quorum.device_sync_timeout});
}

void FencerDaemon::configure(Configuration configuration) {
  for (const cluster::ConfiguredNode& node : cluster_.nodes()) {
    // The name of a node that has none in the nodelist comes from the CIB or from its fencer.
    if (!node.name.empty()) configuration.node_ids.emplace(node.name, node.number.value());
  }
  for (Device& device : configuration.devices) {
    device.capabilities = runner_.capabilities(device.agent);
  }
  configure_watchdog(configuration, state_.self.incarnation.watchdog);
  if (configuration != state_.configuration) {
    feed(ConfigurationChanged{std::move(configuration)});
  }
  describe_agents();
}

void FencerDaemon::read_service_network() {
  const xml::Document* cib = watcher_ ? watcher_->cib() : nullptr;
  // Only the answer that chooses a turn needs this, and a silent gateway must not delay that turn.
  const auto lacks_turn = [](const auto& each) {
    return !each.second.due && each.second.schedule.turn.count() > 0;
  };
  if (cib == nullptr || std::ranges::none_of(state_.split.holds, lacks_turn)) return;
  feed(ServiceNetworkRead{lacks_service_network(read_service_addresses(cib->root()))});
}

void FencerDaemon::describe_agents() {
  for (const auto& [id, local] : state_.devices) {
    runner_.describe(local.device.agent,
                     [this](const std::string& agent, AgentCapabilities capabilities) {
                       feed(AgentDescribed{.agent = agent, .capabilities = capabilities});
                     });
  }
}

}  // namespace systole::fencing
