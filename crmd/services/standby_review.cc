#include "crmd/services/standby_review.h"

#include <algorithm>

#include "crmd/observer/request.h"
#include "crmd/services/comparison.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

class StandbyReview {
 public:
  StandbyReview(const Takeover& takeover, observer::Service service)
      : takeover_(takeover), service_(std::move(service)) {}

  void run(const observer::ClusterFacts& cluster) {
    for (const Candidate& each : takeover_.candidates) add_candidate(each);
    if (nodes_.size() < 2) return;
    machines::Machine& source = choose_source();
    service_.paths.assign(origin_.equal_files.begin(), origin_.equal_files.end());
    Comparison found = compare_nodes(service_, cluster, source, nodes_);
    found.drop_accepted(cluster);
    for (const std::string& gap : found.gaps)
      takeover_.work.warnings.insert(base::cat(service_.name, " was not compared on ", gap, "."));
    std::erase_if(found.findings, [&](const NodeFinding& each) { return is_handled(each); });
    report(std::move(found.findings), source.name());
  }

 private:
  void add_candidate(const Candidate& candidate) {
    const auto member =
        std::ranges::find(service_.members, candidate.member.id, &observer::Member::id);
    if (member == service_.members.end() || !member->is_program()) return;
    Origin own = takeover_.work.origins[member->id];
    origin_.running.merge(own.running);
    origin_.defined.merge(own.defined);
    origin_.equal_files.merge(own.equal_files);
    origin_.networks.merge(own.networks);
    if (!nodes_.empty()) return;
    takeover_.nodes.ask([&](machines::Machine& node) {
      if (candidate.runs_on(node)) nodes_.push_back(&node);
      return base::Result<void>();
    });
  }

  machines::Machine& choose_source() const {
    const std::vector<std::string> serving =
        serving_nodes(takeover_.preview.prediction.before, service_);
    return **std::ranges::max_element(nodes_, {}, [&](const machines::Machine* node) {
      return std::pair(std::ranges::count(serving, node->name()),
                       origin_.rank_of(node->name(), takeover_.nodes));
    });
  }

  /// Whether the kinds already object to this, or repair it.
  bool is_handled(const NodeFinding& finding) const {
    namespace rule = model::readiness_rule;
    if (finding.rule == rule::kGuestDiffers) return !origin_.defined.contains(finding.node->name());
    if (finding.rule == rule::kDataOutside)
      return !origin_.defined.empty() && service_.names_of(observer::Member::Kind::kUnit).empty();
    return finding.rule == rule::kAgentMissing;
  }

  bool is_objection(const NodeFinding& finding) const {
    if (finding.rule == model::readiness_rule::kNetworkMissing)
      return origin_.networks.contains(finding.subject);
    return finding.rule == model::readiness_rule::kFileDiffers &&
           origin_.equal_files.contains(finding.subject);
  }

  void report(std::vector<NodeFinding> findings, const std::string& source) const {
    constexpr std::size_t kMostWarnings = 10;
    Work& work = takeover_.work;
    std::size_t warnings = 0;
    for (NodeFinding& each : findings) {
      // The cluster may start the service on the other node. A sync of the service would then
      // replace the application's settings with that node's defaults.
      repair_by_path(each, source, each.node->name());
      if (is_objection(each)) {
        work.objections.insert(
            each.repair.empty()
                ? each.text
                : base::cat(each.text, "; first run on ", each.repair_node, ": ", each.repair));
      } else if (++warnings <= kMostWarnings) {
        // A file that only the new node has is usually a default that the user has deleted.
        if (is_repaired_by_sync(each) && each.repair_node != source) each.repair.clear();
        work.warnings.insert(finding_line(each));
      }
    }
    if (warnings > kMostWarnings) {
      work.warnings.insert(base::cat("The nodes have ", warnings, " differences for ",
                                     service_.name,
                                     "; systole check lists them all after this change."));
    }
  }

  const Takeover& takeover_;
  observer::Service service_;
  Origin origin_;  ///< of all its new programs
  std::vector<machines::Machine*> nodes_;
};

}  // namespace

void review_standbys(const Takeover& takeover) {
  const xml::Element configuration = takeover.preview.configuration.root();
  const observer::ClusterFacts cluster = observer::read_cluster_facts(configuration);
  for (observer::Service& service : observer::read_services(configuration))
    StandbyReview(takeover, std::move(service)).run(cluster);
}

}  // namespace systole::crmd::services
