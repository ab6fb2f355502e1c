#include "lib/import/keepalived/vrrp.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "lib/base/strings.h"
#include "lib/import/pool.h"

namespace systole::importer {
namespace {

using base::cat;

constexpr auto kVrrpDisposals = std::to_array<Disposal>({
    {"authentication", "Corosync authenticates the nodes with its own key"},
    {"version mcast_src_ip mcast_dst_ip unicast_peer unicast_ttl unicast_fault_no_peer "
     "check_unicast_src track_src_ip old_unicast_checksum skip_check_adv_addr strict_mode "
     "native_ipv6 "
     "lower_prio_no_advert higher_prio_send_advert kernel_rx_buf_size vmac_xmit_base vrf "
     "linkbeat_use_polling v3_checksum_as_v2",
     "Corosync replaces VRRP"},
    {"garp_* gna_interval",
     "the agent ip has its own announcements; see arp_count and arp_interval"},
    {"preempt_delay", "the addresses return as soon as the preferred node is ready"},
    {"accept promote_secondaries", "the agent ip always does this", Outcome::kConverted},
    {"no_accept",
     "the cluster installs no firewall rules; the node accepts packets for the addresses"},
    {"use_ipvlan use_vmac_addr", "the addresses go on the interface itself"},
    {"track_bfd", "the cluster does not speak BFD"},
    {"smtp_alert", "configure an alert with alert_smtp.sh.sample to get mail"},
    {"notify_deleted notify_master_rx_lower_pri notify_priority_changes",
     "the cluster has no such event"},
    {"debug", "the cluster has its own log settings"},
});

/// The states that have a script, and their names as arguments of `notify`.
constexpr auto kStates = std::to_array<std::pair<std::string_view, std::string_view>>(
    {{"master", "MASTER"}, {"backup", "BACKUP"}, {"fault", "FAULT"}, {"stop", "STOP"}});

template <typename T>
void append_all(std::vector<T>& to, const std::vector<T>& from) {
  to.insert(to.end(), from.begin(), from.end());
}

bool is_mac(std::string_view text) {
  const Words parts = split_fields(text, ":");
  return parts.size() == 6 && std::all_of(parts.begin(), parts.end(), [](const std::string& part) {
           return part.size() == 2 &&
                  part.find_first_not_of("0123456789abcdefABCDEF") == std::string::npos;
         });
}

class VrrpReader {
 public:
  VrrpReader(Conversion& conversion, Block& top, const KeepalivedGlobals& globals)
      : conversion_(conversion),
        top_(top),
        globals_(globals),
        definitions_(conversion, top, globals),
        routing_(conversion) {}

  VrrpSetup read() {
    Words order;
    for (const Directive* section : top_.take_all("vrrp_instance")) {
      if (section->values.empty()) conversion_.expected(*section, "a name");
      if (!conversion_.spend(section->place, 1024)) return {};
      if (instances_.contains(cat(section->value()))) {
        conversion_.refuse_unless_lenient(*section, "its name is defined twice");
        continue;
      }
      order.emplace_back(section->value());
      instances_.emplace(section->value(), read_instance(*section));
    }
    for (const Directive* section : top_.take_all("vrrp_sync_group")) {
      if (!conversion_.failed()) read_sync_group(*section);
    }
    for (const std::string& name : order) {
      if (auto instance = instances_.extract(name))
        setup_.units.push_back(std::move(instance.mapped()));
    }
    definitions_.report_unused();
    return std::move(setup_);
  }

 private:
  void read_notifications(Block& block, std::string_view kind, VrrpUnit& unit) {
    constexpr std::string_view kTarget = "resources ocf:systole:hooks";
    const auto script = [&](const Directive& line) {
      return read_keepalived_script(conversion_, line, globals_).as_user();
    };
    const Directive* any = block.take("notify", kTarget);
    for (const auto& [state, argument] : kStates) {
      if (const Directive* line = block.take(cat("notify_", state), kTarget)) {
        unit.notifications.push_back({cat(state), script(*line)});
      }
      if (any == nullptr) continue;
      Words command = script(*any);
      command.insert(command.end(), {cat(kind), unit.name, cat(argument)});
      unit.notifications.push_back({cat(state), command, unit.priority});
    }
  }

  /// Reads ADDRESS[/PREFIX] and the options that ip(8) takes.
  std::optional<FloatingAddress> read_address(const Directive& list, const Directive& line,
                                              const std::string& nic) {
    const std::optional<Address> ip = keepalived_address(line.keyword);
    if (!ip || !line.children.empty()) {
      conversion_.expected_or_ignored({line.place, list.keyword}, "an IP address");
      return std::nullopt;
    }
    const std::size_t slash = line.keyword.find('/');
    const Directive origin{line.place, ip->text()};
    FloatingAddress address{
        origin, *ip, slash == std::string::npos ? cat(ip->bits()) : line.keyword.substr(slash + 1),
        nic};
    if (!ip->prefix_length(address.netmask)) {
      conversion_.expected_or_ignored(origin, "a prefix length", Outcome::kApproximated);
      address.netmask = cat(ip->bits());
    }
    for (std::size_t at = 0; at < line.values.size(); ++at) {
      const std::string_view word = line.value(at);
      if (word == "dev") {
        address.nic = interface_in(conversion_, origin, line.value(++at));
      } else if (is_one_of(word, "brd broadcast")) {
        address.broadcast = line.value(++at);
      } else if (word == "label") {
        const std::string_view label = line.value(++at);
        address.label = interface_in(conversion_, origin, label.substr(label.find(':') + 1));
      } else if (is_one_of(word, "scope peer preferred_lft track_group")) {
        if (line.value(++at) != "global")
          conversion_.note(origin, Outcome::kApproximated, cat("without ", word));
      } else if (is_one_of(word, "home -nodad mngtmpaddr noprefixroute autojoin use_vmac")) {
        conversion_.note(origin, Outcome::kApproximated, cat("without ", word));
      } else if (word != "no_track") {
        conversion_.expected_or_ignored(origin, "an option of an address, such as dev or label",
                                        Outcome::kApproximated);
      }
    }
    return address;
  }

  /// Adds the rule that keeps the group away from a node on which `nic` has failed.
  void watch_interface(const Directive& origin, const std::string& nic, bool is_tracked,
                       VrrpUnit& unit) {
    if (is_tracked) return unit.trackers.push_back(definitions_.link_tracker(origin, nic));
    // Without a rule, the group would try this node again after each failure timeout.
    unit.trackers.push_back(presence_tracker(origin, nic));
    conversion_.note(origin, Outcome::kApproximated,
                     "the carrier is not tracked, but the group leaves a node on which the "
                     "interface is missing or disabled");
  }

  void read_addresses(Block& block, const std::string& nic, VrrpUnit& unit) {
    std::map<std::pair<Address, std::string>, int> lines;
    for (const Directive* list : block.take_all("virtual_ipaddress virtual_ipaddress_excluded")) {
      conversion_.note(*list, Outcome::kConverted, "members of the group");
      for (const Directive& line : list->children) {
        const std::optional<FloatingAddress> address = read_address(*list, line, nic);
        if (!address || !conversion_.spend(line.place, 1024)) continue;
        const auto [same, is_new] =
            lines.try_emplace({address->address, address->nic}, line.place.line);
        if (!is_new) {
          conversion_.note(address->origin, Outcome::kDropped,
                           cat("line ", same->second, " has the same address"));
          continue;
        }
        const bool is_tracked = std::count(line.values.begin(), line.values.end(), "no_track") == 0;
        if (address->nic != nic) watch_interface(address->origin, address->nic, is_tracked, unit);
        unit.addresses.push_back(*address);
      }
    }
  }

  void set_virtual_mac(const Directive& line, int router_id, VrrpUnit& unit) {
    constexpr std::string_view kDigits = "0123456789abcdef";
    for (FloatingAddress& address : unit.addresses) address.mac = "auto";
    if (unit.addresses.empty()) return;
    FloatingAddress& first = unit.addresses.front();
    first.mac = cat("00:00:5e:00:0", first.address.is_ipv6 ? "2:" : "1:", kDigits[router_id / 16],
                    kDigits[router_id % 16]);
    for (const std::string& word : line.values) {
      if (is_mac(word)) first.mac = word;
    }
    conversion_.note(line, Outcome::kApproximated,
                     "the agent names the interface, and only the first address gets this MAC "
                     "address; each further address gets one of its own");
  }

  void read_timing(Block& block) {
    const Duration interval =
        block.seconds("advert_int", "token timeout in corosync.conf").value_or(Duration(1000));
    const int missed =
        block.number("down_timer_adverts", "token timeout in corosync.conf", {1, 100}).value_or(3);
    setup_.dead_time = std::max(setup_.dead_time.value_or(Duration()), interval * missed);
  }

  void read_own_addresses(const Directive& section, Block& block) {
    if (const Directive* source =
            block.take("unicast_src_ip", "address of the node, unless --node gives it")) {
      if (const std::optional<Address> address = address_or_ignored(conversion_, *source)) {
        setup_.own_address = address->text();
        conversion_.add_own_address(setup_.own_address);
      }
    }
    for (const Directive& list : section.children) {
      if (list.keyword != "unicast_peer") continue;
      for (const Directive& peer : list.children) conversion_.add_own_address(peer.keyword);
    }
  }

  void read_priority(Block& block, VrrpUnit& unit) {
    const bool has_state =
        block.choice("state", "the priorities decide", "MASTER BACKUP").has_value();
    const std::vector<const Directive*> states = block.take_all("state");
    // keepalived takes "master" in small letters for an unknown state.
    const bool begins_as_master = has_state && states.back()->value() == "MASTER";
    const std::vector<const Directive*> priorities = block.take_all("priority");
    unit.priority = block.number("priority", "score of the node", {1, kOwnerPriority})
                        .value_or(begins_as_master && priorities.empty() ? kOwnerPriority : 100);
    const bool is_owner = unit.priority == kOwnerPriority;
    if (is_owner) {
      conversion_.note(
          priorities.empty() ? *states.back() : *priorities.back(), Outcome::kApproximated,
          "priority 255 makes the node the address owner, but the cluster treats it as "
          "a backup until it has started the group there");
      conversion_.leave_work(
          "An instance has priority 255. If its addresses are also in that node's network "
          "configuration, remove them there and give the node an address of its own.");
    }
    if (const Directive* line = block.take("nopreempt preempt", "stickiness of the group")) {
      unit.preempts = line->keyword == "preempt" || begins_as_master || is_owner;
      if (line->keyword == "nopreempt" && unit.preempts) {
        conversion_.note(*line, Outcome::kDropped,
                         "keepalived ignores it too with state MASTER or priority 255");
      }
    }
  }

  void read_trackers(const Directive& section, Block& block, const std::string& nic,
                     VrrpUnit& unit) {
    for (const RoutingEntry& entry : unit.routing) {
      for (const std::string& other : entry.tracked_nics) {
        if (other != nic) watch_interface(entry.origin, other, true, unit);
      }
    }
    for (const Tracker& tracker : definitions_.read_lists(section, block)) {
      if (tracker.list == "track_interface" && tracker.name == nic) {
        conversion_.note(tracker.origin, Outcome::kDropped,
                         "keepalived ignores it too, because it is the instance's own interface");
      } else if (tracker.weight != 0 && unit.priority == kOwnerPriority) {
        conversion_.note(tracker.origin, Outcome::kDropped,
                         "keepalived ignores it too, because no weight changes priority 255");
      } else {
        unit.trackers.push_back(tracker);
      }
    }
  }

  VrrpUnit read_instance(const Directive& section) {
    Block block(conversion_, section.children);
    VrrpUnit unit{origin_of(section), cat(section.value())};
    const int router_id = block
                              .number("virtual_router_id",
                                      "only used for the virtual MAC address and sync_id", {1, 255})
                              .value_or(0);
    setup_.router_ids[unit.name] = router_id;
    read_priority(block, unit);
    read_timing(block);
    read_own_addresses(section, block);
    std::string nic;
    const Directive* untracked = block.take("dont_track_primary", "no rule for the carrier");
    if (const Directive* line = block.take("interface", "parameter nic")) {
      nic = interface_in(conversion_, *line, line->value());
      watch_interface(untracked != nullptr ? *untracked : *line, nic, untracked == nullptr, unit);
    }
    read_addresses(block, nic, unit);
    if (const Directive* line = block.take("use_vmac", "parameter vmac"))
      set_virtual_mac(*line, router_id, unit);
    if (const Directive* line =
            block.take("lvs_sync_daemon_interface", "parameter sync_interface")) {
      setup_.sync_daemon = {line->place, line->keyword, {cat(line->value()), "inst", unit.name}};
    }
    unit.routing = routing_.read(block);
    read_trackers(section, block, nic, unit);
    read_notifications(block, "INSTANCE", unit);
    block.finish(kVrrpDisposals);
    return unit;
  }

  /// Adds the trackers of the instances of a sync group to it. A group has one priority on a node,
  /// so it cannot express a weight that only some of its instances have.
  void join_trackers(const std::vector<VrrpUnit>& instances, bool keeps_weights, VrrpUnit& group) {
    const auto key = [](const Tracker& tracker) {
      return std::tuple(tracker.list, tracker.name, tracker.weight, tracker.applies_on_pass);
    };
    std::map<decltype(key(Tracker())), std::size_t> users;
    for (const VrrpUnit& instance : instances) {
      for (const Tracker& tracker : instance.trackers) ++users[key(tracker)];
    }
    for (const VrrpUnit& instance : instances) {
      for (const Tracker& tracker : instance.trackers) {
        const bool is_shared = tracker.weight == 0 || users[key(tracker)] == instances.size();
        // keepalived says that it ignores the weight of an interface too, but it does not.
        if (tracker.weight != 0 && !keeps_weights &&
            is_one_of(tracker.list, "track_script track_file")) {
          conversion_.note(
              tracker.origin, Outcome::kDropped,
              "keepalived ignores weights in a sync group without sync_group_tracking_weight");
          continue;
        }
        if (is_shared || keeps_weights) group.trackers.push_back(tracker);
        if (is_shared) continue;
        conversion_.note(tracker.origin, Outcome::kApproximated,
                         cat("keepalived changes the priority of one instance of the sync group; ",
                             keeps_weights ? "the weight now counts for the whole group"
                                           : "the weight is now ignored"));
      }
    }
  }

  void join_instance(const VrrpUnit& instance, VrrpUnit& group) {
    if (group.priority == 0) {
      group.priority = instance.priority;
      group.preempts = instance.preempts;
    }
    const bool agrees = group.priority == instance.priority && group.preempts == instance.preempts;
    conversion_.note(instance.origin, agrees ? Outcome::kConverted : Outcome::kApproximated,
                     agrees ? "part of its sync group"
                            : "its sync group has the priority of the first instance");
    append_all(group.addresses, instance.addresses);
    append_all(group.routing, instance.routing);
    append_all(group.notifications, instance.notifications);
  }

  std::vector<VrrpUnit> take_members(Block& block) {
    std::vector<VrrpUnit> members;
    for (const Directive* list : block.take_all("group")) {
      conversion_.note(*list, Outcome::kConverted, "members of the group");
      for (const Directive& line : list->children) {
        Words names = line.values;
        names.insert(names.begin(), line.keyword);
        for (const std::string& name : names) {
          if (auto found = instances_.extract(name)) {
            conversion_.note({line.place, name}, Outcome::kConverted, "part of the group");
            members.push_back(std::move(found.mapped()));
          } else {
            conversion_.refuse_unless_lenient(
                {line.place, list->keyword},
                "no VRRP instance outside of other groups has this name");
          }
        }
      }
    }
    return members;
  }

  void read_sync_group(const Directive& section) {
    Block block(conversion_, section.children);
    VrrpUnit group{origin_of(section), cat(section.value()), 0};
    // The group has no priority yet, and keepalived passes 0 to its scripts.
    read_notifications(block, "GROUP", group);
    const std::vector<Notification> own_notifications = std::exchange(group.notifications, {});
    const std::vector<VrrpUnit> members = take_members(block);
    for (const VrrpUnit& member : members) join_instance(member, group);
    join_trackers(members,
                  block.take("sync_group_tracking_weight global_tracking",
                             "weights count in the group") != nullptr,
                  group);
    for (Tracker tracker : definitions_.read_lists(section, block)) {
      if (tracker.weight != 0 && group.priority == kOwnerPriority) {
        tracker.applies_on_pass = tracker.applies_on_pass == (tracker.weight < 0);
        tracker.weight = 0;
        conversion_.note(
            tracker.origin, Outcome::kApproximated,
            "no weight changes the priority of the address owner, so its failure is a fault");
      }
      group.trackers.push_back(std::move(tracker));
    }
    append_all(group.notifications, own_notifications);
    block.finish(kVrrpDisposals);
    if (members.empty()) {
      return conversion_.note_block(section, Outcome::kDropped, "it has no instance");
    }
    setup_.units.push_back(std::move(group));
  }

  Conversion& conversion_;
  Block& top_;
  const KeepalivedGlobals& globals_;
  TrackerDefinitions definitions_;
  RoutingReader routing_;
  /// The instances that no sync group has taken yet.
  std::map<std::string, VrrpUnit> instances_;
  VrrpSetup setup_;
};

}  // namespace

VrrpSetup read_vrrp(Conversion& conversion, Block& top, const KeepalivedGlobals& globals) {
  return VrrpReader(conversion, top, globals).read();
}

}  // namespace systole::importer
