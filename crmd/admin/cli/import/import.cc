#include <glob.h>
#include <sys/stat.h>

#include "crmd/admin/cli/import/output_folder.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cli/command.h"
#include "lib/cli/json.h"
#include "lib/client/file_input.h"
#include "lib/import/import.h"
#include "lib/import/words.h"

namespace systole::crmd::import_command {
namespace {

using base::cat;
using base::Errc;

constexpr std::size_t kLargestFile = std::size_t{4} << 20;

constexpr cli::CommandOption kOutputDir{"output-dir", 'o', "DIR",
                                        "Write cib.xml, corosync.conf and report.txt into DIR.\n"
                                        "Without it, only the report is printed"};
constexpr cli::CommandOption kForce{"force", 'f', "", "Replace those files if they exist"};
constexpr cli::CommandOption kLenient{"lenient", 0, "",
                                      "Drop unknown directives instead of refusing the file"};
constexpr cli::CommandOption kNode{"node", 'N', "NAME[=ADDR,...]",
                                   "Name a node, and give its addresses for Corosync"};
constexpr cli::CommandOption kAddress{"address", 'a', "IP[/PREFIX][/NIC]",
                                      "Add a floating address (ldirectord only)"};
constexpr cli::CommandOption kResolve{"resolve", 0, "NAME=IP",
                                      "Give the address of a host that is not in /etc/hosts"};
constexpr cli::CommandOption kRoot{"root", 0, "DIR",
                                   "Read includes and other absolute paths below DIR"};
constexpr cli::CommandOption kClusterName{"cluster-name", 0, "NAME",
                                          "The name in corosync.conf (default: imported)"};
constexpr cli::CommandOption kKeepScripts{"keep-scripts", 0, "",
                                          "Use Heartbeat's scripts for addresses, file systems\n"
                                          "and ldirectord too (haresources only)"};

constexpr std::string_view kImportHelp =
    "The command never changes a cluster. 'systole plan DIR/cib.xml' shows what the result\n"
    "would do. --node, --address and --resolve may be repeated. The schema of the JSON is\n"
    "/usr/share/systole/schemas/import-1.schema.json.\n"
    "\n"
    "Exit status: 0 success, 64 incorrect usage, 65 the source is refused, 66 a FILE cannot\n"
    "be read, 73 the output exists or cannot be written.";

constexpr std::string_view kImportHaresourcesHelp =
    "Give Heartbeat's haresources, and its ha.cf unless that is in the same folder.\n"
    "\n"
    "Example:\n"
    "  Write the new configuration into a folder:\n"
    "    systole import haresources /etc/ha.d/haresources --output-dir new";

constexpr std::string_view kImportLdirectordHelp =
    "Give one or more ldirectord.cf.\n"
    "\n"
    "Example:\n"
    "  Convert a director, and add its floating address:\n"
    "    systole import ldirectord /etc/ha.d/ldirectord.cf --address 192.0.2.100/24 -o new";

constexpr std::string_view kImportKeepalivedHelp =
    "Give the keepalived.conf of each node, in the order of the --node options.\n"
    "\n"
    "Example:\n"
    "  Convert two nodes:\n"
    "    systole import keepalived lb1.conf lb2.conf -N lb1=192.0.2.11 -N lb2=192.0.2.12 -o new";

constexpr std::string_view kImportLvsCfHelp =
    "Give Piranha's lvs.cf. --node names the primary and then the backup.\n"
    "\n"
    "Example:\n"
    "  Only print the report, as JSON:\n"
    "    systole import lvs.cf /etc/sysconfig/ha/lvs.cf --output-as=json";

std::vector<cli::CommandAction> import_actions() {
  return {
      {"haresources",
       "convert a Heartbeat cluster",
       "FILE...",
       {kOutputDir, kForce, kLenient, kNode, kResolve, kRoot, kClusterName, kKeepScripts},
       kImportHaresourcesHelp},
      {"ldirectord",
       "convert the virtual services of ldirectord",
       "FILE...",
       {kOutputDir, kForce, kLenient, kNode, kResolve, kRoot, kClusterName, kAddress},
       kImportLdirectordHelp},
      {"keepalived",
       "convert a group of keepalived nodes",
       "FILE...",
       {kOutputDir, kForce, kLenient, kNode, kResolve, kRoot, kClusterName},
       kImportKeepalivedHelp},
      {"lvs.cf",
       "convert a Piranha cluster",
       "FILE",
       {kOutputDir, kForce, kLenient, kNode, kResolve, kRoot, kClusterName},
       kImportLvsCfHelp},
  };
}

importer::Options read_options(const cli::Call& call) {
  importer::Options options{.lenient = call.has(kLenient),
                            .keep_scripts = call.has(kKeepScripts),
                            .root = call.value(kRoot).value_or("")};
  options.cluster_name = call.value(kClusterName).value_or(options.cluster_name);
  options.addresses = call.values(kAddress);
  for (const std::string& value : call.values(kResolve)) {
    const std::size_t equals = value.find('=');
    options.hosts[base::to_lower(value.substr(0, equals))] =
        equals == std::string::npos ? "" : value.substr(equals + 1);
  }
  for (const std::string& value : call.values(kNode)) {
    const std::size_t equals = value.find('=');
    options.nodes.push_back({value.substr(0, equals)});
    if (equals == std::string::npos) continue;
    options.nodes.back().addresses = importer::split_fields(value.substr(equals + 1), ",");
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

cli::Json entry_json(const importer::ReportEntry& entry) {
  return {{"file", entry.file},
          {"line", entry.line},
          {"directive", entry.directive},
          {"outcome", importer::to_string(entry.outcome)},
          {"reason", entry.reason}};
}

/// As schemas/api/import-1.schema.json describes it.
std::string report_json(const importer::Report& report, const std::vector<std::string>& written) {
  return cli::json_text({{"version", 1},
                         {"directives", cli::json_array(report.entries, entry_json)},
                         {"remaining_work", report.remaining_work},
                         {"files", written}});
}

/// The exit code tells which step has failed, so each step gives all its errors one `code`.
base::Error refusal(const base::Error& error, Errc code) {
  return {error.code == Errc::kUsage ? Errc::kUsage : code, base::printable(error.message)};
}

base::Result<int> run(cli::Call& call) {
  const std::vector<std::string>& arguments = call.arguments();
  const auto format = importer::format_named(arguments.empty() ? "" : arguments.front());
  if (!format) {
    return {
        Errc::kUsage,
        "give a format (haresources, ldirectord, keepalived or lvs.cf) and the files to import"};
  }
  std::vector<importer::Source> sources;
  for (std::size_t at = 1; at < arguments.size(); ++at) {
    auto content = client::read_input_file(arguments[at], kLargestFile);
    if (!content) return refusal(content.error(), Errc::kNoSuchFile);
    sources.push_back({arguments[at], std::move(content->text)});
  }
  const auto converted = importer::convert(*format, sources, read_options(call),
                                           {read_referenced_file, matching_files});
  if (!converted) return refusal(converted.error(), Errc::kInvalidArgument);
  std::vector<std::string> written;
  if (const auto folder = call.value(kOutputDir)) {
    auto paths = write_output_folder(
        *folder, *converted, call.has(kForce) ? ExistingFiles::kReplace : ExistingFiles::kRefuse);
    if (!paths) return refusal(paths.error(), Errc::kExists);
    written = *std::move(paths);
  }
  const std::string ending = written.empty()
                                 ? "No files were written. Use --output-dir to write them."
                                 : base::printable("Wrote " + base::join(written, ", "));
  call.print(call.wants_json() ? report_json(converted->report, written)
                               : cat(importer::report_text(converted->report), "\n", ending, "\n"));
  return 0;
}

}  // namespace

cli::Command command() {
  return {.name = "import",
          .summary = "convert a Heartbeat, ldirectord, keepalived or Piranha configuration",
          .usage = "haresources|ldirectord|keepalived|lvs.cf FILE...",
          .max_arguments = cli::kAnyNumber,
          .options = {kOutputDir, kForce, kLenient, kNode, kAddress, kResolve, kRoot, kClusterName,
                      kKeepScripts},
          .help = kImportHelp,
          .run = run,
          .actions = import_actions()};
}

}  // namespace systole::crmd::import_command
