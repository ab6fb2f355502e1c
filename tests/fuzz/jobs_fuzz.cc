// The crontabs and scripts that any user can write, and the messages with which the nodes agree on
// who runs a job.
#include "crmd/observer/jobs/core/agreement.h"
#include "crmd/observer/jobs/core/attribution.h"
#include "crmd/observer/jobs/core/due_times.h"
#include "crmd/observer/jobs/core/gate_text.h"
#include "crmd/observer/jobs/core/job_files.h"
#include "lib/base/strings.h"
#include "tests/fuzz/fuzz_target.h"

namespace observer = systole::observer;

namespace {

void read_job_file(std::string_view job, std::string_view content) {
  observer::read_table(job, content);
  observer::has_ungated_job(observer::file_of_job(job), content);
  observer::without_gate(job, content);
  const auto gated = observer::with_gate(job, content);
  if (gated && observer::with_gate(job, *gated).value_or("") != *gated) __builtin_trap();
}

}  // namespace

std::vector<std::string> systole::fuzz::seeds() {
  const observer::RunKey key{"crontab:ann", "ann", "1f"};
  observer::Agreement agreement(2, "");
  agreement.ledger().take(key, 60, 2);
  return {
      "SHELL=/bin/bash\n# note\n*/5 * * * * root /srv/a/run 50\\% %input\n@daily ann 'x'\n",
      "#!/usr/bin/env python3\nopen('/srv/a/b')\n",
      base::cat(agreement.on_view({1, 2}, true, {}), "|", observer::Agreement::claim({key, 120}, 1),
                "|", observer::Agreement::report(key, "failed")),
      agreement.ledger().to_text(),
      to_text(observer::TimerNote{"17", 60, 1, 2}),
      "    Next elapse: Mon 2027-01-04 00:00:00 UTC\n"};
}

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const std::string_view job : {"/etc/cron.d/a", "crontab:ann", "/etc/cron.daily/a"})
    read_job_file(job, text);
  observer::form_of_job(text);
  observer::job_of_file(text);
  observer::paths_in_text(text);
  observer::relative_paths_in_text(text, "/home/ann");
  observer::calendars_in({std::string(text)});
  observer::next_elapse_in(text);
  observer::parse_timer_note(text);
  observer::Agreement agreement(1, text);
  agreement.on_view({1, 2}, true, {});
  for (const std::string_view message : systole::base::split(text, "|")) {
    agreement.on_message(2, message);
    agreement.on_message(1, message);
  }
  agreement.on_view({1}, false, {2});
  agreement.ledger().merge(agreement.ledger().to_text());
  return 0;
}
