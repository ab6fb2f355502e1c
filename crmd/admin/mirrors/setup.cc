#include "crmd/admin/mirrors/setup.h"

#include <algorithm>

#include "crmd/admin/mirrors/drbd.h"
#include "crmd/admin/mirrors/objections.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::crmd::mirrors {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using Stage = MirrorSetup::Stage;

Result<std::string> random_uuid() {
  const auto text = process::read_file("/proc/sys/kernel/random/uuid");
  if (!text) return text.error();
  return std::string(base::trim(*text));
}

Result<MirrorSide> open_side(machines::RunningCluster& cluster, const std::string& name) {
  const auto node = cluster.session(name);
  if (!node) return node.error();
  if (auto installed = require_drbd(**node); !installed) return installed.error();
  return MirrorSide{*node};
}

Result<void> choose_nodes(machines::RunningCluster& cluster, MirrorSetup& setup) {
  std::vector<std::string>& names = setup.request.nodes;
  if (names.empty()) {
    names.resize(cluster.settings().nodes.size());
    std::ranges::transform(cluster.settings().nodes, names.begin(), &corosync_conf::Node::name);
  }
  if (names.size() != 2 || base::equal_ignoring_case(names[0], names[1])) {
    return {Errc::kUsage, "a mirror has two nodes; name them with --on NODE,NODE"};
  }
  for (std::size_t i = 0; i < names.size(); ++i) {
    auto side = open_side(cluster, names[i]);
    if (!side) return side.error();
    setup.sides.at(i) = *std::move(side);
    names[i] = setup.sides.at(i).node->name();
  }
  return {};
}

void make_source(MirrorSetup& setup, const std::string& name) {
  if (base::equal_ignoring_case(setup.sides[1].node->name(), name)) {
    std::swap(setup.sides[0], setup.sides[1]);
  }
}

/// Reads what an earlier run has left. Returns the node that has the note, if one has.
Result<std::string> read_earlier_work(MirrorSetup& setup) {
  std::string owner;
  for (const MirrorSide& side : setup.sides) {
    const auto text = side.node->read(resource_path(setup.request.name));
    const auto note = text ? side.node->read(note_path(setup.request.name)) : text;
    if (!note) return note.error();
    if (setup.text.empty()) setup.text = text->value_or("");
    if (!note->has_value()) continue;
    const std::string content = note->value_or("");
    const std::vector<std::string_view> lines = base::split(content, "\n");
    if (lines.size() != 3 || lines[0] != kNoteHeading) {
      return {Errc::kVersion, cat(side.node->name(), ": ", note_path(setup.request.name),
                                  " is damaged or from a later release")};
    }
    const auto renamed = side.node->list(std::string(lines[2]), machines::Depth::kItself);
    if (!renamed) return renamed.error();
    owner = side.node->name();
    setup.uuid = lines[1];
    if (renamed->empty()) continue;
    setup.original = lines[2];
    setup.stage = Stage::kFilled;
    break;
  }
  return owner;
}

/// The disk of a mirror that has a resource file. The requested one counts only if it has the
/// mirror's data, and the node cannot find the usual one.
Result<Disk> existing_disk(const MirrorSetup& setup, machines::Machine& node,
                           const Result<Disk>& requested) {
  const std::string& name = setup.request.name;
  if (!setup.uuid.empty() && setup.stage == Stage::kEmpty)
    return inspect_disk(node, name, disk_in(setup.text, node.name()));
  const auto usual = inspect_own_disk(node, name, setup.text);
  const bool is_renamed =
      !(usual && usual->facts.is_proven) && requested && requested->facts.owner == name;
  return is_renamed ? requested : usual;
}

Result<void> inspect_disks(MirrorSetup& setup) {
  int as_requested = 0;
  for (MirrorSide& side : setup.sides) {
    const std::string& node = side.node->name();
    const std::string path = setup.request.disk_on(node);
    if (path.empty()) return {Errc::kUsage, cat("--mirror names no disk for ", node)};
    const bool is_known = !disk_in(setup.text, node).empty();
    const auto requested = inspect_disk(*side.node, setup.request.name, path);
    auto disk = is_known ? existing_disk(setup, *side.node, requested) : requested;
    if (!disk && !is_known && disk.error().code == Errc::kNoSuchFile) {
      return {Errc::kNoSuchFile, cat(disk.error().message,
                                     "; name each node's disk with --mirror "
                                     "NODE=DISK,NODE=DISK,DIRECTORY")};
    }
    if (!disk) return disk.error();
    // A services file stays valid when its disks get other names.
    const bool is_same = (requested && requested->kernel_name == disk->kernel_name) ||
                         (disk->facts.is_proven && disk->facts.first_name == path);
    if (is_same && is_known != setup.text.empty()) ++as_requested;
    side.disk = *std::move(disk);
  }
  // One name for both disks still stands for the mirror when one of them has been replaced.
  const bool is_as_requested = as_requested >= (setup.request.names_each_disk() ? 2 : 1);
  if (is_as_requested && (setup.text.empty() || !device_in(setup.text).empty())) return {};
  return {Errc::kExists, cat(resource_path(setup.request.name), " describes another mirror; give ",
                             "its disk, or choose another name for the service")};
}

/// Refuses a copy that something else uses, or would use when it starts.
Result<void> require_available(const MirrorSetup& setup, const MirrorSide& side) {
  const Disk& disk = side.disk;
  if (!disk.obstacle.empty() || (disk.is_held_by_drbd && !disk.facts.is_proven) ||
      (!disk.facts.owner.empty() && disk.facts.owner != setup.request.name)) {
    return require_blank(disk);
  }
  if (!setup.text.empty()) return {};
  const auto listed = side.node->attempt({{"drbdadm", "sh-ll-dev", "all"}});
  if (!listed) return listed.error();
  for (const std::string_view path : base::split(listed->out, "\n")) {
    const auto other = inspect_disk(*side.node, setup.request.name, std::string(path));
    if (other && other->kernel_name == disk.kernel_name)
      return {Errc::kUnsafe, cat(disk.title, " belongs to another DRBD resource")};
  }
  return {};
}

/// Whether the node or the copy itself shows that it belongs to the requested service. A rebuilt
/// node knows no UUID, and its disks may have changed places.
bool is_recognized(const Disk& copy, const MirrorRequest& request) {
  return copy.facts.owner == request.name ||
         copy.facts.volume_name == volume_name_for(request.name) ||
         copy.facts.last_directory == request.directory;
}

Result<void> require_own_label(const Disk& copy, const MirrorRequest& request) {
  const std::string& label = copy.facts.volume_name;
  if (is_recognized(copy, request) || !label.starts_with(kVolumeNamePrefix)) return {};
  return {
      Errc::kUnsafe,
      cat(copy.title, " has the label ", label, ", so it is a copy of another mirror than ",
          request.name, "; check the names of the disks, or give the service its earlier name")};
}

/// The disks must be two copies of this mirror, or one copy and a blank disk.
Result<void> check_filled(MirrorSetup& setup) {
  const std::string& name = setup.request.name;
  if (!setup.sides[0].disk.is_complete_copy()) std::swap(setup.sides[0], setup.sides[1]);
  const Disk& source = setup.sides[0].disk;
  const Disk& peer = setup.sides[1].disk;
  const auto is_ours = [&](const Disk& disk) {
    return disk.is_complete_copy() &&
           (setup.text.empty() || disk.facts.is_proven || disk.facts.owner == name);
  };
  for (const MirrorSide& side : setup.sides) {
    if (side.disk.facts.is_older) {
      return {Errc::kUnsafe, cat(side.disk.title,
                                 " has gone back in time or was changed without DRBD; see systole "
                                 "mirror replace --help")};
    }
    auto fits = require_available(setup, side);
    if (fits) fits = require_own_label(side.disk, setup.request);
    if (fits) fits = require_sectors(side.disk, source);
    if (!fits) return fits;
  }
  if (!is_ours(source) && !is_ours(peer)) {
    return {Errc::kUnsafe, cat(source.title, " and ", peer.title,
                               " are not both blank, and neither "
                               "has a complete copy of the mirror ",
                               name)};
  }
  for (const Signature& signature : source.signatures) {
    if (signature.type != "drbd") setup.request.type = signature.type;
  }
  if (peer.is_copy_of(source.facts.file_system)) return {};
  if (peer.is_complete_copy())
    return {Errc::kUnsafe,
            cat(source.title, " and ", peer.title, " are copies of different mirrors")};
  setup.has_one_copy = true;
  if (auto blank = require_blank(peer); !blank || peer.size >= source.size) return blank;
  return require_room(peer, source.mirror_size());
}

/// Without --from, the data are those of the only node that has some, or else of the node that runs
/// the application, or else of this node.
Result<void> choose_source(machines::RunningCluster& cluster, MirrorSetup& setup,
                           const std::string& earlier) {
  const std::string& named = setup.request.from.empty() ? earlier : setup.request.from;
  if (const auto own = cluster.own_session()) make_source(setup, (*own)->name());
  make_source(setup, named.empty() ? setup.request.running_on : named);
  const MirrorSide& source = setup.sides[0];
  const MirrorSide& peer = setup.sides[1];
  if (!named.empty()) {
    if (base::equal_ignoring_case(source.node->name(), named)) return {};
    return {Errc::kUsage, cat("--from takes one of the mirror's nodes, not '", named, "'")};
  }
  if (!source.total().has_data && peer.total().has_data) std::swap(setup.sides[0], setup.sides[1]);
  for (std::size_t i = 0; i < source.directories.size(); ++i) {
    if (!has_more_data(peer.directories[i], source.directories[i])) continue;
    return unclear_source(setup.request.directories()[i], *source.node, source.directories[i],
                          *peer.node, peer.directories[i]);
  }
  return {};
}

Result<void> check_empty(MirrorSetup& setup) {
  const MirrorSide& source = setup.sides[0];
  const std::string& type = setup.request.type;
  const std::uint64_t least = std::uint64_t{type == "ext4" ? 32U : 320U} << 20U;
  for (const MirrorSide& side : setup.sides) {
    auto fits =
        setup.uuid.empty() ? require_blank(side.disk) : require_blank_or_own(side.disk, setup.uuid);
    if (fits) fits = require_room(side.disk, source.total().bytes / 8 * 9 + least);
    if (!fits) return fits;
    if (side.node->run({{"sh", "-c", R"(command -v "$0")", "mkfs." + type}})) continue;
    return {Errc::kNoSuchFile, cat(side.node->name(), " needs the package with mkfs.", type)};
  }
  auto original = name_for_original(*source.node, setup.request.directory);
  const auto uuid = setup.uuid.empty() ? random_uuid() : setup.uuid;
  if (!original || !uuid) return original ? uuid.error() : original.error();
  setup.original = *std::move(original);
  setup.uuid = *uuid;
  const std::vector<std::string> directories = setup.request.directories();
  for (const std::string& directory : directories) {
    const auto objections = find_objections(*source.node, directory, directories);
    if (!objections) return objections.error();
    setup.objections.append_range(*objections);
  }
  return require_same_ids(*source.node, *setup.sides[1].node, directories);
}

Result<void> inspect_directories(const MirrorRequest& request, MirrorSide& side) {
  for (const std::string& path : request.directories()) {
    const auto directory = inspect_directory(*side.node, path);
    if (!directory) return directory.error();
    side.directories.push_back(*directory);
  }
  return {};
}

Result<void> compose_file(MirrorSetup& setup) {
  std::string used = setup.request.planned_files;
  MirrorSpec spec{setup.request.name};
  // The tunnel of an interrupted run may keep its UDP port.
  const char* sockets = setup.link.tunnels[0] || setup.link.tunnels[1] ? "-Htln" : "-Htuln";
  for (std::size_t i = 0; i < setup.sides.size(); ++i) {
    const MirrorSide& side = setup.sides.at(i);
    // drbdadm prints nothing after an error in any file.
    const auto listed = side.node->attempt(
        {{"sh", "-c", "drbdadm dump || cat /etc/drbd.d/*.res; ss $0; ls /dev/drbd*", sockets}});
    if (!listed) return listed.error();
    used += listed->out;
    spec.ends.at(i) = {side.node->name(), side.address, side.disk.path, side.node->greeting()[2]};
  }
  if (used.find(cat("resource ", spec.name, " {")) != std::string::npos) {
    return {Errc::kExists, cat("DRBD already has a resource ", spec.name, "; choose another name")};
  }
  const auto secret = random_uuid();
  if (!secret) return secret.error();
  spec.minor = free_minor(used);
  spec.port = free_port(used);
  setup.link.port = static_cast<std::uint16_t>(spec.port);
  spec.secret = *secret;
  setup.text = resource_text(spec);
  setup.is_text_new = true;
  return {};
}

/// An earlier mirror that is taken back can move to a better link, because it does not run.
Result<void> plan_link(machines::RunningCluster& cluster, MirrorSetup& setup) {
  const std::vector<machines::Machine*> nodes = {setup.sides[0].node, setup.sides[1].node};
  auto link =
      survey_link({setup.request.name, nodes, links_between(nodes, cluster.settings().nodes),
                   setup.request.service_addresses});
  if (!link) return link.error();
  setup.link = *std::move(link);
  for (std::size_t i = 0; i < setup.sides.size(); ++i)
    setup.sides.at(i).address = setup.link.link.addresses[i];
  for (const auto& [from, to] : setup.link.moves) setup.text = with_address(setup.text, from, to);
  if (auto made = setup.text.empty() ? compose_file(setup) : Result<void>(); !made) return made;
  if (setup.link.port != 0) return test_link(setup.link);
  return {Errc::kUnsupported,
          cat(resource_path(setup.request.name), " lacks the nodes' addresses")};
}

}  // namespace

Directory MirrorSide::total() const {
  Directory sum;
  for (const Directory& each : directories) {
    sum.has_data = sum.has_data || each.has_data;
    sum.bytes += each.bytes;
  }
  return sum;
}

std::string note_path(std::string_view name) {
  return cat(machines::kStateFolder, "/unfinished-mirrors/", name);
}

Result<MirrorSetup> survey_mirror(machines::RunningCluster& cluster, MirrorRequest request,
                                  bool is_in_use) {
  MirrorSetup setup{std::move(request)};
  if (setup.request.type.empty()) setup.request.type = "ext4";
  const auto chosen = choose_nodes(cluster, setup);
  const auto earlier = chosen ? read_earlier_work(setup) : chosen.error();
  Result<void> done = earlier ? inspect_disks(setup) : earlier.error();
  if (!done) return done.error();
  const bool has_copy = std::ranges::any_of(setup.sides, [](const MirrorSide& side) {
    return side.disk.facts.has_metadata && !side.disk.facts.file_system.empty();
  });
  if (earlier->empty() && has_copy) setup.stage = Stage::kFilled;
  if (is_in_use) setup.stage = Stage::kInUse;
  setup.text = for_native_agent(setup.text);
  for (MirrorSide& side : setup.sides) {
    if (done = is_in_use ? done : inspect_directories(setup.request, side); !done)
      return done.error();
  }
  if (setup.stage == Stage::kEmpty) {
    done = choose_source(cluster, setup, *earlier);
    if (done) done = check_empty(setup);
  } else if (!is_in_use) {
    make_source(setup, *earlier);
    done = check_filled(setup);
  }
  if (done && !is_in_use) done = plan_link(cluster, setup);
  if (!done) return done.error();
  for (const MirrorSide& side : setup.sides)
    setup.text = with_disk(setup.text, side.node->name(), side.disk.path);
  return setup;
}

std::vector<std::string> announce_mirror(const MirrorSetup& setup) {
  std::vector<std::string> sentences;
  const MirrorSide& source = setup.sides[0];
  const std::string& directory = setup.request.directory;
  const std::string disks = cat(source.disk.title, " and ", setup.sides[1].disk.title);
  if (setup.stage == Stage::kFilled) {
    sentences.push_back(cat("The mirror on ", disks, " exists, and keeps its data."));
    const std::string& last = source.disk.facts.last_directory;
    if (!last.empty() && !is_recognized(source.disk, setup.request)) {
      sentences.push_back(cat("It was last mounted on ", last, ", and not on ", directory,
                              ". Check that these are not the disks of another service."));
    }
  } else {
    sentences.push_back(cat(disks, " become a mirror with a new ", setup.request.type,
                            " file system, as ", resource_path(setup.request.name), " says."));
  }
  sentences.push_back(announce_link(setup.link));
  const std::vector<std::string> directories = setup.request.directories();
  if (setup.stage == Stage::kEmpty && source.total().has_data) {
    sentences.push_back(cat("The mirror gets the ", size_text(source.total().bytes), " of ",
                            base::join(directories, " and "), " on ", source.node->name(),
                            " (see --from)."));
  }
  for (const MirrorSide& side : setup.sides) {
    std::vector<std::string> kept;
    for (std::size_t i = 0; i < side.directories.size(); ++i) {
      if (side.directories[i].has_data) kept.push_back(directories[i] + ".before-mirror");
    }
    if (kept.empty()) continue;
    sentences.push_back(
        cat(side.node->name(), " keeps its present data as ", base::join(kept, " and "), "."));
  }
  return sentences;
}

}  // namespace systole::crmd::mirrors
