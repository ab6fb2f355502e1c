#include "crmd/admin/change/crmsh.h"

#include <unistd.h>

#include <algorithm>

#include "crmd/admin/change/deferred_signals.h"
#include "lib/base/strings.h"
#include "lib/cib/store/durable_file.h"
#include "lib/client/file_input.h"
#include "lib/process/child.h"
#include "lib/process/file.h"
#include "lib/process/find_program.h"
#include "lib/process/private_folder.h"
#include "lib/text/masking.h"

namespace systole::crmd::change {
namespace {

using base::cat;
using base::Errc;

constexpr base::Milliseconds kCrmTimeout = std::chrono::minutes(5);

/// Any other CIB_ variable could send crm's commit to a cluster or a shadow.
std::vector<std::string> crm_environment(const std::string& cib_file) {
  std::vector<std::string> environment = {"CIB_file=" + cib_file};
  for (char** entry = environ; *entry != nullptr; ++entry) {
    if (!std::string_view(*entry).starts_with("CIB_")) environment.emplace_back(*entry);
  }
  return environment;
}

/// Without the color codes, which crm prints into a pipe too, and without secrets.
std::vector<std::string> message_lines(const process::Outcome& outcome) {
  std::string text = cat(outcome.err.text(), "\n", outcome.out.text());
  for (std::size_t at = text.find('\x1b'); at != std::string::npos; at = text.find('\x1b', at)) {
    const std::size_t end = text.find('m', at);
    text.erase(at, end == std::string::npos ? end : end - at + 1);
  }
  std::vector<std::string> lines;
  for (const std::string_view line : base::split(text, "\r\n")) {
    lines.push_back(text::mask_text(line));
  }
  return lines;
}

/// "push" removes the nodes that a file does not list, but the plan keeps them.
bool denies_known_node(std::string_view line, const xml::Document& cib) {
  constexpr std::string_view kBefore = "referenced node ";
  const std::size_t begin = line.find(kBefore);
  if (begin == std::string_view::npos || !line.ends_with(" does not exist")) return false;
  line.remove_prefix(begin + kBefore.size());
  return static_cast<bool>(
      find_node(cib.root().first_child("configuration"), line.substr(0, line.find(' '))));
}

/// crm stores an accented letter as six characters, such as "&#233;".
bool has_new_character_references(std::string_view before, std::string_view text,
                                  std::string_view after) {
  const auto count = [](std::string_view xml) {
    std::size_t found = 0;
    for (std::size_t at = 0; (at = xml.find("&amp;#", at)) != std::string_view::npos; ++at) ++found;
    return found;
  };
  const auto is_ascii = [](char c) { return static_cast<unsigned char>(c) < 0x80; };
  return !std::ranges::all_of(text, is_ascii) && count(after) > count(before);
}

}  // namespace

base::Result<xml::Document> load_with_crmsh(const xml::Document& cib, std::string_view text,
                                            Unmentioned unmentioned, Warnings& warnings) {
  const std::string crm = process::find_program("crm");
  if (crm.empty()) {
    return {Errc::kNoSuchFile,
            "the file is not XML, and crm is not installed; install crmsh to use its syntax"};
  }
  const DeferredSignals signals;
  const process::PrivateFolder folder("systole-plan");
  if (!folder.exists()) return cib::file_error("create", folder.path());
  const std::string cib_file = folder.path() + "/cib.xml";
  const std::string input_file = folder.path() + "/input.crm";
  const std::string before = cib.indented();
  base::Result<void> written = cib::write_file(cib_file, before);
  if (written) written = cib::write_file(input_file, text);
  if (!written) return written.error();

  // "push" keeps the XML ids of unchanged objects, which "replace" would make up again.
  const auto outcome =
      process::run({.argv = {crm, "configure", "load",
                             unmentioned == Unmentioned::kKeep ? "update" : "push", input_file},
                    .environment = crm_environment(cib_file),
                    .umask = 077},
                   {.timeout = kCrmTimeout}, signals.descriptor());
  if (!outcome) return outcome.error();
  const std::vector<std::string> lines = message_lines(*outcome);
  if (outcome->end == process::End::kTimedOut)
    return {Errc::kTimeout, "crm did not finish in time"};
  if (outcome->end != process::End::kExited || outcome->code != 0) {
    return {Errc::kInvalidArgument, cat("crm refused the file:\n  ", base::join(lines, "\n  "))};
  }
  for (const std::string& line : lines) {
    if (!denies_known_node(line, cib)) warnings.push_back("crm: " + line);
  }
  const auto result = client::read_input_file(cib_file);
  if (!result) return result.error();
  if (has_new_character_references(before, text, result->text)) {
    warnings.emplace_back(
        "crm has replaced characters outside ASCII with text such as &#233;, which agents get "
        "literally. Use XML for these values.");
  }
  return xml::Document::parse(result->text);
}

base::Result<std::string> show_with_crmsh(const xml::Document& cib) {
  const std::string crm = process::find_program("crm");
  if (crm.empty()) return {Errc::kNoSuchFile, "crm is not installed; install crmsh, or use XML"};
  const DeferredSignals signals;
  const process::PrivateFolder folder("systole-show");
  if (!folder.exists()) return cib::file_error("create", folder.path());
  const std::string cib_file = folder.path() + "/cib.xml";
  if (auto written = cib::write_file(cib_file, cib.indented()); !written) return written.error();
  const auto outcome = process::run(
      {.argv = {crm, "--display=plain", "configure", "show"},
       .environment = crm_environment(cib_file),
       .umask = 077},
      {.timeout = kCrmTimeout, .head_bytes = process::kDefaultSizeMax}, signals.descriptor());
  if (!outcome) return outcome.error();
  if (outcome->end == process::End::kExited && outcome->code == 0) return outcome->out.complete();
  return {Errc::kInvalidArgument, cat("crm cannot show the configuration; use --syntax xml:\n  ",
                                      base::join(message_lines(*outcome), "\n  "))};
}

}  // namespace systole::crmd::change
