#include "crmd/mirrors/setup.h"

#include <algorithm>
#include <filesystem>

#include "agents/native/mirror/control/settings.h"
#include "crmd/machines/network.h"
#include "crmd/mirrors/drbd.h"
#include "crmd/mirrors/resource_file.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::crmd::mirrors {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using Stage = MirrorSetup::Stage;

/// A node cannot do without these or the folders above them.
constexpr std::string_view kSystemFolders =
    "/boot /dev /etc/corosync /etc/drbd.d /proc /root /run /sys /tmp /usr/bin /usr/lib /usr/sbin "
    "/var/lib/corosync /var/lib/pacemaker /var/lib/systole /var/log/pacemaker";
/// Two new installations of one database differ by less than this.
constexpr std::uint64_t kSameSize = 16 << 10;

Result<std::string> random_uuid() {
  const auto text = process::read_file("/proc/sys/kernel/random/uuid");
  if (!text) return text.error();
  return std::string(base::trim(*text));
}

/// The later link is the one that is more likely to be a direct cable.
Result<MirrorSide> open_side(machines::RunningCluster& cluster, const std::string& name) {
  const auto node = cluster.session(name);
  if (!node) return node.error();
  if (!base::equal_ignoring_case((*node)->greeting()[2], (*node)->name())) {
    return {Errc::kUnsupported, cat("DRBD needs the host name of ", (*node)->name(),
                                    " to be its node name, but it is ", (*node)->greeting()[2])};
  }
  if (auto installed = require_drbd(**node); !installed) return installed.error();
  const auto& links = cluster.find(name)->links;
  const std::vector<std::string> addresses =
      machines::resolve(links.empty() ? name : links.rbegin()->second);
  if (addresses.empty()) return {Errc::kNotFound, cat("cannot find the address of ", name)};
  return MirrorSide{*node, addresses.front()};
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
  std::string holder;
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
    holder = side.node->name();
    setup.uuid = lines[1];
    if (renamed->empty()) continue;
    setup.original = lines[2];
    setup.stage = Stage::kFilled;
    break;
  }
  return holder;
}

/// An existing resource file decides which disks are meant.
Result<void> inspect_disks(MirrorSetup& setup) {
  bool is_as_requested = false;
  for (MirrorSide& side : setup.sides) {
    const std::string known = disk_in(setup.text, side.node->name());
    const auto requested = inspect_disk(*side.node, setup.request.disk);
    auto disk = known.empty() ? requested : inspect_disk(*side.node, known);
    if (!disk) return disk.error();
    const bool is_same = requested && requested->kernel_name == disk->kernel_name;
    is_as_requested = is_as_requested || (is_same && known.empty() == setup.text.empty());
    side.disk = *std::move(disk);
  }
  if (is_as_requested && (setup.text.empty() || !device_in(setup.text).empty())) return {};
  return {Errc::kExists, cat(resource_path(setup.request.name), " describes another mirror; give ",
                             "its disk, or choose another name for the service")};
}

Result<void> check_filled(MirrorSetup& setup) {
  for (const MirrorSide& side : setup.sides) {
    for (const Signature& signature : side.disk.signatures) {
      if (signature.type != "drbd") setup.request.type = signature.type;
    }
    if (side.disk.has_drbd_metadata() || setup.stage == Stage::kInUse) continue;
    return {Errc::kUnsafe, cat("the mirror ", setup.request.name, " exists, but ", side.disk.title,
                               " has no copy; first run: systole mirror replace ",
                               setup.request.name, " ", side.node->name())};
  }
  return {};
}

/// Without --from, the data are those of the only node that has some, or else of this node.
Result<void> choose_source(machines::RunningCluster& cluster, MirrorSetup& setup,
                           const std::string& earlier) {
  const std::string& named = setup.request.from.empty() ? earlier : setup.request.from;
  const auto own = cluster.own_session();
  make_source(setup, named.empty() && own ? (*own)->name() : named);
  const MirrorSide& source = setup.sides[0];
  const MirrorSide& peer = setup.sides[1];
  if (!named.empty()) {
    if (base::equal_ignoring_case(source.node->name(), named)) return {};
    return {Errc::kUsage, cat("--from takes one of the mirror's nodes, not '", named, "'")};
  }
  if (!source.directory.has_data && peer.directory.has_data) {
    std::swap(setup.sides[0], setup.sides[1]);
  } else if (peer.directory.has_data && peer.directory.bytes > source.directory.bytes + kSameSize) {
    return {Errc::kUsage,
            cat(setup.request.directory, " has ", size_text(source.directory.bytes), " on ",
                source.node->name(), " and ", size_text(peer.directory.bytes), " on ",
                peer.node->name(), "; name the node that has your data with --from NODE")};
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
    if (fits) fits = require_room(side.disk, source.directory.bytes / 8 * 9 + least);
    if (!fits) return fits;
    if (side.node->run({{"sh", "-c", R"(command -v "$0")", "mkfs." + type}})) continue;
    return {Errc::kNoSuchFile, cat(side.node->name(), " needs the package with mkfs.", type)};
  }
  auto original = name_for_original(*source.node, setup.request.directory);
  const auto uuid = setup.uuid.empty() ? random_uuid() : setup.uuid;
  if (!original || !uuid) return original ? uuid.error() : original.error();
  setup.original = *std::move(original);
  setup.uuid = *uuid;
  auto links = find_outward_links(*source.node, setup.request.directory);
  if (!links) return links.error();
  setup.outward_links = *std::move(links);
  return require_same_ids(*source.node, *setup.sides[1].node, setup.request.directory);
}

Result<void> compose_file(MirrorSetup& setup) {
  std::string used = setup.request.planned_files;
  MirrorSpec spec{setup.request.name};
  for (std::size_t i = 0; i < setup.sides.size(); ++i) {
    const MirrorSide& side = setup.sides.at(i);
    const auto listed = side.node->attempt({{"sh", "-c", "drbdadm dump; ss -Htln; ls /dev/drbd*"}});
    if (!listed) return listed.error();
    used += listed->out;
    spec.ends.at(i) = {side.node->greeting()[2], side.address, side.disk.path};
  }
  if (used.find(cat("resource ", spec.name, " {")) != std::string::npos) {
    return {Errc::kExists, cat("DRBD already has a resource ", spec.name, "; choose another name")};
  }
  const auto secret = random_uuid();
  if (!secret) return secret.error();
  spec.minor = free_minor(used);
  spec.port = free_port(used);
  spec.secret = *secret;
  setup.text = resource_text(spec);
  setup.is_text_new = true;
  return {};
}

}  // namespace

std::string note_path(std::string_view name) {
  return cat(machines::kStateFolder, "/unfinished-mirrors/", name);
}

std::vector<std::string> mkfs_command(std::string_view type, const std::string& uuid) {
  if (type == "ext4") return {"mkfs.ext4", "-q", "-F", "-E", "nodiscard", "-U", uuid};
  if (type == "xfs") return {"mkfs.xfs", "-q", "-f", "-K", "-m", "uuid=" + uuid};
  return {};
}

Result<MirrorRequest> parse_mirror(const std::string& name, const std::string& text) {
  const std::vector<std::string_view> parts = base::split(text, ",");
  if (parts.size() < 2 || parts.size() > 3 || !parts[0].starts_with("/dev/") ||
      !parts[1].starts_with('/') || text.find_first_of(" \t\n\"\\#;{}*?[") != std::string::npos) {
    return {Errc::kUsage, "--mirror takes DISK,DIRECTORY[,TYPE], such as /dev/sdb,/srv/data"};
  }
  if (!mirror::is_mirror_name(name)) {
    return {Errc::kUsage, cat("'", name, "' cannot be the name of a mirror; choose another")};
  }
  std::string directory = std::filesystem::path(parts[1]).lexically_normal();
  if (directory.size() > 1 && directory.ends_with('/')) directory.pop_back();
  for (const std::string_view folder : base::split(kSystemFolders, " ")) {
    if (!machines::lies_in(folder, directory)) continue;
    return {Errc::kUsage, cat("each node needs its own ", folder, "; choose another directory")};
  }
  const std::string type(parts.size() > 2 ? parts[2] : "ext4");
  if (mkfs_command(type, "").empty()) {
    return {Errc::kUsage, cat("the type of a mirror is ext4 or xfs, not '", type, "'")};
  }
  return MirrorRequest{name, std::string(parts[0]), std::move(directory), type};
}

Result<MirrorSetup> survey_mirror(machines::RunningCluster& cluster, MirrorRequest request,
                                  bool is_in_use) {
  MirrorSetup setup{std::move(request)};
  const auto chosen = choose_nodes(cluster, setup);
  const auto earlier = chosen ? read_earlier_work(setup) : chosen.error();
  Result<void> done = earlier ? inspect_disks(setup) : earlier.error();
  if (!done) return done.error();
  const bool has_metadata =
      setup.sides[0].disk.has_drbd_metadata() || setup.sides[1].disk.has_drbd_metadata();
  if (earlier->empty() && !setup.text.empty() && has_metadata) setup.stage = Stage::kFilled;
  if (is_in_use) setup.stage = Stage::kInUse;
  setup.text = for_native_agent(setup.text);
  for (MirrorSide& side : setup.sides) {
    if (done = is_in_use ? Result<void>() : require_native_agent(*side.node); !done)
      return done.error();
    const auto directory =
        is_in_use ? Directory() : inspect_directory(*side.node, setup.request.directory);
    if (!directory) return directory.error();
    side.directory = *directory;
  }
  if (setup.stage == Stage::kEmpty) {
    done = choose_source(cluster, setup, *earlier);
    if (done) done = check_empty(setup);
    if (done && setup.text.empty()) done = compose_file(setup);
  } else {
    make_source(setup, *earlier);
    done = check_filled(setup);
  }
  if (!done) return done.error();
  return setup;
}

std::vector<std::string> announce_mirror(const MirrorSetup& setup) {
  std::vector<std::string> sentences;
  const MirrorSide& source = setup.sides[0];
  const std::string& directory = setup.request.directory;
  const std::string disks = cat(source.disk.title, " and ", setup.sides[1].disk.title);
  if (setup.stage == Stage::kFilled) {
    sentences.push_back(cat("The mirror on ", disks, " exists, and keeps its data."));
  } else {
    sentences.push_back(cat(disks, " become a mirror with a new ", setup.request.type,
                            " file system, as ", resource_path(setup.request.name), " says."));
  }
  if (setup.stage == Stage::kEmpty && source.directory.has_data) {
    sentences.push_back(cat("The mirror gets the ", size_text(source.directory.bytes), " of ",
                            directory, " on ", source.node->name(), " (see --from)."));
  }
  for (const MirrorSide& side : setup.sides) {
    if (!side.directory.has_data) continue;
    sentences.push_back(
        cat(side.node->name(), " keeps its present data as ", directory, ".before-mirror."));
  }
  return sentences;
}

}  // namespace systole::crmd::mirrors
