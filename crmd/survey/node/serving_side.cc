#include <algorithm>
#include <ranges>

#include "crmd/survey/core/host_named_data.h"
#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/engines.h"
#include "crmd/survey/node/foreign_programs.h"
#include "crmd/survey/node/host_name.h"
#include "crmd/survey/node/inspection.h"
#include "crmd/survey/node/launchers.h"
#include "crmd/survey/node/owners.h"
#include "crmd/survey/node/session_folders.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/model/rows.h"

namespace systole::observer {
namespace {

constexpr const char* kReloadUnits = "systemctl daemon-reload";

/// Makes the profile of one service.
///
/// The files that were seen in use are not enough. The service may have started before the
/// observer, and the kernel does not report the links through which it has found a file. So its
/// definition, its settings and the paths that these name are added.
class Profiler {
 public:
  Profiler(Survey& survey, const Service& service, Memory& memory, ProcessSample sample)
      : survey_(survey),
        service_(service),
        memory_(memory),
        sample_(std::move(sample)),
        profile_{service.name, survey.node().name, survey.key_id()},
        files_(survey, memory.usage, profile_.needs),
        description_{profile_.needs, files_} {}

  Profile run(Caller caller, std::vector<LocalData> known_data) && {
    description_.local_data = std::move(known_data);
    profile_.needs.processor = own_processor();
    for (const std::string& path : service_.paths) files_.add_demanded(path);
    for (const Member& member : service_.members) describe_member(member, caller);
    describe_usage();
    if (service_.is_new) guess_data();
    // The daemon compares these folders as a whole, apart from any service.
    if (caller == Caller::kCommand) files_.add_applications();
    forget_masks();
    survey_.add_packages(profile_.needs);
    describe_accounts();
    const std::vector<Listener> listeners = describe_listeners();
    profile_.findings = judge_serving_node(service_, profile_, description_.local_data, listeners);
    if (!service_.is_new) add_failed_reloads();
    if (!service_.is_cloned)
      profile_.findings.append_range(judge_foreign_processes(
          service_, profile_.node, find_foreign_processes(survey_, service_)));
    profile_.folders = files_.homes();
    profile_.open_for_writing = std::move(sample_.open_for_writing);
    return std::move(profile_);
  }

  void append_settings(std::string& rows) && {
    for (const Member& member : service_.members) describe_member(member, Caller::kCommand);
    describe_usage();
    survey_.add_packages(profile_.needs);
    for (const auto& [path, each] : files_.settings()) {
      if (classify(path) == PathClass::kOrdinary &&
          survey_.disk().place_of(path) <= Disk::Place::kBorrowed &&
          (each.is_kept_unedited || profile_.needs.files[path].package.empty()))
        model::append_row({path, each.reload, each.installed_with}, rows);
    }
  }

 private:
  /// A mask is a finding of this node. The other nodes must not get it.
  void forget_masks() {
    for (const auto& [name, program] : profile_.needs.programs) {
      if (program.state != "masked") continue;
      for (const std::string& path : administrators_unit_paths(name)) {
        if (read_link(path) == "/dev/null") profile_.needs.files.erase(path);
      }
    }
  }

  void describe_member(const Member& member, Caller caller) {
    files_.set_reload(kReloadUnits);
    for (const std::string& name : survey_.required_units(member)) {
      const Unit& unit = survey_.unit(name);
      const std::string file = survey_.disk().resolve(unit.value("FragmentPath")).path;
      profile_.needs.programs.emplace(name, Program{member.id, unit.value("LoadState"), file});
      files_.add_named(file);
    }
    files_.set_reload("systole restart " + member.id);
    switch (member.kind) {
      case Member::Kind::kUnit:
        for (const std::string& name : survey_.owners_of(member)) describe_unit(member, name);
        break;
      case Member::Kind::kAgent:
        describe_agent(member);
        break;
      case Member::Kind::kProject:
        describe_project(survey_, member, caller, description_);
        break;
      case Member::Kind::kGuest:
        describe_guest(survey_, member, description_);
        break;
      default:
        break;
    }
  }

  /// The refused settings may have followed to the other nodes already.
  void add_failed_reloads() {
    for (const std::string& name : service_.names_of(Member::Kind::kUnit)) {
      if (!survey_.unit(name).has_failed_reload()) continue;
      const std::string quoted = base::shell_quote(name);
      profile_.findings.push_back(
          {std::string(model::readiness_rule::kReloadFailed), name,
           base::cat(name,
                     " has failed its last reload, so it may not start on any node. See "
                     "`journalctl -u ",
                     quoted, "` and `systole files history`, and correct its settings first"),
           "systemctl reload " + quoted, profile_.node});
    }
  }

  void describe_unit(const Member& member, const std::string& name) {
    const Unit& unit = survey_.unit(name);
    const std::string source =
        unit.value(unit.value("SourcePath").empty() ? "FragmentPath" : "SourcePath");
    const std::string file = survey_.disk().resolve(source).path;
    if (unit.id().empty()) profile_.needs.note_gap("systemd does not answer on " + profile_.node);
    if (const std::string program = find_launcher(survey_, name); !program.empty())
      profile_.needs.note_gap(base::cat(name, " runs programs through ", program,
                                        ", where the observer cannot see them"));
    if (name == survey_.unit(member.name).id())
      profile_.needs.programs[member.name] = {member.id, unit.value("LoadState"), file};
    files_.set_reload(kReloadUnits);
    files_.add_named(source);
    files_.keep(source);
    for (const std::string& path : administrators_unit_paths(name)) {
      files_.add_settings(path);
      files_.add_settings(path + ".d");
    }
    const std::string restart = "systole restart " + member.id;
    add_settings_of(
        name, file,
        unit.value("CanReload") == "yes" ? "systemctl reload " + base::shell_quote(name) : restart);
    files_.set_reload(restart, is_system_file(file) ? file : "");
    for (const std::string& entry : unit.values("EnvironmentFiles"))
      files_.add_settings(entry.substr(0, entry.rfind(" (")));
    for (const std::string_view property :
         base::split("ExecStart ExecStartPre ExecStartPost ExecStop WorkingDirectory", " ")) {
      for (const std::string& path : mentioned_paths(base::join(unit.values(property), "\n")))
        files_.add_named(path);
    }
    for (const std::string& path : mentioned_paths(unit.value("Environment"))) {
      if (is_certificate(path) || lies_in(path, "/etc")) files_.add_named(path);
    }
    for (const std::string& each : unit.related("LogsDirectory"))
      made_by_systemd_.push_back("/var/log/" + each);
    for (const std::string& each : unit.related("CacheDirectory"))
      made_by_systemd_.push_back("/var/cache/" + each);
    for (const std::string& each : unit.related("StateDirectory")) {
      const std::string& path = made_by_systemd_.emplace_back("/var/lib/" + each);
      if (!member.runs_jobs()) state_directories_.insert(path);
    }
    // systemd fails the start if one of these is missing, unless it begins with "-".
    for (const std::string& each : unit.related("ReadWritePaths WorkingDirectory")) {
      if (lies_in_any(each, "/home /opt /srv /var/cache /var/lib /var/log /var/spool"))
        require_folder(normal_path(each));
    }
    if (const auto user = survey_.accounts().id_of(unit.value("User"))) sample_.users.insert(*user);
  }

  void add_settings_of(const std::string& name, const std::string& definition,
                       const std::string& reload) {
    Packages& packages = survey_.packages();
    packages.look_up({definition});
    std::set<std::string> paths = packages.settings_beside(definition, survey_.queries());
    paths.merge(conventional_settings(name));
    const bool is_packaged = is_system_file(definition) || !packages.package_of(definition).empty();
    files_.set_reload(reload, is_packaged ? definition : "");
    for (const std::string& path : paths) {
      files_.add_settings(path);
      if (folder_of(path) == "/etc")
        usual_data_.insert(
            {base::cat("/var/lib/", name_of(path)), base::cat("/var/spool/", name_of(path))});
    }
  }

  /// Many programs have no file open while they are idle, so convention must stand in for a watch.
  void guess_data() {
    usual_data_.insert_range(state_directories_);
    for (const std::string& each : usual_data_) {
      const std::string path = survey_.disk().resolve(each).path;
      const auto is_inside = [&](const std::string& mount) { return lies_in(mount, path); };
      std::size_t budget = 500;
      // The unit announces data there, and it is cheaper to mirror the folder while it is empty.
      const bool is_announced = service_.has_mirror && state_directories_.contains(each) &&
                                survey_.disk().status_of(path);
      if (std::ranges::none_of(survey_.cluster().mounts, is_inside) &&
          std::ranges::count(description_.local_data, path, &LocalData::path) == 0 &&
          (is_announced || has_data(path, budget)))
        description_.local_data.push_back({LocalData::Kind::kLikelyDirectory, path});
    }
  }

  bool has_data(const std::string& path, std::size_t& budget) {
    const auto status = budget > 0 ? survey_.disk().status_of(path) : std::nullopt;
    const bool is_folder = status && S_ISDIR(status->st_mode);
    if (!status || classify(is_folder ? path + "/" : path) != PathClass::kOrdinary ||
        survey_.disk().is_scratch(path))
      return false;
    --budget;
    if (!is_folder) return S_ISREG(status->st_mode) && status->st_size > 0;
    // A queue is empty most of the time.
    return lies_in(path, "/var/spool") ||
           std::ranges::any_of(list_folder(path, budget),
                               [&](const std::string& each) { return has_data(each, budget); });
  }

  void describe_agent(const Member& member) {
    const std::string file = survey_.disk().resolve(member.name).path;
    profile_.needs.programs[member.name] = {
        member.id, survey_.disk().status_of(file) ? "loaded" : "not-found", file};
    files_.add_named(member.name);
    if (lies_in(member.name, "/etc/init.d"))
      add_settings_of(std::string(name_of(member.name)), file, "systole restart " + member.id);
    for (const std::string& path : member.files) {
      const bool is_settings = lies_in(path, "/etc") && survey_.summary_of(path) != nullptr;
      if (is_settings) files_.add_settings(path);
      // A folder or a volatile file holds the service's data, and need not exist before it starts.
      const auto status = survey_.disk().status_of(survey_.disk().resolve(path).path);
      if (!is_volatile(path) && status && S_ISREG(status->st_mode)) files_.add_named(path);
    }
    // Its program runs elsewhere, as in a container, or has cleared its environment.
    if (survey_.processes_of(member.id).empty() || !find_launcher(survey_, member.id).empty())
      profile_.needs.note_gap("the observer cannot see the processes of " + member.id);
  }

  void describe_usage() {
    const Usage& usage = memory_.usage;
    files_.set_reload("systole restart " + service_.name);
    for (const bool is_system : {true, false}) {
      for (const auto& [path, reader] : usage.read) {
        // Each instance of a clone has data of its own, which a replica may only be reading.
        if (service_.is_cloned && lies_in_any(path, "/var/lib /var/spool")) continue;
        if (lies_in_any(path, "/etc /usr") == is_system) files_.add_read(path, reader);
      }
    }
    if (usage.is_full()) profile_.needs.note_gap(std::string(kTooManyFiles));
    for (const auto& each : usage.log_folders) {
      // A folder that nothing names, such as one for each month, is made by the program.
      if (folder_of(each.first) == "/var/log" || files_.names_folder(name_of(each.first)))
        require_folder(each.first);
    }
    for (const std::string& path : files_.named_caches()) require_cache_folder(path);
    for (const auto& [path, writer] : usage.written) {
      if (service_.keeps_data_through(writer)) describe_written(path);
    }
    profile_.needs.has_hosts = usage.read.contains(kHostsFile);
    if (profile_.needs.has_hosts) profile_.needs.hosts = survey_.hosts();
  }

  void require_folder(const std::string& path) {
    if (path != "/var/log" && !lies_in_any(path, made_by_systemd_)) files_.add_folder(path);
  }

  /// A program makes its cache, but not the folder above it. Only root can write to /var/cache.
  void require_cache_folder(const std::string& path) {
    const std::size_t end = path.find('/', std::string_view("/var/cache/").size());
    const bool is_unprivileged = !sample_.users.empty() && !sample_.users.contains(0);
    if (end != std::string::npos || is_unprivileged) require_folder(path.substr(0, end));
  }

  void describe_written(const std::string& path) {
    constexpr std::size_t kMostDirectories = 50;
    std::vector<LocalData>& data = description_.local_data;
    if (data.size() >= kMostDirectories ||
        std::ranges::any_of(data, [&](const LocalData& each) { return lies_in(path, each.path); }))
      return;
    const auto status = survey_.disk().status_of(path);
    if (!status || status->st_size == 0 || survey_.disk().place_of(path) != Disk::Place::kOwn)
      return;
    const std::string directory = data_directory_of(path, survey_.cluster().mounts);
    data.push_back({directory == path ? LocalData::Kind::kFile : LocalData::Kind::kDirectory,
                    directory, path});
    if (service_.names_of(Member::Kind::kMount).empty() && folder_of(directory) == "/var/lib")
      require_folder(directory);
  }

  void describe_accounts() {
    if (service_.is_cloned) return;
    AccountUse use{.process_users = sample_.users,
                   .process_groups = sample_.groups,
                   .reads_passwords = memory_.usage.read.contains(kShadowFile)};
    // The ids in a container's files are the container's, and libvirt changes the owners itself.
    if (has_watched_members(service_) ||
        std::ranges::none_of(service_.members, &Member::is_program))
      find_owners(service_.names_of(Member::Kind::kMount), survey_.queries(), use);
    survey_.accounts().list_all(survey_.digester(), memory_.passwords, profile_.needs);
    keep_needed_accounts(use, profile_.needs);
  }

  /// Returns all listeners of the service, and puts those into the profile that must be free.
  std::vector<Listener> describe_listeners() {
    if (service_.is_cloned) return {};
    sample_processes(description_.host_network_processes, "", sample_);
    const std::vector<std::string> addresses = service_.names_of(Member::Kind::kAddress);
    std::set<Listener> own(description_.published_ports.begin(),
                           description_.published_ports.end());
    std::vector<Listener> others;
    describe_servers(survey_, service_, sample_.sockets, profile_.needs);
    // Docker's proxy has the ports that a project has published.
    std::erase_if(profile_.needs.servers, [&](const Server& each) {
      return std::ranges::contains(own, each.port, &Listener::port);
    });
    for (const auto& [socket, listener] : survey_.listeners()) {
      // Whoever listens at the service's address works for it, as systemd does for a socket unit.
      if (sample_.sockets.contains(socket) ||
          (listener.port.ends_with("/tcp") &&
           std::ranges::count(addresses, listener.address) > 0)) {
        own.insert(listener);
      } else if (std::ranges::count(description_.published_ports, listener.port, &Listener::port) ==
                 0) {
        others.push_back(listener);
      }
    }
    std::set<std::string> bound;
    for (const Listener& each : own) {
      const bool is_shared = std::ranges::any_of(
          others, [&](const Listener& other) { return other.conflicts_with(each); });
      // The standby must run such a server, so its port is not expected to be free.
      const bool is_foreign = std::ranges::any_of(profile_.needs.servers, [&](const Server& one) {
        return one.port == each.port && survey_.service_of(one.name).empty();
      });
      if (!is_shared && !is_foreign && !has_ephemeral_port(each))
        profile_.needs.listeners.push_back(each);
      if (!each.is_wildcard() && !each.is_loopback() && !each.address.starts_with("fe80:") &&
          std::ranges::count(survey_.cluster().addresses, each.address) == 0 &&
          !follows_all_addresses(each, own, addresses))
        bound.insert(each.address);
    }
    for (const std::string& address : bound) find_binding(address);
    return {own.begin(), own.end()};
  }

  /// Servers for DNS and NTP open a socket for each address that they find, and their settings may
  /// name the node for other reasons.
  static bool follows_all_addresses(const Listener& listener, const std::set<Listener>& own,
                                    const std::vector<std::string>& addresses) {
    const std::string port = listener.port.substr(0, listener.port.find('/')) + "/udp";
    return !addresses.empty() && own.contains({port, "127.0.0.1"}) &&
           own.contains({port, addresses.front()});
  }

  void find_binding(const std::string& address) {
    for (const auto& [path, file] : profile_.needs.files) {
      if (!file.package.empty() || file.digest.empty() || !survey_.names_address(path, address))
        continue;
      profile_.needs.bound_addresses[address] = path;
      return;
    }
  }

  Survey& survey_;
  const Service& service_;
  Memory& memory_;
  ProcessSample sample_;
  Profile profile_;
  FileCollector files_;
  Description description_;
  std::set<std::string> usual_data_;  ///< such as /var/lib/redis for /etc/redis
  std::set<std::string> state_directories_;
  std::vector<std::string> made_by_systemd_ = {"/var/lib/private", "/var/log/private"};
};

/// The first of the files on the mounts that is named after this host, and still exists.
std::optional<LocalData> find_host_named_data(Survey& survey, const Service& service,
                                              Usage::Paths& written) {
  // Each look starts a process.
  constexpr int kMostLooks = 3;
  for (const std::string& path :
       data_named_after(own_host_name(), survey.cluster().nodes, service, written) |
           std::views::take(kMostLooks)) {
    if (!is_missing_on_mount(path, survey.queries()))
      return LocalData{LocalData::Kind::kNamedAfterHost, path};
    std::erase_if(written, [&](const auto& each) { return lies_in(each.first, path); });
  }
  return std::nullopt;
}

}  // namespace

bool has_watched_members(const Service& service) {
  return !service.names_of(Member::Kind::kUnit).empty() ||
         !service.names_of(Member::Kind::kAgent).empty();
}

void forget_obsolete(Survey& survey, const Service& service, Usage& usage) {
  for (Usage::Paths* paths : {&usage.read, &usage.written, &usage.log_folders}) {
    const mode_t type = paths == &usage.log_folders ? S_IFDIR : S_IFREG;
    std::erase_if(*paths, [&](const auto& each) {
      const auto status = survey.disk().status_of(each.first);
      return !status || (status->st_mode & S_IFMT) != type ||
             survey.disk().is_scratch(each.first) ||
             std::ranges::count(service.members, each.second, &Member::id) == 0;
    });
  }
}

void append_settings(Survey& survey, const Service& service, Memory& memory, std::string& rows) {
  Profiler(survey, service, memory, {}).append_settings(rows);
}

Profile describe_service(Survey& survey, const Service& service, Caller caller, Memory& memory) {
  ProcessSample sample{.usage = std::move(memory.usage)};
  std::vector<LocalData> data;
  for (const Member& member : service.members) {
    for (const std::string& owner : survey.owners_of(member))
      sample_processes(survey.processes_of(owner), member.id, sample);
    for (const std::string& id : containers_of(survey, member))
      data.append_range(sample_container(survey, id, member.id, sample));
  }
  // Without a mirror, the administrator has not asked for state that outlasts a failover.
  if (service.has_mirror) {
    for (const std::string& each : find_session_folders(survey.disk(), sample.users))
      data.push_back({LocalData::Kind::kDirectory, each});
  }
  memory.usage = std::exchange(sample.usage, {});
  std::vector<std::string> hosts = survey.cluster().nodes;
  hosts.push_back(own_host_name());
  // All other files on the mounts are forgotten. These must stay known while they are closed.
  Usage::Paths named = written_under_host_names(service, memory.usage, hosts);
  if (const auto found = find_host_named_data(survey, service, named)) data.push_back(*found);
  forget_obsolete(survey, service, memory.usage);
  memory.usage.written.merge(named);
  return Profiler(survey, service, memory, std::move(sample)).run(caller, std::move(data));
}

}  // namespace systole::observer
