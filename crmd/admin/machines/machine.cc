#include "crmd/admin/machines/machine.h"

#include "lib/base/strings.h"
#include "lib/text/masking.h"

namespace systole::crmd::machines {
namespace {

using base::cat;
using base::Errc;
using base::Result;

/// The server's own timeout must come first, because its error says more.
constexpr base::Milliseconds kAnswerMargin = std::chrono::seconds(30);
constexpr std::size_t kLinesShown = 3;

}  // namespace

std::string last_lines(const std::string& text) {
  std::vector<std::string> lines;
  for (const std::string_view line : base::split(text, "\r\n")) {
    if (!base::trim(line).empty()) lines.push_back(text::mask_text(base::trim(line)));
  }
  if (lines.size() > kLinesShown) lines.erase(lines.begin(), lines.end() - kLinesShown);
  return base::join(lines, "\n  ");
}

Result<Message> Machine::call(const Message& request, base::Milliseconds timeout) {
  if (auto sent = send_request(request); !sent) return sent.error();
  return receive_answer(timeout);
}

Result<void> Machine::begin(const Job& job) {
  Message request = {"run", cat(job.timeout.count()), job.input};
  request.insert(request.end(), job.argv.begin(), job.argv.end());
  return send_request(request);
}

Result<JobResult> Machine::finish(const Job& job) {
  auto answer = receive_answer(job.timeout + kAnswerMargin);
  if (!answer) return answer.error();
  answer->resize(3);
  return JobResult{base::parse_integer<int>((*answer)[0]).value_or(1), std::move((*answer)[1]),
                   std::move((*answer)[2])};
}

Result<JobResult> Machine::attempt(const Job& job) {
  if (auto begun = begin(job); !begun) return begun.error();
  return finish(job);
}

Result<std::string> Machine::output_of(const Job& job, Result<JobResult> result) const {
  if (!result) return result.error();
  if (result->code == 0) return std::move(result->out);
  const std::string said = last_lines(result->err.empty() ? result->out : result->err);
  return {Errc::kInternal, cat(name_, ": '", base::join(job.argv, " "), "' exited with ",
                               result->code, said.empty() ? "" : ":\n  ", said)};
}

Result<std::string> Machine::run(const Job& job) {
  return output_of(job, attempt(job));
}

Result<void> Machine::execute(const Job& job) {
  const auto output = run(job);
  return output ? Result<void>() : output.error();
}

Result<std::optional<std::string>> Machine::read(const std::string& path) {
  auto answer = call({"read", path});
  if (!answer) return answer.error();
  return answer->empty() ? std::nullopt : std::optional(std::move(answer->front()));
}

Result<std::vector<FileInfo>> Machine::list(const std::string& path, Depth depth) {
  const auto answer = call({"list", depth == Depth::kTree ? "tree" : "itself", path});
  if (!answer) return answer.error();
  return read_files(*answer);
}

Result<void> Machine::write(const FileInfo& file, const std::string& content) {
  Message request = {"write", content, backup_folder_};
  append_fields(file, request);
  const auto answer = call(request);
  return answer ? Result<void>() : answer.error();
}

Result<bool> Machine::update(const FileInfo& file, const std::string& content) {
  const auto present = read(file.path);
  if (!present) return present.error();
  if (*present == content) return false;
  if (auto written = write(file, content); !written) return written.error();
  return true;
}

Result<void> Machine::set_aside(const std::string& folder, const std::string& pattern) {
  const auto present = list(folder, Depth::kItself);
  if (!present || present->empty()) return present ? Result<void>() : present.error();
  const std::string target = backup_folder_ + folder;
  if (auto made = write({target, FileInfo::Kind::kFolder, 0700}, ""); !made) return made;
  const auto moved = run({{"find", folder + "/", "-mindepth", "1", "-maxdepth", "1", "-name",
                           pattern, "-exec", "mv", "-t", target, "{}", "+"}});
  return moved ? Result<void>() : moved.error();
}

Result<void> Machine::move_aside(const std::string& path) {
  const std::string folder = backup_folder_ + path.substr(0, path.rfind('/'));
  const auto made = write({folder, FileInfo::Kind::kFolder, 0700}, "");
  return made ? execute({{"mv", "--target-directory", folder, "--", path}}) : made;
}

Result<AgentReport> Machine::check_agent(const AgentRequest& request) {
  Message fields = {"agent", request.agent.standard, request.agent.provider, request.agent.type,
                    request.resource};
  for (const auto& [name, value] : request.parameters) fields.insert(fields.end(), {name, value});
  auto answer = call(fields);
  if (!answer) return answer.error();
  answer->resize(5);
  const Message& said = *answer;
  return AgentReport{
      static_cast<AgentReport::State>(base::parse_integer<std::uint8_t>(said[0]).value_or(0)),
      said[1], said[2], !said[3].empty(), !said[4].empty()};
}

Result<void> run_on_all(const std::vector<Machine*>& sessions, const Job& job) {
  std::vector<Result<void>> begun;
  begun.reserve(sessions.size());
  for (Machine* session : sessions) begun.push_back(session->begin(job));
  Result<void> first;
  for (std::size_t i = 0; i < sessions.size(); ++i) {
    const auto output =
        sessions[i]->output_of(job, begun[i] ? sessions[i]->finish(job) : begun[i].error());
    if (first && !output) first = output.error();
  }
  return first;
}

}  // namespace systole::crmd::machines
