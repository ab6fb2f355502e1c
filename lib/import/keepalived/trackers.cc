#include "lib/import/keepalived/trackers.h"

#include <algorithm>
#include <array>
#include <limits>

#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/import/patterns.h"
#include "lib/import/pool.h"
#include "lib/import/resources.h"

namespace systole::importer {
namespace {

using base::cat;

constexpr Bounds kWeights = {-254, 254};
constexpr Bounds kCounts = {1, std::numeric_limits<int>::max()};
constexpr Duration kLinkInterval = std::chrono::seconds(2);

constexpr auto kTrackerDisposals = std::to_array<Disposal>({
    {"init_fail", "a node is not eligible until its first check", Outcome::kApproximated},
    {"init_file", "create the file yourself; a missing file counts as 0"},
});

Primitive probe_of(std::string name, std::string command, Duration interval) {
  return {.id = std::move(name),
          .agent = "ocf:systole:check",
          .parameters = {{"command", std::move(command)}},
          .monitor_interval = interval,
          .timeout = std::chrono::seconds(60)};
}

void add_count(Parameters& parameters, std::string name, std::int64_t count) {
  if (count > 1) parameters.emplace_back(std::move(name), cat(count));
}

/// keepalived uses the digits at the front of a script's time, and 1 s if there are none.
Duration script_seconds(Conversion& conversion, Block& block, std::string_view keyword,
                        Duration otherwise) {
  const std::vector<const Directive*> lines = block.take_all(keyword);
  if (lines.empty()) return otherwise;
  if (const auto time = block.seconds(keyword, cat(keyword, " of the check"))) return *time;
  const std::string_view text = lines.back()->value();
  const int seconds =
      base::parse_integer<int>(text.substr(0, text.find_first_not_of("0123456789"))).value_or(1);
  conversion.note(*lines.back(), Outcome::kDropped, "only the digits at its front count");
  return std::chrono::seconds(std::clamp(seconds, 1, 86400));
}

std::optional<Primitive> script_probe(Conversion& conversion, const Directive& section,
                                      Block& block, const KeepalivedGlobals& globals) {
  const Directive* line = block.take("script", "parameter command");
  if (line == nullptr) {
    conversion.expected_or_ignored(section, "a line 'script' in the block");
    return std::nullopt;
  }
  const Directive* user = block.take("user", "parameter user");
  const KeepalivedScript script = read_keepalived_script(conversion, *line, globals, user);
  const Duration interval = script_seconds(conversion, block, "interval", Duration(1000));
  const Duration timeout = script_seconds(conversion, block, "timeout", interval);
  conversion.leave_work(
      "Read the tracked scripts. One that stops keepalived to force a failover no longer has that "
      "effect; make it exit with 1 instead.");
  Primitive probe =
      probe_of(cat(section.value()), "exec " + command_line(script.command), interval);
  probe.parameters.emplace_back("timeout", base::cib_duration(timeout));
  for (const char* name : {"fall", "rise"}) {
    add_count(probe.parameters, name,
              block.number(name, cat("parameter ", name), kCounts).value_or(1));
  }
  if (!script.user.empty()) probe.parameters.emplace_back("user", script.user);
  // The agent gives its command at most three quarters of the operation's timeout.
  probe.timeout += std::chrono::ceil<std::chrono::seconds>(timeout * 4 / 3);
  return probe;
}

/// Reads the delays of a process as counts of checks, a second apart.
void add_process_delays(Conversion& conversion, Block& block, Primitive& probe) {
  std::map<std::string, Duration> delays;
  for (const Directive* line : block.take_all("delay fork_delay terminate_delay")) {
    conversion.note(*line, Outcome::kConverted, "parameters fall and rise");
    const std::optional<Duration> delay = parse_seconds(line->value());
    if (!delay) conversion.expected_or_ignored(*line, "seconds");
    if (delay && line->keyword != "fork_delay") delays["fall"] = *delay;
    if (delay && line->keyword != "terminate_delay") delays["rise"] = *delay;
  }
  for (const auto& [name, delay] : delays) {
    add_count(probe.parameters, name, checks_in(delay, probe.monitor_interval));
  }
}

Primitive process_probe(Conversion& conversion, const Directive& section, Block& block) {
  const Directive* line = block.take("process", "pattern for pgrep");
  const Words words =
      line == nullptr || line->values.empty() ? Words{cat(section.value())} : line->values;
  const auto match = block.choice("param_match", "pattern for pgrep", "initial partial");
  const bool is_full = block.flag("full_command", "pattern for pgrep").value_or(false) || match ||
                       words.size() > 1 || words[0].size() > 15;
  std::string pattern = literal_pattern(base::join(words, " "));
  if (is_full && (match == "initial" || (!match && words.size() == 1))) pattern += "( .*)?";
  if (match == "partial") pattern += ".*";
  const int least = block.number("quorum", "number of processes").value_or(1);
  const std::optional<int> most = block.number("quorum_max", "number of processes");
  conversion.note(section, Outcome::kApproximated, "pgrep counts the processes once a second");
  Primitive probe = probe_of(
      cat(section.value()),
      cat("n=$(pgrep -c -x ", is_full ? "-f " : "", "-- ", quoted_word(pattern), "); [ $n -ge ",
          most == 0 ? 0 : least, " ]", most ? cat(" && [ $n -le ", *most, " ]") : ""),
      Duration(1000));
  add_process_delays(conversion, block, probe);
  return probe;
}

std::optional<Primitive> file_probe(Conversion& conversion, const Directive& section,
                                    Block& block) {
  const std::optional<std::string> path = block.text("file", "parameter command");
  if (!path) {
    conversion.expected_or_ignored(section, "a line 'file' in the block");
    return std::nullopt;
  }
  conversion.note(section, Outcome::kApproximated,
                  "the file is read once a second, and any value but 0 counts as 1");
  return probe_of(cat(section.value()),
                  cat("! grep -qsE '^[[:space:]]*[-+]?0*[1-9]' -- ", quoted_word(*path)),
                  Duration(1000));
}

}  // namespace

std::vector<const Tracker*> effective_trackers(const std::vector<Tracker>& trackers) {
  std::vector<const Tracker*> effective;
  std::map<std::pair<std::string, std::string>, std::size_t> positions;
  for (const Tracker& tracker : trackers) {
    const auto [at, is_new] = positions.try_emplace({tracker.list, tracker.name}, effective.size());
    if (is_new) {
      effective.push_back(&tracker);
    } else if (effective[at->second]->weight != 0) {
      effective[at->second] = &tracker;
    }
  }
  return effective;
}

Tracker presence_tracker(const Directive& origin, const std::string& nic) {
  const std::string command =
      cat("ip -oneline link show up dev ", quoted_word(nic), " | grep -q .");
  return {origin_of(origin), "", nic, probe_of("enabled-" + nic, command, kLinkInterval)};
}

Tracker TrackerDefinitions::link_tracker(const Directive& origin, const std::string& nic) const {
  Primitive probe = probe_of("link-" + nic, link_test(nic), kLinkInterval);
  if (const auto delays = link_delays_.find(nic); delays != link_delays_.end()) {
    probe.parameters.insert(probe.parameters.end(), delays->second.begin(), delays->second.end());
  }
  return {origin_of(origin), "track_interface", nic, std::move(probe)};
}

TrackerDefinitions::TrackerDefinitions(Conversion& conversion, Block& top,
                                       const KeepalivedGlobals& globals)
    : conversion_(conversion) {
  for (const Directive* section :
       top.take_all("vrrp_script vrrp_track_process vrrp_track_file track_file")) {
    if (section->values.empty()) conversion.expected(*section, "a name");
    if (!conversion.failed()) read_definition(*section, globals);
  }
  for (const Directive* section : top.take_all("interface_up_down_delays")) {
    read_link_delays(*section);
  }
}

void TrackerDefinitions::read_link_delays(const Directive& section) {
  conversion_.note(section, Outcome::kConverted, "parameters fall and rise");
  for (const Directive& line : section.children) {
    const Directive origin{line.place, section.keyword};
    conversion_.note(origin, Outcome::kConverted, "parameters fall and rise");
    const std::optional<Duration> down = parse_seconds(line.value());
    const std::optional<Duration> up = line.values.size() > 1 ? parse_seconds(line.value(1)) : down;
    if (!down || !up) {
      conversion_.expected_or_ignored(origin, "an interface and one or two delays in seconds");
      continue;
    }
    Parameters& counts = link_delays_[line.keyword] = {};
    add_count(counts, "fall", checks_in(*down, kLinkInterval));
    add_count(counts, "rise", checks_in(*up, kLinkInterval));
  }
}

void TrackerDefinitions::read_weight(const Directive& origin, const Directive& line,
                                     std::size_t first, Weight& weight) {
  weight.number =
      number_or_ignored(conversion_, origin, line.value(first), kWeights).value_or(weight.number);
  const std::string_view direction = line.value(first + 1);
  if (is_one_of(direction, "reverse noreverse")) {
    weight.is_reversed = direction == "reverse";
  } else if (!direction.empty()) {
    conversion_.expected_or_ignored(origin, "reverse or noreverse", Outcome::kApproximated);
  }
}

void TrackerDefinitions::read_definition(const Directive& section,
                                         const KeepalivedGlobals& globals) {
  Block block(conversion_, section.children);
  std::string list = "track_file";
  std::optional<Primitive> probe;
  Weight weight;
  if (section.keyword == "vrrp_script") {
    list = "track_script";
    probe = script_probe(conversion_, section, block, globals);
  } else if (section.keyword == "vrrp_track_process") {
    list = "track_process";
    probe = process_probe(conversion_, section, block);
  } else {
    probe = file_probe(conversion_, section, block);
    weight.number = 1;
  }
  if (!probe) return;
  if (const Directive* line = block.take("weight", "score of the rule")) {
    read_weight(*line, *line, 0, weight);
  }
  block.finish(kTrackerDisposals);
  conversion_.note(section, Outcome::kConverted, "clone of ocf:systole:check");
  if (!definitions_.insert({{list, cat(section.value())}, {&section, *probe, weight}}).second) {
    conversion_.refuse_unless_lenient(section, "its name is defined twice");
  }
}

std::optional<Tracker> TrackerDefinitions::read_item(const Directive& section,
                                                     const Directive& list, const Directive& line) {
  // The first word is not reported until it is known to be a name.
  const Directive unnamed{line.place, list.keyword};
  if (!line.values.empty() && line.value() != "weight") {
    conversion_.expected_or_ignored(unnamed, "a name, and then weight or the end of the line");
    return std::nullopt;
  }
  Tracker tracker{origin_of(line), list.keyword, line.keyword};
  Weight weight;
  const auto found = definitions_.find({list.keyword, line.keyword});
  if (list.keyword == "track_interface") {
    tracker = link_tracker(line, interface_in(conversion_, unnamed, line.keyword));
  } else if (found == definitions_.end()) {
    conversion_.refuse_unless_lenient(unnamed, "nothing with this name is defined");
    return std::nullopt;
  } else if (found->second.section > &section) {
    // Both point into the directives of the file, which are in the order of their lines.
    conversion_.note(line, Outcome::kDropped,
                     "keepalived ignores it too, because it is defined after this use");
    return std::nullopt;
  } else {
    found->second.is_used = true;
    tracker.probe = found->second.probe;
    weight = found->second.weight;
  }
  if (!line.values.empty()) read_weight(line, line, 1, weight);
  tracker.weight = weight.is_reversed ? -weight.number : weight.number;
  tracker.applies_on_pass = weight.number == 0 ? weight.is_reversed : weight.number > 0;
  if (list.keyword == "track_file" && weight.number != 0) {
    // A file adds its weight while it is not 0, which is while the probe fails.
    tracker.applies_on_pass = false;
    if (tracker.weight == kWeights.lowest) tracker.weight = 0;
  }
  return tracker;
}

std::vector<Tracker> TrackerDefinitions::read_lists(const Directive& section, Block& block) {
  std::vector<Tracker> trackers;
  std::set<std::pair<std::string, std::string>> seen;
  for (const Directive* list :
       block.take_all("track_script track_process track_file track_interface")) {
    conversion_.note(*list, Outcome::kConverted, "location rules");
    for (const Directive& line : list->children) {
      std::optional<Tracker> tracker = read_item(section, *list, line);
      if (!tracker) continue;
      if (!conversion_.spend(line.place, 512 + tracker->probe.parameters.front().second.size())) {
        return {};
      }
      if (seen.emplace(tracker->list, tracker->name).second) {
        trackers.push_back(*std::move(tracker));
      } else {
        conversion_.note(line, Outcome::kDropped, "keepalived ignores a repeated name too");
      }
    }
  }
  return trackers;
}

void TrackerDefinitions::report_unused() {
  for (const auto& [key, definition] : definitions_) {
    if (definition.is_used) continue;
    conversion_.note_block(*definition.section, Outcome::kDropped, "no VRRP instance tracks it");
  }
}

}  // namespace systole::importer
