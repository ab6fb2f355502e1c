#include "fencing/witness/core/identity.h"

namespace systole::witness {
namespace {

/// The original then removes the clone's id. A clone that still runs writes it again.
constexpr Milliseconds kCloneEntryLasts = std::chrono::minutes(4);
constexpr Milliseconds kCloneReturnTime = std::chrono::seconds(30);
/// Any guard reads the record twice in this time.
constexpr Milliseconds kProbation = 2 * model::question_interval(model::kLongestTerm);

}  // namespace

void Identity::read(const NodeEntry& entry, const Contact& contact) {
  using enum Boot::Standing;
  if (entry.boot.empty()) {
    boot_.standing = kNew;
  } else if (entry.boot == boot_.id) {
    boot_.standing = kRecorded;
  } else if (boot_.standing == kNew) {
    probation_until_ = contact.now + kProbation;
  } else if (boot_.standing == kRecorded && entry.clone == boot_.id) {
    boot_.standing = kClone;
  } else if (boot_.standing == kRecorded && !boot_.has_met_peer && !contact.is_sole) {
    boot_.standing = kYielding;
  }
  if (entry.clone.empty()) {
    clone_since_.reset();
  } else {
    clone_since_ = clone_since_.value_or(contact.now);
    reports_until_ = contact.now + kCloneReturnTime;
  }
}

void Identity::sign(NodeEntry& entry, const Contact& contact) const {
  if (is_displaced(contact)) {
    if (entry.clone.empty()) entry.clone = boot_.id;
  } else if (entry.boot != boot_.id) {
    // A new boot only replaces the previous one.
    if (boot_.standing != Boot::Standing::kNew && contact.hears_peer) entry.clone = entry.boot;
    entry.boot = boot_.id;
  } else if (clone_since_ && contact.now >= *clone_since_ + kCloneEntryLasts) {
    entry.clone.clear();
  }
}

bool Identity::is_displaced(const Contact& contact) const {
  return boot_.standing == Boot::Standing::kClone ||
         (boot_.standing == Boot::Standing::kYielding && !contact.hears_peer);
}

bool Identity::is_on_probation(const Contact& contact) const {
  return !boot_.has_met_peer && contact.now < probation_until_;
}

bool Identity::has_clone(const Contact& contact) const {
  return contact.now < reports_until_ && !is_displaced(contact);
}

}  // namespace systole::witness
