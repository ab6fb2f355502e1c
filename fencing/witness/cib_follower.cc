#include "fencing/witness/cib_follower.h"

#include <algorithm>
#include <filesystem>

#include "fencing/shell/standing.h"
#include "fencing/witness/configuration.h"
#include "lib/base/strings.h"
#include "lib/corosync_conf/source.h"
#include "lib/ocf/unit_name.h"

namespace systole::witness {
namespace {

/// A control group has the unit's own name, and not that of an alias such as mysql.service.
std::string own_name_of(const std::string& unit) {
  for (const char* folder : {"/etc/systemd/system/", "/lib/systemd/system/"}) {
    std::error_code error;
    const std::filesystem::path file = std::filesystem::canonical(folder + unit, error);
    if (!error) return file.filename();
  }
  return unit;
}

std::vector<std::string> read_peer_addresses(const std::string& own_name) {
  std::vector<std::string> addresses;
  const auto settings = corosync_conf::read_file(corosync_conf::kDefaultPath);
  if (!settings) return addresses;
  for (const corosync_conf::Node& node : settings->nodes) {
    if (node.name == own_name) continue;
    for (const auto& link : node.links) addresses.push_back(link.second);
  }
  return addresses;
}

}  // namespace

void CibFollower::start(const std::string& node) {
  thread_.loop().post([this, node] {
    node_ = node;
    const auto lost = [this](const base::Error&) {
      CibFacts facts = facts_;
      facts.has_manager = facts.is_stopping = false;
      tell(facts);
    };
    watcher_ = std::make_unique<client::CibWatcher>(
        thread_.loop(), "systole-guard",
        client::CibWatcher::Handlers{
            .changed = [this](const xml::Document& cib,
                              xml::Element patch) { read(cib.root(), static_cast<bool>(patch)); },
            .lost = lost});
    watcher_->start();
  });
}

void CibFollower::read(xml::Element cib, bool is_patched) {
  CibFacts facts{.has_manager = true,
                 .is_drained = fencing::read_standing(cib, node_) == fencing::Standing::kDrained,
                 .scope = facts_.scope,
                 .peer_addresses = facts_.peer_addresses};
  const std::string_view shutdown = fencing::read_transient_attribute(cib, node_, "shutdown");
  facts.is_stopping = !shutdown.empty() && shutdown != "0";
  const std::string version =
      base::cat(cib.attribute_or("admin_epoch", ""), ".", cib.attribute_or("epoch", ""));
  if (std::exchange(version_, version) != version || !is_patched) {
    facts.scope = cib::read_witness_scope(cib);
    facts.peer_addresses = read_peer_addresses(node_);
    for (const std::string& type : std::exchange(facts.scope.units, {})) {
      const std::string unit = ocf::unit_name(type);
      facts.scope.units.insert(facts.scope.units.end(), {unit, own_name_of(unit)});
    }
  }
  for (const std::string_view id : fencing::read_active_resources(cib, node_)) {
    facts.running += std::ranges::count(facts.scope.single, id);
  }
  if (!node_.empty()) facts.configuration = read_configuration(cib, node_, facts.scope);
  tell(facts);
}

void CibFollower::tell(const CibFacts& facts) {
  if (std::exchange(facts_, facts) != facts) main_.post([this, facts] { changed_(facts); });
}

}  // namespace systole::witness
