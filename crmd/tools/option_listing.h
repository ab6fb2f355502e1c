#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "lib/cli/output.h"
#include "lib/ocf/cluster_option.h"

namespace systole::crmd {

/// What --list-options prints. pcs and crmsh learn names, types and defaults from it.
struct OptionListing {
  std::string_view name;  ///< of the agent as whose metadata the XML describes the options
  std::string_view title;
  std::string_view description;
  std::vector<ocf::ClusterOption> options;
};

/// The cluster properties, with one entry for each spelling that is not obsolete.
OptionListing cluster_option_listing();

/// The parameters that all fence devices take.
OptionListing fencing_option_listing();

/// Whether text includes the advanced and the deprecated options. XML and JSON always do.
enum class ListedOptions : std::uint8_t { kCommon, kAll };

void print_option_listing(const OptionListing& listing, ListedOptions listed, cli::Output& output);

}  // namespace systole::crmd
