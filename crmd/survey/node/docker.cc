#include <unistd.h>

#include <algorithm>

#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/engines.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/model/rows.h"
#include "lib/ocf/agent.h"
#include "lib/process/find_program.h"

namespace systole::observer {
namespace {

// These templates print the rows of lib/model/rows.h, except that urlquery writes "+" for a blank.
constexpr const char* kContainerRows =
    R"(--format=container,{{.Name}},{{.Config.Image|urlquery}},{{.Image}},{{.State.Pid}})"
    R"({{range $k, $v := .Config.Labels}} label,{{$k|urlquery}},{{$v|urlquery}}{{end}})"
    R"({{range .Mounts}} mount,{{.Type}},{{.Source|urlquery}},{{.RW}},{{.Destination|urlquery}}{{end}})"
    R"({{range $k, $v := .NetworkSettings.Networks}} network,{{$k|urlquery}}{{end}})"
    R"({{range $k, $v := .NetworkSettings.Ports}}{{range $v}} port,{{$k}},{{.HostIp}},{{.HostPort}}{{end}}{{end}})";
constexpr const char* kNetworkRows =
    R"(--format=network,{{.Name|urlquery}},{{index .Labels "com.docker.compose.project"}},{{.Driver}},{{.Internal}})"
    R"({{range .IPAM.Config}} subnet,{{.Subnet}}{{end}})"
    R"({{range $k, $v := .Options}} option,{{$k|urlquery}},{{$v|urlquery}}{{end}})";
/// An image's id depends on Docker's kind of storage, and on the time of an import.
constexpr const char* kImageRows =
    R"(--format=image,{{.ID}},{{print .RootFS.Layers .Config.Env .Config.Cmd .Config.Entrypoint|urlquery}})"
    R"({{range .RepoTags}} name,{{.}}{{end}}{{range .RepoDigests}} name,{{.}}{{end}})";

/// The rows of one container, network or image.
struct DockerObject {
  std::vector<model::Row> rows;

  const std::string& operator[](std::size_t position) const { return rows.front()[position]; }
  std::vector<model::Row> all(std::string_view kind) const {
    std::vector<model::Row> found;
    std::ranges::copy_if(rows, std::back_inserter(found),
                         [&](const model::Row& row) { return row[0] == kind; });
    return found;
  }
  std::string label(const std::string& name) const {
    for (const model::Row& row : all("label")) {
      if (row[1] == "com.docker.compose." + name) return row[2];
    }
    return "";
  }
};
using DockerObjects = std::vector<DockerObject>;

/// Nothing if Docker does not answer. A request to a stopped daemon would make systemd start it.
std::optional<DockerObjects> list_docker(Survey& survey, const std::string& kind,
                                         const char* format) {
  if (access("/run/docker.pid", F_OK) != 0) return std::nullopt;
  Queries::Query list{{"docker", kind, "ls", "--quiet"}, std::chrono::seconds(80)};
  if (kind == "container") list.argv.emplace_back("--all");
  const auto ids = survey.queries().ask(list);
  if (!ids) return std::nullopt;
  // An image or a network does not change while it keeps its id, except for the image's names.
  Queries::Query inspect{{"docker", kind, "inspect", format},
                         kind == "network" ? std::chrono::hours(1) : list.lifetime};
  for (const std::string_view id : base::split(*ids, "\n")) inspect.argv.emplace_back(id);
  if (ids->empty()) return DockerObjects();
  std::string text = survey.queries().ask(inspect).value_or("");
  if (base::trim(text).empty()) return std::nullopt;
  for (auto at = text.find('+'); at != std::string::npos; at = text.find('+', at))
    text.replace(at, 1, "%20");
  DockerObjects objects;
  for (const std::string_view line : base::split(text, "\n")) {
    if (!line.starts_with(kind)) continue;
    objects.emplace_back();
    for (const std::string_view row : base::split(line, " ")) objects.back().rows.emplace_back(row);
  }
  return objects;
}

/// The digest of the image with this id or name; empty if there is none.
std::string image_digest(Survey& survey, const DockerObjects& images, std::string name) {
  for (const std::string_view prefix : {"docker.io/", "library/"}) {
    if (name.starts_with(prefix)) name.erase(0, prefix.size());
  }
  const std::size_t at = name.find('@');
  const auto is_its_name = [&](const model::Row& row) {
    return at != std::string::npos ? row[1].ends_with(name.substr(at))
                                   : row[1] == name || row[1] == name + ":latest";
  };
  const auto found = std::ranges::find_if(images, [&](const DockerObject& each) {
    return std::ranges::any_of(each.rows, is_its_name);
  });
  return found == images.end() ? "" : survey.contents().digest((*found)[2]);
}

std::vector<Listener> published_by(const DockerObject& container) {
  std::vector<Listener> listeners;
  for (const model::Row& row : container.all("port"))
    listeners.push_back(
        {base::cat(row[3], "/", name_of(row[1])), row[2].empty() ? "0.0.0.0" : row[2]});
  return listeners;
}

bool belongs_to_project(Survey& survey, const DockerObject& container, const std::string& file) {
  std::string first = container.label("project.config_files");
  first.resize(std::min(first.size(), first.find(',')));
  if (first.empty() || container.label("oneoff") == "True") return false;
  if (!first.starts_with('/'))
    first = base::cat(container.label("project.working_dir"), "/", name_of(first));
  const Disk::Resolved real = survey.disk().resolve(file);
  return normal_path(first) == file ||
         (real.is_readable() && survey.disk().resolve(first).path == real.path);
}

void describe_container_mount(Survey& survey, const DockerObject& container, const model::Row& row,
                              Description& description) {
  const std::string& source = row[2];
  const bool is_volume = row[1] == "volume";
  if (!is_volume &&
      (classify(source) != PathClass::kOrdinary || lies_in(std::string_view("/var/lib"), source) ||
       source == "/etc" || source == "/usr"))
    return;
  const Disk::Resolved real = survey.disk().resolve(source);
  const auto status = survey.disk().status_of(real.path);
  const bool is_data =
      status && S_ISDIR(status->st_mode) && row[3] == "true" && !lies_in(row[4], "/etc");
  if (!is_volume && !is_data) return description.files.add_mounted(source);
  if (!is_data || classify(row[4] + "/") != PathClass::kOrdinary ||
      (!is_volume && real.place != Disk::Place::kOwn) || list_folder(real.path, 1).empty())
    return;
  if (is_volume) {
    description.local_data.push_back(
        {LocalData::Kind::kVolume, row[4], std::string(name_of(container[1]))});
  } else {
    description.local_data.push_back({LocalData::Kind::kDirectory, real.path});
  }
}

/// Compose creates the project's own networks, and those of other projects move with them.
void describe_network(const DockerObject& network, Inventory& needs) {
  if (!network[2].empty() || std::ranges::count(needs.networks, network[1], &Network::name) > 0)
    return;
  std::string options = network[4] == "true" ? "--internal " : "";
  for (const model::Row& row : network.all("option"))
    options += base::cat("--opt ", base::shell_quote(base::cat(row[1], "=", row[2])), " ");
  // Docker has usually chosen a bridge's subnet, which may be in use on the standby.
  if (network[3] != "bridge") {
    options += base::cat("--driver ", base::shell_quote(network[3]), " ");
    for (const model::Row& row : network.all("subnet"))
      options += base::cat("--subnet ", base::shell_quote(row[1]), " ");
  }
  needs.networks.push_back({Network::Kind::kDocker, network[1], options});
}

/// What the agent says about the project, in the lines of its action `survey`. That reads the
/// files, so for a project on a mount the daemon takes what the agent has recorded at the start.
std::string ask_compose(Survey& survey, const Member& member, Caller caller,
                        const DockerObjects& containers) {
  const Disk::Resolved file = survey.disk().resolve(member.name);
  if (caller == Caller::kDaemon && !file.is_readable()) {
    for (const DockerObject& each : containers) {
      // The agent's own file is the last one.
      const std::string files = each.label("project.config_files");
      const std::string last = files.substr(files.rfind(',') + 1);
      if (!belongs_to_project(survey, each, member.name) || !last.ends_with(".override")) continue;
      std::string parts = read_text(last.substr(0, last.rfind('.')) + ".parts-1");
      if (!parts.empty()) return parts;
    }
    return base::cat("unclear the files of ", member.name,
                     " are not known until the cluster starts it again");
  }
  // Compose is slow, so it is asked again only after a change.
  const std::string folder(folder_of(file.path));
  std::string state = survey.describe_file(file.path, true).digest;
  for (const std::string& path : list_folder(folder, kMostFiles)) {
    state += path;
    if (path.ends_with(".yml") || path.ends_with(".yaml") || path.ends_with(".env"))
      state += survey.describe_file(path, true).digest;
  }
  const auto facts = survey.queries().ask(
      {{ocf::agent_path({"ocf", "systole", "compose"}).value_or(""), "survey"},
       std::chrono::minutes(30),
       {"OCF_RESKEY_file=" + member.name, "STATE=" + survey.contents().digest(state)}});
  if (facts && facts->find("\ndefined ") != std::string::npos) return *facts;
  return base::cat("unclear Compose cannot read ", member.name, " on ", survey.node().name);
}

void describe_container(Survey& survey, const DockerObject& container, const DockerObjects& images,
                        const DockerObjects& networks, Description& description) {
  const std::string named = image_digest(survey, images, container[2]);
  const std::string running =
      container[4] == "0" ? named : image_digest(survey, images, container[3]);
  description.needs.images[container[2]] = {running, running != named};
  std::ranges::copy(published_by(container), std::back_inserter(description.published_ports));
  for (const model::Row& row : container.all("mount"))
    describe_container_mount(survey, container, row, description);
  for (const model::Row& row : container.all("network")) {
    const auto found =
        std::ranges::find_if(networks, [&](const DockerObject& each) { return each[1] == row[1]; });
    if (found != networks.end()) describe_network(*found, description.needs);
    if (row[1] == "host")
      description.host_network_processes.push_back(
          base::parse_integer<pid_t>(container[4]).value_or(0));
  }
}

}  // namespace

void describe_project(Survey& survey, const Member& member, Caller caller,
                      Description& description) {
  Inventory& needs = description.needs;
  description.files.add_settings(member.name);
  for (const char* program : {"docker", "dockerd"})
    description.files.add_named(process::find_program(program));
  const auto all = list_docker(survey, "container", kContainerRows);
  const auto images = list_docker(survey, "image", kImageRows);
  const auto networks = list_docker(survey, "network", kNetworkRows);
  const bool answers = all && images && networks;
  if (!answers) needs.note_gap("Docker does not answer on " + survey.node().name);
  if (!answers && caller == Caller::kDaemon) return;
  DockerObjects containers = answers ? *all : DockerObjects();
  const std::string facts = "\n" + ask_compose(survey, member, caller, containers);
  // The agent also remembers the containers from before a link in the file's path was switched.
  std::erase_if(containers, [&](const DockerObject& each) {
    return !belongs_to_project(survey, each, member.name) &&
           facts.find(base::cat("\nrunning ", name_of(each[1]), "\n")) == std::string::npos;
  });
  for (const std::string_view line : base::split(facts, "\n")) {
    const std::string_view key = line.substr(0, line.find(' '));
    const std::string value(base::trim(line.substr(key.size())));
    if (key == "file" || key == "absent") description.files.add_mounted(value);
    if (key == "file" && survey.summary_of(survey.disk().resolve(value).path) != nullptr)
      description.files.keep(value);
    if (key == "unclear") needs.note_gap(value);
    if (!containers.empty()) continue;
    if (key == "medium") description.files.add_named(value);
    if (key == "image")
      needs.images.emplace(value, Image{images ? image_digest(survey, *images, value) : ""});
    if (key == "network" && std::ranges::count(needs.networks, value, &Network::name) == 0)
      needs.networks.push_back({Network::Kind::kDocker, value});
  }
  if (containers.empty())
    needs.note_gap(base::cat(member.id, " has no container on ", survey.node().name));
  if (!images || !networks) return;
  for (const DockerObject& each : containers)
    describe_container(survey, each, *images, *networks, description);
}

std::set<std::string> containers_named_in(Survey& survey, std::string_view commands) {
  const std::vector<std::string_view> words = base::split(commands, " \t\n\"'=;");
  std::set<std::string> by_name;
  std::set<std::string> by_image;
  for (const DockerObject& each :
       list_docker(survey, "container", kContainerRows).value_or(DockerObjects())) {
    const std::string id = container_of(base::parse_integer<pid_t>(each[4]).value_or(0));
    if (id.empty() || !each.label("project").empty()) continue;
    if (std::ranges::contains(words, name_of(each[1]))) by_name.insert(id);
    if (std::ranges::contains(words, each[2])) by_image.insert(id);
  }
  return by_name.empty() ? by_image : by_name;
}

void inspect_docker(Survey& survey, const Inventory& needs, Inventory& found) {
  if (needs.images.empty()) return;
  const auto images = list_docker(survey, "image", kImageRows);
  const auto networks = list_docker(survey, "network", kNetworkRows);
  // A daemon that answers has at least its built-in networks.
  const bool answers = images && networks && !networks->empty();
  if (!answers) found.note_gap("Docker does not answer on " + survey.node().name);
  for (const auto& [name, image] : needs.images) {
    const std::string digest = answers ? image_digest(survey, *images, name) : image.digest;
    if (!answers || !digest.empty()) found.images[name] = {digest};
  }
  for (const Network& network : needs.networks) {
    const auto is_it = [&](const DockerObject& each) { return each[1] == network.name; };
    if (network.kind == Network::Kind::kDocker &&
        (!answers || std::ranges::any_of(*networks, is_it)))
      found.networks.push_back(network);
  }
}

std::optional<std::string> foreign_container_with(Survey& survey, const Service& service,
                                                  const Listener& listener) {
  for (const DockerObject& each :
       list_docker(survey, "container", kContainerRows).value_or(DockerObjects())) {
    if (std::ranges::count(published_by(each), listener) == 0) continue;
    for (const std::string& file : service.names_of(Member::Kind::kProject)) {
      if (belongs_to_project(survey, each, file)) return std::nullopt;
    }
    return std::string(name_of(each[1]));
  }
  return "";
}

}  // namespace systole::observer
