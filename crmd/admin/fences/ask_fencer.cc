#include "crmd/admin/fences/ask_fencer.h"

#include "lib/base/strings.h"
#include "lib/cli/exit_code.h"
#include "lib/client/fence_test_message.h"
#include "lib/client/fencer_connection.h"
#include "lib/text/masking.h"

namespace systole::crmd::fences {

base::Result<model::FenceTest> ask_fencer(const std::vector<std::string>& targets,
                                          std::chrono::seconds timeout) {
  const auto fencer = client::FencerConnection::open("systole");
  if (!fencer) {
    return {fencer.error().code, base::cat("could not reach the fencer: ", fencer.error().message)};
  }
  const xml::Document input = xml::Document::create(client::fencer_wire::kFenceTest);
  client::write_fence_test_targets(input.root(), targets);
  const auto reply =
      (*fencer)->call({.op = client::fencer_wire::kFenceTest, .timeout = timeout}, &input);
  if (!reply)
    return {base::Errc::kNotConnected,
            base::cat("the fencer did not answer: ", reply.error().message)};
  const client::FencerResult result = client::read_fencer_result(reply->root());
  if (result.ok()) {
    model::FenceTest test = client::read_fence_test(reply->root());
    for (model::FenceTestTarget& target : test.targets) {
      for (model::FencePath& path : target.paths) path.reason = text::mask_text(path.reason);
    }
    return test;
  }
  const auto code = static_cast<cli::ExitCode>(result.code);
  if (code == cli::ExitCode::kInsufficientPrivileges)
    return {base::Errc::kPermission, result.reason};
  if (code != cli::ExitCode::kProtocol) return {base::Errc::kBusy, result.reason};
  return {base::Errc::kUnsupported,
          "the fencer of this node is of a release without fence tests; restart the cluster "
          "services here, or run the command on an upgraded node"};
}

}  // namespace systole::crmd::fences
