#include "crmd/admin/change/commit.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iterator>

#include "crmd/admin/change/deferred_signals.h"
#include "crmd/admin/change/ownership.h"
#include "lib/base/strings.h"
#include "lib/cib/store/durable_file.h"
#include "lib/client/cib_file.h"
#include "lib/client/conditional_patch.h"

namespace systole::crmd::change {
namespace {

using base::cat;
using base::Errc;
using base::Result;

/// A patch applies to one exact version, and every change of the status makes a new one. We first
/// insist on the very status that we have checked. If the status changes faster than we can check
/// it, we ask only for the newest counter and send the patch at once. The configuration is still
/// guarded then, by its epoch.
constexpr int kExactAttempts = 3;
constexpr int kQuickAttempts = 20;
constexpr int kAttempts = 15;

constexpr std::size_t kActionsShown = 5;
constexpr std::string_view kUnconfirmed = "the change was not confirmed: ";

base::Error changed_by_another(xml::Element cib, const Preview& preview) {
  std::string who = "somebody";
  if (const auto user = cib.attribute("update-user")) {
    who = cat(*user, " on ", cib.attribute_or("update-origin", "?"), " (",
              cib.attribute_or("update-client", "?"), ")");
  }
  return {Errc::kOldData,
          cat("nothing was changed, because ", who,
              " changed the configuration after the plan was made (version ",
              cib::to_string(cib::read_version(preview.cib.root())), ", now ",
              cib::to_string(cib::read_version(cib)), "); run the command again for a new plan")};
}

std::string only_in(const std::vector<std::string>& list, const std::vector<std::string>& other,
                    std::string_view label) {
  std::vector<std::string> actions;
  std::set_difference(list.begin(), list.end(), other.begin(), other.end(),
                      std::back_inserter(actions));
  std::string text;
  for (std::size_t i = 0; i < std::min(actions.size(), kActionsShown); ++i) {
    text += cat("\n  ", label, ": ", actions[i]);
  }
  if (actions.size() <= kActionsShown) return text;
  return cat(text, "\n  and ", actions.size() - kActionsShown, " more");
}

Result<void> check_actions(xml::Element cib, xml::Element configuration, const Preview& preview,
                           const cib_model::ReadOptions& options) {
  const auto prediction = predict_with(cib, configuration, options);
  if (!prediction) return prediction.error();
  if (action_list(*prediction) == action_list(preview.prediction)) return {};
  const auto earlier = cib_model::read_snapshot(preview.cib.root(), preview.read_options);
  const auto present = cib_model::read_snapshot(cib, options);
  if (!earlier || !present) return (earlier ? present : earlier).error();
  ResourceIds retried = retried_in(preview.prediction);
  retried.merge(retried_in(*prediction));
  ResourceIds ignored = moved_by_attempts(retried, preview.prediction.before, prediction->before);
  ignored.merge(fence_devices_in(prediction->before));
  crmd::prediction::Prediction whole;
  whole.steps = preview.prediction.steps;
  whole.steps.insert(whole.steps.end(), preview.background.begin(), preview.background.end());
  const auto shown = own_actions(whole, crmd::prediction::predict(*earlier), ignored);
  const auto now = own_actions(*prediction, crmd::prediction::predict(*present), ignored);
  if (now == shown) return {};
  return {Errc::kOldData,
          cat("nothing was changed, because the cluster would now act differently from the plan; "
              "run the command again for a new plan",
              only_in(now, shown, "new"), only_in(shown, now, "no longer"))};
}

base::Error commit_failure(const base::Error& error) {
  if (error.code == Errc::kPermission || error.code == Errc::kSchema ||
      error.code == Errc::kPatchFailed) {
    return {error.code, cat("nothing was changed, because the CIB refused it: ", error.message)};
  }
  return {error.code,
          cat(kUnconfirmed, error.message,
              "; it is in effect completely or not at all, and systole plan shows which")};
}

Result<Commit> commit_to_copy(const std::string& copy, const std::string& path,
                              const Preview& preview, const ReadOptionsNow& now) {
  struct stat original {};
  if (::stat(path.c_str(), &original) != 0 || ::access(path.c_str(), W_OK) != 0) {
    return cib::file_error("write", path);
  }
  const auto content = cib::read_file(path, xml::Limits().max_bytes);
  if (!content) return content.error();
  if (auto written = cib::write_file(copy, content->value_or("")); !written) return written.error();
  const auto target = client::CibFile::open(copy);
  if (!target)
    return {target.error().code, cat("cannot change ", path, ": ", target.error().message)};
  auto done = commit(**target, preview, now);
  if (!done || done->redundant) return done;
  // Only root can give a file away, and other users end up as its owner, as with an editor.
  const bool owned = ::chown(copy.c_str(), original.st_uid, original.st_gid) == 0;
  const mode_t mode = original.st_mode & (owned ? 0777U : 0707U);
  if (::chmod(copy.c_str(), mode) != 0 || ::rename(copy.c_str(), path.c_str()) != 0) {
    return cib::file_error("replace", path);
  }
  return done;
}

}  // namespace

Result<Commit> commit(client::CibClient& target, const Preview& preview,
                      const ReadOptionsNow& now) {
  const xml::Element shown = preview.cib.root().first_child("configuration");
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    auto cib = read_whole_cib(target);
    if (!cib) return cib.error();
    const xml::Element root = cib->root();
    const xml::Element current = root.first_child("configuration");
    const cib::Version version = cib::read_version(root);
    const xml::Document wanted = preview.configuration.clone();
    keep_maintained_properties(wanted.root(), current);
    if (xml::same_content(current, wanted.root())) return Commit{*std::move(cib), version, true};
    if (!same_but_for_maintained_properties(current, shown)) {
      return changed_by_another(root, preview);
    }
    if (auto same = check_actions(root, wanted.root(), preview, now()); !same) return same.error();

    // The mark is no part of the plan, whose id must be the same for each run of a command.
    if (target.is_here()) mark_own_temporaries(wanted.root(), current);
    const xml::Document patch = client::conditional_patch(root, wanted.root(), version);
    const auto answer = client::send_patch(target, {.input = patch.root()},
                                           attempt < kExactAttempts ? 1 : kQuickAttempts);
    if (!answer) return commit_failure(answer.error());
    if (client::is_version_mismatch(answer->verdict)) continue;
    if (!answer->verdict) return commit_failure(answer->verdict.error());
    return Commit{.cib = *std::move(cib),
                  .version = {version.admin_epoch, cib::successor(version.epoch), 0},
                  .provisional = answer->provisional};
  }
  return {Errc::kBusy, "nothing was changed, because the CIB changes too often; try again"};
}

Result<Commit> commit_to_file(const std::string& path, const Preview& preview,
                              const ReadOptionsNow& now) {
  std::error_code error;
  const std::filesystem::path file = std::filesystem::canonical(path, error);
  if (error || !std::filesystem::is_regular_file(file, error)) {
    return {Errc::kUnsupported, cat("'", path, "' is not a regular file, so it cannot be changed")};
  }
  // The lock is on the folder, because the file itself is replaced.
  const std::string folder = file.parent_path();
  const process::UniqueFd lock(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!lock || ::flock(lock.get(), LOCK_EX) != 0) return cib::file_error("lock", folder);
  const DeferredSignals signals;
  if (file.filename() == "cib.xml" &&
      std::filesystem::equivalent(folder, client::kCibDirectory, error)) {
    // CibFile replaces the cluster's own file in one step, together with its signature.
    const auto target = client::CibFile::open(file);
    return target ? commit(**target, preview, now) : target.error();
  }
  std::string copy = cat(file.native(), ".XXXXXX");
  if (!process::UniqueFd(::mkostemp(copy.data(), O_CLOEXEC)))
    return cib::file_error("create", copy);
  auto done = commit_to_copy(copy, file, preview, now);
  if (!done || done->redundant) {
    ::unlink(copy.c_str());
  } else if (auto flushed = cib::flush_folder(folder); !flushed) {
    return commit_failure(flushed.error());
  }
  return done;
}

Result<Commit> commit(const Preview& preview) {
  // Rules and failure timeouts depend on the time, and the question can stay open for hours.
  const auto now = [&] { return preview.source.read_options(); };
  const client::CibSource& target = preview.source.cib;
  if (!target.file.empty()) return commit_to_file(target.file, preview, now);
  const auto cluster = facts::connect(target);
  return cluster ? commit(**cluster, preview, now) : cluster.error();
}

bool may_be_in_effect(const base::Error& error) {
  return error.message.find(kUnconfirmed) != std::string::npos;
}

}  // namespace systole::crmd::change
