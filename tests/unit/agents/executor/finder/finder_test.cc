#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "agents/executor/finder/daemons.h"
#include "agents/executor/finder/pid_files.h"
#include "lib/base/strings.h"

namespace systole::executor::finder {
namespace {

namespace fs = std::filesystem;
using ::testing::ElementsAre;

class Finder : public ::testing::Test {
 protected:
  ~Finder() override { fs::remove_all(folder_); }

  std::string write(const std::string& name, const std::string& text) {
    const fs::path path = folder_ / name;
    fs::create_directories(path.parent_path());
    std::ofstream(path) << text;
    return path;
  }

  struct Process {
    pid_t pid;
    pid_t parent;
    std::string name;
    std::string resource{};
    int started = 0;
  };
  void add(const Process& process) {
    write(base::cat(process.pid, "/stat"),
          base::cat(process.pid, " (", process.name, ") S ", process.parent,
                    " 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 ", process.started, " 0 0\n"));
    const std::string variable = process.resource.empty() ? "X" : "OCF_RESOURCE_INSTANCE";
    write(base::cat(process.pid, "/environ"),
          base::cat("A=b", '\0', variable, "=", process.resource, '\0'));
  }

  const fs::path folder_ = base::cat(::testing::TempDir(), "finder_test.", getpid());
};

TEST_F(Finder, PidFileHoldsThePidOnItsFirstLine) {
  EXPECT_EQ(read_pid_file(write("a", "123")), 123);
  EXPECT_EQ(read_pid_file(write("a", "  123 \r\n/var/lib/db\n")), 123);
  for (const char* text : {"", "\n1", "0", "-1", "12x", "99999999999999"}) {
    EXPECT_EQ(read_pid_file(write("a", text)), std::nullopt) << text;
  }
}

TEST_F(Finder, OnlyRegularFilesAreRead) {
  write("a", "1");
  ASSERT_EQ(mkfifo((folder_ / "fifo").c_str(), 0600), 0);
  for (const fs::path& path :
       {folder_ / "fifo", folder_, folder_ / "none", fs::path("/dev/zero")}) {
    EXPECT_EQ(read_pid_file(path), std::nullopt) << path;
  }
}

TEST_F(Finder, NginxNamesItsPidFile) {
  EXPECT_EQ(nginx_pid_file(write("n", "# it's pid /no;\nuser www; pid\n\t/run/a.pid;")),
            "/run/a.pid");
  EXPECT_EQ(nginx_pid_file(write("n", "\xEF\xBB\xBFuser a;\r\npid \"/run/a b;.pid\";\r\n")),
            "/run/a b;.pid");
  EXPECT_EQ(nginx_pid_file(write("n", "events {}\nhttp { log_format pid $pid; }")),
            "/run/nginx.pid");
  write("conf.d/1.conf", "include n; pid /run/b.pid;");
  EXPECT_EQ(nginx_pid_file(write("n", "include conf.d/*.conf;")), "/run/b.pid");
}

TEST_F(Finder, EveryPrefixOfAConfigurationCanBeRead) {
  const std::string text = "a 'b' \"c\" # d\ninclude ${x} ${;\npid \"/run/a.pid\";";
  for (std::size_t size = 0; size <= text.size(); ++size) {
    const std::string found = nginx_pid_file(write("n", text.substr(0, size)));
    EXPECT_TRUE(found == "/run/nginx.pid" || std::string("/run/a.pid").starts_with(found)) << found;
  }
}

TEST_F(Finder, ApacheNamesItsPidFileThroughVariables) {
  const std::string variables =
      write("envvars", "echo noise\nif true; then SUFFIX=-b; fi\nexport FILE=/run/a$SUFFIX.pid\n");
  EXPECT_EQ(apache_pid_file(write("a", "#PidFile /no\n  pidfile ${FILE}\n"), "/none " + variables),
            "/run/a-b.pid");
  EXPECT_EQ(apache_pid_file(write("a", "Define D run\nServerRoot \"/srv\"\nPidFile ${D}/a"), ""),
            "/srv/run/a");
  write("more/x", "PidFile /run/x.pid\n");
  EXPECT_EQ(apache_pid_file(write("a", "Include a\nIncludeOptional more\n"), ""), "/run/x.pid");
  EXPECT_EQ(apache_pid_file(write("a", "Listen 80\nPidFile ${UNSET}\n"), ""), "");
}

TEST_F(Finder, DaemonsAreOrphansWithAResource_OldestFirst) {
  add({1, 0, "init"});
  add({2, 1, "subreaper"});
  add({3, 2, "pacemaker-execd"});
  add({4, 3, "finder"});
  add({10, 1, "odd) S (name", "web", 70});
  add({11, 10, "worker", "web", 71});
  add({12, 2, "db", "db", 50});
  add({13, 1, "sshd"});
  add({20, 1, "systole-agent-k", "web"});
  add({21, 20, "agent", "web"});
  write("30/stat", "30 (cut");
  EXPECT_THAT(find_daemons(folder_, 4), ElementsAre(Daemon{12, "db"}, Daemon{10, "web"}));
}

}  // namespace
}  // namespace systole::executor::finder
