#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crmd/admin/change/difference.h"
#include "crmd/admin/change/downtime.h"
#include "crmd/admin/change/own_actions.h"
#include "crmd/admin/change/proposal.h"
#include "crmd/prediction/prediction.h"
#include "lib/cib_model/snapshot_reader.h"
#include "lib/client/cib_client.h"

namespace systole::crmd::change {

/// A change and its consequences.
struct Preview {
  xml::Document cib;            ///< as it was read
  xml::Document configuration;  ///< after the change
  std::vector<ObjectChange> changes{};
  prediction::Prediction prediction{};
  /// The steps that were taken out of the prediction, because the cluster takes them anyway.
  std::vector<prediction::Step> background{};
  /// One for each step of the prediction.
  std::vector<std::optional<Downtime>> downtimes{};
  Warnings warnings{};
  /// Why the change cannot be made even with --force: access control, or an agent's verdict.
  std::optional<std::string> refusal{};
  /// Why the command would refuse it without --force, as clauses.
  std::vector<std::string> objections{};
  std::string advice = "To go on anyway, add --force.";  ///< what follows the objections
  /// The command has work to do even if the configuration stays as it is. That work may change the
  /// cluster, so the change is predicted again before its commit.
  bool has_work = false;
  /// The command interrupts a service in a way that the prediction does not contain.
  bool interrupts_otherwise = false;
  std::vector<std::string> other_interruptions{};  ///< lines that describe such interruptions
  /// The command takes the change back by itself.
  bool is_temporary = false;
  cib_model::ReadOptions read_options{};  ///< with which the prediction was made
  facts::Source source{};

  void object(const std::vector<std::string>& clauses) {
    objections.insert(objections.end(), clauses.begin(), clauses.end());
  }
  bool interrupts() const {
    return interrupts_otherwise || (!changes.empty() && prediction.interrupts());
  }
};

/// Reads the whole CIB. Errors: kPermission if access control hides what a prediction needs.
base::Result<xml::Document> read_whole_cib(client::CibClient& target);

/// Reads the CIB and predicts what `change` would do to it. Nothing is changed.
base::Result<Preview> make_preview(const Invocation& invocation);

/// What the cluster in `cib` would do with another configuration. `cib` is as before afterwards.
base::Result<prediction::Prediction> predict_with(xml::Element cib, xml::Element configuration,
                                                  const cib_model::ReadOptions& options);

/// The objects that the change touches, the resources that they name or host, and their relatives.
ResourceIds edited_resources(const Preview& preview);

/// The outermost resources that run now, and that the change leaves stopped.
std::vector<std::string> left_stopped(const Preview& preview);

/// A copy of the CIB with the new configuration.
xml::Document changed_cib(const Preview& preview);

/// For a preview whose stops are followed by starts in a later change.
void add_restart_downtimes(Preview& preview);

/// Identifies the changes, actions and objections that a preview shows. It does not depend on any
/// secret.
std::string plan_id(const Preview& preview);

}  // namespace systole::crmd::change
