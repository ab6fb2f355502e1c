#include "crmd/observer/observer.h"

#include <malloc.h>
#include <unistd.h>

#include <algorithm>
#include <ranges>

#include "crmd/observer/follow/commands.h"
#include "crmd/survey/core/gap.h"
#include "crmd/survey/node/host_name.h"
#include "crmd/survey/node/inspection.h"
#include "crmd/survey/node/launchers.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/process/boot_clock.h"
#include "lib/process/file.h"

namespace systole::observer {
namespace {

constexpr std::chrono::seconds kRoundInterval{30};
constexpr std::chrono::seconds kFirstRoundDelay{5};
constexpr std::chrono::seconds kGatheringDelay{1};
/// SIGALRM ends an observer that hangs, and the supervisor starts a new one.
constexpr unsigned kHangSeconds = 900;

model::ReadinessReport last_report() {
  const std::string text = read_text(model::kReadinessFile);
  return model::parse_readiness_value(std::string_view(text).substr(text.find(' ') + 1));
}

}  // namespace

Observer::Observer(daemon::EventLoop& loop, Multicast multicast)
    : loop_(loop),
      multicast_(std::move(multicast)),
      has_systemd_(access("/run/systemd/system", F_OK) == 0),
      filter_(last_report()),
      jobs_(loop) {
  schedule_round(kFirstRoundDelay);
  commands_.emplace(loop, std::bind_front(&Observer::answer_command, this));
  if (!has_systemd_) return;
  keeper_.emplace(loop);
  auto watch = FileWatch::start();
  if (!watch) {
    base::log(base::LogLevel::kWarning,
              "The readiness of standbys stays unknown: ", watch.error().message);
    return;
  }
  watch_ = *std::move(watch);
  // The first services start before the first round.
  watch_->configure({{"/"}}, {});
}

void Observer::on_view(const cluster::View& view) {
  for (const cluster::Departure& each : view.left) exchange_.forget(each.member.node);
  if (view.joined.empty() || served_.empty()) return;
  exchange_.repeat();
  schedule_round(kGatheringDelay);
}

void Observer::on_message(const cluster::Member& sender, std::string_view message) {
  if (sender.node.value() == view_.node().id) return;
  const bool is_news = exchange_.receive(sender.node, message, process::time_since_boot());
  if (!is_news || !has_systemd_ || view_.node().key.empty() || comparison_.pending()) return;
  // A whole round could change our own profiles, and the nodes would keep waking each other.
  comparison_ = loop_.call_after(kGatheringDelay, [this] {
    if (!view_.update()) return;
    Survey survey(caches_, view_.node(), view_.facts(), view_.services());
    report(&survey);
    publish();
  });
}

void Observer::refresh() {
  caches_.queries.forget();
  if (keeper_) keeper_->forget_answers();
  jobs_.refresh();
  schedule_round({});
}

void Observer::schedule_round(std::chrono::seconds delay) {
  round_ = loop_.call_after(delay, [this] {
    alarm(kHangSeconds);
    if (keeper_) keeper_->review();
    run_round();
    malloc_trim(0);
    schedule_round(kRoundInterval);
  });
}

void Observer::run_round() {
  // The report expires if the controller or Corosync stays unavailable.
  if (!view_.update()) return;
  served_.clear();
  settings_ = {};
  if (!has_systemd_ || view_.node().key.empty() || view_.services().empty()) {
    follower_.reset();
    report(nullptr);
    return publish();
  }
  caches_.contents.forget_unused();
  // A restart may have replaced the containers and their images.
  if (std::exchange(last_calls_, view_.last_calls()) != view_.last_calls())
    caches_.queries.forget();
  Survey survey(caches_, view_.node(), view_.facts(), view_.services());
  memories_.keep_only(view_.services());
  watch_owners(survey);
  take_sightings();
  describe_services(survey);
  report(&survey);
  memories_.save();
  // This updates the view, to which the survey refers.
  keep_follower();
  publish();
}

void Observer::keep_follower() {
  std::optional<base::Error> failure = follower_ ? follower_->failure() : std::nullopt;
  if (failure || view_.condition().only_votes) follower_.reset();
  if (view_.condition().only_votes) return;
  if (!follower_) {
    auto started = follow::Follower::start(
        {loop_, view_, caches_.packages, caches_.queries,
         [this] { return watch_ ? watch_->take_writes() : std::set<std::string>(); },
         [this] { publish(); }});
    if (started) {
      follower_ = *std::move(started);
    } else {
      failure = started.error();
    }
  }
  const std::string error = failure ? failure->message : "";
  if (std::exchange(follower_error_, error) != error && failure)
    base::log(base::LogLevel::kWarning, "Cannot compare the files of the nodes: ", error,
              "; trying again");
  folders_.merge(jobs_.programs());
  if (follower_)
    follower_->note_round(std::exchange(folders_, {}), std::exchange(data_, {}), settings_);
}

std::string Observer::answer_command(std::string_view request) {
  if (follower_) return follower_->answer(request);
  if (!follower_error_.empty()) return follow::refusal({base::Errc::kIo, follower_error_});
  if (found_at_.count() == 0)
    return follow::refusal({base::Errc::kBusy, "the observer is starting"});
  if (has_systemd_ && !view_.node().key.empty() && !view_.condition().only_votes) {
    return follow::refusal(
        {base::Errc::kNotFound, "the nodes compare their files only if the cluster has a service"});
  }
  return follow::refusal({base::Errc::kUnsupported,
                          "a node compares its files only if it may run services, and has systemd "
                          "and a key for Corosync"});
}

void Observer::watch_owners(Survey& survey) {
  if (!watch_) return;
  owners_.clear();
  std::set<std::string> names;
  for (const Service& service : view_.services()) {
    for (const Member& member : service.members) {
      std::set<std::string> owners = survey.owners_of(member);
      if (view_.runs_here(service)) {
        for (const std::string& id : containers_of(survey, member))
          owners.insert(base::cat(kContainerOwner, id));
      }
      for (const std::string& owner : owners) {
        owners_[owner] = {service.name, member.id};
        names.insert(owner);
      }
    }
  }
  watches_all_ = watch_->configure({survey.disk().own_mounts(), survey.disk().is_root_lent()},
                                   std::move(names));
}

void Observer::take_sightings() {
  for (const auto& [owner, place] : owners_)
    memories_.of(place.first).usage.merge(watch_->take(owner), place.second);
}

void Observer::save() {
  take_sightings();
  memories_.save();
}

void Observer::describe_services(Survey& survey) {
  Exchange::Profiles profiles;
  for (const Service& service : view_.services()) {
    data_.insert_range(std::views::keys(memories_.of(service.name).usage.written));
    if (!view_.runs_here(service)) continue;
    Profile profile =
        describe_service(survey, service, Caller::kDaemon, memories_.of(service.name));
    if (!watches_all_ && has_watched_members(service))
      profile.needs.note_gap("fanotify cannot watch all file systems of " + profile.node);
    for (auto& each :
         judge_serving_node(service, profile, jobs_.state_of(survey, service.name), {})) {
      if (!std::ranges::contains(profile.findings, each.subject, &model::ReadinessFinding::subject))
        profile.findings.push_back(std::move(each));
    }
    served_.push_back(own_readiness(profile));
    profile.findings.clear();
    if (view_.condition().whole_services.contains(service.name))
      settings_.here.merge(follow::settings_of(profile));
    folders_.merge(profile.folders);
    data_.merge(profile.open_for_writing);
    profiles[service.name] = to_text(profile);
  }
  for (std::string& message : exchange_.announce(profiles)) {
    if (!multicast_(std::move(message))) return exchange_.repeat();
  }
}

void Observer::report(Survey* survey) {
  comparison_.cancel();
  model::ReadinessReport found{probe_system_disk(view_.node().name)};
  if (auto renamed = probe_host_name(view_.node().name))
    found.of_node.push_back(*std::move(renamed));
  for (const Service& service : view_.services()) {
    if (view_.runs_here(service)) {
      const auto own = std::ranges::find(served_, service.name, &model::ServiceReadiness::service);
      if (own != served_.end()) found.services.push_back(*own);
      continue;
    }
    const auto profile =
        parse_profile(exchange_.profile_of(service.name, process::time_since_boot()));
    if (profile) settings_.elsewhere.merge(follow::settings_of(*profile));
    if (profile && follower_) follower_->create_folders(*profile);
    if (profile && survey != nullptr)
      found.services.push_back(
          judge_standby(*survey, service, *profile, memories_.of(service.name)));
  }
  jobs_.add_findings(view_.services(), found);
  found_ = std::move(found);
  found_at_ = process::time_since_boot();
}

void Observer::publish() {
  model::ReadinessReport found = found_;
  const std::string error = follower_ ? follower_->failure().value_or({}).message : follower_error_;
  if (follower_ && error.empty()) follower_->amend(found);
  if (!error.empty())
    add_gap(base::cat(view_.node().name, " cannot compare its files: ", error), found);
  const auto now = process::time_since_boot();
  const std::string value =
      model::readiness_value(filter_.apply(std::move(found), view_.facts().accepted, now));
  if (const auto written = process::replace_file(
          model::kReadinessFile, base::cat(found_at_.count(), " ", value), {.mode = 0644});
      !written)
    base::log(base::LogLevel::kDebug, written.error().message, ", ignoring");
}

}  // namespace systole::observer
