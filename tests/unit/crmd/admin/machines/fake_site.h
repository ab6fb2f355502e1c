#pragma once

#include <unistd.h>
#include <cstdint>
#include <functional>
#include <mutex>
#include "crmd/admin/fences/fencer.h"
#include "crmd/admin/machines/site.h"
#include "crmd/facts/daemons.h"
#include "tests/unit/crmd/admin/machines/fake_world.h"

namespace systole::crmd::fake {

struct Fault {
  enum class Kind : std::uint8_t {
    kRefused,     ///< the request fails, and has no effect
    kUnanswered,  ///< it has its effect, but reports an error
    kCutOff,      ///< the same, and no later request arrives, as if the command had been killed
  };
  Kind kind = Kind::kRefused;
  std::size_t change = 0;  ///< which of the requests that change something, from 1; 0 for none
};

/// While it exists, the commands of this process run on node1 of a fake world.
class FakeSite final : public machines::Site, public facts::Daemons, public fences::Fencer {
 public:
  FakeSite(World& world, Fault fault) : world_(world), fault_(fault) {}

  /// The requests that have changed something, or would have.
  const Words& changes() const { return changes_; }
  const std::string& saved_file() const { return saved_file_; }

  /// Runs `work`, which may change `host` and what the hosts share, and applies the fault to it.
  base::Result<void> perform(const std::string& label, Host& host,
                             const std::function<void()>& work);
  bool is_cut_off() const { return is_cut_off_; }
  World& world() { return world_; }
  Host& own() { return world_.hosts.at("node1"); }

 private:
  base::Result<std::unique_ptr<machines::Machine>> open(machines::Connector& connector,
                                                        const corosync_conf::Node& node,
                                                        const Words& server) override;
  bool is_own_host(const std::string& host) override { return own().addresses.contains(host); }
  bool is_root() override { return true; }
  base::Result<std::string> read_conf() override;
  base::Result<std::string> agent_metadata(const ocf::AgentName& agent) override;
  base::Result<void> save_private_file(const std::string& path,
                                       const std::string& content) override;
  std::chrono::steady_clock::time_point now() override { return now_; }
  /// Nothing happens meanwhile, so a wait need not look often.
  void sleep(base::Milliseconds time) override { now_ += 100 * time; }

  base::Result<std::unique_ptr<client::CibClient>> open_cib(
      const client::CibSource& source) override;
  base::Result<corosync_conf::Settings> running_corosync() override;
  base::Result<std::unique_ptr<history::Source>> open_history() override {
    return {base::Errc::kNotConnected, "there is no history"};
  }

  base::Result<model::FenceTest> test(const Words& /*targets*/,
                                      std::chrono::seconds /*timeout*/) override {
    return model::FenceTest();
  }
  base::Result<void> confirm(const std::string& node) override;

  World& world_;
  Fault fault_;
  pid_t process_ = ::getpid();
  Words changes_;
  std::string saved_file_;
  bool is_cut_off_ = false;
  std::mutex mutex_;  ///< the copy to a mirror runs in a thread
  std::chrono::steady_clock::time_point now_;
  Site::Replacement as_site_{*this};
  Daemons::Replacement as_daemons_{*this};
  Fencer::Replacement as_fencer_{*this};
};

}  // namespace systole::crmd::fake
