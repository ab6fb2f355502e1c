#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "crmd/admin/machines/agent_check.h"
#include "crmd/admin/machines/files.h"
#include "lib/base/duration.h"

namespace systole::crmd::machines {

inline constexpr base::Milliseconds kUsualTimeout = std::chrono::minutes(2);
/// A program to run as root on a node. No shell sees its words.
struct Job {
  std::vector<std::string> argv;
  std::string input{};
  base::Milliseconds timeout = kUsualTimeout;
};

struct JobResult {
  int code = 0;
  std::string out;
  std::string err;
};

/// A machine on which a command works. All work consists of the requests of protocol.h, so a test
/// can put a fake in the place of a connection. Every error names the machine.
class Machine {
 public:
  virtual ~Machine() = default;
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;

  const std::string& name() const { return name_; }
  /// The fields of the first message. Those of Systole are the protocol, the release and the host
  /// name.
  const Message& greeting() const { return greeting_; }
  const std::string& backup_folder() const { return backup_folder_; }

  base::Result<Message> call(const Message& request, base::Milliseconds timeout = kUsualTimeout);

  /// A job's exit code is no error here. With begin() and finish(), several nodes work at once.
  base::Result<JobResult> attempt(const Job& job);
  base::Result<void> begin(const Job& job);
  base::Result<JobResult> finish(const Job& job);
  /// The output of a job; an error if its exit code is not 0.
  base::Result<std::string> run(const Job& job);
  /// The same without the output.
  base::Result<void> execute(const Job& job);
  base::Result<std::string> output_of(const Job& job, base::Result<JobResult> result) const;

  /// Nothing if there is no such file.
  base::Result<std::optional<std::string>> read(const std::string& path);
  base::Result<std::vector<FileInfo>> list(const std::string& path, Depth depth);
  base::Result<void> write(const FileInfo& file, const std::string& content);
  /// Writes a regular file unless it has this content. True if it has written.
  base::Result<bool> update(const FileInfo& file, const std::string& content);
  /// Moves everything in a folder to the backup folder.
  base::Result<void> set_aside(const std::string& folder, const std::string& pattern = "*");

  /// Moves one file or folder to the backup folder.
  base::Result<void> move_aside(const std::string& path);

  base::Result<AgentReport> check_agent(const AgentRequest& request);

 protected:
  /// `backup_folder` takes the files that are replaced.
  Machine(std::string name, std::string backup_folder)
      : name_(std::move(name)), backup_folder_(std::move(backup_folder)) {}
  void set_greeting(Message greeting) { greeting_ = std::move(greeting); }

 private:
  /// Each request gets one answer, in the same order.
  virtual base::Result<void> send_request(const Message& request) = 0;
  virtual base::Result<Message> receive_answer(base::Milliseconds timeout) = 0;

  std::string name_;
  std::string backup_folder_;
  Message greeting_;
};

/// The end of a program's output for an error message, without secrets.
std::string last_lines(const std::string& text);

/// Runs a job on all machines at once, and returns the first failure.
base::Result<void> run_on_all(const std::vector<Machine*>& sessions, const Job& job);

}  // namespace systole::crmd::machines
