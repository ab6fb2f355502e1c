#include "lib/import/keepalived/vrrp.h"

#include <algorithm>
#include <array>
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
        definitions_(conversion, top, globals) {}

  VrrpSetup read() {
    Words order;
    for (const Directive* section : top_.take_all("vrrp_instance")) {
      if (section->values.empty()) conversion_.expected(*section, "a name", "");
      if (!conversion_.spend(section->place, 1024)) return {};
      order.emplace_back(section->value());
      if (!instances_.emplace(section->value(), read_instance(*section)).second) {
        conversion_.fail(section->place,
                         cat("the instance ", excerpt(order.back()), " is defined twice"));
      }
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
    const auto script = [&](const Directive& line) {
      return read_keepalived_script(conversion_, line, globals_).as_user();
    };
    if (const Directive* line = block.take("notify_master", "runs after the addresses are added")) {
      unit.on_master.push_back({script(*line)});
    }
    // The cluster knows only that the group stops, not why.
    bool has_stop = false;
    for (const std::string_view keyword : {"notify_backup", "notify_fault", "notify_stop"}) {
      const Directive* line = block.take(keyword, "");
      if (line == nullptr) continue;
      conversion_.note(*line, has_stop ? Outcome::kDropped : Outcome::kApproximated,
                       has_stop
                           ? "one script runs for every kind of stop, and another line gives it"
                           : "runs whenever the group stops, before the addresses are removed");
      if (!std::exchange(has_stop, true)) unit.on_backup.push_back({script(*line)});
    }
    if (const Directive* line = block.take("notify", "")) {
      conversion_.note(*line, Outcome::kApproximated,
                       "runs with MASTER when the group starts and with BACKUP when it stops");
      Words command = script(*line);
      command.insert(command.end(), {cat(kind), unit.name, "MASTER"});
      unit.on_master.push_back({command, true});
      command.back() = "BACKUP";
      unit.on_backup.push_back({command, true});
    }
  }

  /// Reads ADDRESS[/PREFIX] and the options that ip(8) takes.
  void read_address(const Directive& line, const std::string& nic, VrrpUnit& unit) {
    const std::size_t slash = line.keyword.find('/');
    const std::optional<Address> ip = Address::parse(line.keyword.substr(0, slash));
    if (!ip || !line.children.empty()) {
      return conversion_.fail(line.place,
                              cat("expected an IP address, not ", excerpt(line.keyword)));
    }
    FloatingAddress address{
        origin_of(line), *ip,
        slash == std::string::npos ? cat(ip->bits()) : line.keyword.substr(slash + 1), nic};
    bool is_tracked = true;
    for (std::size_t at = 0; at < line.values.size(); ++at) {
      const std::string_view word = line.value(at);
      if (word == "dev") {
        address.nic = interface_in(conversion_, line, line.value(++at));
      } else if (is_one_of(word, "brd broadcast")) {
        address.broadcast = line.value(++at);
      } else if (word == "label") {
        const std::string_view label = line.value(++at);
        address.label = interface_in(conversion_, line, label.substr(label.find(':') + 1));
      } else if (word == "no_track") {
        is_tracked = false;
      } else if (is_one_of(word, "scope peer preferred_lft track_group")) {
        if (line.value(++at) != "global")
          conversion_.note(line, Outcome::kApproximated, cat("without ", word));
      } else if (is_one_of(word, "home -nodad mngtmpaddr noprefixroute autojoin use_vmac")) {
        conversion_.note(line, Outcome::kApproximated, cat("without ", word));
      } else {
        conversion_.expected(line, "an option of an address, such as dev or label", word);
      }
    }
    const auto same = std::find_if(
        unit.addresses.begin(), unit.addresses.end(),
        [&](const auto& known) { return known.address == *ip && known.nic == address.nic; });
    if (same != unit.addresses.end()) {
      return conversion_.note(line, Outcome::kDropped,
                              cat("line ", same->origin.place.line, " has the same address"));
    }
    if (is_tracked && address.nic != nic) unit.trackers.push_back(link_tracker(line, address.nic));
    if (conversion_.spend(line.place, 1024)) unit.addresses.push_back(std::move(address));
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
    setup_.dead_time = std::min(setup_.dead_time.value_or(Duration::max()), interval * missed);
    if (const Directive* source =
            block.take("unicast_src_ip", "address of the node, unless --node gives it")) {
      setup_.own_address = conversion_.address_of(*source, source->value()).text();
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
    unit.priority = block.number("priority", "score of the node", {1, 255}).value_or(100);
    const bool begins_as_master =
        block.choice("state", "the priorities decide", "MASTER BACKUP") == "MASTER";
    if (const Directive* line = block.take("nopreempt preempt", "stickiness of the group")) {
      unit.preempts = line->keyword == "preempt" || begins_as_master;
      if (line->keyword == "nopreempt" && begins_as_master) {
        conversion_.note(*line, Outcome::kDropped, "keepalived ignores it too with state MASTER");
      }
    }
    read_timing(block);
    std::string nic;
    const bool is_tracked =
        !block.flag("dont_track_primary", "no rule for the interface").value_or(false);
    if (const Directive* line = block.take("interface", "parameter nic")) {
      nic = interface_in(conversion_, *line, line->value());
      if (is_tracked) unit.trackers.push_back(link_tracker(*line, nic));
    }
    for (const Directive* list : block.take_all("virtual_ipaddress virtual_ipaddress_excluded")) {
      conversion_.note(*list, Outcome::kConverted, "members of the group");
      for (const Directive& line : list->children) read_address(line, nic, unit);
    }
    if (const Directive* line = block.take("use_vmac", "parameter vmac"))
      set_virtual_mac(*line, router_id, unit);
    if (const Directive* line =
            block.take("lvs_sync_daemon_interface", "parameter sync_interface")) {
      setup_.sync_daemon = {line->place, line->keyword, {cat(line->value()), "inst", unit.name}};
    }
    unit.routing = read_routing(conversion_, block);
    append_all(unit.trackers, definitions_.read_lists(block));
    read_notifications(block, "INSTANCE", unit);
    block.finish(kVrrpDisposals);
    return unit;
  }

  void join_instance(const Directive& line, const std::string& name, bool keeps_weights,
                     VrrpUnit& group) {
    auto found = instances_.extract(name);
    if (!found) {
      return conversion_.refuse_unless_lenient(
          line, "no VRRP instance outside of other groups has this name");
    }
    const VrrpUnit& instance = found.mapped();
    const bool is_first = group.priority == 0;
    const bool agrees =
        is_first || (group.priority == instance.priority && group.preempts == instance.preempts);
    conversion_.note(line, Outcome::kConverted, "part of the group");
    conversion_.note(instance.origin, agrees ? Outcome::kConverted : Outcome::kApproximated,
                     agrees ? "part of its sync group"
                            : "its sync group has the priority of the first instance");
    if (is_first) group.priority = instance.priority;
    if (is_first) group.preempts = instance.preempts;
    append_all(group.addresses, instance.addresses);
    append_all(group.routing, instance.routing);
    append_all(group.on_master, instance.on_master);
    append_all(group.on_backup, instance.on_backup);
    for (const Tracker& tracker : instance.trackers) {
      if (keeps_weights || tracker.weight == 0) {
        group.trackers.push_back(tracker);
      } else {
        conversion_.note(
            tracker.origin, Outcome::kDropped,
            "keepalived ignores weights in a sync group without sync_group_tracking_weight");
      }
    }
  }

  void read_sync_group(const Directive& section) {
    Block block(conversion_, section.children);
    VrrpUnit group{origin_of(section), cat(section.value()), 0};
    const bool keeps_weights =
        block.flag("sync_group_tracking_weight global_tracking", "weights count in the group")
            .value_or(false);
    for (const Directive* list : block.take_all("group")) {
      conversion_.note(*list, Outcome::kConverted, "members of the group");
      for (const Directive& line : list->children) {
        join_instance(line, line.keyword, keeps_weights, group);
        for (const std::string& name : line.values) join_instance(line, name, keeps_weights, group);
      }
    }
    append_all(group.trackers, definitions_.read_lists(block));
    read_notifications(block, "GROUP", group);
    block.finish(kVrrpDisposals);
    setup_.units.push_back(std::move(group));
  }

  Conversion& conversion_;
  Block& top_;
  const KeepalivedGlobals& globals_;
  TrackerDefinitions definitions_;
  /// The instances that no sync group has taken yet.
  std::map<std::string, VrrpUnit> instances_;
  VrrpSetup setup_;
};

}  // namespace

VrrpSetup read_vrrp(Conversion& conversion, Block& top, const KeepalivedGlobals& globals) {
  return VrrpReader(conversion, top, globals).read();
}

}  // namespace systole::importer
