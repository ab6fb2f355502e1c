#include "lib/client/conditional_patch.h"

#include "lib/cib/patch_writer.h"

namespace systole::client {

xml::Document conditional_patch(xml::Element cib, xml::Element configuration,
                                const cib::Version& version) {
  cib::PatchWriter writer;
  std::string path = "/cib/configuration";
  cib::compare(writer, path, cib.first_child("configuration"), configuration);
  return std::move(writer).finish(version, {version.admin_epoch, cib::successor(version.epoch), 0});
}

bool is_version_mismatch(const base::Result<void>& verdict) {
  return !verdict && (verdict.error().code == base::Errc::kOldData ||
                      verdict.error().code == base::Errc::kNeedResync);
}

base::Result<CibAnswer> send_patch(CibClient& target, CibCall call, int attempts) {
  call.operation = cib::Operation::kApplyDiff;
  const xml::Element source = call.input.first_child("version").first_child("source");
  const cib::Version checked = cib::read_version(source);
  for (int attempt = 1;; ++attempt) {
    auto answer = target.call(call);
    if (!answer || !is_version_mismatch(answer->verdict) || attempt == attempts) return answer;
    const auto root =
        target.call({.options = cib::CallOption::kScopeLocal | cib::CallOption::kNoChildren});
    if (!root || !root->verdict || !root->data) return answer;
    const cib::Version version = cib::read_version(root->data->root());
    if (version.admin_epoch != checked.admin_epoch || version.epoch != checked.epoch) return answer;
    cib::write_version(source, version);
  }
}

}  // namespace systole::client
