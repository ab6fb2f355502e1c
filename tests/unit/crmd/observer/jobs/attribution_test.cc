#include "crmd/observer/jobs/core/attribution.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace systole::observer {
namespace {

std::string reason_for(const JobFacts& job) {
  return reason_to_attribute(job, {.name = "web",
                                   .users = {"www"},
                                   .folders = {"/var/www/shop", "/etc/httpd"},
                                   .units = {"httpd.service"},
                                   .programs = {"httpctl"},
                                   .named_paths = {"/etc/acme/live/a.pem", "/etc/httpd/a"}});
}

TEST(JobAttribution, UsesAccountsFoldersUnitsAndPrograms) {
  EXPECT_EQ(reason_for({.name = "a", .users = {"www"}}), "it runs as www");
  EXPECT_EQ(reason_for({.name = "a", .text = "tar c '/var/www/shop/'"}), "it names /var/www/shop");
  EXPECT_EQ(reason_for({.name = "a", .text = "systemctl reload httpd"}), "it names httpd");
  EXPECT_EQ(reason_for({.name = "a", .text = "/usr/sbin/httpctl x"}), "it names httpctl");
  EXPECT_EQ(reason_for({.name = "a", .users = {"root"}, .text = "# httpd\nls /var/www/shop2"}), "");
}

TEST(JobAttribution, TakesAPackagesJobOnlyForWhatItMaintains) {
  JobFacts job{.name = "a", .text = "httpctl /var/www/shop", .is_packaged = true};
  EXPECT_EQ(reason_for(job), "");
  job.own_folders = {"/etc/httpd"};
  EXPECT_EQ(reason_for(job), "");
  job.own_folders = {"/etc/acme"};
  EXPECT_EQ(reason_for(job), "the settings of web use files in /etc/acme");
  job.own_folders = {"/etc/other"};
  job.own_settings = "webroot = /var/www/shop/public,\n";
  EXPECT_EQ(reason_for(job), "its settings name /var/www/shop");
}

TEST(JobAttribution, RelativePathsBeginAtHome_OrAfterCd) {
  EXPECT_THAT(
      relative_paths_in_text(
          "$HOME/a; ${HOME}/b ~/c; bin/d /e; cd ~/app && ./f; cd /srv/x; python3 g.py", "/h"),
      testing::ElementsAre("/h/a", "/h/app/f", "/h/b", "/h/bin/d", "/h/c", "/srv/x/g.py"));
}

TEST(JobAttribution, PathsEndBeforeAVariable) {
  EXPECT_THAT(paths_in_text("a >/var/backups/pg/$(date).sql; D=/srv/x/ curl http://h/p"),
              testing::ElementsAre("/srv/x", "/var/backups/pg"));
}

}  // namespace
}  // namespace systole::observer
