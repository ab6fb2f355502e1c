// systole mirror grow. Both steps change nothing if they are repeated.

#include <algorithm>

#include "crmd/admin/cli/mirror/actions.h"
#include "crmd/admin/cli/mirror/comparison.h"
#include "crmd/admin/machines/retry.h"
#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/mirrors/directory.h"
#include "crmd/admin/mirrors/disk.h"
#include "crmd/admin/mirrors/ends.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirror_command {
namespace {

base::Result<machines::Job> file_system_job(machines::Machine& primary, const std::string& device) {
  const auto mount = mirrors::find_mount(primary, device);
  if (!mount) return mount.error();
  constexpr std::chrono::hours kResizeTimeout{6};
  if (mount->type == "ext4") return machines::Job{{"resize2fs", device}, "", kResizeTimeout};
  if (mount->type == "xfs")
    return machines::Job{{"xfs_growfs", mount->directory}, "", kResizeTimeout};
  return {base::Errc::kUnsupported, base::cat("cannot grow a file system of type ", mount->type)};
}

/// Returns when the device has its new size. The peer's answer can come after drbdadm has ended.
base::Result<void> grow_device(const std::array<mirrors::End, 2>& ends, const std::string& name) {
  machines::Machine& primary = *ends[0].node;
  // DRBD refuses to resize during a verify. The watchers continue it afterwards.
  const mirrors::RepairPause first(primary, name);
  const mirrors::RepairPause second(*ends[1].node, name);
  base::Result<void> done = stop_verify(ends, name);
  if (done) done = mirrors::drbdadm(primary, name, {"resize"});
  if (!done) return done;
  return machines::retry(std::chrono::minutes(1), [&]() -> base::Result<void> {
    const auto state = mirrors::read_drbd_state(primary, name);
    if (!state) return state.error();
    if (state->size_kib > ends[0].state.size_kib) return {};
    return {base::Errc::kIo, "DRBD has not enlarged the mirror; see dmesg on both nodes"};
  });
}

/// The number after the first `label` behind `section`; 0 if there is none.
std::uint64_t number_after(std::string_view text, std::string_view section,
                           std::string_view label) {
  const std::size_t at = text.find(label, text.find(section));
  if (at == text.npos) return 0;
  const std::vector<std::string_view> words = base::split(text.substr(at + label.size()), " ,\n");
  return words.empty() ? 0 : base::parse_integer<std::uint64_t>(words.front()).value_or(0);
}

/// False if that is unknown. `growth` is the result of file_system_job().
bool fills_device(const mirrors::End& primary, const machines::Job& growth) {
  // A file system leaves out a last group of blocks that is too small for its own tables.
  constexpr std::uint64_t kUnusableRest = 8U << 20U;
  const bool is_ext4 = growth.argv.front() == "resize2fs";
  const std::string& target = growth.argv.back();
  const machines::Job query =
      is_ext4 ? machines::Job{{"dumpe2fs", "-h", target}} : machines::Job{{"xfs_info", target}};
  const std::string text = primary.node->run(query).value_or("");
  const std::uint64_t size =
      is_ext4 ? number_after(text, "", "Block count:") * number_after(text, "", "Block size:")
              : number_after(text, "\ndata", "blocks=") * number_after(text, "\ndata", "bsize=");
  return size + kUnusableRest > primary.state.size_kib << 10U;
}

machines::Steps growth_steps(const std::array<mirrors::End, 2>& ends, const std::string& name,
                             bool has_room, const machines::Job& growth) {
  machines::Steps steps;
  if (has_room)
    steps.push_back(
        {.description = "Enlarging the mirror.", .run = [&] { return grow_device(ends, name); }});
  // Each node notes where its metadata are now, for the case that its disk grows while it is off.
  for (const mirrors::End& end : ends) {
    if (end.state.disk.empty() || end.state.disk == "Diskless") continue;
    steps.push_back(machines::job_step(
        "", *end.node, {{"drbdsetup", "check-resize", mirrors::device_in(end.text)}}));
  }
  steps.push_back(
      machines::job_step("Making the file system as large as the mirror.", *ends[0].node, growth));
  return steps;
}

}  // namespace

base::Result<int> grow(const Invocation& invocation) {
  const std::string& name = invocation.name;
  const auto mirror = mirrors::find_mirror(invocation.configuration, name);
  const auto ends = mirror ? mirrors::open_ends(invocation.cluster, name) : mirror.error();
  if (!ends) return ends.error();
  const mirrors::End& primary = ends->front();
  const auto job = file_system_job(*primary.node, mirrors::device_in(primary.text));
  if (!job) return job.error();
  std::vector<mirrors::Disk> disks;
  for (const mirrors::End& end : *ends) {
    auto disk = mirrors::inspect_own_disk(*end.node, name, end.text);
    if (!disk) return disk.error();
    disks.push_back(*std::move(disk));
  }
  const mirrors::Disk& smaller = *std::ranges::min_element(disks, {}, &mirrors::Disk::size);
  const std::uint64_t size = primary.state.size_kib << 10U;
  const bool has_room = mirrors::require_room(smaller, size + (1U << 20U)).ok();
  if (auto current = mirrors::require_current(primary, name); has_room && !current)
    return current.error();
  auto plan = invocation.application.plan({});
  if (!plan) return plan.error();
  plan->has_work = has_room || !fills_device(primary, *job);
  plan->warnings.push_back(
      has_room
          ? base::cat("The mirror grows from ", mirrors::size_text(size), " to ",
                      mirrors::size_text(smaller.size),
                      ". It cannot fail over until the new part has been copied.")
          : base::cat("The mirror already fills ", smaller.title, " (",
                      mirrors::size_text(smaller.size), "); for more space, enlarge both disks."));
  if (has_room && primary.state.is_verifying())
    plan->warnings.emplace_back("The comparison of the copies is interrupted meanwhile.");
  plan->steps[change::Phase::kPreparation] = growth_steps(*ends, name, has_room, *job);
  return invocation.application.complete(*std::move(plan), &invocation.runner);
}

}  // namespace systole::crmd::mirror_command
