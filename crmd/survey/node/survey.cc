#include "crmd/survey/node/survey.h"

#include <endian.h>
#include <linux/capability.h>
#include <sys/utsname.h>
#include <sys/xattr.h>

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"
#include "lib/model/start_condition.h"

namespace systole::observer {
namespace {

constexpr const char* kShownProperties =
    "--property=Id,LoadState,FragmentPath,SourcePath,EnvironmentFiles,Environment,ExecStart,"
    "ExecStartPre,"
    "ExecStartPost,ExecStop,WorkingDirectory,User,StateDirectory,LogsDirectory,Triggers,Wants,"
    "Requires,BindsTo,"
    "ConsistsOf,BoundBy,ReadWritePaths,CacheDirectory,MainPID,CanReload,Type,Transient,TriggeredBy,"
    "ReloadResult";

std::string short_host_name() {
  utsname names{};
  uname(&names);
  const std::string name = names.nodename;
  return name.substr(0, name.find('.'));
}

/// The bits of the capabilities that the program gets when it is executed.
std::uint64_t capabilities_of(const std::string& path) {
  vfs_ns_cap_data value{};
  if (lgetxattr(path.c_str(), "security.capability", &value, sizeof value) <= 0) return 0;
  return std::uint64_t{le32toh(value.data[1].permitted)} << 32U | le32toh(value.data[0].permitted);
}

/// Each node writes the start conditions of its units by itself, with their folders.
bool has_only_our_condition(const std::string& folder) {
  if (folder_of(folder) != model::kAdministratorsUnits || !folder.ends_with(".d")) return false;
  const std::vector<std::string> entries = list_folder(folder, 2);
  return entries.size() == 1 && name_of(entries.front()) == model::kConditionDropIn;
}

/// The job of a timer or a socket, and the units that start and stop with `unit`.
std::set<std::string> parts_of(const Unit& unit) {
  std::set<std::string> parts = unit.related("Triggers");
  const std::set<std::string> bound = unit.related("ConsistsOf BoundBy");
  for (const std::string& each : unit.related("Wants Requires BindsTo")) {
    if (bound.contains(each)) parts.insert(each);
  }
  return parts;
}

}  // namespace

std::string own_processor() {
  utsname names{};
  uname(&names);
  return names.machine;
}

Survey::Survey(Caches& caches, const OwnNode& node, const ClusterFacts& cluster,
               const std::vector<Service>& services)
    : caches_(caches),
      node_(node),
      cluster_(cluster),
      services_(services),
      host_(short_host_name()),
      disk_(cluster.mounts),
      accounts_(read_text("/etc/passwd"), read_text("/etc/group"),
                read_text(std::string(kShadowFile))) {
  caches_.contents.configure(node.key, host_);
  caches_.packages.refresh();
  std::set<std::string> names;
  for (const Service& service : services) {
    for (const std::string& name : service.names_of(Member::Kind::kUnit)) names.insert(name);
  }
  show_units(names);
  std::set<std::string> parts;
  for (const std::string& name : names) parts.merge(parts_of(units_[name]));
  for (const Service& service : services) {
    for (const Member& member : service.members) parts.merge(required_units(member));
  }
  show_units(parts);
}

std::set<std::string> Survey::required_units(const Member& member) {
  if (member.kind == Member::Kind::kProject) return {"docker.service"};
  if (member.kind == Member::Kind::kGuest) return {"libvirtd.service"};
  std::set<std::string> names = unit(member.name).related("Requires BindsTo Triggers");
  std::erase_if(names, [](const std::string& each) {
    return !each.ends_with(".service") && !each.ends_with(".socket");
  });
  return names;
}

void Survey::show_units(const std::set<std::string>& names) {
  Queries::Query query{{"systemctl", "show", kShownProperties, "--"}};
  const std::size_t first = query.argv.size();
  // systemctl gives up at the first name that no unit can have.
  for (const std::string& name : names) {
    if (!name.empty() && name.find("@.") == std::string::npos) query.argv.push_back(name);
  }
  if (query.argv.size() == first) return;
  const std::string output = queries().ask(query).value_or("");
  std::string_view rest = output;
  for (std::size_t at = first; at < query.argv.size() && !rest.empty(); ++at) {
    const std::string_view shown = rest.substr(0, rest.find("\n\n"));
    units_[query.argv[at]] = Unit(shown);
    rest.remove_prefix(std::min(shown.size() + 2, rest.size()));
  }
}

Digester Survey::digester() const {
  return [this](std::string_view text) { return caches_.contents.digest(text); };
}

std::set<std::string> Survey::owners_of(const Member& member) {
  if (member.kind == Member::Kind::kAgent) return {member.id};
  if (member.kind != Member::Kind::kUnit) return {};
  const Unit& shown = unit(member.name);
  std::set<std::string> owners = parts_of(shown);
  // The member may name an alias.
  const std::string id = shown.id().empty() ? member.name : shown.id();
  units_.emplace(id, shown);
  owners.insert(id);
  return owners;
}

std::string Survey::service_of(const std::string& owner) {
  for (const Service& service : services_) {
    for (const Member& member : service.members) {
      if (owners_of(member).contains(owner)) return service.name;
    }
  }
  return "";
}

const Unit& Survey::foreign_unit(const std::string& name) {
  if (unit(name).id().empty()) show_units({name});
  return unit(name);
}

const ProcessTable& Survey::processes() {
  if (!processes_) processes_ = list_processes();
  return *processes_;
}

const std::vector<pid_t>& Survey::processes_of(const std::string& owner) {
  static const std::vector<pid_t> kNone;
  const auto found = processes().by_owner.find(owner);
  return found == processes().by_owner.end() ? kNone : found->second;
}

bool Survey::has_lost_children(const std::string& owner) {
  return !processes_of(owner).empty() && processes().with_lost_children.contains(owner);
}

const std::map<ino_t, Listener>& Survey::listeners() {
  if (!listeners_) listeners_ = list_listeners();
  return *listeners_;
}

std::map<std::string, std::string> Survey::hosts() const {
  std::vector<std::string> own_names = cluster_.nodes;
  own_names.push_back(host_);
  return read_hosts(read_text(std::string(kHostsFile)), own_names, digester());
}

const Contents::Summary* Survey::summary_of(const std::string& path) {
  const auto status = disk_.status_of(path);
  return status && S_ISREG(status->st_mode) ? &contents().summarize(path, *status) : nullptr;
}

bool Survey::names_address(const std::string& path, const std::string& address) {
  const Contents::Summary* summary = summary_of(path);
  return summary != nullptr && summary->is_settings && mentions(read_text(path), address);
}

File Survey::describe_file(const std::string& path, bool with_content) {
  using Type = File::Type;
  const auto status = disk_.status_of(path);
  if (!status)
    return {disk_.place_of(path) == Disk::Place::kNetwork ? Type::kRemoteMount : Type::kAbsent};
  const mode_t mode = status->st_mode;
  if (S_ISDIR(mode) && has_only_our_condition(path)) return {};
  if (S_ISLNK(mode)) {
    // Tools differ in whether they write relative or absolute targets.
    const std::string target = read_link(path);
    return {.type = Type::kLink,
            .digest = contents().digest(normal_path(
                target.starts_with('/') ? target : base::cat(folder_of(path), "/", target))),
            .is_native = names_processor(path) || names_processor(target)};
  }
  File file{S_ISREG(mode)   ? Type::kFile
            : S_ISDIR(mode) ? Type::kFolder
                            : Type::kOther,
            accounts_.owner_text(status->st_uid, status->st_gid),
            base::cat(mode >> 9U & 7U, mode >> 6U & 7U, mode >> 3U & 7U, mode & 7U)};
  file.is_native = names_processor(path);
  if (!with_content || file.type != Type::kFile) return file;
  if ((mode & S_IXUSR) != 0) file.capabilities = capabilities_of(path);
  // A table such as aliases.db has random bytes, so the text from which it was made stands for it.
  const bool is_table = path.ends_with(".db") || path.ends_with(".lmdb");
  const Contents::Summary* source =
      is_table ? summary_of(path.substr(0, path.rfind('.'))) : nullptr;
  const Contents::Summary& summary =
      source != nullptr && source->is_settings ? *source : contents().summarize(path, *status);
  file.digest = summary.digest;
  file.neutral_digest = summary.neutral_digest;
  file.is_native |= summary.is_machine_code;
  return file;
}

void Survey::add_packages(Inventory& inventory) {
  std::vector<std::string> paths;
  for (const auto& [path, file] : inventory.files) {
    if (file.type != File::Type::kAbsent) paths.push_back(path);
  }
  packages().look_up(paths);
  for (const std::string& path : paths) {
    File& file = inventory.files[path];
    const Contents::Summary* summary = lies_in(path, "/etc") ? summary_of(path) : nullptr;
    file.package = packages().package_of(path, summary != nullptr ? summary->md5 : "");
    if (const auto package = packages().find(file.package))
      inventory.packages.emplace(file.package, *package);
  }
}

}  // namespace systole::observer
