#include <string>
#include <vector>

#include "crmd/tools/monitor/section_list.h"
#include "lib/base/strings.h"
#include "lib/cib/storage_notices.h"

namespace systole::crmd::monitor {
namespace {

struct NodeNotices {
  std::string node;
  cib::StorageNotices notices;
};

/// The notices of the nodes that have any. They are shown with the failures.
std::vector<NodeNotices> storage_notices(const View& view) {
  std::vector<NodeNotices> found;
  const xml::Element status = view.cib ? view.cib.first_child("status") : xml::Element();
  if (!status || !view.sections.has(Section::kFailures)) return found;
  for (const xml::Element state : status.children("node_state")) {
    cib::StorageNotices notices = cib::read_storage_notices(state);
    // A conflict file outlasts its node's membership; the state of the disk is unknown by then.
    if (state.attribute("crmd") != "online") notices.disk_error.clear();
    if (notices == cib::StorageNotices{}) continue;
    found.push_back({std::string(state.attribute_or("uname", state.id())), std::move(notices)});
  }
  return found;
}

}  // namespace

void print_storage(const View& view, Page& page) {
  const std::vector<NodeNotices> found = storage_notices(view);
  if (found.empty()) return;
  page.begin("Configuration Warnings");
  for (const auto& [node, notices] : found) {
    for (const std::string& file : notices.conflict_files) {
      page.output().item(base::cat(cib::describe_conflict(node, file),
                                   " (delete the file to dismiss this warning)"));
    }
    if (!notices.disk_error.empty()) {
      page.output().item(cib::describe_disk_error(node, notices.disk_error));
    }
  }
  page.end();
}

void add_storage_xml(const View& view, cli::Element& root) {
  const std::vector<NodeNotices> found = storage_notices(view);
  if (found.empty()) return;
  cli::Element& warnings = root.add("configuration_warnings");
  for (const auto& [node, notices] : found) {
    for (const std::string& file : notices.conflict_files) {
      warnings.add("conflict").set("node", node).set("file", file);
    }
    if (!notices.disk_error.empty()) {
      warnings.add("disk_error").set("node", node).set("reason", notices.disk_error);
    }
  }
}

}  // namespace systole::crmd::monitor
