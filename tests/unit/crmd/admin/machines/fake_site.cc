#include "tests/unit/crmd/admin/machines/fake_site.h"

#include <gtest/gtest.h>
#include <sys/mman.h>
#include <deque>
#include "crmd/admin/machines/conf_rollout.h"
#include "lib/base/strings.h"
#include "lib/client/cib_file.h"
#include "lib/corosync_conf/parse.h"
#include "lib/ocf/unit_name.h"
#include "lib/process/file.h"
#include "lib/process/unique_fd.h"
#include "tests/unit/crmd/admin/machines/fake_witness.h"

namespace systole::crmd::fake {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using machines::Message;

class FakeMachine final : public machines::Machine {
 public:
  FakeMachine(FakeSite& site, const std::string& host)
      : Machine(host, "/var/lib/systole/replaced/now"),
        site_(site),
        host_(site.world().hosts.at(host)) {
    set_greeting({std::string(machines::kProtocolName), "1.0", host});
  }

 private:
  Result<void> send_request(const Message& request) override {
    if (site_.is_cut_off()) return {Errc::kNotConnected, "the connection was lost"};
    answers_.push_back(request[0] == "run" || request[0] == "write" ? change(request)
                                                                    : query(request));
    return {};
  }

  Result<Message> receive_answer(base::Milliseconds /*timeout*/) override {
    Result<Message> answer = std::move(answers_.front());
    answers_.pop_front();
    return answer;
  }

  Result<Message> change(const Message& request) {
    const Words words(request.begin() + 3, request.end());
    const bool writes = request[0] == "write";
    machines::JobResult result;
    const auto done = site_.perform(
        cat(name(), ": ", writes ? "write " + words[0] : base::join(words, " ")), host_, [&] {
          if (writes) return host_.put({machines::read_files(words).front(), request[1]});
          result = run_program({site_.world(), host_, words, request[2]});
        });
    if (!done) return done.error();
    return Message{cat(result.code), result.out, result.err};
  }

  Result<Message> query(const Message& request) {
    const std::string& verb = request[0];
    Message answer;
    if (verb == "read" && host_.files.contains(request[1])) answer = {host_.text(request[1])};
    if (verb == "list") answer = listing(request[2], request[1] == "tree");
    if (verb == "time")
      answer = {cat(std::chrono::system_clock::now().time_since_epoch() / base::Milliseconds(1))};
    if (verb == "listen" && !host_.addresses.contains(request[1]))
      return {Errc::kNotFound, "no interface has the address " + request[1]};
    const auto is_closed = [&](const auto& each) {
      return each.second.addresses.contains(request[2]) &&
             each.second.memory.contains("closed ports");
    };
    if (verb == "connect" && std::ranges::any_of(site_.world().hosts, is_closed))
      return {Errc::kIo, "Connection timed out"};
    if (verb == "received" && !host_.memory.contains("closed ports")) {
      for (const auto& [other, host] : site_.world().hosts)
        answer.insert(answer.end(), host.addresses.begin(), host.addresses.end());
    }
    if (verb != "agent") return answer;
    const std::string unit = ocf::unit_name(request[3]);
    return Message{"0", "", "", host_.enabled.contains(unit) ? "enabled" : "",
                   host_.active.contains(unit) ? "active" : ""};
  }

  Message listing(const std::string& root, bool is_tree) const {
    Message fields;
    for (const std::string& path : host_.tree(root)) {
      if (is_tree || path == root) machines::append_fields(host_.files.at(path).info, fields);
    }
    return fields;
  }

  FakeSite& site_;
  Host& host_;
  std::deque<Result<Message>> answers_;
};

/// The world's CIB, served by the real code for a CIB in a file.
class FakeCib final : public client::CibClient {
 public:
  explicit FakeCib(FakeSite& site) : site_(site) {}

  /// A command then judges by the CIB alone whether the cluster has settled.
  client::CibPlace place() const override { return client::CibPlace::kElsewhere; }

  Result<client::CibAnswer> call(const client::CibCall& call) override {
    const process::UniqueFd file(::memfd_create("cib", MFD_CLOEXEC));
    EXPECT_TRUE(process::write_all(file.get(), site_.world().cib));
    const auto cib = client::CibFile::open(cat("/proc/self/fd/", file.get()));
    auto answer = cib ? (*cib)->call(call) : cib.error();
    if (!answer || !answer->verdict || call.operation == cib::Operation::kQuery) return answer;
    const auto done = site_.perform("commit", site_.own(),
                                    [&] { site_.world().cib = (*cib)->query()->compact(); });
    if (done) return answer;
    if (done.error().code == Errc::kPermission) return client::CibAnswer{done, std::nullopt};
    return done.error();
  }

 private:
  FakeSite& site_;
};

}  // namespace

Result<void> FakeSite::perform(const std::string& label, Host& host,
                               const std::function<void()>& work) {
  const std::lock_guard lock(mutex_);
  if (is_cut_off_) return {Errc::kNotConnected, "the connection was lost"};
  const bool is_due = changes_.size() + 1 == fault_.change;
  const bool is_refused = is_due && fault_.kind == Fault::Kind::kRefused;
  const World before = is_refused ? world_ : World{{}, world_.cib, world_.shared};
  const Host old = host;
  work();
  if (host != old) follow_witness_settings(world_, host);
  const bool concerns_cluster = world_.cib != before.cib || world_.shared != before.shared ||
                                host.runs("pacemaker") != old.runs("pacemaker");
  if (!concerns_cluster && host == old) return {};
  changes_.push_back(label);
  if (is_refused) {
    // The machines refer to the hosts, which must therefore stay in place.
    for (auto& [name, each] : world_.hosts) each = before.hosts.at(name);
    world_.cib = before.cib;
    world_.shared = before.shared;
    return {Errc::kPermission, "the request was refused"};
  }
  if (concerns_cluster) settle(world_);
  if (!is_due) return {};
  is_cut_off_ = fault_.kind == Fault::Kind::kCutOff;
  return {Errc::kTimeout, "there was no answer"};
}

Result<std::unique_ptr<machines::Machine>> FakeSite::open(machines::Connector& /*connector*/,
                                                          const corosync_conf::Node& node,
                                                          const Words& /*server*/) {
  if (!world_.hosts.contains(node.name)) {
    for (const auto& [name, host] : world_.hosts) {
      if (host.addresses.contains(node.name))
        return std::unique_ptr<machines::Machine>(std::make_unique<FakeMachine>(*this, name));
    }
    return {Errc::kNotConnected, node.name + ": no route to host"};
  }
  const auto is_up = [&](const auto& link) {
    return world_.hosts.at(node.name).addresses.contains(link.second);
  };
  if (!node.links.empty() && std::ranges::none_of(node.links, is_up))
    return {Errc::kNotConnected, node.name + ": no route to host"};
  return std::unique_ptr<machines::Machine>(std::make_unique<FakeMachine>(*this, node.name));
}

Result<std::string> FakeSite::read_conf() {
  if (own().files.contains(machines::kConfPath)) return own().text(machines::kConfPath);
  return {Errc::kNoSuchFile, "there is no corosync.conf"};
}

Result<std::string> FakeSite::agent_metadata(const ocf::AgentName& agent) {
  if (agent.standard == "systemd") return Site::agent_metadata(agent);
  std::string text =
      cat("<resource-agent name='", agent.type, "'><version>1.1</version><parameters>");
  for (const std::string_view name : base::split(
           "device devices directory fstype ip nodes options plug power_timeout resource", " ")) {
    text += cat("<parameter name='", name, "'><content type='string'/></parameter>");
  }
  return text +
         "</parameters><actions><action name='monitor' timeout='20s' "
         "interval='10s'/></actions></resource-agent>";
}

Result<void> FakeSite::save_private_file(const std::string& /*path*/, const std::string& content) {
  saved_file_ = content;
  return {};
}

Result<std::unique_ptr<client::CibClient>> FakeSite::open_cib(const client::CibSource& /*source*/) {
  // The guardian of a temporary constraint is a child, and has only a copy of the world.
  if (::getpid() != process_) ::_exit(0);
  if (!own().runs("pacemaker")) return {Errc::kNotConnected, "the cluster is stopped"};
  return std::unique_ptr<client::CibClient>(std::make_unique<FakeCib>(*this));
}

Result<corosync_conf::Settings> FakeSite::running_corosync() {
  return corosync_conf::parse(own().runs("corosync") ? own().recall("conf")
                                                     : own().text(machines::kConfPath));
}

Result<void> FakeSite::confirm(const std::string& node) {
  return perform("confirm " + node, own(), [&] { world_.shared["confirmed to be off"] = node; });
}

}  // namespace systole::crmd::fake
