#include "crmd/shell/warnings/observer.h"

#include <poll.h>
#include <sys/eventfd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "crmd/shell/warnings/disk_space.h"
#include "lib/base/strings.h"
#include "lib/cluster/statistics.h"
#include "lib/daemon/threads.h"
#include "lib/model/followed.h"
#include "lib/model/readiness.h"
#include "lib/process/boot_clock.h"
#include "lib/process/file.h"

namespace systole::crmd {
namespace {

using SteadyTime = std::chrono::steady_clock::time_point;

constexpr std::chrono::milliseconds kIdleInterval{5000};
constexpr std::chrono::milliseconds kUndecidedInterval{200};
/// A reload can change the timeouts without any change in the statistics.
constexpr std::chrono::minutes kRingFactsAge{10};
constexpr std::chrono::minutes kToleratedFailure{1};
constexpr std::chrono::milliseconds kLeastClockJump{100};

/// Feeds Corosync's statistics to the two watches.
class NetworkReader {
 public:
  explicit NetworkReader(const Observer::Handlers& handlers) : handlers_(handlers) {}

  int fd() const { return statistics_ ? statistics_->fd() : -1; }
  std::uint64_t retransmissions() const { return statistics_ ? statistics_->retransmissions() : 0; }

  /// Returns the time after which it must be called again.
  std::chrono::milliseconds step(SteadyTime now) {
    const base::Result<void> done = read(now);
    if (done) {
      failing_since_.reset();
      failure_reported_ = false;
      return links_.is_undecided() ? kUndecidedInterval : kIdleInterval;
    }
    failing_since_ = failing_since_.value_or(now);
    // Corosync is busy for a moment whenever it forms a ring.
    if (now - *failing_since_ < kToleratedFailure) return std::chrono::seconds(1);
    if (!std::exchange(failure_reported_, true)) handlers_.failed(done.error());
    return kIdleInterval;
  }

 private:
  base::Result<void> collect() {
    if (!statistics_) {
      auto opened = cluster::Statistics::open();
      if (!opened) return opened.error();
      statistics_ = *std::move(opened);
      unread_.changed = true;
    }
    const auto news = statistics_->take_news();
    if (!news) {
      statistics_.reset();
      return news.error();
    }
    // Old samples could no longer be related to the changes of the members.
    if (failure_reported_) unread_.samples.clear();
    unread_.samples.insert(unread_.samples.end(), news->samples.begin(), news->samples.end());
    unread_.changed = unread_.changed || news->changed;
    return {};
  }

  base::Result<void> read(SteadyTime now) {
    if (auto collected = collect(); !collected) return collected;
    if (unread_.changed || silences_.needs_ring(unread_.samples) || now >= ring_due_) {
      auto ring = cluster::read_ring_facts();
      if (!ring) return ring.error();
      silences_.set_ring(*std::move(ring), now);
      ring_due_ = now + kRingFactsAge;
    }
    if (unread_.changed || links_.is_undecided()) {
      const auto counters = statistics_->links();
      if (!counters) return counters.error();
      for (const SteadyTime found : links_.update(*counters, now)) {
        silences_.add_interruption(found, now);
      }
      if (std::vector<LinkState> states = links_.states(); states != reported_) {
        reported_ = states;
        handlers_.links(std::move(states));
      }
    }
    const auto silence = silences_.add_samples(std::exchange(unread_, {}).samples, now);
    if (silence) handlers_.silence(*silence);
    return {};
  }

  const Observer::Handlers& handlers_;
  std::unique_ptr<cluster::Statistics> statistics_;
  cluster::Statistics::News unread_;
  LinkWatch links_;
  std::optional<std::vector<LinkState>> reported_;
  SilenceWatch silences_;
  SteadyTime ring_due_;
  std::optional<SteadyTime> failing_since_;
  bool failure_reported_ = false;
};

std::chrono::nanoseconds wall_clock_lead() {
  return std::chrono::system_clock::now().time_since_epoch() -
         std::chrono::steady_clock::now().time_since_epoch();
}

/// The file has the milliseconds since the boot, a blank, and the report.
std::string read_readiness() {
  const std::string text = process::read_file(model::kReadinessFile).value_or("");
  const std::size_t blank = text.find(' ');
  const auto written = base::parse_integer<std::int64_t>(text.substr(0, blank));
  const auto oldest = process::time_since_boot() - model::kReadinessLifetime;
  return blank != std::string::npos && written && *written > oldest.count() ? text.substr(blank + 1)
                                                                            : "";
}

/// Passes on the sentences that were written after `last`, and advances that.
void read_followed(std::int64_t& last, const Observer::Handlers& handlers) {
  const std::string text = process::read_file(model::kFollowedFile).value_or("");
  for (const std::string_view line : base::split(text, "\n")) {
    const std::size_t blank = line.find(' ');
    const auto written = base::parse_integer<std::int64_t>(line.substr(0, blank));
    if (blank == std::string_view::npos || written <= last) continue;
    last = written.value_or(last);
    handlers.followed(std::string(line.substr(blank + 1)));
  }
}

void observe_node(int stop, const std::vector<std::string>& folders, const std::string& run,
                  std::optional<model::LowDisk> disk, const Observer::Handlers& handlers) {
  NetworkReader network(handlers);
  std::chrono::nanoseconds lead = wall_clock_lead();
  ImpairmentWatch impairments;
  SteadyTime sample_due;
  std::optional<std::string> readiness;
  std::int64_t followed = process::time_since_boot().count();
  while (true) {
    const std::chrono::milliseconds wait = network.step(std::chrono::steady_clock::now());
    if (const SteadyTime now = std::chrono::steady_clock::now(); now >= sample_due) {
      sample_due = now + kIdleInterval;
      MachineSample sample = sample_machine(run);
      sample.retransmissions = network.retransmissions();
      if (auto news = impairments.add(sample, now)) handlers.impairments(*std::move(news));
      read_followed(followed, handlers);
      if (std::string report = read_readiness(); report != readiness) {
        readiness = report;
        handlers.readiness(std::move(report));
      }
    }
    if (auto low = find_low_disk(read_disk_space(folders), disk); low != disk) {
      disk = low;
      handlers.disk(std::move(low));
    }
    if (std::chrono::abs(wall_clock_lead() - lead) >= kLeastClockJump) {
      lead = wall_clock_lead();
      handlers.clock_jumped();
    }
    std::array<pollfd, 2> fds = {{{stop, POLLIN, 0}, {network.fd(), POLLIN, 0}}};
    if (poll(fds.data(), fds.size(), static_cast<int>(wait.count())) > 0 && fds[0].revents != 0) {
      return;
    }
  }
}

}  // namespace

base::Result<std::unique_ptr<Observer>> Observer::start(std::vector<std::string> folders,
                                                        std::string run,
                                                        std::optional<model::LowDisk> shown,
                                                        Handlers handlers) {
  std::unique_ptr<Observer> observer(new Observer());
  observer->stop_ = process::UniqueFd(eventfd(0, EFD_CLOEXEC));
  if (!observer->stop_) {
    return {base::Errc::kIo, base::cat("cannot create an eventfd: ", std::strerror(errno))};
  }
  const auto started = daemon::try_to_start_thread([&] {
    observer->thread_ = std::thread(observe_node, observer->stop_.get(), std::move(folders),
                                    std::move(run), std::move(shown), std::move(handlers));
  });
  if (!started) return started.error();
  return observer;
}

Observer::~Observer() {
  if (!thread_.joinable()) return;
  eventfd_write(stop_.get(), 1);
  thread_.join();
}

}  // namespace systole::crmd
