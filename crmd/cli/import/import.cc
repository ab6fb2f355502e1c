#include "crmd/cli/import/import.h"

#include <glob.h>
#include <sys/stat.h>

#include <array>

#include "crmd/cli/import/output_folder.h"
#include "crmd/cli/import/report_json.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/client/file_input.h"
#include "lib/import/import.h"
#include "lib/import/words.h"

namespace systole::crmd::import_command {
namespace {

using base::cat;
using base::Errc;
using cli::Argument;
using cli::ExitCode;

enum OptionId : int {
  kOutputDir = 1,
  kForce,
  kLenient,
  kNode,
  kAddress,
  kResolve,
  kRoot,
  kClusterName,
  kKeepScripts
};

constexpr std::size_t kLargestFile = std::size_t{4} << 20;

constexpr std::array kImportOptions = {
    cli::Option{kOutputDir, "output-dir", 'o', Argument::kRequired, "DIR",
                "Write cib.xml, corosync.conf and report.txt into DIR.\n"
                "Without it, only the report is printed"},
    cli::Option{kForce, "force", 'f', Argument::kNone, "", "Replace those files if they exist"},
    cli::Option{kLenient, "lenient", 0, Argument::kNone, "",
                "Drop unknown directives instead of refusing the file"},
    cli::Option{kNode, "node", 'N', Argument::kRequired, "NAME[=ADDR,...]",
                "Name a node, and give its addresses for Corosync"},
    cli::Option{kAddress, "address", 'a', Argument::kRequired, "IP[/PREFIX][/NIC]",
                "Add a floating address (ldirectord only)"},
    cli::Option{kResolve, "resolve", 0, Argument::kRequired, "NAME=IP",
                "Give the address of a host that is not in /etc/hosts"},
    cli::Option{kRoot, "root", 0, Argument::kRequired, "DIR",
                "Read includes and other absolute paths below DIR"},
    cli::Option{kClusterName, "cluster-name", 0, Argument::kRequired, "NAME",
                "The name in corosync.conf (default: imported)"},
    cli::Option{kKeepScripts, "keep-scripts", 0, Argument::kNone, "",
                "Use Heartbeat's scripts for addresses, file systems\n"
                "and ldirectord too (haresources only)"},
};

const std::array kImportGroups = {cli::OptionGroup{"", "", "", kImportOptions}};

constexpr std::string_view kImportHelp =
    "Formats:\n"
    "  haresources  Heartbeat's haresources, and its ha.cf unless that is in the same folder\n"
    "  ldirectord   one or more ldirectord.cf\n"
    "  keepalived   the keepalived.conf of each node, in the order of the --node options\n"
    "  lvs.cf       Piranha's lvs.cf; --node names the primary and then the backup\n"
    "\n"
    "The command never changes a cluster. --node, --address and --resolve may be repeated.\n"
    "\n"
    "Examples:\n"
    "  Convert a Heartbeat cluster, and see what the result would do:\n"
    "    systole import haresources /etc/ha.d/haresources --output-dir new\n"
    "    systole plan new/cib.xml\n"
    "  Convert two keepalived nodes:\n"
    "    systole import keepalived lb1.conf lb2.conf -N lb1=192.0.2.11 -N lb2=192.0.2.12 -o new\n"
    "  Print JSON (its schema is /usr/share/systole/schemas/import-1.schema.json):\n"
    "    systole import lvs.cf /etc/sysconfig/ha/lvs.cf --output-as=json\n"
    "\n"
    "Exit status: 0 success, 64 incorrect usage, 65 the source is refused, 66 a FILE cannot be\n"
    "read, 73 the output exists or cannot be written.";

importer::Options read_options(const cli::CommandLine& line) {
  importer::Options options{.lenient = line.has(kLenient),
                            .keep_scripts = line.has(kKeepScripts),
                            .root = line.value(kRoot).value_or("")};
  options.cluster_name = line.value(kClusterName).value_or(options.cluster_name);
  for (const cli::GivenOption& option : line.options) {
    const std::string value = option.value.value_or("");
    const std::size_t equals = value.find('=');
    const std::string name = value.substr(0, equals);
    const std::string rest = equals == std::string::npos ? "" : value.substr(equals + 1);
    if (option.id == kAddress) options.addresses.push_back(value);
    if (option.id == kResolve) options.hosts[base::to_lower(name)] = rest;
    if (option.id != kNode) continue;
    options.nodes.push_back({name});
    if (name != value) options.nodes.back().addresses = importer::split_fields(rest, ",");
  }
  return options;
}

/// A source must not make the command wait for a pipe or a terminal.
base::Result<std::string> read_referenced_file(const std::string& path) {
  struct stat status {};
  if (stat(path.c_str(), &status) == 0 && !S_ISREG(status.st_mode)) {
    return {Errc::kIo, cat(path, " is not a regular file")};
  }
  auto content = client::read_input_file(path == "-" ? "./-" : path, kLargestFile);
  if (!content) return content.error();
  return std::move(content->text);
}

std::vector<std::string> matching_files(const std::string& pattern) {
  glob_t found{};
  std::vector<std::string> paths;
  if (glob(pattern.c_str(), GLOB_BRACE | GLOB_MARK, nullptr, &found) == 0) {
    paths.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  }
  globfree(&found);
  std::erase_if(paths, [](const std::string& path) { return path.ends_with('/'); });
  return paths;
}

ExitCode refuse(cli::Output& output, const base::Error& error, ExitCode code) {
  cli::fail(output, kProgram, {error.code, base::printable(error.message)});
  return error.code == Errc::kUsage ? ExitCode::kUsage : code;
}

}  // namespace

const cli::Program kProgram = {
    .name = "systole import",
    .summary =
        "systole import - convert a Heartbeat, ldirectord, keepalived or Piranha configuration",
    .groups = kImportGroups,
    .usage_tail = "haresources|ldirectord|keepalived|lvs.cf FILE...",
    .epilogue = kImportHelp,
    .formats = "text (default), json",
    .output_code = ExitCode::kUsage,
};

ExitCode run(const cli::CommandLine& line, cli::Output& output) {
  const cli::OutputFormat output_format = output.format();
  // The JSON has its own schema, without the envelope of Pacemaker's tools. Errors are always text.
  output.use_format(cli::OutputFormat::kText);
  const auto format = importer::format_named(line.arguments.empty() ? "" : line.arguments.front());
  if (!format) {
    return refuse(output,
                  {Errc::kUsage,
                   "give a format (haresources, ldirectord, keepalived or lvs.cf) "
                   "and the files to import"},
                  ExitCode::kUsage);
  }
  std::vector<importer::Source> sources;
  for (std::size_t at = 1; at < line.arguments.size(); ++at) {
    auto content = client::read_input_file(line.arguments[at], kLargestFile);
    if (!content) return refuse(output, content.error(), ExitCode::kNoInput);
    sources.push_back({line.arguments[at], std::move(content->text)});
  }
  const auto converted = importer::convert(*format, sources, read_options(line),
                                           {read_referenced_file, matching_files});
  if (!converted) return refuse(output, converted.error(), ExitCode::kInvalidData);
  std::vector<std::string> written;
  if (const auto folder = line.value(kOutputDir)) {
    auto paths = write_output_folder(
        *folder, *converted, line.has(kForce) ? ExistingFiles::kReplace : ExistingFiles::kRefuse);
    if (!paths) return refuse(output, paths.error(), ExitCode::kCannotCreate);
    written = *std::move(paths);
  }
  if (output_format == cli::OutputFormat::kJson) {
    output.raw(report_json(converted->report, written));
  } else if (output_format == cli::OutputFormat::kText) {
    output.raw(importer::report_text(converted->report));
    output.line();
    output.line(written.empty() ? "No files were written. Use --output-dir to write them."
                                : base::printable("Wrote " + base::join(written, ", ")));
  }
  return ExitCode::kOk;
}

}  // namespace systole::crmd::import_command
