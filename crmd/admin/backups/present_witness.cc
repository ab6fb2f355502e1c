#include "crmd/admin/backups/present_witness.h"

#include "crmd/admin/machines/witness_files.h"
#include "lib/witness/settings.h"

namespace systole::crmd::backups {
namespace {

/// Empty unless the node has the settings.
base::Result<services::StoredFiles> read_witness_files(const machines::NewNode& node) {
  services::StoredFiles files;
  if (node.state == machines::NewNode::State::kUnused) return files;
  const auto tree = node.session->list(machines::kWitnessFolder, machines::Depth::kTree);
  if (!tree) return tree.error();
  for (const machines::FileInfo& info : *tree) {
    const auto content = info.kind == machines::FileInfo::Kind::kFile
                             ? node.session->read(info.path)
                             : std::optional<std::string>();
    if (!content) return content.error();
    files.push_back({info, content->value_or("")});
  }
  if (services::content_of(files, witness::kSettingsPath).empty()) files.clear();
  return files;
}

}  // namespace

base::Result<bool> keep_present_witness(const std::vector<machines::NewNode>& nodes,
                                        std::vector<services::StoredFiles>& pending) {
  services::StoredFiles present;
  std::vector<services::StoredFiles*> lacking;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    std::erase_if(pending[i], [](const services::StoredFile& file) {
      return machines::is_witness_path(file.info.path);
    });
    auto files = read_witness_files(nodes[i]);
    if (!files) return files.error();
    if (!files->empty()) {
      present = *std::move(files);
    } else if (nodes[i].state != machines::NewNode::State::kRunning) {
      lacking.push_back(&pending[i]);
    }
  }
  for (services::StoredFiles* files : lacking)
    files->insert(files->end(), present.begin(), present.end());
  return !present.empty();
}

}  // namespace systole::crmd::backups
