#include "lib/import/heartbeat/haresources.h"

#include <array>
#include <map>
#include <utility>

#include "lib/base/strings.h"
#include "lib/import/heartbeat/ha_cf.h"
#include "lib/import/ldirectord.h"
#include "lib/import/resources.h"

namespace systole::importer {
namespace {

using base::cat;

constexpr int kPreferredNodeScore = 100;
constexpr int kStickinessWithoutFailback = 2 * kPreferredNodeScore;

/// SCRIPT::ARGUMENT::ARGUMENT. An address alone stands for IPaddr::ADDRESS.
Directive parse_resource(Place place, std::string_view word) {
  const std::string_view host = word.substr(0, word.find('/'));
  if (host.find_first_not_of("0123456789.") == host.npos && host.find('.') != host.npos &&
      base::is_digit(host.front())) {
    return {place, "IPaddr", {cat(word)}};
  }
  const std::size_t end = word.find("::");
  Directive resource{place, cat(word.substr(0, end))};
  if (end == word.npos) return resource;
  // An IPv6 address can contain the separator.
  const std::string_view rest = word.substr(end + 2);
  const bool is_address = is_one_of(resource.keyword, "IPv6addr IPaddr2") &&
                          Address::parse(rest.substr(0, rest.find('/')));
  resource.values = is_address ? Words{cat(rest)} : split_fields(rest, "::");
  // Heartbeat passes the arguments through the shell, where empty ones disappear.
  std::erase(resource.values, "");
  return resource;
}

/// One directive for each group. Its keyword is the preferred node, and its children the resources.
std::vector<Directive> parse_haresources(Conversion& conversion, const Source& source) {
  std::vector<Directive> groups;
  bool continues = false;
  for (const Line& line : conversion.lines_of(source)) {
    std::string_view text = line.text;
    const bool is_comment = base::trim(text).starts_with('#');
    text = base::trim(text.substr(0, text.find('#')));
    if (is_comment) continue;
    conversion.require_text(line.place, text);
    const bool has_backslash = text.ends_with('\\');
    for (const std::string& word :
         split_at_spaces(text.substr(0, text.size() - (has_backslash ? 1 : 0)))) {
      if (!conversion.spend(line.place, sizeof(Directive))) return {};
      if (std::exchange(continues, true)) {
        groups.back().children.push_back(parse_resource(line.place, word));
      } else {
        groups.push_back({line.place, word});
      }
    }
    continues = continues && has_backslash;
  }
  return groups;
}

Primitive heartbeat_script(Conversion& conversion, const Directive& resource) {
  const std::string& script = resource.keyword;
  if (!is_made_of(script, "._+-@/") || (script.find('/') != script.npos && script.front() != '/')) {
    conversion.fail(resource.place,
                    "expected an address, or the name of a script with ::ARGUMENTS");
  }
  if (is_one_of(script, "IPaddr IPaddr2 IPv6addr")) {
    const std::string_view value = resource.value();
    if (const auto address = Address::parse(value.substr(0, value.find('/')))) {
      refuse_own_address(conversion, resource, *address);
    }
  }
  Parameters parameters = {{"script", script}, {"status", "auto"}};
  if (!resource.values.empty()) parameters.emplace_back("arguments", command_line(resource.values));
  // The id must not be made from the arguments, which may be secret.
  Primitive primitive = script_resource(conversion, resource.place,
                                        script.substr(folder_of(script).size()), parameters);
  conversion.note(resource, Outcome::kConverted,
                  cat("resource ", primitive.id, " runs the script"));
  conversion.leave_work(
      "Keep the scripts in /etc/ha.d/resource.d and /etc/init.d on every node. Unlike Heartbeat, "
      "the cluster monitors those that answer 'status'. "
      "A start or stop may take 120 s, and a slower stop gets the node fenced; raise the timeouts "
      "of slow services.");
  if (script == "drbddisk") {
    conversion.leave_work(
        "drbddisk only promotes a device. Keep starting DRBD at boot, or change to "
        "ocf:linbit:drbd.");
  }
  return primitive;
}

Primitive heartbeat_filesystem(Conversion& conversion, const Directive& resource) {
  constexpr std::array<std::string_view, 4> kNames = {"device", "directory", "fstype", "options"};
  Words values = resource.values;
  // The device may be the two words of mount's -L LABEL or -U UUID, or both in one.
  if (!values.empty() && (values[0].starts_with("-L") || values[0].starts_with("-U"))) {
    const std::string_view key = values[0][1] == 'L' ? "LABEL=" : "UUID=";
    values[0].erase(0, 2);
    if (values[0].empty() && values.size() > 1) values.erase(values.begin());
    values[0].insert(0, key);
  }
  if (values.size() < 2 || values.size() > kNames.size() || !values[1].starts_with('/')) {
    conversion.expected(resource, "::DEVICE::DIRECTORY[::TYPE[::OPTIONS]]");
    return {};
  }
  Primitive primitive{.id = conversion.new_id(resource.place, "fs-" + values[1]),
                      .agent = "ocf:systole:filesystem",
                      .monitor_interval = std::chrono::seconds(20),
                      .timeout = std::chrono::seconds(60)};
  if (values.size() == 2) values.emplace_back("auto");
  for (std::size_t at = 0; at < values.size(); ++at) {
    primitive.parameters.emplace_back(kNames[at], values[at]);
  }
  conversion.note(resource, Outcome::kConverted, "resource " + primitive.id);
  return primitive;
}

/// Adds the pools of the file that `ldirectord::FILE` names to `group`, if the file can be found.
bool add_ldirectord_pools(Conversion& conversion, const Directive& resource, Group& group) {
  const std::string name = resource.values.empty() ? "ldirectord.cf" : resource.values.front();
  for (const std::string& candidate : {name, "conf/" + name}) {
    const std::string path = conversion.locate(resource.place, candidate);
    const base::Result<std::string> text = conversion.files().read(path);
    if (!text) continue;
    const std::vector<Pool> pools = read_ldirectord(conversion, {path, *text});
    for (const Pool& pool : pools) group.members.push_back(pool_resource(conversion, pool));
    conversion.note(resource, Outcome::kConverted, "the virtual services in " + path);
    conversion.leave_work(
        "If the directors are also real servers, set lvs_support=true on the floating addresses.");
    return !pools.empty();
  }
  conversion.note(resource, Outcome::kApproximated,
                  "its configuration cannot be read, so ldirectord itself keeps running");
  return false;
}

void add_member(Conversion& conversion, const Directive& resource, Group& group) {
  const bool is_native = !conversion.options().keep_scripts;
  const std::string& script = resource.keyword;
  if (is_native && is_one_of(script, "IPaddr IPaddr2 IPv6addr")) {
    if (resource.values.size() != 1) {
      conversion.expected(resource, "::ADDRESS[/PREFIX][/INTERFACE][/BROADCAST]");
    }
    group.members.push_back(address_resource(
        conversion, parse_floating_address(conversion, resource, resource.value())));
  } else if (is_native && script == "Filesystem") {
    group.members.push_back(heartbeat_filesystem(conversion, resource));
  } else if (!is_native || script != "ldirectord" ||
             !add_ldirectord_pools(conversion, resource, group)) {
    group.members.push_back(heartbeat_script(conversion, resource));
  }
}

void add_heartbeat_group(Conversion& conversion, const Directive& line,
                         const HeartbeatPolicy& policy) {
  const std::string node = heartbeat_node(conversion, line, line.keyword);
  if (line.children.empty()) return conversion.expected(line, "resources after the node");
  Group group{.stickiness = policy.fails_back ? 0 : kStickinessWithoutFailback,
              .failure_timeout = policy.fails_back ? std::optional(kSlowRetry) : std::nullopt};
  for (const Directive& resource : line.children) {
    if (!conversion.failed()) add_member(conversion, resource, group);
  }
  if (conversion.failed()) return;
  group.id = conversion.new_id(line.place, "group-" + group.members.front().id);
  conversion.note(line, Outcome::kConverted, cat("group ", group.id, ", which prefers this node"));
  add_location(conversion, line.place, "prefers-" + node,
               {.resource = group.id, .score = kPreferredNodeScore, .node = node});
  for (Location rule : policy.ping_rules) {
    rule.resource = group.id;
    add_location(conversion, line.place, "follows-" + rule.conditions.front().attribute, rule);
  }
  conversion.cluster().groups.push_back(std::move(group));
}

/// Heartbeat did not notice that two groups share a service. The cluster's probes do.
void report_shared_resources(Conversion& conversion, const std::vector<Directive>& lines) {
  std::map<std::pair<std::string, Words>, Place> seen;
  for (const Directive& line : lines) {
    for (const Directive& resource : line.children) {
      const auto first = seen.find({resource.keyword, resource.values});
      if (first == seen.end()) continue;
      conversion.note(resource, Outcome::kApproximated,
                      cat("line ", first->second.line,
                          " has the same resource, so each group can stop the other's service; "
                          "keep it in one group, or make it a clone"));
    }
    for (const Directive& resource : line.children) {
      seen.try_emplace({resource.keyword, resource.values}, resource.place);
    }
  }
}

bool is_named_ha_cf(const Source& source) {
  return source.path.find("ha.cf", folder_of(source.path).size()) != std::string::npos;
}

}  // namespace

void convert_heartbeat(Conversion& conversion, const std::vector<Source>& sources) {
  const bool is_swapped = sources.size() == 2 && is_named_ha_cf(sources[0]);
  const Source& haresources = sources[is_swapped ? 1 : 0];
  Source ha_cf = sources[is_swapped ? 0 : sources.size() - 1];
  if (sources.size() == 1) {
    ha_cf.path = cat(folder_of(haresources.path), "ha.cf");
    const base::Result<std::string> text = conversion.files().read(ha_cf.path);
    if (is_named_ha_cf(haresources)) return conversion.fail_usage("name the file haresources too");
    if (!text) {
      return conversion.fail_usage(cat("name ha.cf as the second file; ", text.error().message));
    }
    ha_cf.text = *text;
  }
  const std::vector<Directive> lines = parse_haresources(conversion, haresources);
  if (lines.empty()) return;
  const HeartbeatPolicy policy = read_ha_cf(conversion, ha_cf);
  for (const Directive& line : lines) {
    if (!conversion.failed()) add_heartbeat_group(conversion, line, policy);
  }
  report_shared_resources(conversion, lines);
}

}  // namespace systole::importer
