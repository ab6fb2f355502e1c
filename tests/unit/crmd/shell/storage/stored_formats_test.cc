// The directory release_1 holds the files of a node on which release 1 ran a two-node cluster.
#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>

#include "crmd/core/controller.h"
#include "crmd/shell/storage/persistence.h"
#include "lib/cib/document.h"
#include "lib/daemon/event_loop.h"

namespace systole::crmd {
namespace {

class StoredFormats : public testing::Test {
 protected:
  StoredFormats() {
    std::filesystem::copy(SYSTOLE_SOURCE_DIR "/tests/unit/crmd/shell/storage/release_1",
                          directory_);
  }
  ~StoredFormats() override { std::filesystem::remove_all(directory_); }

  base::Result<Persistence::Start> load() {
    persistence_.emplace(loop_, directory_,
                         [this](const event::Persisted& done) { written_ = done; });
    return persistence_->load();
  }

  void store(const event::StoredCib& cib) {
    written_.reset();
    persistence_->persist({PersistId(1), cib.stamp, cib.text});
    ASSERT_TRUE(loop_.run_until([&] { return written_.has_value(); }, std::chrono::seconds(60)));
  }

  std::string read(const std::string& name) const {
    std::ifstream in(directory_ / name);
    return {std::istreambuf_iterator<char>(in), {}};
  }

  const std::filesystem::path directory_ =
      std::filesystem::temp_directory_path() / ("stored-formats-" + std::to_string(getpid()));
  daemon::EventLoop loop_;
  std::optional<event::Persisted> written_;
  std::optional<Persistence> persistence_;
};

TEST_F(StoredFormats, FilesOfReleaseOneOpenWhole) {
  const auto start = load();
  ASSERT_TRUE(start.ok() && start->stored);
  EXPECT_TRUE(start->problems.empty());
  EXPECT_FALSE(start->stored->edited_offline);
  const Stamp& stamp = start->stored->stamp;
  EXPECT_GT(stamp.generation, 0U);
  EXPECT_TRUE(stamp.configured);
  EXPECT_FALSE(stamp.provisional);

  Controller controller(nullptr);
  event::Started started;
  started.stored = start->stored;
  controller.step(started, {});
  EXPECT_EQ(controller.generation(), stamp.generation);
  EXPECT_EQ(controller.document().version().epoch, stamp.base.epoch);
  for (const char* id : {"fencing", "service", "added"}) {
    EXPECT_TRUE(find(controller.document().root(), "primitive", id)) << id;
  }
}

TEST_F(StoredFormats, StampsAreMigratedByTheFirstWrite) {
  const std::string cib_before = read("cib.xml");
  event::StoredCib cib = *load()->stored;
  Lineage& lineage = cib.stamp.lineage;
  lineage = {.origin = "origin",
             .branches = {},
             .head = {1, 2, 0},
             .quorate = true,
             .shared_with_release_one = false,
             .supersedes = {3, 4, 0},
             .active_at = Milliseconds(1795200000123),
             .majority_generation = 7};
  record_change(lineage, "first", {NodeNumber(1), 1001});
  record_change(lineage, "second", {NodeNumber(2), 1002});
  record_change(lineage, "second", {NodeNumber(4000000000), 1003});
  store(cib);
  EXPECT_TRUE(read("systole-stamps").starts_with("systole-stamps 4\n"));
  EXPECT_EQ(read("cib.xml"), cib_before);
  EXPECT_EQ(load()->stored->stamp, cib.stamp);
}

TEST_F(StoredFormats, BackupOfReleaseOneReplacesADamagedFile) {
  std::filesystem::resize_file(directory_ / "cib.xml", 40);
  const auto start = load();
  ASSERT_TRUE(start.ok() && start->stored);
  EXPECT_NE(start->stored->text.find("\"service\""), std::string::npos);
  store(*start->stored);
  EXPECT_NE(read("cib.xml").find("\"service\""), std::string::npos) << "although it is unchanged";
  EXPECT_TRUE(load()->problems.empty());
}

TEST_F(StoredFormats, NewerStampsAreRefusedByNameAndLeftUntouched) {
  const std::string newer = "systole-stamps 5\nsomething else\n";
  std::ofstream(directory_ / "systole-stamps") << newer;
  const auto start = load();
  ASSERT_FALSE(start.ok());
  EXPECT_EQ(start.error().code, base::Errc::kUnsupported);
  EXPECT_NE(start.error().message.find("systole-stamps"), std::string::npos);
  EXPECT_EQ(read("systole-stamps"), newer);
}

TEST_F(StoredFormats, CibIsNotReplaced_WhileItsConflictFileCannotBeWritten) {
  event::StoredCib cib = *load()->stored;
  const std::string cib_before = read("cib.xml");
  // Directories occupy the temporary names that the conflict file can get in the next minutes.
  std::vector<std::filesystem::path> obstacles;
  for (std::time_t time = std::time(nullptr); obstacles.size() < 300; ++time) {
    obstacles.push_back(directory_ / ("conflict-" + std::to_string(time) + "-1.xml.new"));
    std::filesystem::create_directory(obstacles.back());
  }
  std::vector<std::string> listed;
  persistence_->watch_conflicts([&](const event::ConflictsListed& list) { listed = list.files; });
  persistence_->keep_conflict({cib.text});
  cib.text.replace(cib.text.find("\"added\""), 7, "\"other\"");
  store(cib);
  EXPECT_TRUE(written_->error);
  EXPECT_EQ(read("cib.xml"), cib_before);

  for (const std::filesystem::path& obstacle : obstacles) std::filesystem::remove(obstacle);
  store(cib);
  EXPECT_FALSE(written_->error);
  ASSERT_EQ(listed.size(), 1U);
  EXPECT_NE(read(listed[0]).find("\"added\""), std::string::npos);
}

}  // namespace
}  // namespace systole::crmd
