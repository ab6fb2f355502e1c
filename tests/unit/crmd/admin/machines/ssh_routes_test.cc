#include "crmd/admin/machines/ssh_routes.h"
#include <gmock/gmock.h>
#include "lib/base/strings.h"

namespace systole::crmd::machines {
namespace {

using testing::ElementsAre;

/// `own` are the user's settings under "Host node2".
std::vector<std::string> routes_with(const SshSettings& own,
                                     const std::vector<std::string>& resolved) {
  const auto settings_for = [&](const std::vector<std::string>& words) {
    SshSettings used = words.back() == "node2" ? own : SshSettings();
    for (const std::string& word : words) {
      if (word.starts_with("-o"))
        used[base::to_lower(word.substr(2, word.find('=') - 2))] = word.substr(word.find('=') + 1);
    }
    used.insert({{"hostname", words.back()}, {"port", "22"}});
    return used;
  };
  std::vector<std::string> lines;
  for (const SshRoute& route :
       ssh_routes({2, "node2", 1, {{0, "first"}, {1, "second"}}}, resolved, settings_for))
    lines.push_back(base::join(route.words, " "));
  return lines;
}

TEST(SshRoutes, EveryLinkIsTriedWithTheKnownHostKey) {
  EXPECT_THAT(routes_with({}, {"first"}),
              ElementsAre("-- node2", "-oHostKeyAlias=node2 -- second", "-- second"));
}

TEST(SshRoutes, ANameThatLeadsElsewhereIsNotUsed) {
  EXPECT_THAT(routes_with({}, {"elsewhere"}),
              ElementsAre("-- first", "-oHostKeyAlias=first -- second", "-- second"));
}

TEST(SshRoutes, TheSettingsOfTheNameApplyToEachLink) {
  EXPECT_THAT(routes_with({{"port", "2222"}}, {}),
              testing::IsSupersetOf({"-oHostKeyAlias=[node2]:2222 -oHostName=first -- node2",
                                     "-oHostName=second -- node2"}));
}

TEST(SshRoutes, ARedirectedNameComesFirst) {
  EXPECT_EQ(routes_with({{"hostname", "admin-network"}}, {}).front(), "-- node2");
  EXPECT_EQ(routes_with({{"proxyjump", "gateway"}}, {}).front(), "-- node2");
}

}  // namespace
}  // namespace systole::crmd::machines
