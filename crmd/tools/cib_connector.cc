#include "crmd/tools/cib_connector.h"

#include <cstdio>
#include <utility>

namespace systole::crmd {
namespace {

constexpr const char* kProvisionalWarning =
    "warning: This partition has no quorum, so the change is provisional: if the partition with "
    "quorum also changes the configuration, this change is overridden and saved in a conflict "
    "file\n";

class WarningCibClient final : public client::CibClient {
 public:
  WarningCibClient(std::unique_ptr<client::CibClient> cib, std::shared_ptr<bool> warned)
      : cib_(std::move(cib)), warned_(std::move(warned)) {}

  base::Result<client::CibAnswer> call(const client::CibCall& call) override {
    base::Result<client::CibAnswer> answer = cib_->call(call);
    if (answer && answer->verdict && answer->provisional && !std::exchange(*warned_, true)) {
      // Output::error() would put the warning into the XML on standard output.
      (void)std::fputs(kProvisionalWarning, stderr);
    }
    return answer;
  }

  client::CibPlace place() const override { return cib_->place(); }

 private:
  std::unique_ptr<client::CibClient> cib_;
  std::shared_ptr<bool> warned_;
};

}  // namespace

base::Result<std::unique_ptr<client::CibClient>> CibConnector::open(
    const client::CibSource& source) const {
  base::Result<std::unique_ptr<client::CibClient>> cib = client::open_cib(source);
  if (!cib) return cib;
  return std::unique_ptr<client::CibClient>(
      std::make_unique<WarningCibClient>(std::move(*cib), warned_));
}

}  // namespace systole::crmd
