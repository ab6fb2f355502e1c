#include "crmd/admin/change/proposal.h"

#include <algorithm>
#include <tuple>

#include "crmd/admin/change/maintenance.h"
#include "crmd/admin/change/masked_values.h"
#include "crmd/admin/change/operations.h"
#include "crmd/admin/change/patch_file.h"
#include "crmd/admin/change/recorded_values.h"
#include "crmd/admin/change/revert.h"
#include "lib/base/strings.h"
#include "lib/cib/schemas.h"
#include "lib/cib/upgrade/upgrade.h"
#include "lib/client/cib_file.h"

namespace systole::crmd::change {
namespace {

using base::cat;
using base::Errc;
using base::Result;

constexpr std::size_t kViolationsShown = 5;
constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";

/// Afterwards, only the elements that come from the user's file have a line number.
void clear_line_numbers(xml::Element element, xml::Element without_line) {
  element.take_line_of(without_line);
  for (const xml::Element child : element.children()) clear_line_numbers(child, without_line);
}

/// A CIB with the root attributes of `cib`, this configuration, and an empty status.
xml::Document cib_around(xml::Element cib, xml::Element configuration) {
  xml::Document result = xml::Document::create("cib");
  for (const xml::Attribute attribute : cib.attributes()) {
    result.root().set_attribute(attribute.name, attribute.value);
  }
  result.root().append_copy(configuration);
  result.root().append("status");
  return result;
}

bool has_statements(std::string_view text) {
  const auto is_statement = [](std::string_view line) {
    return !base::trim(line).empty() && !base::trim(line).starts_with('#');
  };
  const std::vector<std::string_view> lines = base::split(text, "\r\n");
  return std::any_of(lines.begin(), lines.end(), is_statement);
}

/// The cluster's CIB is valid, so a reference that is broken in the user's view of it (`known`)
/// leads to a hidden element. The cluster validates the whole CIB again when it is changed.
void drop_references_to_hidden_elements(std::vector<xml::Violation>& violations,
                                        const std::vector<xml::Violation>& known) {
  std::erase_if(violations, [&](const xml::Violation& violation) {
    return violation.is_reference &&
           std::any_of(known.begin(), known.end(), [&](const xml::Violation& other) {
             return other.message == violation.message;
           });
  });
}

/// An edit of a copy raises its epoch, possibly beyond the cluster's, but leaves the time at which
/// the cluster last wrote it. A template has no such time, and its epoch means nothing.
bool is_outdated_copy(xml::Element copy, xml::Element cib) {
  const auto written = copy.attribute("cib-last-written");
  if (!written) return false;
  const cib::Version own = cib::read_version(copy);
  const cib::Version current = cib::read_version(cib);
  return written != cib.attribute_or("cib-last-written", *written) ||
         std::tie(own.admin_epoch, own.epoch) < std::tie(current.admin_epoch, current.epoch);
}

/// Builds the new configuration inside a CIB of its own.
class Draft {
 public:
  explicit Draft(xml::Element cib)
      : current_(cib_around(cib, cib.first_child("configuration"))),
        draft_(xml::Document::create("cib")) {
    clear_line_numbers(current_.root(), draft_.root());
    draft_ = current_.clone();
  }

  xml::Element root() const { return draft_.root(); }
  xml::Element configuration() const { return root().first_child("configuration"); }

  Result<void> load(std::string_view text, Unmentioned unmentioned) {
    if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
    if (text.find('\0') != std::string_view::npos) {
      return {Errc::kInvalidArgument, "the file is not UTF-8 text; save it as UTF-8"};
    }
    // A template that failed must not be read as the wish to remove everything.
    if (!has_statements(text)) return {Errc::kInvalidArgument, "the file has no configuration"};
    is_from_whole_file_ = true;
    if (!base::trim(text).starts_with('<')) return load_crmsh(text, unmentioned);
    const auto document = xml::Document::parse(text);
    if (!document) return document.error();
    if (unmentioned == Unmentioned::kKeep) {
      return {Errc::kUsage, "--merge works only with crmsh's syntax; for XML, use a patch"};
    }
    const xml::Element top = document->root();
    if (top.is("diff")) {
      is_from_whole_file_ = false;
      auto applied = apply_patch_file(draft_, top, warnings_);
      if (applied) accept_removed_remote_entries();
      return applied;
    }
    if (top.is("cib")) {
      is_outdated_ = is_outdated_copy(top, current_.root());
      return load_cib(top);
    }
    if (!top.is("configuration")) {
      return {Errc::kInvalidArgument, cat("line ", top.line(), ": element ", top.name(),
                                          ": expected <cib>, <configuration> or <diff>")};
    }
    draft_ = cib_around(current_.root(), top);
    return {};
  }

  Result<void> revert(const std::string& name, const facts::Source& source) {
    const auto history = source.open_history();
    if (!history) return history.error();
    auto reverted = revert_change(root(), name, **history, std::string(client::kCibDirectory));
    if (reverted) accept_removed_remote_entries();
    return reverted;
  }

  /// Adds what a file cannot say: the cluster's own parts, what agents have recorded, and the
  /// secrets behind masks.
  Result<void> complete() {
    const xml::Element current = current_.root().first_child("configuration");
    const Result<void> kept = keep_cluster_parts(configuration(), current, warnings_);
    if (!kept) return kept.error();
    keep_recorded_values(configuration(), current, warnings_);
    return restore_masked_values(configuration(), current, warnings_);
  }

  /// A patch or a revert says what it removes, but a whole file may only be unaware of something.
  void keep_maintenance() {
    if (!is_from_whole_file_) return;
    keep_marked_maintenance(configuration(), current_.root().first_child("configuration"),
                            warnings_);
  }

  Result<void> validate(Visibility visibility) const {
    const auto schema = root().attribute("validate-with");
    if (!schema) return {};
    cib::Schemas schemas(cib::Schemas::default_directory());
    auto violations = schemas.validate(draft_);
    if (!violations) return violations.error();
    if (visibility == Visibility::kFiltered && !violations->empty()) {
      const auto known = schemas.validate(current_);
      if (known) drop_references_to_hidden_elements(*violations, *known);
    }
    if (violations->empty()) return {};
    std::string message = cat("the configuration does not fit the schema ", *schema, ":");
    for (std::size_t i = 0; i < std::min(violations->size(), kViolationsShown); ++i) {
      const xml::Violation& violation = (*violations)[i];
      if (violation.element.empty() && i > 0) continue;
      message += cat("\n  ", violation.line > 0 ? cat("line ", violation.line, ": ") : "",
                     violation.element.empty() ? "" : cat("element ", violation.element, ": "),
                     violation.message);
    }
    if (uses_newer_schema_) {
      message += "\n  The file names a newer schema; upgrade the cluster with cibadmin --upgrade.";
    }
    return {Errc::kSchema, message};
  }

  Proposal finish() && {
    if (is_outdated_ &&
        !xml::same_content(configuration(), current_.root().first_child("configuration"))) {
      warnings_.emplace_back(
          "The file is a copy of an older configuration. The plan also undoes what was changed "
          "since the copy was made; see systole history changes.");
    }
    return {xml::Document::copy_of(configuration()), std::move(warnings_)};
  }

 private:
  /// The entry of a remote node only holds its attributes, so a patch or a revert may remove it.
  void accept_removed_remote_entries() {
    const xml::Element nodes = current_.root().first_child("configuration").first_child("nodes");
    if (!nodes) return;
    const auto entries = nodes.children("node");
    for (xml::Element node : std::vector<xml::Element>(entries.begin(), entries.end())) {
      const bool is_removed = !find_node(configuration(), node.attribute_or("uname", ""));
      if (is_removed && node.attribute("type") == "remote") node.remove();
    }
  }

  Result<void> load_crmsh(std::string_view text, Unmentioned unmentioned) {
    const auto loaded = load_with_crmsh(current_, text, unmentioned, warnings_);
    if (!loaded) return loaded.error();
    clear_line_numbers(loaded->root(), current_.root());
    return load_cib(loaded->root());
  }

  Result<void> load_cib(xml::Element cib) {
    const auto configurations = cib.children("configuration");
    if (std::distance(configurations.begin(), configurations.end()) != 1) {
      return {Errc::kInvalidArgument,
              cat("line ", cib.line(), ": element cib: expected exactly one <configuration>")};
    }
    const std::string schema(cib.attribute_or("validate-with", ""));
    const std::string_view own_schema = current_.root().attribute_or("validate-with", "");
    uses_newer_schema_ = cib::schema_index(schema) > cib::schema_index(own_schema);
    if (cib::language_of(schema) > 0 && cib::language_of(schema) < cib::language_of(own_schema)) {
      if (auto rewritten = cib::rewrite(cib, own_schema); !rewritten) return rewritten;
    }
    for (const std::string_view name : {"remote-tls-port", "remote-clear-port"}) {
      if (!cib.attribute(name) || cib.attribute(name) == current_.root().attribute(name)) continue;
      warnings_.push_back(
          cat("The attribute ", name, " of <cib> is ignored; set it with cibadmin."));
    }
    draft_ = cib_around(current_.root(), cib.first_child("configuration"));
    return {};
  }

  xml::Document current_;
  xml::Document draft_;
  Warnings warnings_;
  bool uses_newer_schema_ = false;
  bool is_from_whole_file_ = false;
  bool is_outdated_ = false;
};

Result<void> apply_operations(xml::Element configuration, const ChangeRequest& change) {
  for (const std::string& node : change.standby_nodes) {
    if (auto done = put_in_standby(configuration, node); !done) return done;
  }
  for (const auto& [resource, node] : change.moves) {
    if (auto done = move_resource(configuration, resource, node); !done) return done;
  }
  return change.edit ? change.edit(configuration) : Result<void>();
}

base::Error about(const ChangeRequest& change, const base::Error& error) {
  if (!change.revert.empty()) {
    return {error.code, cat("cannot revert change ", change.revert, ": ", error.message)};
  }
  if (change.file.empty()) return error;
  return {error.code,
          cat(change.file == "-" ? "standard input" : change.file, ": ", error.message)};
}

}  // namespace

Result<Proposal> propose(xml::Element cib, const Invocation& invocation, Visibility visibility) {
  const ChangeRequest& change = invocation.change;
  Draft draft(cib);
  Result<void> done;
  if (change.content) {
    done = draft.load(*change.content, change.unmentioned);
  } else if (!change.file.empty()) {
    const auto content = client::read_input_file(change.file);
    if (!content) return content.error();
    done = draft.load(content->text, change.unmentioned);
  } else if (!change.revert.empty()) {
    done = draft.revert(change.revert, invocation.source);
  }
  if (done) done = draft.complete();
  if (!done) return about(change, done.error());
  if (!change.ends_omitted_maintenance) draft.keep_maintenance();
  if (done = apply_operations(draft.configuration(), change); !done) return done.error();
  if (done = draft.validate(visibility); !done) return about(change, done.error());
  Proposal proposal = std::move(draft).finish();
  if (change.file.starts_with(cat(client::kCibDirectory, "/conflict-"))) {
    proposal.warnings.emplace_back(
        "The file replaces the whole configuration, including the changes of the other partition. "
        "Delete the conflict file afterwards to dismiss its warning.");
  }
  return proposal;
}

}  // namespace systole::crmd::change
