// Reads libvirt's own records where they have the answer, because its daemon ends when it is idle.

#include <unistd.h>

#include <algorithm>

#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/engines.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/xml/document.h"
#include "lib/xml/xpath.h"

namespace systole::observer {
namespace {

constexpr std::chrono::minutes kAnswerLifetime{5};
/// These devices either need nothing of the node, or are examined below.
constexpr std::string_view kKnownDevices =
    "audio channel console controller disk emulator filesystem graphics hub input interface iommu "
    "memballoon panic parallel redirdev rng serial sound tpm video vsock watchdog";
/// With these types, a known device is one of the node.
constexpr std::string_view kNodeDeviceTypes = "dev evdev hostdev passthrough vdpa vhostuser";

base::Result<xml::Document> read_guest(Survey& survey, std::string_view folder,
                                       const std::string& name) {
  const Disk::Resolved file =
      survey.disk().resolve(base::cat(folder, "/libvirt/qemu/", name, ".xml"));
  return xml::Document::parse(file.is_readable() ? read_text(file.path) : "", {}, xml::Text::kKeep);
}

std::vector<xml::Element> elements_at(xml::Element root, std::string_view path) {
  return xml::xpath(root, std::string(path)).value_or({});
}

/// Each version of libvirt adds its own defaults to a definition, so only these parts count.
std::string definition_digest(Survey& survey, xml::Element guest) {
  constexpr std::string_view kParts =
      "uuid memory currentMemory vcpu cpu/model cpu/topology os/type os/boot os/kernel os/initrd "
      "os/cmdline os/loader "
      "sysinfo/system/entry sysinfo/oemStrings/entry devices/disk/source devices/disk/source/host "
      "devices/disk/target devices/disk/driver devices/disk/readonly devices/disk/boot "
      "devices/filesystem/source "
      "devices/interface/mac devices/interface/source devices/interface/model "
      "devices/interface/vlan/tag "
      "devices/hostdev devices/tpm";
  std::string text;
  for (const std::string_view path : base::split(kParts, " ")) {
    for (const xml::Element each : elements_at(guest, path)) {
      text += base::cat("\n", path, " ", base::trim(each.text()));
      for (const xml::Attribute attribute : each.attributes())
        text += base::cat(" ", attribute.value);
    }
  }
  return survey.contents().digest(text);
}

std::string ask(Survey& survey, std::vector<std::string> argv) {
  return std::string(
      base::trim(survey.queries().ask({std::move(argv), kAnswerLifetime}).value_or("")));
}

/// The standby needs the disks below the device. False if they have no world-wide names, and so
/// cannot be shared.
bool require_shared_disks(Survey& survey, const std::string& device, Inventory& needs) {
  const std::string below = ask(
      survey, {"lsblk", "--inverse", "--noheadings", "--raw", "--output=KNAME,WWN", "--", device});
  bool is_shared = false;
  for (const std::string_view line : base::split(below, "\n")) {
    if (line.starts_with("drbd")) return true;
    const std::vector<std::string_view> words = base::split(line, " ");
    if (words.size() < 2) continue;
    needs.facilities[base::cat("wwn ", words[1])] =
        base::cat("the disk ", words[1], " of ", device);
    is_shared = true;
  }
  return is_shared;
}

/// Empty for a server on the network.
std::string path_of(Survey& survey, const std::string& guest, xml::Element source,
                    Inventory& needs) {
  std::string path(
      source.attribute_or("file", source.attribute_or("dev", source.attribute_or("dir", ""))));
  if (const std::string pool(source.attribute_or("pool", "")); !pool.empty()) {
    needs.facilities[base::cat("path /run/libvirt/storage/", pool, ".xml")] =
        "the active storage pool " + pool;
    path = ask(survey, {"virsh", "--connect=qemu:///system", "vol-path", "--pool=" + pool,
                        base::cat("--vol=", source.attribute_or("volume", ""))});
    if (path.empty())
      needs.note_gap(base::cat("libvirt cannot find a volume of ", guest, " in the pool ", pool));
    return path.starts_with('/') ? path : "";
  }
  const bool is_remote =
      source.attribute("protocol") && elements_at(source, "host[@socket]").empty();
  const bool is_empty_drive =
      source.parent().attribute("type") == "file" || source.parent().attribute("type") == "block";
  if (!path.starts_with('/') && !is_remote && !(path.empty() && is_empty_drive))
    needs.note_gap(base::cat("the observer cannot examine a disk of ", guest, " of the type ",
                             source.parent().attribute_or("type", "")));
  return path.starts_with('/') ? path : "";
}

void describe_storage(Survey& survey, const std::string& guest, xml::Element source,
                      Description& description) {
  Inventory& needs = description.needs;
  const std::string path = path_of(survey, guest, source, needs);
  if (path.empty()) return;
  const xml::Element storage = source.parent();
  const bool is_written = !storage.is("backingStore") && !storage.first_child("readonly");
  const Disk::Place place = survey.disk().resolve(path).place;
  bool is_local = is_written && place == Disk::Place::kOwn;
  if (lies_in(path, "/dev")) {
    is_local = !require_shared_disks(survey, path, needs) && is_written;
    if (!is_written) needs.facilities["path " + path] = "the device " + path;
  } else if (!is_written || place == Disk::Place::kNetwork) {
    description.files.add_medium(path);
  } else if (place == Disk::Place::kBorrowed) {
    needs.note_gap("the observer cannot tell whether the nodes share " + path);
  }
  // `virsh blockcopy` finds a disk by the path in the definition.
  const bool can_move = storage.is("disk") && (source.attribute("file") || source.attribute("dev"));
  if (is_local && std::ranges::count(description.local_data, path, &LocalData::path) == 0)
    description.local_data.push_back({LocalData::Kind::kGuestDisk, path, can_move ? guest : ""});
}

/// A standby runs the emulator that another node names, so that must not be just any program.
bool is_qemu(std::string_view path) {
  return lies_in(normal_path(path), "/usr") &&
         (name_of(path).starts_with("qemu-") || name_of(path) == "kvm");
}

void describe_facilities(const std::string& name, xml::Element guest, Inventory& needs) {
  if (guest.attribute("type") == "kvm") needs.facilities["path /dev/kvm"] = "KVM";
  for (const xml::Element emulator : elements_at(guest, "devices/emulator")) {
    if (!is_qemu(emulator.text()))
      return needs.note_gap("the observer does not know the emulator of " + name);
    for (const xml::Element type : elements_at(guest, "os/type[@machine]")) {
      const std::string_view machine = type.attribute_or("machine", "");
      needs.facilities[base::cat("machine ", emulator.text(), " ", machine)] =
          base::cat("QEMU's machine type ", machine);
    }
  }
  for (const xml::Element secret : elements_at(guest, ".//secret | .//encryption[@secret]")) {
    const std::string id(secret.attribute_or(
        "uuid", secret.attribute_or("usage", secret.attribute_or("secret", ""))));
    needs.facilities["secret " + id] = "libvirt's secret " + id;
  }
  for (const xml::Element reference : elements_at(guest, "devices/interface/filterref")) {
    const std::string filter(reference.attribute_or("filter", ""));
    needs.facilities[base::cat("path /etc/libvirt/nwfilter/", filter, ".xml")] =
        "the network filter " + filter;
  }
  for (const xml::Element device :
       elements_at(guest,
                   "devices/* | devices/tpm/backend[@type='passthrough'] | "
                   "*[local-name()='commandline']")) {
    if (std::ranges::count(base::split(kKnownDevices, " "), device.name()) == 0 ||
        std::ranges::count(base::split(kNodeDeviceTypes, " "), device.attribute_or("type", "")) > 0)
      needs.note_gap(base::cat("the observer cannot examine the element ", device.name(),
                               " of the guest ", name));
  }
}

/// `key` is one of Inventory::facilities.
bool has_facility(Survey& survey, std::string_view key) {
  const std::string value(key.substr(key.find(' ') + 1));
  if (key.starts_with("path ")) return access(value.c_str(), F_OK) == 0;
  if (key.starts_with("wwn "))
    return mentions(ask(survey, {"lsblk", "--noheadings", "--output=WWN"}), value);
  if (key.starts_with("secret ")) {
    return std::ranges::any_of(
        list_folder("/etc/libvirt/secrets", kMostFiles), [&](const std::string& path) {
          return read_text(path).find(base::cat(">", value, "<")) != std::string::npos;
        });
  }
  const std::string emulator = value.substr(0, value.rfind(' '));
  if (!is_qemu(emulator)) return false;
  return ask(survey, {emulator, "-machine", "help"})
             .find(base::cat("\n", value.substr(value.rfind(' ') + 1), " ")) != std::string::npos;
}

}  // namespace

void describe_guest(Survey& survey, const Member& member, Description& description) {
  constexpr std::string_view kSources =
      ".//devices/disk/source | .//backingStore/source | "
      ".//devices/filesystem[not(@type='ram')]/source";
  const auto defined = read_guest(survey, "/etc", member.name);
  if (!defined)
    return description.needs.note_gap(
        base::cat(member.name, " is not defined on ", survey.node().name));
  const xml::Element guest = defined->root();
  if (!member.is_recorded) description.needs.guests[member.name] = definition_digest(survey, guest);
  const std::string file = base::cat("/etc/libvirt/qemu/", member.name, ".xml");
  description.files.set_reload("virsh define " + base::shell_quote(file), "/etc/libvirt/qemu");
  description.files.keep(file);
  describe_facilities(member.name, guest, description.needs);
  // Only the state of a running guest has the backing files.
  const auto running = read_guest(survey, "/run", member.name);
  for (const xml::Element root : {guest, running ? running->root() : guest}) {
    for (const xml::Element source : elements_at(root, kSources))
      describe_storage(survey, member.name, source, description);
  }
  for (const xml::Element each :
       elements_at(guest, "os/kernel | os/initrd | os/loader | os/dtb | devices/emulator"))
    description.files.add_medium(each.text());
  for (const xml::Element source : elements_at(guest, "devices/interface/source")) {
    const auto network = source.attribute("network");
    const std::string name(
        network.value_or(source.attribute_or("bridge", source.attribute_or("dev", ""))));
    if (!name.empty())
      description.needs.networks.push_back(
          {network ? Network::Kind::kLibvirt : Network::Kind::kInterface, name});
  }
}

void inspect_libvirt(Survey& survey, const Inventory& needs, Inventory& found) {
  for (const auto& each : needs.guests) {
    if (const auto defined = read_guest(survey, "/etc", each.first))
      found.guests[each.first] = definition_digest(survey, defined->root());
  }
  for (const auto& each : needs.facilities) {
    if (has_facility(survey, each.first)) found.facilities.insert(each);
  }
  for (const Network& network : needs.networks) {
    const std::string path = network.kind == Network::Kind::kLibvirt
                                 ? base::cat("/run/libvirt/network/", network.name, ".xml")
                                 : "/sys/class/net/" + network.name;
    if (network.kind != Network::Kind::kDocker && access(path.c_str(), F_OK) == 0)
      found.networks.push_back(network);
  }
}

}  // namespace systole::observer
