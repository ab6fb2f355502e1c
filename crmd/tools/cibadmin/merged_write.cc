#include "crmd/tools/cibadmin/merged_write.h"

#include <algorithm>
#include <limits>

#include "lib/base/strings.h"
#include "lib/cib/document.h"
#include "lib/cib/patchset.h"
#include "lib/client/conditional_patch.h"
#include "lib/merge/undo.h"

namespace systole::crmd::cibadmin {
namespace {

constexpr int kMergeAttempts = 50;
constexpr int kSendAttempts = 20;

xml::Document cib_around(xml::Element configuration) {
  xml::Document cib = xml::Document::create("cib");
  cib.root().append_copy(configuration);
  return cib;
}

std::ptrdiff_t count_changes(xml::Element read, xml::Element wanted) {
  const xml::Document patch = client::conditional_patch(cib_around(read).root(), wanted, {});
  const auto changes = patch.root().children("change");
  return std::distance(changes.begin(), changes.end());
}

/// pcs reads several times for one command, and may edit any of the results. Compared with another
/// one, its edit would also seem to undo what has happened between the two.
CallerEdit edit_of_replacement(xml::Element wanted, std::vector<xml::Document>& reads) {
  xml::Document* nearest = &reads.back();
  std::ptrdiff_t fewest = std::numeric_limits<std::ptrdiff_t>::max();
  for (xml::Document& read : reads) {
    const std::ptrdiff_t changes = count_changes(read.root(), wanted);
    if (changes > fewest) continue;
    fewest = changes;
    nearest = &read;
  }
  return {std::move(*nearest), xml::Document::copy_of(wanted)};
}

std::optional<CallerEdit> edit_of_patch(xml::Element patch, xml::Document read) {
  const auto is_inside = [](xml::Element change) {
    return change.attribute_or("path", "").starts_with("/cib/configuration");
  };
  const auto changes = patch.children("change");
  if (cib::names_versions(patch) || !std::all_of(changes.begin(), changes.end(), is_inside))
    return std::nullopt;
  auto cib = cib::Document::adopt(cib_around(read.root()));
  if (!cib) return std::nullopt;
  const cib::Request request{.operation = cib::Operation::kApplyDiff,
                             .target = {},
                             .options = cib::CallOption::kNoMtime,
                             .input = patch,
                             .origin = {.node = {}, .client = {}, .user = "root", .written = {}},
                             .digest = {}};
  const bool applies = cib->apply(request).verdict.ok();
  const xml::Element wanted = cib->root().first_child("configuration");
  if (!applies || !wanted) return std::nullopt;
  return CallerEdit{std::move(read), xml::Document::copy_of(wanted)};
}

}  // namespace

std::optional<CallerEdit> find_edit(const client::CibCall& call, std::vector<xml::Document> reads) {
  if (reads.empty() || !call.input || call.options.has(cib::CallOption::kXpath))
    return std::nullopt;
  if (call.operation == cib::Operation::kReplace && call.input.is("configuration"))
    return edit_of_replacement(call.input, reads);
  if (call.operation == cib::Operation::kApplyDiff)
    return edit_of_patch(call.input, std::move(reads.back()));
  return std::nullopt;
}

base::Result<client::CibAnswer> write_merged(client::CibClient& target, const client::CibCall& call,
                                             const CallerEdit& edit) {
  // To make an edit is to undo its reversal.
  const merge::PastChange reversal{edit.wanted.clone(), edit.read.clone()};
  client::CibCall request{.user = call.user, .timeout = call.timeout};
  for (int attempt = 0; attempt < kMergeAttempts; ++attempt) {
    request.input = {};
    auto present = target.call(request);
    if (!present || !present->verdict) return present;
    const xml::Element root = present->data ? present->data->root() : xml::Element();
    const xml::Element current = root ? root.first_child("configuration") : root;
    if (!current) return target.call(call);
    const xml::Document merged = xml::Document::copy_of(current);
    if (const auto done = merge::undo(merged.root(), reversal); !done) {
      return {base::Errc::kOldData,
              base::cat("somebody else has changed ", done.error().message,
                        " meanwhile, so nothing was changed; run the command again")};
    }
    if (xml::same_content(merged.root(), current)) return client::CibAnswer{};
    const xml::Document patch =
        client::conditional_patch(root, merged.root(), cib::read_version(root));
    request.input = patch.root();
    auto answer = client::send_patch(target, request, kSendAttempts);
    if (!answer || !client::is_version_mismatch(answer->verdict)) return answer;
  }
  return {base::Errc::kBusy, "nothing was changed, because the CIB changes too often; try again"};
}

}  // namespace systole::crmd::cibadmin
