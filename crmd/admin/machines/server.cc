#include "crmd/admin/machines/server.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <csignal>
#include <iostream>

#include "crmd/admin/machines/agent_check.h"
#include "crmd/admin/machines/files.h"
#include "crmd/admin/machines/network.h"
#include "lib/base/release.h"
#include "lib/base/strings.h"
#include "lib/process/child.h"
#include "lib/process/file.h"
#include "lib/process/find_program.h"

namespace systole::crmd::machines {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using Listeners = std::vector<process::UniqueFd>;

Result<Message> nothing_or_error(const Result<void>& result) {
  return result ? Result<Message>(Message()) : result.error();
}

std::uint16_t port_in(const std::string& field) {
  return base::parse_integer<std::uint16_t>(field).value_or(0);
}

Result<Message> serve_time(const Message& /*request*/, Listeners& /*listeners*/) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return Message{cat(std::chrono::floor<base::Milliseconds>(now).count())};
}

/// TIMEOUT INPUT PROGRAM ARGUMENT...
Result<Message> serve_run(const Message& request, Listeners& /*listeners*/) {
  process::Command command{
      .argv = {request.begin() + 3, request.end()},
      .environment = {"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                      "LC_ALL=C.UTF-8", "HOME=/root"},
      .input = request[2]};
  if (!request[3].starts_with('/')) command.argv[0] = process::find_program(request[3]);
  if (::access(command.argv[0].c_str(), X_OK) != 0) {
    return {Errc::kNoSuchFile, cat(request[3], " is not installed")};
  }
  const base::Milliseconds timeout(base::parse_integer<std::int32_t>(request[1]).value_or(0));
  const auto outcome = process::run(command, {.timeout = timeout, .head_bytes = kLargestFile});
  if (!outcome) return outcome.error();
  if (outcome->end == process::End::kTimedOut) {
    return {Errc::kTimeout, cat(request[3], " did not finish in time")};
  }
  const int code = outcome->end == process::End::kExited ? outcome->code : 128 + outcome->code;
  return Message{cat(code), outcome->out.text(), outcome->err.text()};
}

/// DEPTH PATH
Result<Message> serve_list(const Message& request, Listeners& /*listeners*/) {
  const auto files = list_files(request[2], request[1] == "tree" ? Depth::kTree : Depth::kItself);
  if (!files) return files.error();
  Message answer;
  for (const FileInfo& file : *files) append_fields(file, answer);
  return answer;
}

/// PATH; the answer is empty if there is no such file.
Result<Message> serve_read(const Message& request, Listeners& /*listeners*/) {
  auto content = process::read_file(request[1], kLargestFile);
  if (content) return Message{*std::move(content)};
  return content.error().code == Errc::kNoSuchFile ? Result<Message>(Message()) : content.error();
}

/// CONTENT BACKUP-FOLDER and the fields of the file
Result<Message> serve_write(const Message& request, Listeners& /*listeners*/) {
  return nothing_or_error(install_file(read_files(request, 3).front(), request[1], request[2]));
}

/// STANDARD PROVIDER TYPE RESOURCE, and then names and values
Result<Message> serve_agent(const Message& request, Listeners& /*listeners*/) {
  AgentRequest asked{{request[1], request[2], request[3]}, request[4]};
  for (std::size_t at = 5; at + 1 < request.size(); at += 2) {
    asked.parameters[request[at]] = request[at + 1];
  }
  const AgentReport report = check_agent(asked);
  return Message{cat(static_cast<int>(report.state)), report.reason, report.program,
                 report.is_enabled ? "enabled" : "", report.is_active ? "active" : ""};
}

/// ADDRESS PORT
Result<Message> serve_listen(const Message& request, Listeners& listeners) {
  if (!is_own_address(request[1])) {
    return {Errc::kNotFound, cat("no interface has the address ", request[1])};
  }
  auto socket = request[0] == "listen" ? bind_datagrams(request[1], port_in(request[2]))
                                       : listen_for_connections(request[1], port_in(request[2]));
  if (!socket) return socket.error();
  listeners.push_back(*std::move(socket));
  return Message();
}

/// FROM TO PORT
Result<Message> serve_probe(const Message& request, Listeners& /*listeners*/) {
  return nothing_or_error(send_probe(request[1], request[2], port_in(request[3])));
}

/// FROM TO PORT
Result<Message> serve_connect(const Message& request, Listeners& /*listeners*/) {
  return nothing_or_error(try_connection(request[1], request[2], port_in(request[3])));
}

Result<Message> serve_received(const Message& /*request*/, Listeners& listeners) {
  Message senders;
  for (const process::UniqueFd& socket : listeners) {
    const Message more = received_probes(socket.get());
    senders.insert(senders.end(), more.begin(), more.end());
  }
  return senders;
}

Result<Message> serve_unlisten(const Message& /*request*/, Listeners& listeners) {
  listeners.clear();
  return Message();
}

struct RequestRow {
  std::string_view name;
  std::size_t least_fields;
  Result<Message> (*serve)(const Message& request, Listeners& listeners);
};

constexpr std::array kRequests = {
    RequestRow{"time", 1, serve_time},         RequestRow{"run", 4, serve_run},
    RequestRow{"list", 3, serve_list},         RequestRow{"read", 2, serve_read},
    RequestRow{"write", 10, serve_write},      RequestRow{"agent", 5, serve_agent},
    RequestRow{"listen", 3, serve_listen},     RequestRow{"probe", 4, serve_probe},
    RequestRow{"received", 1, serve_received}, RequestRow{"unlisten", 1, serve_unlisten},
    RequestRow{"listen-tcp", 3, serve_listen}, RequestRow{"connect", 4, serve_connect},
};

Result<Message> serve_line(std::string_view line, Listeners& listeners) {
  const auto request = decode(line);
  if (!request) return request.error();
  const auto* row = std::ranges::find(kRequests, request->front(), &RequestRow::name);
  if (row == kRequests.end() || request->size() < row->least_fields) {
    return {Errc::kUnsupported, cat("Systole ", base::release_version(),
                                    " does not know the request '", request->front(), "'")};
  }
  return row->serve(*request, listeners);
}

}  // namespace

int serve() {
  for (const int number : {SIGINT, SIGHUP, SIGPIPE}) std::signal(number, SIG_IGN);
  ::umask(022);
  std::array<char, HOST_NAME_MAX + 1> host{};
  ::gethostname(host.data(), host.size() - 1);
  Listeners listeners;
  Result<Message> result =
      Message{std::string(kProtocolName), std::string(base::release_version()), host.data()};
  std::ios::sync_with_stdio(false);
  std::string line;
  while (process::write_all(STDOUT_FILENO, encode(answer_of(std::move(result))))) {
    // A line without its end is the rest of a lost connection, and may be half of a file.
    if (!std::getline(std::cin, line) || std::cin.eof()) return 0;
    if (!line.starts_with(kMessageMark)) return 1;
    result = serve_line(std::string_view(line).substr(1), listeners);
  }
  return 1;
}

}  // namespace systole::crmd::machines
