#include "agents/native/mirror/control/private_text.h"

#include <algorithm>
#include <vector>

#include "agents/native/mirror/control/resource_syntax.h"
#include "agents/native/mirror/control/settings.h"
#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

/// drbdadm must not report to its makers. The links in /dev/drbd keep the names that Debian's own
/// configuration gives them.
constexpr std::string_view kGlobalSection = "global { usage-count no; udev-always-use-vnr; } ";

std::string line_ends_of(std::string_view text) {
  std::string ends(static_cast<std::size_t>(std::ranges::count(text, '\n')), '\n');
  return ends;
}

/// The settings in all sections of one kind, such as `net`.
std::vector<Statement> settings_in(const Statement& owner, std::string_view kind) {
  std::vector<Statement> settings;
  for (const Statement& section : sections_in(owner.body.value_or(""), kind)) {
    const std::vector<Statement> more = statements_in(section.body.value_or(""));
    settings.insert(settings.end(), more.begin(), more.end());
  }
  return settings;
}

/// `no-disk-flushes;` is an older spelling of `disk-flushes no;`.
std::string_view option_of(const Statement& setting) {
  return setting.keyword().substr(setting.keyword().starts_with("no-") ? 3 : 0);
}

std::string with_inherited(std::string text, std::string_view mirror, const Statement& common,
                           std::string_view kind) {
  const std::optional<Statement> resource = find_resource(text, mirror);
  if (!resource) return text;
  const std::vector<Statement> own = settings_in(*resource, kind);
  std::string lines;
  for (const Statement& setting : settings_in(common, kind)) {
    if (std::ranges::count(own, option_of(setting), option_of) == 0)
      lines += base::cat("\n        ", setting.text, " # from the section \"common\"");
  }
  if (lines.empty()) return text;
  std::string_view body = resource->body.value_or("");
  if (const std::vector<Statement> sections = sections_in(body, kind); sections.empty()) {
    lines = base::cat("\n    ", kind, " {", lines, "\n    }");
  } else {
    body = sections.front().body.value_or("");
  }
  if (!body.starts_with('\n')) lines += '\n';
  return text.insert(static_cast<std::size_t>(body.data() - text.data()), lines);
}

}  // namespace

bool has_own_handler(std::string_view text, std::string_view mirror) {
  const std::optional<Statement> resource = find_resource(text, mirror);
  return resource &&
         std::ranges::any_of(settings_in(*resource, "handlers"), [](const Statement& each) {
           return each.keyword() == "fence-peer" && each.words.back().starts_with(kProgramPath);
         });
}

std::string private_text(std::string_view text, std::string_view mirror, std::string_view node) {
  const std::optional<Statement> resource = find_resource(text, mirror);
  if (!resource) return "";
  std::string result =
      base::cat(kGlobalSection, line_ends_of({text.data(), resource->text.data()}));
  const char* copied = resource->text.data();
  const std::string_view body = resource->body.value_or("");
  // Without a section for this node, as with `floating`, drbdadm chooses by its own rules.
  if (const std::optional<Statement> own = find_host(body, node)) {
    for (const Statement& host : sections_in(body, "on")) {
      // These are the names that `drbdsetup show` prints, and that drbdadm reads back.
      const bool is_own = host.text.data() == own->text.data();
      result.append(copied, host.text.data());
      copied = host.body.value_or("").data();
      result += base::cat(is_own ? "_this_host {" : "_remote_host {",
                          line_ends_of({host.text.data(), copied}));
    }
  }
  return result.append(copied, resource->text.data() + resource->text.size()) + "\n";
}

std::string with_common_settings(std::string text, std::string_view mirror,
                                 std::string_view shared) {
  for (const Statement& common : sections_in(shared, "common")) {
    for (const std::string_view kind : {"options", "net", "disk", "handlers"})
      text = with_inherited(std::move(text), mirror, common, kind);
  }
  return text;
}

}  // namespace systole::mirror
