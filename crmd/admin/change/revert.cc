#include "crmd/admin/change/revert.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "lib/base/strings.h"
#include "lib/cib/version.h"
#include "lib/client/file_input.h"
#include "lib/merge/undo.h"
#include "lib/text/masking.h"

namespace systole::crmd::change {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using history::ConfigurationChange;
using history::Milliseconds;

/// admin_epoch and epoch, which identify a configuration.
using Epoch = std::pair<int, int>;

/// How far the clock of the node that made a change may be from the clock of this node.
constexpr Milliseconds kLargestClockOffset = std::chrono::hours(1);

std::optional<Epoch> parse_epoch(std::string_view text) {
  std::vector<int> numbers;
  for (const std::string_view part : base::split(text, ".")) {
    const auto number = base::parse_integer<int>(part);
    if (!number) return std::nullopt;
    numbers.push_back(*number);
  }
  if (numbers.size() != 2 && numbers.size() != 3) return std::nullopt;
  return Epoch(numbers[0], numbers[1]);
}

Epoch epoch_of(xml::Element cib) {
  const cib::Version version = cib::read_version(cib);
  return {version.admin_epoch, version.epoch};
}

std::optional<Epoch> epoch_of(const history::Event& event) {
  const auto* change = event.as<ConfigurationChange>();
  return change == nullptr ? std::nullopt : parse_epoch(change->version);
}

enum class Needed : bool { kConfigurations, kStatusToo };

struct State {
  history::Time time;
  xml::Document cib;
};

Result<State> read_state(history::Source& history, history::Time time) {
  const auto text = history.state_at(time);
  if (!text) return text.error();
  auto cib = xml::Document::parse(*text);
  if (!cib) return cib.error();
  if (!cib->root().first_child("configuration")) {
    return {Errc::kPermission, "you may not read the earlier configuration"};
  }
  return State{time, *std::move(cib)};
}

/// The nearest state from `start` on, in one direction, that is on that side of the change.
Result<State> search_outward(history::Source& history, history::Time start, Epoch epoch,
                             int direction) {
  for (Milliseconds offset{1}; offset < kLargestClockOffset; offset *= 8) {
    auto state = read_state(history, std::min(start + direction * offset, history::current_time()));
    if (!state || (epoch_of(state->cib.root()) >= epoch) == (direction > 0)) return state;
  }
  return {Errc::kNotFound, "the history has no state of the cluster around the change"};
}

/// An event has the time of the node that reported it, and a state that of the node that recorded
/// it. We therefore search for the instant at which the version changes. Each step replays the
/// history, so a caller that needs no status gets the first states that have the two
/// configurations.
Result<std::pair<State, State>> states_around(history::Source& history, history::Time time,
                                              Epoch epoch, Needed needed) {
  auto before = search_outward(history, time, epoch, -1);
  if (!before) return before.error();
  auto after = search_outward(history, time, epoch, 1);
  if (!after) return after.error();
  while (after->time - before->time > Milliseconds(1)) {
    if (needed == Needed::kConfigurations && epoch_of(after->cib.root()) == epoch &&
        epoch_of(before->cib.root()) == Epoch(epoch.first, epoch.second - 1))
      break;
    auto middle = read_state(history, before->time + (after->time - before->time) / 2);
    if (!middle) return middle.error();
    (epoch_of(middle->cib.root()) < epoch ? before : after) = std::move(middle);
  }
  return std::pair(*std::move(before), *std::move(after));
}

/// The configuration of `cib`, if it is `recorded` with the secrets in it.
std::optional<xml::Document> if_original_of(xml::Element cib, xml::Element recorded) {
  const xml::Element configuration = cib.first_child("configuration");
  if (!configuration || epoch_of(cib) != epoch_of(recorded)) return std::nullopt;
  const xml::Document masked = xml::Document::copy_of(configuration);
  text::mask_xml(masked.root());
  if (!xml::same_content(masked.root(), recorded.first_child("configuration"))) return std::nullopt;
  return xml::Document::copy_of(configuration);
}

/// The files are only read: cib::Store would set a damaged one aside.
std::optional<xml::Document> find_original(xml::Element recorded, xml::Element current,
                                           const std::string& folder) {
  if (auto original = if_original_of(current, recorded)) return original;
  const std::string epoch = cat(" epoch=\"", epoch_of(recorded).second, "\"");
  std::error_code error;
  for (std::filesystem::directory_iterator file(folder, error), end; !error && file != end;
       file.increment(error)) {
    if (file->path().extension() != ".raw" && file->path().filename() != "cib.xml") continue;
    const auto content = client::read_input_file(file->path());
    if (!content || content->text.find(epoch) == std::string::npos) continue;
    const auto cib = xml::Document::parse(content->text);
    if (auto original = cib ? if_original_of(cib->root(), recorded) : std::nullopt) return original;
  }
  return std::nullopt;
}

/// The masked states cannot show that one secret has replaced another, but the recorded diff does.
bool may_have_replaced_secret(const ConfigurationChange& change) {
  const auto hides = [](const std::string& line) {
    return (line.starts_with('-') && line.find(text::kMask) != std::string::npos) ||
           line == "- (deleted)" || line.ends_with("were not recorded)");
  };
  return std::any_of(change.hunks.begin(), change.hunks.end(), [&](const history::DiffHunk& hunk) {
    // A modification that was recorded without its old values has a single line with a plus.
    const bool lacks_old_values = hunk.lines.size() == 1 && hunk.lines.front().starts_with('+') &&
                                  hunk.lines.front().find(text::kMask) != std::string::npos;
    return lacks_old_values || std::any_of(hunk.lines.begin(), hunk.lines.end(), hides);
  });
}

Result<void> undo_or_advise(xml::Element configuration, const merge::PastChange& change) {
  Result<void> undone = merge::undo(configuration, change);
  if (undone || undone.error().code != Errc::kPatchFailed) return undone;
  return {Errc::kPatchFailed,
          cat(undone.error().message, " was changed again later; revert the later change first")};
}

Result<void> undo_event(xml::Element cib, const ConfigurationChange& change,
                        const std::pair<State, State>& states, const std::string& backup_folder) {
  const xml::Element configuration = cib.first_child("configuration");
  const xml::Element before = states.first.cib.root();
  const xml::Element after = states.second.cib.root();
  auto original_before = find_original(before, cib, backup_folder);
  auto original_after = original_before ? find_original(after, cib, backup_folder) : std::nullopt;
  if (original_before && original_after) {
    return undo_or_advise(configuration, {*std::move(original_before), *std::move(original_after)});
  }
  if (may_have_replaced_secret(change)) {
    return {Errc::kUnsafe,
            cat("it may have replaced or removed a secret. The history does not store secrets, and "
                "no readable file in ",
                backup_folder,
                " has that version. Try as root on another node, or undo the change by hand")};
  }
  return undo_or_advise(configuration,
                        {xml::Document::copy_of(before.first_child("configuration")),
                         xml::Document::copy_of(after.first_child("configuration")), true});
}

}  // namespace

Result<std::pair<xml::Document, xml::Document>> cibs_around(history::Source& history,
                                                            const history::Event& event) {
  auto states =
      states_around(history, event.time, epoch_of(event).value_or(Epoch()), Needed::kStatusToo);
  if (!states) return states.error();
  return std::pair(std::move(states->first.cib), std::move(states->second.cib));
}

Result<void> revert_change(xml::Element cib, std::string_view name, history::Source& history,
                           const std::string& backup_folder) {
  const std::optional<Epoch> epoch = parse_epoch(name);
  if (!epoch) {
    return {Errc::kUsage, "give the version that 'systole history changes' shows, such as 0.42.0"};
  }
  const auto events = history.events({.subset = history::Subset::kConfiguration});
  if (!events) return events.error();
  // After partitions have merged, a version can occur twice. The newer change is in effect.
  const auto event = std::find_if(events->rbegin(), events->rend(), [&](const history::Event& one) {
    return epoch_of(one) == epoch;
  });
  if (event == events->rend()) {
    return {Errc::kNotFound, "the history has no such change; see 'systole history changes'"};
  }
  const auto states = states_around(history, event->time, *epoch, Needed::kConfigurations);
  if (!states) return states.error();
  const auto is_included = [&](const history::Event& other) {
    const std::optional<Epoch> version = epoch_of(other);
    return version && version != epoch && *version > epoch_of(states->first.cib.root()) &&
           *version <= epoch_of(states->second.cib.root());
  };
  if (std::any_of(events->begin(), events->end(), is_included)) {
    return {Errc::kNotUnique,
            "this node recorded it together with another change; try on another node, or undo it "
            "by hand"};
  }
  return undo_event(cib, *event->as<ConfigurationChange>(), *states, backup_folder);
}

}  // namespace systole::crmd::change
