#pragma once

#include <cstdint>
#include <span>

#include "crmd/admin/services/autostart.h"
#include "crmd/admin/services/node_work.h"
#include "crmd/admin/services/service.h"
#include "crmd/admin/services/words.h"

namespace systole::crmd::services {

/// The order in which the members of a new service start.
enum class Rank : std::uint8_t {
  kOfMount,
  kOfCover,
  kOfExport,
  kOfAddress,
  kOfAgent,
  kOfProgram,
  kOfCheck,
  kOfOptionalAgent,
  kOfCompanion
};

/// A member as far as the words state it. What they do not state stays as an existing member has
/// it.
struct Wish {
  std::string label;  ///< the id of a new member is SERVICE-LABEL
  ocf::AgentName agent;
  Rank rank = Rank::kOfProgram;
  change::Parameters parameters{};
  /// The parameters that an existing member loses if `parameters` lacks them; "*" stands for all.
  std::vector<std::string> optional{};
  change::Parameters defaults{};  ///< further parameters of a new member
  change::Parameters notes{};
};
using Wishes = std::vector<Wish>;

/// A service whose change is about to be planned.
struct Completion {
  const Service& before;
  Service& after;
  Nodes& nodes;
  Work& work;
};

/// Everything that the commands know about one kind of member. Each kind is one file in kinds/, and
/// one row in kinds.cc. The functions are called in the order in which they stand here.
class Kind {
 public:
  virtual ~Kind() = default;

  virtual std::vector<Word> words() const = 0;
  /// A paragraph for the help of `service add`.
  virtual std::string_view help() const { return {}; }
  /// Whether the functions below that take a member are meant for those with this agent.
  virtual bool runs(const ocf::AgentName& agent) const = 0;

  /// Sets Member::notes of a member that has been read.
  virtual void read_notes(xml::Element /*configuration*/, const std::string& /*service*/,
                          Member& /*member*/) const {}
  /// Adds the words for a member. They count only if plan() makes the same member of them.
  virtual void describe(const Service& service, const Member& member, Words& words) const = 0;
  /// Adds to the wishes of the earlier kinds. It uses nothing but its arguments. Errors: kUsage.
  virtual base::Result<void> plan(const std::string& service, const Words& words,
                                  Wishes& wishes) const = 0;

  /// Whether the node runs a program of a new service, outside of the cluster.
  virtual bool is_running(machines::Machine& /*node*/, const Member& /*member*/) const {
    return false;
  }
  /// Is called for each member of Completion::after. It refuses a change that breaks the member,
  /// and gives a new member what only the nodes know, such as its timeouts. It changes no machine.
  virtual base::Result<void> complete(const Completion& /*completion*/, Member& /*member*/) const {
    return {};
  }
  /// Adds further operations and constraints to a new primitive, or to one whose meta attributes
  /// change.
  virtual void write(xml::Element /*configuration*/, xml::Element /*group*/,
                     xml::Element /*primitive*/, const Member& /*member*/) const {}
  /// Is called after any member of the group has changed, for what follows from the other members.
  virtual void update(xml::Element /*configuration*/, xml::Element /*group*/) const {}

  /// Examines the nodes for the new and changed primitives of any change, also one in XML. It adds
  /// objections, and the steps after which only the cluster starts them. It changes no machine.
  virtual base::Result<void> take_over(const Takeover& /*takeover*/) const { return {}; }

  /// For `check`, which knows the settings of units and mounts itself.
  virtual base::Result<std::vector<Autostart>> autostarts(machines::Machine& /*node*/,
                                                          const Member& /*member*/) const {
    return std::vector<Autostart>();
  }
  /// The steps after which a machine that is about to join neither runs nor starts the member.
  virtual base::Result<machines::Steps> prepare_newcomer(machines::Machine& /*node*/,
                                                         const Member& /*member*/) const {
    return machines::Steps();
  }
  /// The steps after which the node runs the member by itself, also after a boot. They run when the
  /// cluster has stopped and deleted it. Empty if the member needs the cluster.
  virtual base::Result<machines::Steps> run_without_cluster(machines::Machine& /*node*/,
                                                            const Member& /*member*/) const {
    return machines::Steps();
  }
};

/// A kind comes after those whose wishes it needs. The last one runs any agent.
std::span<const Kind* const> all_kinds();
const Kind& kind_of(const ocf::AgentName& agent);

/// Runs Kind::prepare_newcomer() for all resources, and stops and disables their units.
base::Result<void> release_resources(machines::Machine& newcomer, xml::Element configuration,
                                     machines::Runner& runner);

inline ocf::AgentName own_agent(std::string type) {
  return {"ocf", "systole", std::move(type)};
}

/// Null if there is none.
const Wish* first_wish(const Wishes& wishes, model::AgentRole role);

/// kUsage if the change takes away the address `host`, which the member `user` goes on using.
base::Result<void> check_address_stays(const Completion& completion, const Member& user,
                                       const std::string& host);

}  // namespace systole::crmd::services
