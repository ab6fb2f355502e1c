#include "crmd/admin/machines/step.h"

#include <algorithm>
#include <iterator>
#include <memory>

namespace systole::crmd::machines {
namespace {

class FileReplacement {
 public:
  FileReplacement(Machine& machine, FileInfo file, std::string content, Job reload)
      : machine_(machine),
        file_(std::move(file)),
        content_(std::move(content)),
        reload_(std::move(reload)) {}

  base::Result<bool> is_done() const {
    const auto present = machine_.read(file_.path);
    if (!present) return present.error();
    return *present == content_;
  }

  base::Result<void> run() {
    auto listed = machine_.list(file_.path, Depth::kItself);
    const auto content = listed ? machine_.read(file_.path) : listed.error();
    if (!content) return content.error();
    previous_ = *std::move(listed);
    previous_content_ = content->value_or("");
    has_begun_ = true;
    return reload_after(machine_.write(file_, content_));
  }

  base::Result<void> take_back() const {
    if (!has_begun_) return {};
    return reload_after(previous_.empty() ? machine_.execute({{"rm", "-f", "--", file_.path}})
                                          : machine_.write(previous_.front(), previous_content_));
  }

 private:
  base::Result<void> reload_after(const base::Result<void>& done) const {
    return done && !reload_.argv.empty() ? machine_.execute(reload_) : done;
  }

  Machine& machine_;
  FileInfo file_;
  std::string content_;
  Job reload_;
  bool has_begun_ = false;
  std::vector<FileInfo> previous_;  ///< empty if there was no such file
  std::string previous_content_;
};

}  // namespace

void append(Steps& steps, Steps more) {
  std::ranges::move(more, std::back_inserter(steps));
}

Step passive_step(std::function<base::Result<void>()> work) {
  return {.is_done = [work = std::move(work)]() -> base::Result<bool> {
    if (const auto done = work(); !done) return done.error();
    return true;
  }};
}

Step closing_take_back(std::function<base::Result<void>()> work) {
  return {.run = [] { return base::Result<void>(); }, .take_back = std::move(work)};
}

Step write_step(std::string description, Machine& machine, FileInfo file, std::string content,
                Job reload) {
  const auto work = std::make_shared<FileReplacement>(machine, std::move(file), std::move(content),
                                                      std::move(reload));
  return {.description = std::move(description),
          .is_done = [work] { return work->is_done(); },
          .run = [work] { return work->run(); },
          .take_back = [work] { return work->take_back(); }};
}

Step job_step(std::string description, Machine& machine, Job job, Job undo) {
  Step step{.description = std::move(description),
            .run = [&machine, job = std::move(job)] { return machine.execute(job); }};
  if (!undo.argv.empty())
    step.take_back = [&machine, undo = std::move(undo)] { return machine.execute(undo); };
  return step;
}

}  // namespace systole::crmd::machines
