#include "crmd/admin/services/metadata_cache.h"

#include "crmd/admin/machines/site.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {

base::Result<ocf::Metadata> MetadataCache::load(const ocf::AgentName& agent) {
  const std::string name = ocf::to_string(agent);
  if (const auto found = loaded_.find(name); found != loaded_.end()) return found->second;
  const auto text = machines::Site::current().agent_metadata(agent);
  auto metadata = text ? ocf::parse_metadata(*text) : text.error();
  if (!metadata) {
    return {metadata.error().code,
            base::cat("cannot use the agent ", name, ": ", metadata.error().message)};
  }
  loaded_.emplace(name, *metadata);
  return metadata;
}

}  // namespace systole::crmd::services
