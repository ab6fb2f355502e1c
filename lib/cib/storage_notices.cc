#include "lib/cib/storage_notices.h"

#include "lib/base/strings.h"

namespace systole::cib {
namespace {

constexpr std::string_view kConflictsAttribute = "cib-conflicts";
constexpr std::string_view kDiskErrorAttribute = "cib-disk-error";

}  // namespace

StorageNotices read_storage_notices(xml::Element node_state) {
  StorageNotices notices;
  for (const std::string_view file :
       base::split(node_state.attribute_or(kConflictsAttribute, ""), " ")) {
    notices.conflict_files.emplace_back(file);
  }
  notices.disk_error = node_state.attribute_or(kDiskErrorAttribute, "");
  return notices;
}

void write_storage_notices(xml::Element node_state, const StorageNotices& notices) {
  node_state.set_attribute(kConflictsAttribute, base::join(notices.conflict_files, " "));
  node_state.set_attribute(kDiskErrorAttribute, notices.disk_error);
}

std::string describe_conflict(std::string_view node, std::string_view file) {
  return base::cat("Configuration changes on ", node,
                   " were overridden by another partition; they are saved on that node in ", file);
}

std::string describe_disk_error(std::string_view node, std::string_view error) {
  return base::cat("Node ", node,
                   " cannot write the configuration to disk, so redundancy is reduced: ", error);
}

}  // namespace systole::cib
