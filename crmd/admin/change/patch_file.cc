#include "crmd/admin/change/patch_file.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/cib/apply_changes.h"
#include "lib/xml/children.h"
#include "lib/xml/xpath.h"

namespace systole::crmd::change {
namespace {

using base::cat;
using base::Errc;

base::Error change_error(xml::Element change, std::string_view why) {
  return {Errc::kPatchFailed, cat("line ", change.line(), ": element change: ", why)};
}

/// crm_diff begins its paths with the root of the files that it compared.
std::string full_path(xml::Element change) {
  const std::string_view path = change.attribute_or("path", "");
  return cat(path.starts_with("/configuration") ? "/cib" : "", path);
}

/// Whether the change creates something that is already there. Fails if it cannot be applied.
base::Result<bool> is_done(xml::Element cib, xml::Element change) {
  const std::string path = full_path(change);
  const std::string_view operation = change.attribute_or("operation", "");
  if (operation == "delete") return false;
  if (operation != "create" && operation != "modify" && operation != "move") {
    return change_error(change, cat("unknown operation '", operation, "'"));
  }
  const xml::Element target = xml::at_path(cib, path);
  if (!target) return change_error(change, cat("the configuration has no ", path));
  if (operation != "create" || change.nodes().empty()) return false;
  const xml::Element created = *change.nodes().begin();
  for (const xml::Element existing : target.nodes()) {
    if (xml::same_content(existing, created)) return true;
    if (!created.is_comment() && !created.id().empty() &&
        xml::element_name(existing) == xml::element_name(created)) {
      return change_error(change,
                          cat(xml::element_name(created), " already exists with other content"));
    }
  }
  return false;
}

base::Result<void> apply_selected(xml::Document& cib, const std::vector<xml::Element>& changes) {
  const xml::Document selected = xml::Document::create("diff");
  for (const xml::Element change : changes) {
    const auto done = is_done(cib.root(), change);
    if (!done) return done.error();
    if (!*done) selected.root().append_copy(change).set_attribute("path", full_path(change));
  }
  cib::Editor editor(cib);
  if (auto applied = cib::apply_changes(editor, selected.root()); !applied) return applied;
  editor.commit();
  return {};
}

base::Result<void> check_epoch(xml::Element cib, xml::Element patch) {
  if (!cib::names_versions(patch)) return {};
  const auto versions = cib::patchset_versions(patch);
  if (!versions) return versions.error();
  const cib::Version current = cib::read_version(cib);
  if (versions->source.admin_epoch == current.admin_epoch &&
      versions->source.epoch == current.epoch) {
    return {};
  }
  return {Errc::kOldData,
          cat("the patch was made for version ", cib::to_string(versions->source),
              " of the configuration, but the current version is ", cib::to_string(current),
              "; make the patch again, or make it with crm_diff --no-version")};
}

}  // namespace

base::Result<void> apply_patch_file(xml::Document& cib, xml::Element patch, Warnings& warnings) {
  if (patch.attribute("format") != "2") {
    return {Errc::kInvalidArgument,
            cat("line ", patch.line(), ": element diff: only patches of format 2 are supported")};
  }
  std::vector<xml::Element> deletions;
  std::vector<xml::Element> others;
  bool changes_status = false;
  for (const xml::Element change : patch.children("change")) {
    const std::string path = full_path(change);
    const bool deletes = change.attribute("operation") == "delete";
    if (path == "/cib" || path.starts_with("/cib/status")) {
      changes_status = changes_status || path != "/cib";
    } else if (!path.starts_with("/cib/configuration") ||
               (deletes && path == "/cib/configuration")) {
      return change_error(change, cat("the path '", path,
                                      "' is not inside the configuration; "
                                      "make the patch from two complete CIBs"));
    } else {
      (deletes ? deletions : others).push_back(change);
    }
  }
  if (changes_status) warnings.emplace_back("The patch's changes to the status are ignored.");
  const xml::Document original = xml::Document::copy_of(cib.root().first_child("configuration"));
  // A patch may delete an element and create it again, so the deletions must be done before we can
  // tell which creations are needed.
  base::Result<void> applied = apply_selected(cib, deletions);
  if (applied) applied = apply_selected(cib, others);
  // A patch between two <configuration> elements has made-up versions.
  const auto is_of_cib = [](xml::Element change) {
    return change.attribute_or("path", "").starts_with("/cib");
  };
  const auto changes = patch.children("change");
  const bool unchanged =
      applied && xml::same_content(original.root(), cib.root().first_child("configuration"));
  if (!unchanged && std::any_of(changes.begin(), changes.end(), is_of_cib)) {
    if (auto current = check_epoch(cib.root(), patch); !current) return current;
  }
  return applied;
}

}  // namespace systole::crmd::change
