// systole drill: the command, and the driver of the steps.

#include <algorithm>
#include <thread>

#include "crmd/admin/change/application.h"
#include "crmd/admin/change/subject.h"
#include "crmd/admin/change/working_directory.h"
#include "crmd/admin/cli/drill/guard.h"
#include "crmd/admin/cli/drill/planning.h"
#include "crmd/admin/cli/drill/rehearsal.h"
#include "crmd/admin/fences/questions.h"
#include "crmd/admin/fences/race.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/services/comparison.h"
#include "crmd/survey/request.h"
#include "lib/base/cib_duration.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cli/json.h"
#include "lib/text/time_text.h"
#include "policy/view/witness.h"

namespace systole::crmd::drill_command {
namespace {

constexpr cli::CommandOption kFence{"fence", 0, "",
                                    "Also drain, fence and await each node in turn"};
constexpr cli::CommandOption kLast{"last", 0, "",
                                   "Show the last drill, and wait for it if it is\nstill running"};
constexpr cli::CommandOption kInterruption{
    "allow-interruption", 0, "",
    "Accepted as in the other commands; --yes\nalone is enough for a drill"};
constexpr auto kOnlyPlan = change::kDryRun.with_help("Only show the plan");
constexpr auto kStepTimeout =
    change::kTimeout.with_help("How long each step may take, such as a boot\n(default: 30min)");

constexpr int kRefused = 3;
constexpr int kSurprised = 4;

constexpr std::string_view kDrillHelp =
    "Moves each service, or the named ones, to each node that could take it and back, and lets "
    "its\n"
    "monitors check it there. Each move interrupts the service. The command shows the plan and\n"
    "asks. It needs a healthy cluster, and stops at the first surprise. If it is interrupted or "
    "its\n"
    "node goes down, the other nodes remove its constraints.\n"
    "\n"
    "After each move, another node connects to the TCP ports of the service. The drill fails\n"
    "if a port that answered before does not, as with a firewall on the standby.\n"
    "\n"
    "--fence proves that each fence device switches the right machine. This node comes last, and\n"
    "another node then finishes the drill. See its result there with --last.\n"
    "\n"
    "Examples:\n"
    "  Rehearse the failover of all services:\n"
    "    systole drill\n"
    "  Also test the fence devices, by restarting each node:\n"
    "    systole drill --fence\n"
    "\n"
    "Exit status: 0 passed or only planned, 1 error, 3 refused, 4 failed or interrupted.";

constexpr std::string_view kMiswiringRisk =
    "Risk: a fence device that is wired to the wrong machine switches that machine off, with its\n"
    "services. They then stay down until you switch it on, or confirm that it is off. During each\n"
    "fencing, the drained node cannot take over from a node that really fails.\n";

base::Result<void> await_end(const facts::Source& source, Scene& scene) {
  while (scene.record.is_running() && scene.is_online(scene.record.driver)) {
    std::this_thread::sleep_for(std::chrono::seconds(1));
    auto next = read_scene(source);
    if (!next) return next.error();
    scene = *std::move(next);
  }
  return {};
}

std::string result_text(const Scene& scene, const std::optional<base::Milliseconds>& delay) {
  const Record& record = scene.record;
  const history::Time time{std::chrono::seconds(record.time)};
  std::string out = base::cat("The drill of ", text::local_date(time), " ", text::local_clock(time),
                              ": ", record.result, ".\n");
  for (const std::string& step : record.steps) out += base::cat("  ", base::printable(step), ".\n");
  if (!record.summary.empty()) out += base::cat("Result: ", base::printable(record.summary), ".\n");
  if (delay) {
    out += base::cat("A power-off took at most ", text::duration_text(record.power_off),
                     ". To fit the turns of a split to that, run: systole fence delay ",
                     base::cib_duration(*delay), "\n");
  }
  if (record.result == model::kDrillPassed) return out;
  const bool is_down = scene.view.health == policy::view::Health::kDown;
  return out +
         (is_down
              ? "A service is down; systole status says how to get it back.\n"
              : "All services run. After a repair, run systole cleanup, and repeat the drill.\n");
}

int report_drill(cli::Call& call, const facts::Source& source, const Scene& scene) {
  const Record& record = scene.record;
  const auto corosync = source.corosync().value_or({}).value;
  std::optional<base::Milliseconds> delay;
  if (record.result == model::kDrillPassed && record.power_off.count() > 0 && corosync &&
      fences::has_race(*corosync) && !policy::view::uses_witness(scene.view)) {
    delay = fences::delay_for_power_off(record.power_off, corosync->token);
  }
  call.print(call.wants_json()
                 ? cli::json_text(
                       {{"version", 1},
                        {"result", record.result},
                        {"time", text::utc_text(history::Time(std::chrono::seconds(record.time)))},
                        {"summary", record.summary},
                        {"steps", record.steps},
                        {"fence_delay_ms", delay ? cli::Json(delay->count()) : cli::Json()}})
                 : result_text(scene, delay));
  return record.result == model::kDrillPassed ? 0 : kSurprised;
}

/// For a drill that has not begun.
int report_plan(cli::Call& call, std::string_view result, const std::vector<std::string>& lines,
                int code) {
  if (!call.wants_json()) return code;
  call.print(cli::json_text({{"version", 1},
                             {"result", result},
                             {"time", nullptr},
                             {"summary", ""},
                             {"steps", lines},
                             {"fence_delay_ms", nullptr}}));
  return code;
}

int refuse_drill(cli::Call& call, const std::vector<std::string>& objections) {
  call.warn(base::cat("the drill has not begun:\n  ", base::join(objections, "\n  ")));
  return report_plan(call, "refused", objections, kRefused);
}

std::vector<std::string> objections_to_state(const Scene& scene) {
  if (scene.record.time != 0 && scene.record.is_running() && scene.is_online(scene.record.driver) &&
      scene.has_temporary) {
    return {base::cat("Another drill is running on ", scene.record.driver)};
  }
  std::vector<std::string> objections(scene.view.problems.size());
  std::ranges::transform(scene.view.problems, objections.begin(), &policy::view::Problem::message);
  if (!objections.empty())
    objections.emplace_back(
        "A drill needs a healthy cluster. To forget old failures, run systole cleanup.");
  return objections;
}

/// Empty unless the resource runs on exactly one node.
std::string node_of(const policy::view::View& view, const std::string& resource) {
  const auto subject = change::find_subject(view, resource);
  return subject && subject->nodes.size() == 1 ? subject->nodes.front() : "";
}

/// Runs the steps, with a guard on each node.
class Driver {
 public:
  Driver(cli::Call& call, machines::RunningCluster& cluster, const facts::Source& source,
         GuardOrder order, const DrillPlan& plan)
      : call_(call),
        cluster_(cluster),
        source_(source),
        order_(std::move(order)),
        plan_(plan),
        rehearsal_(source, order_.timeout,
                   {.time = order_.drill, .driver = order_.driver, .homes = plan.homes},
                   [this](const std::string& line) { say(line); }) {}

  base::Result<void> run() {
    for (const corosync_conf::Node& node : cluster_.settings().nodes) {
      if (auto started = start_guard(node); !started) return started;
    }
    base::Result<void> done = rehearsal_.begin();
    if (!done) return done;
    done = survey_addresses();
    for (const PlannedMove& move : plan_.moves) {
      if (done) done = move_and_return(move);
    }
    const Rehearsal::Witness witness{
        [this](const std::string& node) { return answers(node); },
        [this](const std::string& node) { return restart_guard(node); }};
    for (const std::string& victim : plan_.victims) {
      if (done && victim == order_.driver) return hand_over();
      if (done) done = rehearsal_.fence(victim, witness);
    }
    return rehearsal_.conclude(done);
  }

 private:
  void say(const std::string& line) {
    if (call_.wants_text()) call_.print(base::printable(line) + "\n");
  }

  base::Result<void> survey_addresses() {
    const auto view = change::read_view(source_);
    if (!view) return view.error();
    std::vector<std::string> nodes(cluster_.settings().nodes.size());
    std::ranges::transform(cluster_.settings().nodes, nodes.begin(), &corosync_conf::Node::name);
    for (const ServiceAddress& address : plan_.addresses) {
      const std::string home = node_of(*view, address.resource);
      if (home.empty()) continue;
      addresses_.emplace_back(address, home, nodes,
                              [this](const std::string& node) { return cluster_.session(node); });
    }
    return {};
  }

  /// A move can take other services along, so this tests each address that is away from home.
  base::Result<void> test_addresses() {
    // The other nodes may need some seconds to learn where the address is.
    constexpr int kAttempts = 3;
    const auto view = change::read_view(source_);
    if (!view) return view.error();
    for (const Reachability& address : addresses_) {
      const std::string node = node_of(*view, address.resource());
      if (node.empty() || node == address.home()) continue;
      auto sentences = address.test_on(node);
      for (int attempt = 1; !sentences && attempt < kAttempts; ++attempt) {
        std::this_thread::sleep_for(std::chrono::seconds(2));
        sentences = address.test_on(node);
      }
      if (!sentences) return sentences.error();
      for (const std::string& sentence : *sentences) rehearsal_.note_step(sentence);
    }
    return {};
  }

  /// A service that nobody reaches must return too, because the cluster sees no reason to move it.
  base::Result<void> move_and_return(const PlannedMove& move) {
    base::Result<void> reached;
    auto done = rehearsal_.move(move.service, move.node, [&] { reached = test_addresses(); });
    if (done) done = rehearsal_.move_all_home();
    if (reached) return done;
    if (done) return reached;
    return {done.error().code, base::cat(reached.error().message, "; then ", done.error().message)};
  }

  base::Result<void> start_guard(const corosync_conf::Node& node) {
    GuardOrder order = order_;
    order.node = node.name;
    auto session = cluster_.connector().connect(node, guard_arguments(order));
    if (!session) return session.error();
    guards_[base::to_lower(node.name)] = *std::move(session);
    return {};
  }

  /// sshd may start later than the cluster.
  base::Result<void> restart_guard(const std::string& name) {
    constexpr int kAttempts = 30;
    const corosync_conf::Node* node = cluster_.find(name);
    for (int attempt = 1; node != nullptr; ++attempt) {
      if (auto started = start_guard(*node); started || attempt == kAttempts) return started;
      std::this_thread::sleep_for(std::chrono::seconds(2));
    }
    return {};
  }

  /// A connection does not survive a restart of its machine, however quick that is.
  bool answers(const std::string& node) {
    const auto guard = guards_.find(base::to_lower(node));
    return guard != guards_.end() && guard->second->call({"time"}, std::chrono::seconds(5));
  }

  base::Result<void> hand_over() {
    const std::string& heir = plan_.victims.front();
    say(base::cat(
        heir,
        " now drains and fences this node, which ends your session. To see the result, run on ",
        heir, ": systole drill --last"));
    return rehearsal_.hand_over(heir);
  }

  cli::Call& call_;
  machines::RunningCluster& cluster_;
  const facts::Source& source_;
  GuardOrder order_;
  const DrillPlan& plan_;
  Rehearsal rehearsal_;
  std::vector<Reachability> addresses_;
  std::map<std::string, std::unique_ptr<machines::Machine>> guards_;
};

/// After a surprise, the services may still be on their way back.
base::Result<int> report_end(cli::Call& call, const facts::Source& source) {
  constexpr int kRecoverySeconds = 60;
  auto scene = read_scene(source);
  if (auto ended = scene ? await_end(source, *scene) : scene.error(); !ended) {
    return {ended.error().code,
            base::cat(ended.error().message, "\nRun systole drill --last on another node.")};
  }
  for (int second = 0; second < kRecoverySeconds; ++second) {
    if (scene->view.health != policy::view::Health::kDown) break;
    std::this_thread::sleep_for(std::chrono::seconds(1));
    if (auto next = read_scene(source)) scene = *std::move(next);
  }
  return report_drill(call, source, *scene);
}

/// The status shows a difference only after a while, and a move could damage the service's data.
base::Result<void> object_to_standbys(cli::Call& call, machines::RunningCluster& cluster,
                                      const facts::Source& source, DrillPlan& plan) {
  const auto cib = source.read_cib();
  if (!cib) return cib.error();
  const xml::Element configuration = cib->document.root().first_child("configuration");
  const observer::ClusterFacts common = observer::read_cluster_facts(configuration);
  const std::vector<observer::Service> all = observer::read_services(configuration);
  for (const PlannedMove& move : plan.moves) {
    const auto service = std::ranges::find(all, move.service, &observer::Service::name);
    if (service == all.end() || service->is_cloned) continue;
    const auto home = cluster.session(plan.homes.at(move.service));
    const auto standby = home ? cluster.session(move.node) : home;
    services::Comparison found =
        standby ? services::compare_nodes(*service, common, **home, {*home, *standby})
                : services::Comparison{{}, {base::cat(move.node, ": ", standby.error().message)}};
    found.drop_accepted(common);
    for (const std::string& gap : found.gaps)
      call.warn(base::cat(move.service, " was not compared on ", gap));
    for (const services::NodeFinding& each : found.findings) {
      std::string line = services::finding_line(each);
      if (std::ranges::count(plan.objections, line) == 0)
        plan.objections.push_back(std::move(line));
    }
  }
  return {};
}

base::Result<int> rehearse(cli::Call& call, const facts::Source& source, const Scene& scene) {
  const auto timeout = call.duration(kStepTimeout, std::chrono::minutes(30),
                                     std::chrono::seconds(10), std::chrono::days(1));
  auto cluster = timeout ? machines::RunningCluster::open(call) : timeout.error();
  if (!cluster) return cluster.error();
  if (const auto objections = objections_to_state(scene); !objections.empty())
    return refuse_drill(call, objections);
  const std::string own =
      std::ranges::find_if(cluster->settings().nodes, machines::is_this_machine)->name;
  auto plan = plan_moves(source, scene.view, call.arguments());
  if (!plan) return plan.error();
  if (call.has(kFence)) {
    if (auto planned = plan_fencings(source, own, *plan); !planned) return planned.error();
  } else if (plan->moves.empty()) {
    plan->objections = plan->lines;
    plan->objections.emplace_back("No service can move to another node.");
  }
  if (auto compared = object_to_standbys(call, *cluster, source, *plan); !compared)
    return compared.error();
  if (!plan->objections.empty()) return refuse_drill(call, plan->objections);
  if (call.wants_text()) {
    call.print("The drill takes these steps:\n");
    for (const std::string& line : plan->lines)
      call.print(base::cat("  ", base::printable(base::trim(line)), "\n"));
    if (plan->uses_devices) call.print(kMiswiringRisk);
  }
  if (call.has(kOnlyPlan)) return report_plan(call, "planned", plan->lines, 0);
  if (auto agreed = fences::ask_unless_yes(call, "This interrupts services. Begin the drill?");
      !agreed) {
    return agreed.error();
  }
  const auto now = read_scene(source);
  if (!now) return now.error();
  if (const auto objections = objections_to_state(*now); !objections.empty())
    return refuse_drill(call, objections);
  const std::int64_t time =
      std::max<std::int64_t>(now->view.time.time_since_epoch().count(), now->record.time + 1);
  Driver driver(call, *cluster, source, {.drill = time, .driver = own, .timeout = *timeout}, *plan);
  if (auto done = driver.run(); !done) return done.error();
  return report_end(call, source);
}

base::Result<int> run_drill(cli::Call& call) {
  const auto source = facts::choose_source(call);
  if (!source) return source.error();
  if (!source->is_local()) {
    return {base::Errc::kUsage,
            "CIB_file, CIB_shadow or CIB_port is set, but this command changes real machines"};
  }
  change::leave_working_directory();
  if (!call.arguments().empty() && call.arguments().front() == kGuardWord)
    return run_guard(*source, call.arguments());
  auto scene = read_scene(*source);
  if (!scene) return scene.error();
  if (!call.has(kLast)) return rehearse(call, *source, *scene);
  if (scene->record.time == 0) return {base::Errc::kNotFound, "the cluster has had no drill"};
  if (auto ended = await_end(*source, *scene); !ended) return ended.error();
  return report_drill(call, *source, *scene);
}

}  // namespace

cli::Command command() {
  return {.name = "drill",
          .summary = "rehearse failovers and fencing on the real cluster",
          .usage = "[SERVICE...]",
          .max_arguments = cli::kAnyNumber,
          .options = {kFence, kLast, change::kYes, kInterruption, kOnlyPlan, kStepTimeout,
                      machines::kSshUser},
          .help = kDrillHelp,
          .run = run_drill};
}

}  // namespace systole::crmd::drill_command
