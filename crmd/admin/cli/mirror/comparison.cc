#include "crmd/admin/cli/mirror/comparison.h"

#include "agents/native/mirror/control/settings.h"
#include "agents/native/mirror/core/tuning.h"
#include "crmd/admin/machines/retry.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "lib/base/strings.h"
#include "lib/model/progress_text.h"

namespace systole::crmd::mirror_command {
namespace {

/// The second rate applies if the user has turned DRBD's controller off.
base::Result<void> set_rates(machines::Machine& node, const std::string& device,
                             const std::string& highest, const std::string& fixed) {
  return node.execute(
      {{"drbdsetup", "disk-options", device, "--c-max-rate=" + highest, "--resync-rate=" + fixed}});
}

base::Result<void> await_no_verify(machines::Machine& node, const std::string& name) {
  return machines::retry(std::chrono::minutes(1), [&]() -> base::Result<void> {
    const auto state = mirrors::read_drbd_state(node, name);
    if (!state) return state.error();
    if (!state->is_verifying()) return {};
    return {base::Errc::kBusy, base::cat("the verify does not stop; see dmesg on ", node.name())};
  });
}

/// DRBD stops all writes for a tenth of a second for each request that is in flight beyond the stop
/// sector, and a fast verify has thousands. So it is slowed down first.
base::Result<void> stop_at_source(const mirrors::End& source, const std::string& name) {
  machines::Machine& node = *source.node;
  const std::string device = mirrors::device_in(source.text);
  const auto shown = node.run({{"drbdsetup", "show", name, "--show-defaults"}});
  base::Result<void> done = shown ? set_rates(node, device, "250k", "250k") : shown.error();
  if (!done) return done;
  machines::Site::current().sleep(std::chrono::seconds(3));
  const auto state = mirrors::read_drbd_state(node, name);
  if (!state) return state.error();
  if (state->is_verifying()) done = node.execute({{"drbdsetup", "verify", device, "--stop=8"}});
  if (done) done = await_no_verify(node, name);
  const base::Result<void> restored =
      set_rates(node, device, mirror::shown_value(*shown, "c-max-rate"),
                mirror::shown_value(*shown, "resync-rate"));
  return done ? restored : done;
}

}  // namespace

base::Result<void> stop_verify(const std::array<mirrors::End, 2>& ends, const std::string& name) {
  for (const mirrors::End& end : ends) {
    const auto state = mirrors::read_drbd_state(*end.node, name);
    if (!state) return state.error();
    if (state->replication != "VerifyS") continue;
    base::Result<void> done = stop_at_source(end, name);
    for (const mirrors::End& each : ends) {
      if (done) done = await_no_verify(*each.node, name);
    }
    return done;
  }
  return {};
}

mirror::VerifyRecord read_verify_record(machines::Machine& node, const std::string& name) {
  // After its answer, the watcher has stored the end of a verify.
  static_cast<void>(mirrors::ask_agent(node, name, "ping"));
  const auto text = node.read(base::cat(mirror::kRecordFolder, "/", name));
  return mirror::parse_verify_record(text ? text->value_or("") : "")
      .value_or(mirror::VerifyRecord());
}

std::string verify_progress(const mirrors::End& end) {
  const std::string device = mirrors::device_in(end.text);
  const auto minor = base::parse_integer<std::int64_t>(model::field_of(device, "/dev/drbd"));
  auto drbd = model::parse_proc_drbd(end.node->run({{"cat", "/proc/drbd"}}).value_or(""),
                                     minor.value_or(-1));
  if (!drbd || drbd->rate_kib == 0) return "";
  drbd->size_kib = static_cast<std::int64_t>(end.state.size_kib);
  return base::cat(mirror::Verification::percent(*drbd), " % verified, ",
                   model::progress_text(drbd->rate_kib, drbd->left_kib / drbd->rate_kib));
}

}  // namespace systole::crmd::mirror_command
