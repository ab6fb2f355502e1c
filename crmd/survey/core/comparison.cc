#include "crmd/survey/core/comparison.h"

#include <algorithm>
#include <set>

#include "crmd/survey/core/foreign_programs.h"
#include "crmd/survey/core/paths.h"
#include "lib/base/natural_order.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

using base::cat;
using base::shell_quote;
namespace rule = model::readiness_rule;

/// An empty value if there is no such entry.
template <typename Value>
const Value& entry_of(const std::map<std::string, Value>& map, const std::string& key) {
  static const Value kEmpty{};
  const auto found = map.find(key);
  return found == map.end() ? kEmpty : found->second;
}

/// Empty if the standby's file will do.
std::string difference_of(const File& needed, const File& found) {
  if (needed.type != found.type) return "the type";
  const bool differs_by_host =
      !needed.neutral_digest.empty() && needed.neutral_digest == found.neutral_digest;
  if (!needed.digest.empty() && needed.digest != found.digest && !differs_by_host)
    return needed.type == File::Type::kLink ? "the link's target" : "the content";
  if (!needed.owner.empty() && needed.owner != found.owner)
    return cat("the owner (", found.owner, " instead of ", needed.owner, ")");
  if (!needed.mode.empty() && needed.mode != found.mode)
    return cat("the mode (", found.mode, " instead of ", needed.mode, ")");
  if (!needed.mode.empty() && needed.capabilities != found.capabilities) return "the capabilities";
  return "";
}

class Comparison {
 public:
  Comparison(const NodePair& pair, std::string_view accepted)
      : pair_(pair),
        needs_(pair.serving.needs),
        has_(pair.standby),
        source_(pair.serving.node),
        standby_(pair.standby_name),
        accepted_(accepted),
        sync_("systole sync " + shell_quote(pair.service.name)) {}

  model::ReadinessFindings run(UnixTime now, std::map<std::string, UnixTime>& differing_since) {
    compare_programs();
    // Whoever accepts that a node lacks the program does not want to hear of its files.
    if (std::ranges::any_of(findings_, [&](const model::ReadinessFinding& each) {
          return model::is_accepted(accepted_, each.rule, each.subject);
        }))
      return findings_;
    const model::ReadinessFindings files = compare_files();
    compare_packages(now, differing_since);
    compare_listeners();
    std::ranges::copy(compare_servers(pair_), std::back_inserter(findings_));
    compare_images();
    compare_networks();
    compare_guests();
    std::ranges::copy(compare_accounts(pair_), std::back_inserter(findings_));
    for (const model::ReadinessFinding& each : files) require_owner(each.subject);
    compare_hosts();
    std::ranges::copy(files, std::back_inserter(findings_));
    return findings_;
  }

 private:
  void add(std::string_view kind, const std::string& subject, const std::string& text,
           const std::string& repair, const std::string& node = "") {
    const auto is_same = [&](const model::ReadinessFinding& each) {
      return each.rule == kind && each.subject == subject;
    };
    if (std::ranges::none_of(findings_, is_same))
      findings_.push_back({std::string(kind), subject, text, repair, node});
  }

  std::string over_ssh(const std::string& command) const {
    return cat("ssh ", shell_quote(pair_.standby_address), " ", command);
  }

  bool has_other_version(const std::string& package) const {
    if (!needs_.packages.contains(package) || !has_.packages.contains(package)) return false;
    const std::string& needed = needs_.packages.at(package).version;
    const std::string& found = has_.packages.at(package).version;
    return has_other_processor() ? source_version(needed) != source_version(found)
                                 : needed != found;
  }

  bool has_other_processor() const {
    return !needs_.processor.empty() && needs_.processor != has_.processor;
  }

  /// Whether a copy would be useless on the standby. A package can also generate its scripts and
  /// tables for one processor.
  bool is_for_one_processor(const std::string& path, const File& needed, const File& found) const {
    return has_other_processor() && (needed.is_native || found.is_native ||
                                     (is_system_file(path) && needed.type == found.type));
  }

  /// Such a file is missing, or its package is. Only a person knows whether two builds are alike.
  void compare_native_file(const std::string& path, const File& needed, const File& found,
                           model::ReadinessFindings& files) {
    if (blame_package(path, needed, found) || !needed.package.empty() || names_processor(path) ||
        !needed.is_native || needed.type != File::Type::kFile)
      return;
    if (found.type == File::Type::kAbsent || needed.digest == found.digest) {
      files.push_back({std::string(rule::kFileDiffers), path,
                       cat(path, " is a program for ", needs_.processor, ", and ", standby_,
                           " needs a build of it for ", has_.processor)});
    }
  }

  void compare_programs() {
    for (const auto& [name, needed] : needs_.programs) {
      const std::string& state = entry_of(has_.programs, name).state;
      if (needed.state != "loaded" || state == "loaded" || state.empty()) continue;
      const File& file = entry_of(needs_.files, needed.file);
      const std::string text = cat(standby_, " cannot run ", needed.resource, ": ", name, " is ",
                                   state == "not-found" ? "not installed"
                                   : state == "masked"  ? "masked"
                                                        : "invalid");
      if (state == "masked") {
        explained_.merge(administrators_unit_paths(name));
        add(rule::kAgentMissing, needed.resource, text, "systemctl unmask " + shell_quote(name),
            standby_);
      } else if (!file.package.empty() && !has_.packages.contains(file.package)) {
        explained_.insert(file.package);
        add(rule::kAgentMissing, needed.resource, text,
            "apt-get install " + shell_quote(file.package), standby_);
      } else {
        add(rule::kAgentMissing, needed.resource, text, sync_ + " && systemctl daemon-reload",
            standby_);
      }
    }
  }

  /// Whether a missing package, or another version of one, causes the difference.
  bool blame_package(const std::string& path, const File& needed, const File& found) {
    const bool is_extra = needed.type == File::Type::kAbsent;
    const std::string& package = is_extra ? found.package : needed.package;
    const bool is_edited = found.type != File::Type::kAbsent && found.package.empty();
    const bool is_missing = !is_extra && !package.empty() && !has_.packages.contains(package);
    if (!is_missing && (is_edited || !has_other_version(package))) return false;
    if (!model::is_accepted(accepted_, rule::kFileDiffers, path)) blamed_.emplace(package, path);
    return true;
  }

  void compare_file(const std::string& path, model::ReadinessFindings& files) {
    const File& needed = entry_of(needs_.files, path);
    const File& found = entry_of(has_.files, path);
    if (is_for_one_processor(path, needed, found))
      return compare_native_file(path, needed, found, files);
    const std::string difference = difference_of(needed, found);
    if (difference.empty() || explained_.contains(path) || blame_package(path, needed, found))
      return;
    model::ReadinessFinding finding{std::string(rule::kFileDiffers), path, "", sync_};
    if (needed.type == File::Type::kRemoteMount) {
      finding.text = cat(path, " is mounted on ", source_, ", but not on ", standby_);
      finding.repair = "mount " + shell_quote(path);
      finding.repair_node = standby_;
    } else if (needed.type == File::Type::kAbsent) {
      finding.text = cat(path, " exists on ", standby_, ", but not on ", source_);
      // It may have been deleted by mistake, and then this is its last copy.
      finding.repair = "systole sync " + shell_quote(path);
      finding.repair_node = standby_;
      has_extra_files_ = true;
    } else if (found.type == File::Type::kAbsent) {
      finding.text = cat(path, " exists on ", source_, ", but not on ", standby_);
    } else {
      finding.text =
          cat(path, " on ", standby_, " differs from that on ", source_, " in ", difference);
    }
    files.push_back(std::move(finding));
  }

  model::ReadinessFindings compare_files() {
    model::ReadinessFindings files;
    for (const auto& each : needs_.files) compare_file(each.first, files);
    for (const auto& each : has_.files) {
      if (!needs_.files.contains(each.first)) compare_file(each.first, files);
    }
    return files;
  }

  /// `systole sync` cannot copy a file whose owner is missing.
  void require_owner(const std::string& path) {
    if (model::is_accepted(accepted_, rule::kFileDiffers, path)) return;
    if (const auto found = find_missing_owner(pair_, path, entry_of(needs_.files, path).owner))
      add(found->rule, found->subject, found->text, found->repair, found->repair_node);
  }

  void compare_packages(UnixTime now, std::map<std::string, UnixTime>& differing_since) {
    std::erase_if(differing_since, [&](const auto& each) { return !blamed_.contains(each.first); });
    for (const auto& [name, path] : blamed_) {
      const Package& needed = entry_of(needs_.packages, name);
      const Package& found = entry_of(has_.packages, name);
      if (!found.version.empty() || came_with_update(needed)) {
        // The later installation began the difference, also if another node was the standby then.
        const UnixTime began = std::min(now, std::max(needed.installed, found.installed));
        if (differing_since.emplace(name, began).first->second > now - kPackageGrace) continue;
      }
      if (explained_.contains(name)) continue;
      if (found.version.empty()) {
        add(rule::kPackageDiffers, name,
            cat(standby_, " lacks the package ", name, ", which has ", path),
            "apt-get install " + shell_quote(name), standby_);
        continue;
      }
      add(rule::kPackageDiffers, name,
          cat("The package ", name, " has differed for more than seven days: ", source_, " has ",
              needed.version, ", and ", standby_, " has ", found.version),
          "apt-get install --only-upgrade " + shell_quote(name),
          base::naturally_less(needed.version, found.version) ? source_ : standby_);
    }
  }

  /// A new version can depend on a package that the standby will get with its own update.
  bool came_with_update(const Package& package) const {
    constexpr UnixTime kOneRun = 600;
    return package.is_dependency && std::ranges::any_of(blamed_, [&](const auto& each) {
             return has_other_version(each.first) &&
                    std::abs(needs_.packages.at(each.first).installed - package.installed) <
                        kOneRun;
           });
  }

  void compare_listeners() {
    for (const Listener& found : has_.listeners) {
      if (std::ranges::none_of(needs_.listeners,
                               [&](const Listener& each) { return each.conflicts_with(found); }))
        continue;
      add(rule::kPortTaken, found.port,
          cat("The port ", found.port, " on ", standby_, " is taken by ", found.holder),
          found.release, standby_);
    }
    for (const auto& [address, file] : has_.bound_addresses) {
      add(rule::kAddressMissing, address,
          cat(file, " makes ", pair_.service.name, " listen at ", address, ", which ", standby_,
              " does not have"),
          rebind_command(pair_.service, address, file), source_);
    }
  }

  void compare_images() {
    for (const auto& [name, needed] : needs_.images) {
      const bool exists = has_.images.contains(name);
      const bool is_comparable = !needed.digest.empty() && !has_other_processor();
      if (exists && (!is_comparable || needed.digest == has_.images.at(name).digest)) continue;
      const std::string text = exists ? cat("The image ", name, " on ", standby_,
                                            " is not the one that runs on ", source_)
                                      : cat(standby_, " lacks the image ", name);
      // `docker load` does not restore a name that has a digest.
      if (!is_comparable || name.find('@') != std::string::npos) {
        add(rule::kImageDiffers, name, text, "docker pull " + shell_quote(name), standby_);
        continue;
      }
      add(rule::kImageDiffers, name, text,
          cat("docker save ", shell_quote(name), " | ", over_ssh("docker load"),
              needed.is_outdated ? " && systole restart " + shell_quote(pair_.service.name) : ""),
          source_);
    }
  }

  void compare_networks() {
    for (const Network& each : needs_.networks) {
      if (std::ranges::count(has_.networks, each) > 0) continue;
      const std::string name = shell_quote(each.name);
      if (each.kind == Network::Kind::kDocker) {
        add(rule::kNetworkMissing, each.name, cat(standby_, " lacks Docker's network ", each.name),
            cat("docker network create ", each.options, name), standby_);
      } else if (each.kind == Network::Kind::kLibvirt) {
        const std::string start =
            cat("virsh net-uuid ", name, " || virsh net-define /dev/stdin; virsh net-autostart ",
                name, " && virsh net-start ", name);
        add(rule::kNetworkMissing, each.name,
            cat(standby_, " lacks the active network ", each.name),
            cat("virsh net-dumpxml --inactive ", name, " | ", over_ssh(shell_quote(start))),
            source_);
      } else {
        add(rule::kNetworkMissing, each.name,
            cat(standby_, " lacks the interface ", each.name,
                "; add it to that node's network settings"),
            "");
      }
    }
  }

  void compare_guests() {
    for (const auto& [name, digest] : needs_.guests) {
      if (digest == entry_of(has_.guests, name)) continue;
      add(rule::kGuestDiffers, name,
          has_.guests.contains(name) ? cat("The definition of the guest ", name, " on ", standby_,
                                           " differs from that on ", source_)
                                     : cat("The guest ", name, " is not defined on ", standby_),
          sync_);
    }
    for (const auto& [key, title] : needs_.facilities) {
      if (!has_.facilities.contains(key))
        add(rule::kGuestDiffers, key.substr(key.rfind(' ') + 1), cat(standby_, " lacks ", title),
            "");
    }
  }

  void compare_hosts() {
    // A hosts file that blocks advertisements has tens of thousands of names.
    constexpr std::size_t kMostFindings = 200;
    if (!needs_.has_hosts || model::is_accepted(accepted_, rule::kFileDiffers, kHostsFile)) return;
    for (const Inventory* side : {&needs_, &has_}) {
      for (const auto& each : side->hosts) {
        const std::string& needed = entry_of(needs_.hosts, each.first);
        const std::string& found = entry_of(has_.hosts, each.first);
        if (needed == found || needed == kOwnHost || found == kOwnHost ||
            findings_.size() >= kMostFindings)
          continue;
        add(rule::kHostDiffers, each.first,
            cat("The entry for ", each.first, " in /etc/hosts differs between ", source_, " and ",
                standby_),
            // The option would also delete those files.
            needed.empty() && !has_extra_files_ ? sync_ + " --delete" : sync_);
      }
    }
  }

  const NodePair& pair_;
  const Inventory& needs_;
  const Inventory& has_;
  const std::string& source_;
  const std::string& standby_;
  std::string_view accepted_;
  std::string sync_;
  model::ReadinessFindings findings_;
  /// The paths and packages that the finding on a program already covers.
  std::set<std::string> explained_;
  std::map<std::string, std::string> blamed_;  ///< packages, each with a file that differs
  bool has_extra_files_ = false;               ///< on the standby
};

}  // namespace

model::ReadinessFindings compare(const NodePair& pair, std::string_view accepted, UnixTime now,
                                 std::map<std::string, UnixTime>& differing_since) {
  return Comparison(pair, accepted).run(now, differing_since);
}

}  // namespace systole::observer
