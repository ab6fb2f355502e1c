#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lib/xml/element.h"

namespace systole::cib {

/// Problems with the configuration on one node's disk. The node's controller publishes them as the
/// attributes `cib-conflicts` and `cib-disk-error` of its `node_state`.
struct StorageNotices {
  std::vector<std::string> conflict_files;  ///< paths on that node, without spaces
  std::string disk_error;                   ///< empty while the node can write

  bool operator==(const StorageNotices&) const = default;
};

StorageNotices read_storage_notices(xml::Element node_state);
void write_storage_notices(xml::Element node_state, const StorageNotices& notices);

/// The sentences that logs, alerts and crm_mon use.
std::string describe_conflict(std::string_view node, std::string_view file);
std::string describe_disk_error(std::string_view node, std::string_view error);

}  // namespace systole::cib
