// --mirror: a promotable clone of ocf:systole:mirror, and the mount of its device.

#include <algorithm>

#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/mirrors/drbd.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "crmd/admin/mirrors/setup.h"
#include "crmd/admin/services/client_addresses.h"
#include "crmd/admin/services/kind.h"
#include "crmd/admin/services/mirror_directories.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::crmd::services {
namespace {

constexpr Word kFrom{{"from", 0, "NODE", "The node whose data the mirror gets"}, Word::Form::kOne};
constexpr Word kOn{
    {"on", 0, "NODE,NODE", "The nodes of the mirror, if the cluster\nhas more than two"},
    Word::Form::kCommaList};

/// Also in a cluster of two, because a third node may be added later.
void restrict_to_nodes(xml::Element configuration, xml::Element clone,
                       const std::vector<std::string>& names) {
  using change::append_with_id;
  const std::string id = base::cat(clone.id(), "-nodes");
  xml::Element location =
      append_with_id(configuration.first_child("constraints"), "rsc_location", id);
  location.set_attribute("rsc", clone.id());
  location.set_attribute("resource-discovery", "never");
  xml::Element rule = append_with_id(location, "rule", id + "-rule");
  rule.set_attribute("score", "-INFINITY");
  for (const std::string& name : names) {
    xml::Element expression = append_with_id(rule, "expression", id + "-expression");
    expression.set_attribute("attribute", "#uname");
    expression.set_attribute("operation", "ne");
    expression.set_attribute("value", name);
  }
}

void add_promotion_operations(xml::Element configuration, xml::Element primitive) {
  const xml::Element operations = primitive.first_child("operations");
  // The monitors of the two roles must have different intervals.
  for (xml::Element operation : operations.children("op")) {
    if (operation.attribute("name") != "monitor") continue;
    operation.set_attribute("interval", "7s");
    operation.set_attribute("timeout", "60s");
  }
  for (const std::string_view name : {"promote", "demote", "monitor"}) {
    const bool is_monitor = name == "monitor";
    xml::Element operation = change::append_with_id(
        operations, "op", base::cat(primitive.id(), "-", name, is_monitor ? "-promoted" : ""));
    operation.set_attribute("name", name);
    operation.set_attribute("interval", is_monitor ? "10s" : "0s");
    operation.set_attribute("timeout", is_monitor ? "60s" : "120s");
    if (is_monitor) operation.set_attribute("role", change::promoted_role(configuration));
  }
}

std::vector<std::string> names_in(const std::string& list) {
  const std::vector<std::string_view> names = base::split(list, " ");
  return {names.begin(), names.end()};
}

base::Result<mirrors::MirrorRequest> request_of(const Completion& completion,
                                                const Member& member) {
  // The mirror of a renamed service has kept its name.
  auto request = mirrors::parse_mirror_words(
      member.is_new ? completion.after.name : member.identity(), names_in(member.note("words")));
  if (!request) return request;
  request->planned_files = completion.work.new_mirror_files;
  request->from = member.note("from");
  request->nodes = names_in(member.note("nodes"));
  request->running_on = completion.work.first_nodes[completion.after.name];
  return request;
}

base::Result<mirrors::MirrorSetup> survey_wanted_mirror(const Completion& completion,
                                                        const Member& member) {
  auto request = request_of(completion, member);
  const auto cluster = request ? completion.nodes.cluster() : request.error();
  if (!cluster) return cluster.error();
  if (member.is_new) request->service_addresses = service_addresses(**cluster, completion.after);
  return mirrors::survey_mirror(**cluster, *std::move(request), !member.is_new);
}

/// The words must not seem to have changed a mirror that stays as it is.
base::Result<void> check_existing_mirror(const Completion& completion, const Member& member) {
  const Member* mount = mirrored_mount(completion.before);
  const auto request = request_of(completion, member);
  if (!request) return {};
  const std::vector<std::string> nodes =
      names_in(base::to_lower(completion.before.existing(member.id)->note("nodes")));
  if (mount == nullptr || request->directory != mount->identity() ||
      (!request->type.empty() && request->type != mount->parameter("fstype")) ||
      !std::ranges::is_permutation(nodes, names_in(base::to_lower(member.note("nodes"))))) {
    return {base::Errc::kUsage,
            "the directory, the type and the nodes of a mirror cannot be changed; see systole "
            "mirror --help"};
  }
  if (auto planned = plan_added_directories(completion, *request); !planned) return planned;
  if (!completion.nodes.is_local() || request->disks == mount->parameter("device") ||
      request->disks == member.note("disk"))
    return {};
  // Only the nodes know whether this is another name of the same disk. One of them may be down.
  const auto setup = survey_wanted_mirror(completion, member);
  if (!setup && setup.error().code == base::Errc::kExists) return setup.error();
  return {};
}

/// Empty if only the cluster can tell which copy of an earlier mirror is current.
std::string first_node_of(const mirrors::MirrorSetup& setup, Nodes& nodes) {
  machines::Machine& source = *setup.sides[0].node;
  if (!setup.uuid.empty()) return source.name();
  // A command that is interrupted just before its commit leaves the copies connected.
  if (!mirrors::read_drbd_state(source, setup.request.name).value_or({}).is_in_sync()) return "";
  const auto cluster = nodes.cluster();
  const auto node = !cluster                     ? cluster.error()
                    : setup.request.from.empty() ? (*cluster)->own_session()
                                                 : (*cluster)->session(setup.request.from);
  const auto is_chosen = [&](const mirrors::MirrorSide& side) {
    return node && side.node == *node;
  };
  return std::ranges::any_of(setup.sides, is_chosen) ? (*node)->name() : "";
}

base::Result<void> complete_new_mirror(const Completion& completion, Member& member) {
  if (!completion.nodes.is_local())
    return {base::Errc::kUsage, "--mirror works only on a node, and not with --stateless"};
  Work& work = completion.work;
  const auto setup = survey_wanted_mirror(completion, member);
  if (!setup) return setup.error();
  for (const mirrors::MirrorSide& side : setup->sides) {
    if (work.new_mirror_disks.insert(base::cat(side.node->name(), " ", side.disk.kernel_name))
            .second)
      continue;
    return {base::Errc::kUsage, base::cat("two mirrors cannot share ", side.disk.title)};
  }
  work.new_mirror_files += setup->text;
  member.parameters = mirrors::native_parameters(completion.after.name, setup->request.nodes);
  member.notes["nodes"] = base::join(setup->request.nodes, " ");
  const std::vector<std::string> directories = setup->request.directories();
  if (auto free = require_new_mounts(completion.after, directories); !free) return free;
  const bool is_empty = setup->stage == mirrors::MirrorSetup::Stage::kEmpty;
  work.first_nodes[completion.after.name] = first_node_of(*setup, completion.nodes);
  for (Member& mount : completion.after.members) {
    if (!mount.traits().is_mount_agent() || std::ranges::count(directories, mount.identity()) == 0)
      continue;
    mount.parameters.insert(
        {{"device", mirrors::device_in(setup->text)}, {"fstype", setup->request.type}});
    if (is_empty) mount.notes["filled-from"] = setup->sides[0].node->name();
  }
  work.objections.insert_range(setup->objections);
  for (const mirrors::MirrorSide& side : setup->sides) {
    if (const std::string driver = mirrors::untested_driver(*side.node); !driver.empty())
      work.objections.insert(base::cat("mirrors are not tested with DRBD ", driver, ", which ",
                                       side.node->name(), " has"));
  }
  if (setup->has_one_copy) {
    const mirrors::Disk& copy = setup->sides[0].disk;
    work.objections.insert(
        base::cat("only ", copy.title, " has a copy of the mirror, and it ",
                  copy.facts.is_outdated ? "is outdated" : "may lack the last writes"));
  }
  std::ranges::copy(mirrors::announce_mirror(*setup), std::back_inserter(work.announcements));
  work.must_be_stopped.insert(completion.after.name);
  machines::append(work.steps[Phase::kPreparation], mirrors::encryption_steps(setup->link));
  machines::append(work.steps[Phase::kAfterCommit], mirrors::tunnel_removal_steps(setup->link));
  machines::append(
      work.steps[Phase::kDataMove],
      mirrors::mirror_steps(*setup, member.id, (*completion.nodes.cluster())->connector()));
  return {};
}

class MirrorKind final : public Kind {
 public:
  std::vector<Word> words() const override { return {kMirror, kFrom, kOn}; }
  std::string_view help() const override {
    return "--mirror sets up DRBD on a blank disk in each of two nodes, with ext4 or xfs. If "
           "their\n"
           "names differ, write NODE=DISK,NODE=DISK for DISK. It copies the directory's data, by\n"
           "default from this node, and keeps the original as DIRECTORY.before-mirror. It never\n"
           "erases a disk, and takes the disks of an earlier mirror back with their data. After\n"
           "an interruption, run it again. --mirror DIRECTORY puts a further directory on the\n"
           "same mirror, also later. 'service add' does that by itself for the folders in which\n"
           "the units keep their state, such as /var/lib/NAME, unless you give --no-own-folders.\n";
  }
  bool runs(const ocf::AgentName& agent) const override {
    return model::traits_of(agent).is(model::AgentRole::kMirror);
  }

  void read_notes(xml::Element configuration, const std::string& service,
                  Member& member) const override {
    const std::vector<std::string> nodes = mirrors::nodes_of_mirror(configuration, service);
    member.notes["nodes"] = base::join(nodes, " ");
    const auto is_node = [](xml::Element each) {
      return each.is("node") && each.attribute("type") != "remote";
    };
    if (std::ranges::count_if(change::elements_in(configuration), is_node) > 2)
      member.notes["on"] = member.notes["nodes"];
    // The CIB does not have the disk.
    const auto text = process::read_file(mirrors::resource_path(member.identity()));
    if (text) member.notes["disk"] = mirrors::disks_in(*text, nodes);
  }

  void describe(const Service& service, const Member& member, Words& words) const override {
    const Member* mount = mirrored_mount(service);
    if (mount == nullptr) return;
    const std::string disk =
        member.note("disk").empty() ? mount->parameter("device") : member.note("disk");
    const std::string type = mount->parameter("fstype");
    words.add(kMirror, base::cat(disk, ",", mount->identity(), type == "ext4" ? "" : "," + type));
    for (const std::string& directory : mirrored_directories(service)) {
      if (directory != mount->identity()) words.add(kMirror, directory);
    }
    words.add(kOn, member.note("on"));
  }

  base::Result<void> plan(const std::string& service, const Words& words,
                          Wishes& wishes) const override {
    if (!words.has(kMirror) && !words.has(kFrom) && !words.has(kOn)) return {};
    if (!words.has(kMirror)) return {base::Errc::kUsage, "give --mirror; --from and --on need it"};
    const auto request = mirrors::parse_mirror_words(service, words.values(kMirror));
    if (!request) return request.error();
    std::ranges::move(mount_wishes(*request), std::back_inserter(wishes));
    wishes.push_back({.label = "drbd",
                      .agent = mirrors::native_agent(),
                      .rank = Rank::kOfCompanion,
                      .notes = {{"words", base::join(words.values(kMirror), " ")},
                                {"from", words.value(kFrom)}}});
    if (request->names_each_disk()) wishes.back().notes["nodes"] = base::join(request->nodes, " ");
    if (words.has(kOn)) wishes.back().notes["nodes"] = base::join(words.values(kOn), " ");
    return {};
  }

  base::Result<void> complete(const Completion& completion, Member& member) const override {
    if (!member.is_companion) return {};
    return member.is_new ? complete_new_mirror(completion, member)
                         : check_existing_mirror(completion, member);
  }

  void write(xml::Element configuration, xml::Element group, xml::Element primitive,
             const Member& member) const override {
    if (!member.is_companion || !member.is_new) return;
    const xml::Element clone = primitive.parent();
    change::set_value(clone, change::kMeta, "clone-max", "2");
    change::set_value(clone, change::kMeta, "promotable", "true");
    restrict_to_nodes(configuration, clone, names_in(member.note("nodes")));
    put_colocation(configuration, group, clone, "INFINITY");
    put_order(configuration, group, clone);
    add_promotion_operations(configuration, primitive);
    mirrors::allow_time_for_check(group);
  }
};

}  // namespace

const Kind& mirror_kind() {
  static const MirrorKind kKind;
  return kKind;
}

}  // namespace systole::crmd::services
