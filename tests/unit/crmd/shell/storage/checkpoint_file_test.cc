#include "crmd/shell/storage/checkpoint_file.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace systole::crmd {
namespace {

class CheckpointFileTest : public testing::Test {
 protected:
  using Action = effect::Checkpoint::Action;
  using Records = std::vector<std::string>;

  ~CheckpointFileTest() override { std::filesystem::remove(path_); }

  void apply(Action action, std::string record = {}) {
    ASSERT_TRUE(file_.apply({action, std::move(record)}).ok());
  }
  /// What the next process finds.
  Records take() const { return CheckpointFile(path_).take().value(); }

  const std::string path_ =
      std::filesystem::temp_directory_path() / ("checkpoint-test-" + std::to_string(getpid()));
  CheckpointFile file_{path_};
};

TEST_F(CheckpointFileTest, RecordsAreReadBackOnce) {
  const std::string binary("a\n\0b", 4);
  apply(Action::kReplace, "old");
  apply(Action::kAppend, "older");
  apply(Action::kReplace, "image");
  apply(Action::kAppend, binary);
  EXPECT_EQ(take(), (Records{"image", binary}));
  EXPECT_EQ(take(), Records{});
}

TEST_F(CheckpointFileTest, IncompleteLastRecordIsDropped) {
  apply(Action::kReplace, "image");
  apply(Action::kAppend, "message");
  std::filesystem::resize_file(path_, std::filesystem::file_size(path_) - 1);
  EXPECT_EQ(take(), Records{"image"});
}

TEST_F(CheckpointFileTest, AppendDoesNotReviveADiscardedCheckpoint) {
  apply(Action::kReplace, "image");
  apply(Action::kDiscard);
  apply(Action::kAppend, "message");
  EXPECT_EQ(take(), Records{});
}

TEST_F(CheckpointFileTest, OldCheckpointIsDeleted_ItCannotBeReplaced) {
  apply(Action::kReplace, "image");
  std::filesystem::create_directory(path_ + ".new");
  EXPECT_FALSE(file_.apply({Action::kReplace, "newer"}).ok());
  std::filesystem::remove(path_ + ".new");
  EXPECT_EQ(take(), Records{});
}

TEST_F(CheckpointFileTest, OtherFormatIsAnError) {
  std::ofstream(path_) << "systole-checkpoint 2\n";
  EXPECT_FALSE(file_.take().ok());
}

}  // namespace
}  // namespace systole::crmd
