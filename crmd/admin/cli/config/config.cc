#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <limits>

#include "crmd/admin/change/application.h"
#include "crmd/admin/change/maintenance.h"
#include "crmd/admin/change/recorded_values.h"
#include "crmd/admin/cli/config/masking_filter.h"
#include "crmd/admin/machines/foreground.h"
#include "crmd/admin/services/edit_review.h"
#include "crmd/admin/services/file/further_settings.h"
#include "crmd/admin/services/file/services_file.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/process/find_program.h"
#include "lib/process/unique_fd.h"
#include "lib/text/masking.h"

namespace systole::crmd::config_command {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using change::Application;

constexpr cli::CommandOption kSyntax{
    "syntax", 's', "SYNTAX",
    "xml or crmsh. 'show' prints XML by default; 'edit'\nuses crmsh if it is installed"};

constexpr cli::CommandOption kServices{
    "services", 0, "", "Print only the services and properties,\nas a short YAML file"};

constexpr std::string_view kConfigHelp =
    "Example:\n"
    "  Keep the services in a file, and compare the cluster with it later:\n"
    "    systole config show --services >services.yaml; systole plan services.yaml\n"
    "\n"
    "The exit status and the JSON of 'edit' are those of 'systole apply'.";

constexpr std::string_view kShowHelp =
    "Prints the configuration in a form that 'systole plan' and 'systole apply' read. Secrets "
    "appear\n"
    "as asterisks, and keep their values when the text is loaded again. The values that agents "
    "have\n"
    "written are left out, and stay as they are.\n"
    "\n"
    "Examples:\n"
    "  Print the services in the words of 'systole service add':\n"
    "    systole config show --services\n"
    "  Keep the whole configuration in a file:\n"
    "    systole config show >cluster.xml";

constexpr std::string_view kEditHelp =
    "Opens the configuration in $VISUAL or $EDITOR, shows the plan and asks. If the change is not\n"
    "made, the command keeps the edited file and prints its name. It checks new and changed\n"
    "resources on the nodes, as 'systole service add' does.\n"
    "\n"
    "Example:\n"
    "  Edit the configuration as XML:\n"
    "    systole config edit --syntax xml\n"
    "\n"
    "The exit status and the JSON are those of 'systole apply'.";

constexpr std::string_view kMaskHelp =
    "If CIB_file names a saved CIB, its secrets are also masked wherever a log quotes them.\n"
    "\n"
    "Example:\n"
    "  Prepare a log for a bug report:\n"
    "    systole config mask <pacemaker.log >masked.log";

constexpr std::string_view kSchemaHelp =
    "Example:\n"
    "  Save the schema for an editor or a linter:\n"
    "    systole config schema >services.schema.json";

/// The configuration as it was read, and as people get it.
struct Export {
  xml::Document configuration;
  std::string text;
  std::vector<std::string> omitted_maintenance{};
};

/// A text that is saved and applied later must not begin today's maintenance again.
enum class ExportUse : std::uint8_t { kSaving, kEditing };

Result<Export> export_configuration(const facts::Source& source, bool in_crmsh,
                                    ExportUse use = ExportUse::kSaving) {
  const auto cib = source.read_cib();
  if (!cib) return cib.error();
  const xml::Element configuration = cib->document.root().first_child("configuration");
  if (!configuration) return {Errc::kPermission, "the CIB has no configuration that you may read"};
  change::remove_recorded_values(configuration);
  Export result{xml::Document::copy_of(configuration), ""};
  if (use == ExportUse::kSaving)
    result.omitted_maintenance = change::remove_marked_maintenance(configuration);
  text::mask_xml(cib->document.root(), text::Masking::kForEditing);
  const auto text = in_crmsh ? change::show_with_crmsh(cib->document)
                             : xml::Document::copy_of(configuration).indented();
  if (!text) return text.error();
  result.text = *text;
  return result;
}

std::string variable_or(const char* name, const std::string& fallback) {
  const char* value = std::getenv(name);
  return value != nullptr && *value != '\0' ? value : fallback;
}

Result<void> run_editor(const std::string& path) {
  const std::string usual = process::find_program("editor").empty() ? "vi" : "editor";
  const std::string editor = variable_or("VISUAL", variable_or("EDITOR", usual));
  // The variable may contain options.
  const auto code = machines::run_in_foreground({"/bin/sh", "-c", editor + " \"$1\"", "sh", path});
  if (!code) return code.error();
  if (*code == 0) return {};
  return {Errc::kCancelled, cat("nothing was changed, because ", editor, " exited with ", *code)};
}

Result<int> apply_edited(cli::Call& call, Application& application, const Export& before,
                         const std::string& path) {
  const auto text = process::read_file(path);
  if (!text) return text.error();
  auto plan = application.plan(
      {.file = *text == before.text ? "" : path, .ends_omitted_maintenance = true});
  if (!plan) return plan.error();
  const auto present = xml::Document::copy_of(plan->cib.root().first_child("configuration"));
  change::remove_recorded_values(present.root());
  if (!plan->changes.empty() &&
      !change::same_but_for_maintained_properties(present.root(), before.configuration.root())) {
    plan->objections.emplace_back(
        "somebody changed the configuration while you were editing, and your text would take "
        "that back");
  }
  change::object_to_unordered_stops(*plan, "first use systole stop");
  change::object_to_outages(*plan);
  services::EditReview nodes(call, application.source(), services::Reach::kWherePossible);
  return nodes.complete(application, *std::move(plan));
}

Result<int> edit(cli::Call& call, bool in_crmsh) {
  auto application = Application::open(call);
  if (!application) return application.error();
  const auto before = export_configuration(application->source(), in_crmsh, ExportUse::kEditing);
  if (!before) return before.error();
  // The path is still used after the command has left its working directory.
  const std::string folder = variable_or("TMPDIR", "");
  std::string path =
      cat(folder.starts_with('/') ? folder : "/tmp", "/systole-XXXXXX", in_crmsh ? ".crm" : ".xml");
  const process::UniqueFd file(::mkostemps(path.data(), 4, O_CLOEXEC));
  if (!file || !process::write_all(file.get(), before->text)) {
    return process::system_error(cat("write ", path), errno);
  }
  const Result<void> edited = run_editor(path);
  auto code = edited ? apply_edited(call, *application, *before, path) : edited.error();
  const bool is_unused = !code || application->is_declined();
  if (!is_unused || process::read_file(path).value_or("") == before->text) {
    ::unlink(path.c_str());
    return code;
  }
  const int status = code ? *code : call.report(code.error());
  call.warn(
      cat("your text is kept; to go on, edit it and run: systole apply ", base::shell_quote(path)));
  return status;
}

Result<int> mask_input(cli::Call& call) {
  const auto text = process::read_all(STDIN_FILENO, "standard input",
                                      std::numeric_limits<std::size_t>::max() / 2);
  if (!text) return text.error();
  text::KnownSecrets known;
  if (const std::string path = variable_or("CIB_file", ""); !path.empty()) {
    const auto cib = facts::read_xml_file(path);
    if (!cib) return cib.error();
    known.add_all(cib->root());
  }
  call.print(without_secrets(*text, known));
  return 0;
}

Result<int> show_services_file(cli::Call& call) {
  if (call.arguments().front() != "show" || call.has(kSyntax) || call.wants_json())
    return {Errc::kUsage, "--services belongs to 'show', and prints only YAML"};
  const auto source = facts::choose_source(call);
  const auto cib = source ? source->read_cib() : source.error();
  if (!cib) return cib.error();
  const xml::Element configuration = cib->document.root().first_child("configuration");
  if (!configuration) return {Errc::kPermission, "the CIB has no configuration that you may read"};
  call.print(services::services_file_text(configuration,
                                          services::find_further_settings(call, configuration)));
  return 0;
}

Result<int> run(cli::Call& call) {
  const std::string action = call.arguments().empty() ? "" : call.arguments().front();
  if (action == "mask") return mask_input(call);
  if (action == "schema") {
    call.print(services::services_file_schema());
    return 0;
  }
  if (action != "show" && action != "edit") return {Errc::kUsage, "say 'show' or 'edit'"};
  if (call.has(kServices)) return show_services_file(call);
  const bool prefers_crmsh = action == "edit" && !process::find_program("crm").empty();
  const std::string syntax = call.value(kSyntax).value_or(prefers_crmsh ? "crmsh" : "xml");
  if (syntax != "xml" && syntax != "crmsh") {
    return {Errc::kUsage, cat("--syntax takes xml or crmsh, not '", syntax, "'")};
  }
  if (action == "edit") return edit(call, syntax == "crmsh");
  if (call.wants_json()) return {Errc::kUsage, "'show' has no JSON; choose a form with --syntax"};
  const auto source = facts::choose_source(call);
  const auto shown = source ? export_configuration(*source, syntax == "crmsh") : source.error();
  if (!shown) return shown.error();
  for (const std::string& subject : shown->omitted_maintenance) {
    call.warn(cat("the output omits that ", subject, " is in maintenance"));
  }
  call.print(shown->text);
  return 0;
}

}  // namespace

cli::Command command() {
  return {
      .name = "config",
      .summary = "show or edit the whole configuration",
      .usage = "show|edit|mask|schema",
      .max_arguments = 1,
      .options = change::with_verb_options({kServices, kSyntax, machines::kSshUser}),
      .help = kConfigHelp,
      .run = run,
      .actions = {{"show",
                   "print the configuration, or only the services",
                   "",
                   {kServices, kSyntax, facts::kFile, facts::kLive},
                   kShowHelp},
                  {"edit", "change the configuration in an editor", "",
                   change::with_verb_options({kSyntax, machines::kSshUser}), kEditHelp},
                  {"mask",
                   "copy a CIB or a log from standard input, without its secrets",
                   "",
                   {},
                   kMaskHelp},
                  {"schema", "print the JSON Schema of the services file", "", {}, kSchemaHelp}}};
}

}  // namespace systole::crmd::config_command
