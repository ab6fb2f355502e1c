#include "agents/native/mirror/disk/block_devices.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <filesystem>

#include "agents/native/mirror/control/resource_text.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/process/unique_fd.h"

namespace systole::mirror {
namespace {

namespace fs = std::filesystem;
using LabelBytes = std::array<char, kLabelBlockBytes + kLabelTailBytes>;

constexpr std::chrono::seconds kLabelTimeout{15};
constexpr std::size_t kReadersAtOnce = 128;

fs::path sysfs_folder(const std::string& name) {
  std::error_code ignored;
  return fs::canonical("/sys/class/block/" + name, ignored);
}

std::string sysfs_value(const fs::path& file) {
  return std::string(base::trim(process::read_file(file).value_or("")));
}

std::vector<std::string> entries_of(const fs::path& folder) {
  std::vector<std::string> names;
  std::error_code error;
  for (fs::directory_iterator each(folder, error); each != fs::directory_iterator();
       each.increment(error)) {
    names.push_back(each->path().filename());
  }
  std::ranges::sort(names);
  return names;
}

bool is_on_drbd(const std::string& name) {
  return name.starts_with("drbd") ||
         std::ranges::any_of(entries_of(sysfs_folder(name) / "slaves"), is_on_drbd);
}

std::string serial_of(const fs::path& disk) {
  for (const char* file : {"dm/uuid", "md/uuid", "loop/backing_file", "wwid", "device/wwid",
                           "serial", "device/serial", "device/vpd_pg80"}) {
    if (std::string value = sysfs_value(disk / file); !value.empty()) return value;
  }
  return "";
}

std::string kind_of(const fs::path& disk) {
  const std::string name = disk.filename();
  // Without a UUID, only its second device tells a snapshot from a linear mapping.
  if (name.starts_with("dm-") && serial_of(disk).empty())
    return base::cat("dm-on-", entries_of(disk / "slaves").size());
  for (const char* kind : {"dm", "md", "loop"}) {
    if (name.starts_with(kind)) return kind;
  }
  return std::string(kPlainKind);
}

/// The path in sysfs, without the numbers that depend on the order in which drivers find devices.
std::string place_of(const fs::path& disk) {
  if (std::string name = sysfs_value(disk / "dm/name"); !name.empty()) return name;
  if (disk.string().starts_with("/sys/devices/virtual/")) return disk.filename();
  constexpr std::array kCounted = {"virtio", "host", "target", "session", "ata", "nvme"};
  std::string place;
  for (const fs::path& each : disk.parent_path()) {
    const std::string part = each;
    if (std::ranges::any_of(kCounted, [&](const char* word) { return part.starts_with(word); }))
      continue;
    const bool is_scsi_address = std::ranges::count(part, ':') == 3;
    place += "/" + part.substr(is_scsi_address ? part.find(':') : 0);
  }
  return place;
}

/// Runs in a child. It keeps no other descriptor, because a stalled disk can hold it for good.
[[noreturn]] void send_label_bytes(const std::string& node, int socket) {
  dup2(socket, STDIN_FILENO);
  closefrom(STDIN_FILENO + 1);
  constexpr off_t kBlock = kLabelBlockBytes;
  constexpr off_t kTail = kLabelTailBytes;
  alignas(kLabelBlockBytes) LabelBytes bytes{};
  const int disk = open(node.c_str(), O_RDONLY | O_DIRECT | O_NONBLOCK);
  if (disk < 0) _exit(1);
  const off_t end = lseek(disk, 0, SEEK_END) / kBlock * kBlock;
  const bool is_read = end > kTail && pread(disk, bytes.data(), kBlock, 0) == kBlock &&
                       pread(disk, bytes.data() + kBlock, kTail, end - kTail) == kTail;
  close(disk);
  _exit(is_read && send(STDIN_FILENO, bytes.data(), bytes.size(), 0) > 0 ? 0 : 1);
}

struct LabelReader {
  pid_t pid = -1;
  process::UniqueFd socket{};
};

LabelReader start_reader(const std::string& name) {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) return {};
  const process::UniqueFd sending(ends[1]);
  LabelReader reader{fork(), process::UniqueFd(ends[0])};
  if (reader.pid == 0) send_label_bytes(device_node(name), sending.get());
  return reader;
}

DiskLabel await_label(const LabelReader& reader, std::chrono::steady_clock::time_point deadline) {
  if (reader.pid < 0) return {};
  const auto left =
      std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
  pollfd answer{.fd = reader.socket.get(), .events = POLLIN, .revents = 0};
  if (poll(&answer, 1, std::max(0, static_cast<int>(left.count()))) != 1) {
    kill(reader.pid, SIGKILL);
    return {};
  }
  LabelBytes bytes{};
  const ssize_t size = recv(answer.fd, bytes.data(), bytes.size(), 0);
  waitpid(reader.pid, nullptr, 0);
  if (size != std::ssize(bytes)) return {};
  const std::string_view all(bytes.data(), bytes.size());
  return parse_label(all.substr(0, kLabelBlockBytes), all.substr(kLabelBlockBytes));
}

}  // namespace

std::string device_node(std::string name) {
  std::ranges::replace(name, '!', '/');
  return "/dev/" + name;
}

std::string kernel_name_of(const std::string& path) {
  struct stat status {};
  if (stat(path.c_str(), &status) != 0 || !S_ISBLK(status.st_mode)) return "";
  std::error_code ignored;
  const std::string link =
      base::cat("/sys/dev/block/", major(status.st_rdev), ":", minor(status.st_rdev));
  return fs::read_symlink(link, ignored).filename();
}

std::string backing_disk(std::int64_t minor) {
  const std::vector<std::string> names = entries_of(base::cat("/sys/block/drbd", minor, "/slaves"));
  return names.empty() ? "" : names.front();
}

BlockCounters read_counters(const std::string& name) {
  const auto numbers_in = [&](std::string_view file) {
    const std::string text = sysfs_value(base::cat("/sys/class/block/", name, "/", file));
    const std::vector<std::string_view> words = base::split(text, " ");
    std::array<std::uint64_t, 17> numbers{};
    for (std::size_t i = 0; i < std::min(words.size(), numbers.size()); ++i)
      numbers.at(i) = base::parse_integer<std::uint64_t>(words[i]).value_or(0);
    return numbers;
  };
  // The kernel's Documentation/block/stat.rst has the columns. Pending discards count as writes.
  const auto stat = numbers_in("stat");
  return {.reads = stat[0],
          .writes = stat[4] + stat[11] + stat[15],
          .written_sectors = stat[6],
          .write_milliseconds = stat[7] + stat[14],
          .has_pending_writes = numbers_in("inflight")[1] > 0};
}

BlockDevice describe_device(const std::string& name) {
  const fs::path folder = sysfs_folder(name);
  const std::string partition = sysfs_value(folder / "partition");
  const fs::path disk = partition.empty() ? folder : folder.parent_path();
  const std::string serial = serial_of(disk);
  const std::string mapped = "/dev/mapper/" + sysfs_value(folder / "dm/name");
  const auto is_partition = [&](const std::string& entry) { return entry.starts_with(name); };
  return {
      .name = name,
      .path = is_disk_path(mapped) && kernel_name_of(mapped) == name ? mapped : device_node(name),
      .kind = kind_of(disk),
      // A serial number can have any bytes, which the record could not hold.
      .serial = serial.empty() ? "" : base::md5_hex(base::cat(serial, "/", partition)),
      .place = base::md5_hex(base::cat(place_of(disk), "/", partition)),
      .sector_bytes =
          base::parse_integer<std::int64_t>(sysfs_value(disk / "queue/logical_block_size"))
              .value_or(0),
      .is_free = sysfs_value(folder / "ro") == "0" && entries_of(folder / "holders").empty() &&
                 std::ranges::none_of(entries_of(folder), is_partition)};
}

std::vector<BlockDevice> list_free_devices() {
  std::vector<BlockDevice> devices;
  for (const std::string& name : entries_of("/sys/class/block")) {
    // An empty floppy or optical drive has a size too, and is slow to fail.
    if (name.starts_with("fd") || name.starts_with("sr")) continue;
    if (sysfs_value(sysfs_folder(name) / "size") == "0" || is_on_drbd(name)) continue;
    if (BlockDevice device = describe_device(name); device.is_free)
      devices.push_back(std::move(device));
  }
  return devices;
}

void read_labels(std::vector<BlockDevice>& devices) {
  for (std::size_t first = 0; first < devices.size(); first += kReadersAtOnce) {
    std::vector<LabelReader> readers(std::min(kReadersAtOnce, devices.size() - first));
    for (std::size_t i = 0; i < readers.size(); ++i)
      readers[i] = start_reader(devices[first + i].name);
    const auto deadline = std::chrono::steady_clock::now() + kLabelTimeout;
    for (std::size_t i = 0; i < readers.size(); ++i)
      devices[first + i].label = await_label(readers[i], deadline);
  }
}

BlockDevice read_device(const std::string& name) {
  std::vector<BlockDevice> devices = {describe_device(name)};
  read_labels(devices);
  return devices.front();
}

}  // namespace systole::mirror
