// systole fence add witness: the checks, the question and the edit.

#include <algorithm>

#include "crmd/admin/change/witness_consent.h"
#include "crmd/admin/cli/fence/witness.h"
#include "crmd/admin/cli/fence/witness_request.h"
#include "crmd/admin/fences/witness_steps.h"
#include "crmd/admin/machines/corosync_key.h"
#include "crmd/admin/mirrors/ends.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/cib/properties.h"

namespace systole::crmd::fence_command {
namespace {

constexpr std::size_t kWitnessIdLength = 12;
constexpr const char* kStoppedMirrorAdvice =
    ".\nA mirror does not start while the cluster cannot fence. To start it, run 'systole set "
    "cluster stonith-enabled=false'.\nThen repeat this command, which turns fencing on again.";

class WitnessSetup {
 public:
  WitnessSetup(const Addition& addition, machines::RunningCluster& cluster, WitnessRequest request)
      : application_(addition.application),
        runner_(addition.runner),
        cluster_(cluster),
        request_(std::move(request)),
        may_ask_(!addition.call.has(change::kYes) && !addition.call.has(change::kDryRun)) {}

  /// Changes nothing.
  base::Result<void> check() {
    const corosync_conf::Settings& corosync = cluster_.settings();
    if (corosync.nodes.size() != 2 || corosync.device || !facts::uses_two_node(corosync)) {
      return {base::Errc::kUnsupported,
              "a witness needs exactly two nodes, two_node in corosync.conf, and no quorum device"};
    }
    const auto seen = cluster_.require_online();
    const auto all = seen ? cluster_.sessions() : seen.error();
    auto nodes = all ? fences::survey_witness(*all) : all.error();
    if (!nodes) return nodes.error();
    plan_.nodes = *std::move(nodes);
    const xml::Element root = seen->cib.document.root();
    scope_ = cib::read_witness_scope(root);
    lacks_device_ = seen->view.cluster.lacks_fence_device;
    old_urls_ = cib::property_text(root, model::kWitnessProperty);
    for (const fences::WitnessNode& node : plan_.nodes) {
      if (request_.urls == node.settings.urls && request_.tls == fences::TlsFiles())
        request_.tls = node.tls;
    }
    reason_ = reason_to_replace(request_, plan_.nodes, now());
    plan_.settings = plan_.nodes.front().settings;
    if (auto planned = needs_record() ? plan_record() : base::Result<void>(); !planned)
      return planned;
    if (!needs_record() && !request_.host.empty()) inspect_user();
    answers_ = change::ask_witness_consent(root.first_child("configuration"), may_ask_);
    return {};
  }

  base::Result<int> apply() {
    auto plan = application_.plan({.edit = [this](xml::Element root) { return edit(root); }});
    if (!plan) return plan.error();
    review(*plan);
    machines::Steps steps = needs_record() ? fences::witness_setup_steps(plan_) : machines::Steps();
    if (shares_user_) {
      steps.push_back(machines::passive_step(
          [this] { return fences::give_own_user(*host_, plan_.settings.id); }));
    }
    // While the property is set, working guards must stay even if the commit fails.
    if (!old_urls_.empty())
      steps = {machines::passive_step([this, steps] { return runner_.run(steps); })};
    plan->steps[change::Phase::kPreparation] = std::move(steps);
    if (const auto done = application_.run(*std::move(plan), &runner_); !done) return done.error();
    if (!application_.is_declined()) {
      fences::discard_witnesses(plan_.nodes, plan_.settings.id, cluster_.connector(), runner_);
      application_.say(base::cat("Both nodes use the witness at ", urls(), "."));
    }
    return application_.finish();
  }

 private:
  bool needs_record() const { return !reason_.empty(); }
  std::string urls() const { return base::join(plan_.settings.urls, ","); }
  std::int64_t now() const { return application_.source().read_options().now; }

  base::Result<void> check_node(machines::Machine& node) const {
    const auto program = node.list(fences::guard_program(), machines::Depth::kItself);
    if (!program) return program.error();
    if (program->empty()) {
      return {base::Errc::kNoSuchFile,
              node.name() + " has no systole-guard; upgrade Systole there first"};
    }
    for (const std::string& name : scope_.mirrors) {
      const auto state = mirrors::read_drbd_state(node, name);
      auto current = state ? mirrors::require_current({.state = *state}, name) : state.error();
      if (current) continue;
      return {current.error().code,
              current.error().message + (lacks_device_ ? kStoppedMirrorAdvice : "")};
    }
    return {};
  }

  /// The witness works, so a machine that refuses the login is no reason to fail.
  void inspect_user() {
    auto host = fences::connect_to_witness_host(cluster_.connector(), request_.host);
    const auto shares =
        host ? fences::shares_user_with_etcd(**host, plan_.settings.id) : host.error();
    if (!shares) {
      user_note_ = "Cannot check the user of the witness: " + shares.error().message;
    } else if (*shares) {
      host_ = *std::move(host);
      shares_user_ = true;
      user_note_ = base::cat("The witness on ", request_.host,
                             " restarts under a user of its own, and keeps its record.");
    }
  }

  base::Result<void> plan_record() {
    for (const fences::WitnessNode& node : plan_.nodes) {
      if (auto usable = check_node(*node.machine); !usable) return usable;
    }
    const auto random = machines::make_key();
    if (!random) return random.error();
    plan_.settings = {base::md5_hex(*random).substr(0, kWitnessIdLength), request_.urls,
                      request_.host};
    plan_.tls = request_.tls;
    return request_.host.empty() ? check_urls() : plan_instance();
  }

  base::Result<void> check_urls() const {
    for (const std::string& url : request_.urls) {
      const std::string host = host_of_url(url);
      for (const fences::WitnessNode& node : plan_.nodes) {
        const auto is_own = fences::has_address_of(*node.machine, host);
        if (!is_own) return is_own.error();
        if (!*is_own) continue;
        return {base::Errc::kUsage, base::cat(url, " is on the node ", node.machine->name(),
                                              "; the witness must be a third machine")};
      }
    }
    return {};
  }

  base::Result<void> plan_instance() {
    const auto address = fences::witness_address(request_.host);
    auto host = address ? fences::connect_to_witness_host(cluster_.connector(), request_.host)
                        : address.error();
    if (!host) return host.error();
    host_ = *std::move(host);
    const auto conf = host_->attempt({{"cat", machines::kConfPath}});
    if (!conf) return conf.error();
    if (base::trim(conf->out) == base::trim(cluster_.conf().text())) {
      return {base::Errc::kUsage,
              request_.host + " is a node of this cluster; the witness must be a third machine"};
    }
    const auto port = fences::choose_etcd_port(*host_);
    const auto issued =
        port ? fences::issue_witness_certificates(*plan_.nodes.back().machine, *address)
             : port.error();
    if (!issued) return issued.error();
    plan_.host = host_.get();
    plan_.instance = {plan_.settings.id, *address, *port, issued->server};
    plan_.settings.urls = {plan_.instance.url()};
    plan_.tls = issued->client;
    return {};
  }

  base::Result<void> edit(xml::Element configuration) const {
    fences::enable_fencing(configuration);
    change::set_property(configuration, model::kWitnessProperty, urls());
    change::store_witness_answers(configuration, answers_);
    return {};
  }

  void describe_work(change::Warnings& warnings) const {
    if (!old_urls_.empty())
      warnings.push_back(
          base::cat("The witness at ", old_urls_, " is replaced, because ", reason_, "."));
    if (host_) {
      warnings.push_back(base::cat(
          request_.host, " gets an etcd for this cluster. Both nodes must reach its TCP port ",
          plan_.instance.port, "."));
    }
    if (urls().find("http://") != std::string::npos)
      warnings.emplace_back("Without TLS, anyone who reaches this etcd can change the record.");
    warnings.insert(
        warnings.end(),
        {"A witness guarantees one writer, not one running process. A node that hangs stays hung.",
         "The services stop if the witness and a node are both dead, so the witness must not share "
         "a host or a power supply with a node."});
  }

  void review(change::Preview& preview) const {
    preview.has_work = needs_record() || shares_user_;
    change::Warnings& warnings = preview.warnings;
    if (!user_note_.empty()) warnings.push_back(user_note_);
    if (needs_record()) {
      describe_work(warnings);
    } else if (ends_soon(plan_.nodes.front().report, now())) {
      warnings.emplace_back("A certificate ends within 60 days. Renew it, and name the new files.");
    }
    for (const cib::UncoveredResource& each : scope_.uncovered) {
      if (std::ranges::count(answers_.confirmed, each.id) > 0) continue;
      warnings.push_back(base::cat(
          change::uncovered_clause(each),
          ". Every failover therefore still needs a power device or sbd.",
          each.has_unknown_agent && !may_ask_ ? " " + change::witness_consent_advice(each) : ""));
    }
    if (!answers_.confirmed.empty())
      warnings.push_back(change::witness_consent_sentence(answers_.confirmed));
  }

  change::Application& application_;
  machines::Runner& runner_;
  machines::RunningCluster& cluster_;
  WitnessRequest request_;
  bool may_ask_;
  cib::WitnessScope scope_;
  std::string old_urls_;  ///< the value of the property
  std::string reason_;    ///< see reason_to_replace()
  change::WitnessAnswers answers_;
  std::unique_ptr<machines::Machine> host_;
  fences::WitnessPlan plan_;
  bool lacks_device_ = false;
  bool shares_user_ = false;  ///< the present witness runs as the user etcd
  std::string user_note_;
};

}  // namespace

base::Result<int> add_witness(const Addition& addition) {
  for (const cli::CommandOption& option :
       {kSecondSupply, kFallback, kPasswordFile, kSecret, kDelay}) {
    if (addition.call.has(option))
      return {base::Errc::kUsage, base::cat("a witness does not take --", option.name)};
  }
  auto request = read_witness_request(addition.words);
  if (!request) return request.error();
  if (!addition.application.source().is_local())
    return {base::Errc::kUsage, "a witness can be set up only on a node of the running cluster"};
  auto cluster = machines::RunningCluster::open(addition.call);
  if (!cluster) return cluster.error();
  WitnessSetup setup(addition, *cluster, *std::move(request));
  const base::Result<void> usable = setup.check();
  const base::Result<int> code = usable ? setup.apply() : usable.error();
  return code ? code : addition.runner.explain(code.error());
}

}  // namespace systole::crmd::fence_command
