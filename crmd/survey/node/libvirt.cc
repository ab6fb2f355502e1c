// Reads libvirt's files instead of asking it, because its daemon ends when it is idle.

#include <unistd.h>

#include <algorithm>

#include "crmd/survey/node/engines.h"
#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::observer {
namespace {

base::Result<xml::Document> read_guest(Survey& survey, std::string_view folder,
                                       const std::string& name) {
  const Disk::Resolved file =
      survey.disk().resolve(base::cat(folder, "/libvirt/qemu/", name, ".xml"));
  return xml::Document::parse(file.is_readable() ? read_text(file.path) : "", {}, xml::Text::kKeep);
}

/// The elements at a path such as "devices/disk".
std::vector<xml::Element> elements_at(xml::Element root, std::string_view path) {
  std::vector<xml::Element> found = {root};
  for (const std::string_view name : base::split(path, "/")) {
    for (const xml::Element parent : std::exchange(found, {})) {
      for (const xml::Element child : parent.children(name)) found.push_back(child);
    }
  }
  return found;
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

std::string source_file(xml::Element storage) {
  const xml::Element source = storage.first_child("source");
  return std::string(source ? source.attribute_or("file", "") : "");
}

void describe_guest_disk(Survey& survey, const std::string& guest, xml::Element disk,
                         Description& description) {
  for (xml::Element below = disk.first_child("backingStore"); below;
       below = below.first_child("backingStore"))
    description.files.add_medium(source_file(below));
  const std::string file = source_file(disk);
  if (disk.first_child("readonly")) return description.files.add_medium(file);
  const Disk::Resolved real = survey.disk().resolve(file);
  if (real.place == Disk::Place::kNetwork) description.files.add_medium(file);
  if (real.place == Disk::Place::kOwn &&
      std::ranges::count(description.local_data, file, &LocalData::path) == 0)
    description.local_data.push_back({LocalData::Kind::kGuestDisk, file, guest});
}

}  // namespace

void describe_guest(Survey& survey, const Member& member, Description& description) {
  const auto defined = read_guest(survey, "/etc", member.name);
  if (!defined) {
    description.needs.is_complete = false;
    return;
  }
  const xml::Element guest = defined->root();
  if (!member.is_recorded) description.needs.guests[member.name] = definition_digest(survey, guest);
  for (const xml::Element disk : elements_at(guest, "devices/disk"))
    describe_guest_disk(survey, member.name, disk, description);
  // Only the state of a running guest has the backing files.
  if (const auto running = read_guest(survey, "/run", member.name)) {
    for (const xml::Element disk : elements_at(running->root(), "domain/devices/disk"))
      describe_guest_disk(survey, member.name, disk, description);
  }
  for (const std::string_view path : {"os/kernel", "os/initrd", "os/loader", "devices/emulator"}) {
    for (const xml::Element each : elements_at(guest, path))
      description.files.add_medium(each.text());
  }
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
  for (const Network& network : needs.networks) {
    const std::string path = network.kind == Network::Kind::kLibvirt
                                 ? base::cat("/run/libvirt/network/", network.name, ".xml")
                                 : "/sys/class/net/" + network.name;
    if (network.kind != Network::Kind::kDocker && access(path.c_str(), F_OK) == 0)
      found.networks.push_back(network);
  }
}

}  // namespace systole::observer
