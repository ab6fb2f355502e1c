// `systole files` and `systole files history`.
#include <algorithm>
#include <map>

#include "crmd/admin/cli/files/followers.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cli/json.h"
#include "lib/cli/table.h"

namespace systole::crmd::files_command {
namespace {

struct Section {
  std::string_view weight;
  std::string_view heading;
};

/// The one that weighs most is first.
constexpr std::array<Section, 3> kSections = {{
    {"decide", "These need a decision; see systole files keep --help:"},
    {"waits", "These will follow:"},
    {"expected", "These differ, and do not follow:"},
}};

const Section* section_of(const model::Row& row) {
  return std::ranges::find(kSections, row[6], &Section::weight);
}

std::string differences_text(const std::map<std::string, model::Row>& differences) {
  std::string text;
  for (const Section& section : kSections) {
    std::string lines;
    for (const auto& [key, row] : differences) {
      // One line is enough for a folder that only one node has.
      const auto above = differences.find(key.substr(0, key.rfind('/')));
      const bool is_implied = above != differences.end() && above->first != key &&
                              above->second[2] == row[2] && above->second[3] == row[3];
      if (section_of(row) == &section && !is_implied)
        lines += base::cat("  ", base::printable(row[5]), "\n");
    }
    if (!lines.empty()) text += base::cat(section.heading, "\n", lines);
  }
  return text;
}

void print_lines(cli::Call& call, const std::vector<std::string>& lines) {
  for (const std::string& line : lines) call.print(line + "\n");
}

}  // namespace

base::Result<int> list_differences(cli::Call& call, Followers& followers) {
  std::vector<std::string> notes;
  const auto answers = followers.ask_all({"list"}, notes);
  if (!answers) return answers.error();
  std::map<std::string, model::Row> differences;
  for (const Followers::Answer& answer : *answers) {
    for (const model::Row& row : answer.rows) {
      if (row[0] == "omitted")
        notes.push_back(base::cat(answer.node, " knows of ", row[1], " further differences."));
      if (row[0] != "difference") continue;
      // The source does not know what has kept its target from taking a version.
      model::Row& shown = differences.emplace(row[1], row).first->second;
      if (shown[2] == "follows" || (row[2] != "follows" && section_of(row) < section_of(shown)))
        shown = row;
    }
  }
  const bool needs_person = std::ranges::any_of(
      differences, [](const auto& each) { return section_of(each.second) == kSections.data(); });
  if (call.wants_json()) {
    const auto convert = [](const auto& each) {
      const model::Row& row = each.second;
      return cli::Json{{"key", row[1]},
                       {"reason", row[2]},
                       {"weight", row[6]},
                       {"source", row[3]},
                       {"target", cli::or_null(row[4])},
                       {"message", row[5]}};
    };
    call.print(cli::json_text({{"version", 1},
                               {"differences", cli::json_array(differences, convert)},
                               {"notes", notes}}));
  } else {
    call.print(differences.empty() && answers->size() > 1 ? "The nodes are alike.\n"
                                                          : differences_text(differences));
    print_lines(call, notes);
  }
  return needs_person ? 2 : 0;
}

base::Result<int> list_history(cli::Call& call, Followers& followers, const std::string& key) {
  std::vector<std::string> notes;
  const auto answers = followers.ask_all({"history", key}, notes);
  if (!answers) return answers.error();
  using Line = std::array<std::string, 5>;
  std::vector<Line> lines;
  for (const Followers::Answer& answer : *answers) {
    for (const model::Row& row : answer.rows)
      lines.push_back({row[1], row[2], row[3], answer.node, row[4]});
  }
  std::ranges::sort(lines);
  if (call.wants_json()) {
    const auto convert = [](const Line& each) {
      return cli::Json{{"time", each[0]},
                       {"key", each[1]},
                       {"source", each[2]},
                       {"target", each[3]},
                       {"change", each[4]}};
    };
    call.print(cli::json_text(
        {{"version", 1}, {"changes", cli::json_array(lines, convert)}, {"notes", notes}}));
    return 0;
  }
  std::vector<cli::Row> rows = {{"TIME", "FROM", "TO", "CHANGE", "WHAT"}};
  for (const Line& each : lines) rows.push_back({each[0], each[2], each[3], each[4], each[1]});
  call.print(lines.empty() ? "No change has followed.\n" : cli::table_text(rows, call.terminal()));
  print_lines(call, notes);
  return 0;
}

}  // namespace systole::crmd::files_command
