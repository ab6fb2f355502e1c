#include "crmd/admin/services/follower_request.h"

#include "crmd/survey/request.h"
#include "lib/base/strings.h"
#include "lib/model/followed.h"

namespace systole::crmd::services {

base::Result<std::vector<model::Row>> ask_follower(machines::Machine& node,
                                                   const std::vector<std::string>& words) {
  std::string request(model::kFilesHeading);
  for (const std::string& word : words) model::append_row({"word", word}, request);
  const auto text =
      node.run({{observer::program_path(), "files"}, request, std::chrono::minutes(11)});
  if (!text) return text.error();
  std::vector<model::Row> rows;
  for (const std::string_view each : model::rows_after(model::kFilesHeading, *text))
    rows.emplace_back(each);
  if (rows.empty() || rows.front()[0] != "error") return rows;
  return {base::errc_from_legacy(base::parse_integer<int>(rows.front()[1]).value_or(0)),
          base::cat(node.name(), ": ", rows.front()[2])};
}

}  // namespace systole::crmd::services
