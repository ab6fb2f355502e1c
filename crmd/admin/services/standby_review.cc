#include "crmd/admin/services/standby_review.h"

#include <algorithm>

#include "crmd/admin/services/candidates.h"
#include "crmd/admin/services/comparison.h"
#include "crmd/admin/services/settings_copy.h"
#include "crmd/survey/request.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

class StandbyReview {
 public:
  StandbyReview(const Takeover& takeover, observer::Service service)
      : takeover_(takeover), service_(std::move(service)) {}

  void run(const observer::ClusterFacts& cluster, bool may_copy) {
    for (const Candidate& each : takeover_.candidates) add_candidate(each);
    if (nodes_.size() < 2) return;
    machines::Machine& source = choose_source();
    service_.paths.assign(origin_.equal_files.begin(), origin_.equal_files.end());
    Comparison found = compare_nodes(service_, cluster, source, nodes_);
    found.drop_accepted(cluster);
    for (const std::string& gap : found.gaps)
      takeover_.work.warnings.insert(base::cat(service_.name, " was not compared on ", gap, "."));
    // The observer sees an agent or a project only once the cluster has started it.
    if (!found.unseen.empty() && service_.names_of(observer::Member::Kind::kAgent).empty() &&
        service_.names_of(observer::Member::Kind::kProject).empty())
      takeover_.work.warnings.insert(base::cat("The standby of ", service_.name,
                                               " stays unknown, because ", found.unseen, "."));
    for (machines::Machine* standby : nodes_) {
      if (standby != &source && may_copy && service_.is_new)
        copy_settings(sort_differences(source, *standby, found.findings, cluster), found.findings);
    }
    std::erase_if(found.findings, [&](const NodeFinding& each) { return is_handled(each); });
    report(std::move(found.findings), source.name());
  }

 private:
  void add_candidate(const Candidate& candidate) {
    const auto member =
        std::ranges::find(service_.members, candidate.member.id, &observer::Member::id);
    if (member == service_.members.end() || !member->is_program()) return;
    service_.is_new =
        service_.is_new ||
        (!candidate.is_managed && !change::has_id(takeover_.preview.cib.root(), member->id));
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
    const std::string& first = takeover_.work.first_nodes[service_.name];
    return **std::ranges::max_element(nodes_, {}, [&](const machines::Machine* node) {
      return std::tuple(std::ranges::count(serving, node->name()), node->name() == first,
                        origin_.rank_of(node->name(), takeover_.nodes));
    });
  }

  /// Whether the file is the member's agent, its unit, or the template of that unit.
  static bool defines(const std::string& path, const observer::Member& member) {
    const std::string& name = member.name;
    if (member.kind != observer::Member::Kind::kUnit)
      return member.kind == observer::Member::Kind::kAgent && path == name;
    const std::size_t at = name.find('@');
    return path.ends_with("/" + name) ||
           (at != std::string::npos &&
            path.ends_with(base::cat("/", name.substr(0, at + 1), name.substr(name.rfind('.')))));
  }

  /// A unit, program or agent that only the source has is one of the settings, unless a package is
  /// missing too.
  void accept_copied_programs(const DifferingFiles& files,
                              const std::vector<NodeFinding>& findings) const {
    const auto lacks_package = [&](const NodeFinding& each) {
      return each.node == files.standby && each.rule == model::readiness_rule::kPackageDiffers;
    };
    if (std::ranges::any_of(findings, lacks_package)) return;
    for (const observer::Member& member : service_.members) {
      std::erase_if(takeover_.work.objections, [&](const std::string& clause) {
        const auto is_missed = [&](const std::string& path) {
          return defines(path, member) ||
                 clause.find(base::cat(" ", path, ", ")) != std::string::npos;
        };
        return clause.starts_with(cannot_run(files.standby->name(), member.id)) &&
               std::ranges::any_of(files.unset, is_missed);
      });
    }
  }

  /// Drops the findings that the copies repair.
  void copy_settings(const DifferingFiles& files, std::vector<NodeFinding>& findings) const {
    const std::string& standby = files.standby->name();
    const bool may_be_the_real_one = origin_.running.contains(standby) || origin_.running.empty();
    if (files.unset.empty() && !files.unset_on_source.empty() && may_be_the_real_one) {
      takeover_.work.objections.insert(base::cat(
          *files.unset_on_source.begin(), " was edited only on ", standby, ", but ", service_.name,
          " would get the package's defaults of ", files.source->name(), "; run the command on ",
          standby, ", or first copy the right version with systole sync"));
    }
    plan_settings_copy(files, takeover_.work);
    accept_copied_programs(files, findings);
    std::erase_if(findings, [&](const NodeFinding& each) {
      return each.node == files.standby && each.rule == model::readiness_rule::kFileDiffers &&
             files.unset.contains(each.subject);
    });
  }

  /// Whether the kinds already object to this, or repair it.
  bool is_handled(const NodeFinding& finding) const {
    namespace rule = model::readiness_rule;
    if (finding.rule == rule::kGuestDiffers)
      return is_repaired_by_sync(finding) && !origin_.defined.contains(finding.node->name());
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
    bool has_extras = false;
    for (NodeFinding& each : findings) {
      const bool is_file = each.rule == model::readiness_rule::kFileDiffers;
      has_extras = has_extras || is_extra_file(each, each.node->name()) ||
                   each.repair.ends_with(" --delete");
      if (each.rule == model::readiness_rule::kDataOutside && service_.has_mirror &&
          each.repair.starts_with("systole service change"))
        each.text += base::cat("; to move it too, add --mirror ", base::shell_quote(each.subject));
      if (each.rule == model::readiness_rule::kForeignProcess && !each.repair.empty()) {
        each.text += base::cat("; to take it along, add --unit ", base::shell_quote(each.subject));
        each.repair.clear();
      }
      // The service does not run yet, so a sync of the service would not know its source.
      repair_by_path(each, source, each.node->name());
      if (is_objection(each)) {
        work.objections.insert(
            each.repair.empty()
                ? each.text
                : base::cat(each.text, "; first run on ", each.repair_node, ": ", each.repair));
      } else if (!is_file || ++warnings <= kMostWarnings) {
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
    if (warnings > 0 && work.first_nodes[service_.name] == source) {
      work.warnings.insert(base::cat(
          "To copy all files that differ, run while ", service_.name, " is on ", source,
          ": systole sync ", base::shell_quote(service_.name), has_extras ? " --delete" : ""));
    }
  }

  const Takeover& takeover_;
  observer::Service service_;
  Origin origin_;  ///< of all its new programs
  std::vector<machines::Machine*> nodes_;
};

}  // namespace

void review_standbys(const Takeover& takeover, bool may_copy) {
  const xml::Element configuration = takeover.preview.configuration.root();
  const observer::ClusterFacts cluster = observer::read_cluster_facts(configuration);
  for (observer::Service& service : observer::read_services(configuration))
    StandbyReview(takeover, std::move(service)).run(cluster, may_copy);
}

}  // namespace systole::crmd::services
