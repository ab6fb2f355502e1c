#include "tests/policy/properties/takeover/settings.h"

#include "lib/base/strings.h"
#include "tests/policy/properties/markup.h"

namespace systole::properties::takeover {
namespace {

using base::cat;
using Kind = Place::Kind;

constexpr std::string_view kAgent = "class='ocf' provider='test' type='Agent'";
constexpr std::string_view kConnection = "class='ocf' provider='pacemaker' type='remote'";
constexpr std::string_view kDevice = "class='stonith' type='fence_test'";
constexpr std::string_view kOnline = "in_ccm='true' crmd='online' join='member' expected='member'";
constexpr std::string_view kLost = "in_ccm='false' crmd='offline' join='member' expected='member'";
constexpr std::string_view kPending =
    "in_ccm='true' crmd='online' join='pending' expected='member'";
constexpr std::string_view kSilent = "in_ccm='true' crmd='offline' join='member' expected='member'";
constexpr std::string_view kStopped = "in_ccm='false' crmd='offline' join='down' expected='down'";
constexpr std::string_view kDisconnected = "in_ccm='false'";

Pairs pairs_of(std::string_view name, std::string_view value) {
  return name.empty() ? Pairs() : Pairs{{std::string(name), std::string(value)}};
}

std::string primitive(std::string_view id, std::string_view agent, const Pairs& meta = {},
                      std::string_view more = {}) {
  return cat("<primitive id='", id, "' ", agent, ">",
             attribute_block("meta_attributes", cat(id, "-meta"), meta), more, "</primitive>");
}

std::string operations_of(const Setting& setting) {
  std::string text = "<operations>";
  const auto add = [&](std::string_view id, std::string_view name, std::string_view more) {
    const std::string_view on_fail = setting.choice.on_fail;
    // To ignore the failure of another operation would give up the promise.
    const bool fits = (on_fail != "demote" && on_fail != "ignore") || id == "promoted" ||
                      (on_fail == "demote" && name == "promote");
    text += cat("<op id='db-", id, "' name='", name, "' ", more,
                on_fail.empty() || !fits ? "" : cat(" on-fail='", on_fail, "'"), "/>");
  };
  add("monitor", "monitor", "interval='10s'");
  add("start", "start", "interval='0'");
  if (setting.choice.on_fail == "block") add("stop", "stop", "interval='0'");
  if (setting.shape.is_promotable) {
    add("promoted", "monitor", "interval='9s' role='Promoted'");
    add("promote", "promote", "interval='0'");
    add("demote", "demote", "interval='0'");
  }
  return text + "</operations>";
}

/// The outermost resource is "top", unless that is "db" itself.
std::string service_of(const Setting& setting) {
  const Shape& shape = setting.shape;
  Pairs meta = pairs_of(setting.choice.meta_name, setting.choice.meta_value);
  if (shape.migrates) meta.emplace_back("allow-migrate", "true");
  if (!shape.is_grouped && !shape.is_clone()) {
    return primitive("db", kAgent, meta, operations_of(setting));
  }
  std::string inner = primitive("db", kAgent, {}, operations_of(setting));
  if (shape.is_grouped) inner = primitive("disk", kAgent) + inner;
  if (!shape.is_clone()) {
    return cat("<group id='top'>", attribute_block("meta_attributes", "meta", meta), inner,
               "</group>");
  }
  if (shape.is_grouped) inner = cat("<group id='pair'>", inner, "</group>");
  if (shape.is_promotable) {
    meta.emplace_back("promotable", "true");
  } else {
    meta.insert(meta.end(),
                {{"clone-max", "1"}, {"globally-unique", std::string(shape.single_clone)}});
  }
  if (shape.notifies) meta.insert(meta.end(), {{"notify", "true"}, {"interleave", "true"}});
  return cat("<clone id='top'>", attribute_block("meta_attributes", "meta", meta), inner,
             "</clone>");
}

std::string resources_of(const Setting& setting) {
  const Place& place = setting.place;
  std::string text = primitive("power", kDevice) + service_of(setting);
  Pairs meta = pairs_of(place.meta_name, place.meta_value);
  if (place.kind == Kind::kRemote && !place.is_deleted) {
    const Pairs parameters =
        place.reconnects_later ? pairs_of("reconnect_interval", "60s") : Pairs();
    text += primitive("old", kConnection, meta,
                      attribute_block("instance_attributes", "old-values", parameters));
  }
  meta.emplace_back("remote-node", "old");
  if (place.kind == Kind::kGuest && !place.is_deleted) text += primitive("vm", kAgent, meta);
  if (setting.choice.has_unmanaged_dependent) {
    text += primitive("app", kAgent, {{"is-managed", "false"}});
  }
  return text;
}

std::string constraints_of(const Setting& setting) {
  const std::string_view top = setting.shape.is_grouped || setting.shape.is_clone() ? "top" : "db";
  const auto location = [&](std::string_view node, std::string_view score) {
    return cat("<rsc_location id='on-", node, "' rsc='", top, "' node='", node, "' score='", score,
               "'/>");
  };
  std::string text = location("new", "1000") + location("host", "-INFINITY");
  if (setting.is_banned) text += location("old", "-INFINITY");
  if (setting.choice.has_unmanaged_dependent) {
    text += cat("<rsc_order id='order' first='", top, "' then='app'/>");
  }
  return text;
}

std::string node_entry(std::string_view node, std::string_view type, std::string_view attribute) {
  const Pairs attributes = attribute == "shutdown" ? Pairs() : pairs_of(attribute, "true");
  return cat("<node id='", node, "' uname='", node, "' type='", type, "'>",
             attribute_block("instance_attributes", cat("nodes-", node), attributes), "</node>");
}

std::string node_state(std::string_view node, std::string_view state, const Pairs& attributes,
                       std::string_view records) {
  return cat("<node_state id='", node, "' uname='", node, "' ", state,
             "><transient_attributes id='", node, "'>",
             attribute_block("instance_attributes", cat("status-", node), attributes),
             "</transient_attributes><lrm id='", node, "'><lrm_resources>", records,
             "</lrm_resources></lrm></node_state>");
}

std::string_view record_name(const Setting& setting) {
  return setting.shape.single_clone == "true" ? "db:0" : "db";
}

/// The records of "db" and of the member before it.
std::string service_records(const Setting& setting, const Life& db, const Life& disk) {
  return db.record(record_name(setting), kAgent) +
         (setting.shape.is_grouped ? disk.record("disk", kAgent) : "");
}

std::string status_of(const Setting& setting) {
  const Place& place = setting.place;
  const Life absent = Life().probe(7);
  const Life started = absent.succeed("start");
  const auto others = [&](bool is_host) {
    const auto life_of = [&](std::string_view id) {
      if (is_host && place.failed == id) return started.fail("monitor", 1);
      return is_host ? started : absent;
    };
    std::string text = absent.record("power", kDevice);
    if (place.kind == Kind::kRemote) text += life_of("old").record("old", kConnection);
    if (place.kind == Kind::kGuest) {
      text += life_of("old").record("old", cat(kConnection, " container='vm'"));
      text += life_of("vm").record("vm", kAgent);
    }
    return text;
  };
  const auto dependent = [&](const Life& life) {
    return setting.choice.has_unmanaged_dependent ? life.record("app", kAgent) : "";
  };
  const Past& past = setting.past;
  const bool is_promoted = setting.shape.is_promotable && past.on_old.may_be_promoted();
  const Life disk = is_promoted ? started.succeed("promote") : started;
  Pairs attributes{{"master-db", "5"}};
  for (const std::string& failure : past.on_old.counted_failures()) {
    attributes.emplace_back(cat("fail-count-", record_name(setting), "#", failure), "1");
    attributes.emplace_back(cat("last-failure-", record_name(setting), "#", failure), "1600000000");
  }
  if (place.attribute == "shutdown") attributes.emplace_back("shutdown", "1600000000");
  const std::string state =
      place.kind == Kind::kCluster
          ? std::string(place.state.empty() ? kOnline : place.state)
          : cat("remote_node='true' ", place.state.empty() ? "in_ccm='true'" : place.state);
  return node_state("new", kOnline, {{"master-db", "100"}},
                    service_records(setting, past.on_new, past.on_new) + dependent(absent) +
                        others(false)) +
         node_state(
             "host", place.host_state.empty() ? kOnline : place.host_state, {},
             service_records(setting, past.on_host, absent) + dependent(absent) + others(true)) +
         node_state("old", state, attributes,
                    service_records(setting, past.on_old, disk) + dependent(started) +
                        (place.kind == Kind::kCluster ? others(false) : ""));
}

}  // namespace

bool Setting::is_possible() const {
  const Life& life = past.on_old;
  if (life.needs_remote_node() && place.kind == Kind::kCluster) return false;
  // The controller holds back whatever is tied to an operation whose result can still arrive.
  if ((life.is_pending() || life.is_unknown()) && place.answers()) return false;
  if (past.on_new.is_pending() || (past.on_host.is_pending() && place.host_state.empty()))
    return false;
  // A migrate_to through a holder that has not left is in flight, or is recorded as failed.
  if (life.name().ends_with("migrate_to is pending") && place.host_state == kPending) return false;
  // A node without a controller leaves a record of what may run there, or it runs nothing.
  if (life.is_unknown() && (place.kind != Kind::kCluster || place.state == kStopped)) return false;
  if (!choice.has_fencing && !place.answers()) return false;
  return shape.is_promotable || (choice.on_fail != "demote" && choice.on_fail != "ignore" &&
                                 choice.meta_name != "clone-max");
}

std::string Setting::name() const {
  const std::string_view kind =
      place.kind == Kind::kCluster ? "node" : (place.kind == Kind::kRemote ? "remote" : "guest");
  return cat(shape.name, "; ", kind, " ", place.name, "; ", choice.name,
             is_banned ? ", banned" : "", "; ", past.on_old.name(), "; new: ", past.on_new.name(),
             "; host: ", past.on_host.name());
}

std::string Setting::cib() const {
  const bool has_quorum = choice.no_quorum_policy.empty();
  Pairs options{{"stonith-enabled", choice.has_fencing ? "true" : "false"}};
  if (!has_quorum) options.emplace_back("no-quorum-policy", choice.no_quorum_policy);
  return cat("<cib validate-with='pacemaker-3.9' admin_epoch='0' epoch='1' num_updates='0' ",
             "have-quorum='", has_quorum ? 1 : 0,
             "' crm_feature_set='3.16.1' dc-uuid='new'><configuration><crm_config>",
             attribute_block("cluster_property_set", "options", options), "</crm_config><nodes>",
             node_entry("new", "member", {}), node_entry("host", "member", place.host_attribute),
             node_entry("old", place.kind == Kind::kCluster ? "member" : "remote", place.attribute),
             "</nodes><resources>", resources_of(*this), "</resources><constraints>",
             constraints_of(*this), "</constraints></configuration><status>", status_of(*this),
             "</status></cib>");
}

std::vector<Past> all_pasts(const Shape& shape) {
  std::vector<Past> pasts;
  if (shape.migrates) {
    for (const auto& [source, target] : all_migrations("old", "new"))
      pasts.push_back({source, target});
    for (const auto& [source, target] : all_migrations("new", "old"))
      pasts.push_back({target, source});
    for (const auto& [source, target] : all_migrations("old", "host"))
      pasts.push_back({.on_old = source, .on_host = target});
    for (const auto& [source, target] : all_migrations("host", "old"))
      pasts.push_back({.on_old = target, .on_host = source});
  }
  const Life absent = Life().probe(7);
  const Life on_new = shape.has_replica ? absent.succeed("start") : absent;
  for (const Life& life : all_lives(shape.is_promotable)) {
    if (shape.is_promotable && !life.may_be_promoted()) continue;
    pasts.push_back({life, on_new});
    if (life.is_unknown()) pasts.push_back({life, Life().probe(1)});
  }
  return pasts;
}

const std::vector<Shape>& all_shapes() {
  static const std::vector<Shape> kShapes = {
      {.name = "primitive"},
      {.name = "group", .is_grouped = true},
      {.name = "migratable", .migrates = true},
      {.name = "anonymous clone of one", .single_clone = "false"},
      {.name = "unique clone of one", .single_clone = "true"},
      {.name = "promotable", .is_promotable = true},
      {.name = "promotable with a replica",
       .is_promotable = true,
       .has_replica = true,
       .notifies = true},
      {.name = "promotable group", .is_grouped = true, .is_promotable = true, .has_replica = true},
  };
  return kShapes;
}

const std::vector<Place>& all_places() {
  static const std::vector<Place> kPlaces = [] {
    std::vector<Place> places = {
        {.name = "online"},
        {.name = "standby", .attribute = "standby"},
        {.name = "shutting down", .attribute = "shutdown"},
        {.name = "in maintenance", .attribute = "maintenance"},
        {.name = "lost", .state = kLost},
        {.name = "lost in maintenance", .state = kLost, .attribute = "maintenance"},
        {.name = "stopped in maintenance", .state = kStopped, .attribute = "maintenance"},
        {.name = "without a controller", .state = kSilent},
        {.name = "pending", .state = kPending},
    };
    const std::vector<Place> connected = {
        {.name = "connected"},
        {.name = "connected in maintenance", .attribute = "maintenance"},
        {.name = "connection failed", .failed = "old"},
        {.name = "connection failed in maintenance", .attribute = "maintenance", .failed = "old"},
        {.name = "unmanaged", .meta_name = "is-managed", .meta_value = "false"},
        {.name = "unmanaged and failed",
         .meta_name = "maintenance",
         .meta_value = "true",
         .failed = "old"},
        {.name = "disabled", .meta_name = "target-role", .meta_value = "Stopped"},
        {.name = "deleted", .is_deleted = true},
        {.name = "deleted and failed", .failed = "old", .is_deleted = true},
        {.name = "deleted and host lost", .host_state = kLost, .is_deleted = true},
        {.name = "host in standby", .host_attribute = "standby"},
        {.name = "disconnected", .state = kDisconnected},
        {.name = "host lost", .host_state = kLost},
        {.name = "host pending", .host_state = kPending},
        {.name = "host in maintenance", .host_attribute = "maintenance"},
        {.name = "host stopped in maintenance",
         .host_state = kStopped,
         .host_attribute = "maintenance"},
        {.name = "host lost in maintenance", .host_state = kLost, .host_attribute = "maintenance"},
    };
    for (const Kind kind : {Kind::kRemote, Kind::kGuest}) {
      for (Place place : connected) {
        place.kind = kind;
        places.push_back(place);
      }
    }
    places.push_back({.name = "waiting to reconnect",
                      .kind = Kind::kRemote,
                      .failed = "old",
                      .reconnects_later = true});
    places.push_back({.name = "machine unmanaged and failed",
                      .kind = Kind::kGuest,
                      .meta_name = "is-managed",
                      .meta_value = "false",
                      .failed = "vm"});
    places.push_back({.name = "machine failed", .kind = Kind::kGuest, .failed = "vm"});
    return places;
  }();
  return kPlaces;
}

const std::vector<Choice>& all_choices() {
  static const std::vector<Choice> kChoices = {
      {.name = "defaults"},
      {.name = "on-fail=block", .on_fail = "block"},
      {.name = "on-fail=stop", .on_fail = "stop"},
      {.name = "on-fail=standby", .on_fail = "standby"},
      {.name = "on-fail=fence", .on_fail = "fence"},
      {.name = "on-fail=demote", .on_fail = "demote"},
      {.name = "on-fail=ignore for the promoted monitor", .on_fail = "ignore"},
      {.name = "failure-timeout", .meta_name = "failure-timeout", .meta_value = "1min"},
      {.name = "clone-max=1", .meta_name = "clone-max", .meta_value = "1"},
      {.name = "unmanaged dependent", .has_unmanaged_dependent = true},
      {.name = "no fencing", .has_fencing = false},
      {.name = "frozen", .no_quorum_policy = "freeze"},
      {.name = "demoting without quorum", .no_quorum_policy = "demote"},
  };
  return kChoices;
}

}  // namespace systole::properties::takeover
