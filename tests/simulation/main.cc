#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <string>
#include <string_view>

#include "lib/base/strings.h"
#include "tests/simulation/cluster.h"

namespace {

using systole::base::cat;
using systole::simulation::Dimension;
using systole::simulation::kDimensionNames;
using systole::simulation::kExceptionNames;
using systole::simulation::kFaultNames;
using systole::simulation::Options;
using systole::simulation::Verdict;

constexpr const char* kUsage =
    R"(usage: systole-sim [OPTION]...
Runs one simulated cluster for each seed, and ends with 1 if one of them breaks a promise.
  --seeds N            run N seeds (default: 10)
  --first SEED         begin with this seed (default: 1)
  --seed SEED          run this seed alone
  --cpu-seconds N      begin no more seeds after this processor time
  --stop-at-failure    end at the first seed that fails
  --quiet              print only the failures and the summary
  --verbose            print the trace of each run
  --plan-inputs DIR    keep the input of each plan in this folder
  --no-liveness        do not check that recoveries overtake unrelated operations
  --no-history         do not compare the history with what really happened
Each seed draws its own cluster. These options fix parts of it:
  --nodes N  --remotes N (each up to 32)  --resources N  --seconds N (of faults)  --watchdogs
  --quorum majority|two-node|two-node-no-wait|device|tie-breaker|last-man-standing|weighted|lowered-votes
  --splits             two nodes that only lose contact, with slow and unreachable fence devices
  --devices            the same with levels of devices that are slow, silent, limited or wrong
  --witness            two nodes with mirrors and a witness; the other options here do not apply
  --constant-fault     one resource keeps failing, and the healthy ones must be left alone
  --retry, --no-retry  with or without failure-policy=retry (default: every third seed, unless --basic)
  --basic              draw none of the following dimensions
  --with DIMENSION     add this one to each run, even with --basic; may be repeated:
      resource-changes|node-changes|anti-colocation|sets|utilization|tickets|maintenance|unfencing|
      guests|one-way|migrations
  --with hostile       corrupt the plans and the status; check only that nothing runs twice, and
                       that everything runs after the healing
  --interlock enforce|warn
)";

/// From so many seeds on, a run fails if a kind of fault has never struck.
constexpr std::uint64_t kLongRun = 1000;
/// From so many seeds on, a run fails if it uses an exception too often.
constexpr std::uint64_t kSmallestSample = 300;

struct Arguments {
  Options options;
  std::uint64_t seeds = 10;
  std::uint64_t cpu_seconds = 0;  ///< 0: no limit
  std::string mode;  ///< the arguments that do not choose the seeds, each after a space
  bool help = false;
  std::optional<bool> retries;
  bool quiet = false;
  bool stop_at_failure = false;
};

bool parse_flag(std::string_view word, Arguments& out) {
  if (word == "--verbose") {
    out.options.verbose = true;
  } else if (word == "--watchdogs") {
    out.options.watchdogs = true;
  } else if (word == "--liveness" || word == "--no-liveness") {
    out.options.liveness = word == "--liveness";
  } else if (word == "--no-history") {
    out.options.history = false;
  } else if (word == "--splits" || word == "--devices") {
    out.options.devices = word == "--devices";
    out.options.splits = true;
  } else if (word == "--witness") {
    out.options.witness = true;
  } else if (word == "--constant-fault") {
    out.options.constant_fault = true;
  } else if (word == "--retry" || word == "--no-retry") {
    out.retries = word == "--retry";
  } else if (word == "--basic") {
    out.options.basic = true;
  } else if (word == "--help") {
    out.help = true;
  } else if (word == "--quiet") {
    out.quiet = true;
  } else if (word == "--stop-at-failure") {
    out.stop_at_failure = true;
  } else if (word == "--simple-planner") {
    std::fputs("--simple-planner has no effect: every run uses the real planner\n", stderr);
  } else {
    return false;
  }
  return true;
}

bool parse_number(std::string_view option, std::uint64_t number, Arguments& out) {
  constexpr std::uint64_t kMostNodes = 32;
  constexpr std::uint64_t kMostResources = 10000;
  if (option == "--seeds") {
    out.seeds = number;
  } else if (option == "--seed") {
    out.options.seed = number;
    out.seeds = 1;
  } else if (option == "--first") {
    out.options.seed = number;
  } else if (option == "--cpu-seconds") {
    out.cpu_seconds = number;
  } else if (option == "--nodes" && number >= 1 && number <= kMostNodes) {
    out.options.nodes = static_cast<std::uint32_t>(number);
  } else if (option == "--remotes" && number <= kMostNodes) {
    out.options.remotes = static_cast<std::uint32_t>(number);
  } else if (option == "--resources" && number <= kMostResources) {
    out.options.resources = static_cast<int>(number);
  } else if (option == "--seconds") {
    out.options.faulty = std::chrono::seconds(number);
  } else {
    return false;
  }
  return true;
}

bool parse_value(std::string_view option, std::string_view value, Arguments& out) {
  if (option == "--quorum") {
    out.options.quorum = systole::simulation::quorum_mode_named(value);
    return out.options.quorum.has_value();
  }
  if (option == "--with" && value == "hostile") {
    out.options.hostile = true;
    out.options.liveness = false;
    return true;
  }
  if (option == "--interlock") {
    out.options.only_warns = value == "warn";
    return value == "warn" || value == "enforce";
  }
  if (option == "--with") {
    const auto* const found = std::find(kDimensionNames.begin(), kDimensionNames.end(), value);
    if (found == kDimensionNames.end()) return false;
    out.options.with.insert(static_cast<Dimension>(found - kDimensionNames.begin()));
    return true;
  }
  if (option == "--plan-inputs") {
    out.options.plan_inputs = value;
    return true;
  }
  const auto number = systole::base::parse_integer<std::uint64_t>(value);
  return number && parse_number(option, *number, out);
}

/// Returns what is wrong with the arguments, or nothing.
std::string parse(int argc, char** argv, Arguments& out) {
  using systole::simulation::QuorumMode;
  for (int i = 1; i < argc; ++i) {
    const std::string_view option = argv[i];
    if (parse_flag(option, out)) {
      out.mode += cat(" ", option);
      continue;
    }
    if (i + 1 >= argc || !parse_value(argv[i], argv[i + 1], out)) {
      return cat("option ", argv[i], " is unknown, or its value is missing or invalid");
    }
    ++i;
    if (option != "--first" && !option.starts_with("--seed"))
      out.mode += cat(" ", option, " ", argv[i]);
  }
  const Options& options = out.options;
  if (!options.plan_inputs.empty() && !std::filesystem::is_directory(options.plan_inputs)) {
    return cat(options.plan_inputs, " is not a folder");
  }
  const bool two_node =
      options.quorum == QuorumMode::kTwoNode || options.quorum == QuorumMode::kTwoNodeNoWait;
  return options.watchdogs && two_node ? "watchdogs cannot fence with two_node" : "";
}

/// What to print if the current seed crashes. A signal handler cannot format it.
std::array<char, 512> last_words{};

void tell_crash(int signal) {
  std::fflush(stdout);
  const std::string_view words = last_words.data();
  [[maybe_unused]] const ssize_t written = write(STDOUT_FILENO, words.data(), words.size());
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

double processor_seconds() {
  return static_cast<double>(std::clock()) / CLOCKS_PER_SEC;
}

std::string counts_of(const Verdict& verdict) {
  return cat(verdict.events, " events, ", verdict.plans, " plans, ", verdict.acknowledged,
             " changes acknowledged, ", verdict.fencings, " fencings, ", verdict.conflicts,
             " conflicts, ", verdict.refusals, " refusals");
}

/// The sums over all seeds.
struct Totals {
  Verdict sum;
  std::uint64_t seeds = 0;
  std::uint64_t failed = 0;
  std::uint64_t liveness_checks = 0;
  // Numbers of runs.
  std::array<std::uint64_t, kDimensionNames.size()> dimensions{};
  std::array<std::uint64_t, kExceptionNames.size()> exceptions{};

  void add(const Verdict& verdict) {
    ++seeds;
    if (verdict.violation) ++failed;
    if (verdict.liveness_checked) ++liveness_checks;
    sum.events += verdict.events;
    sum.plans += verdict.plans;
    sum.acknowledged += verdict.acknowledged;
    sum.fencings += verdict.fencings;
    sum.conflicts += verdict.conflicts;
    sum.refusals += verdict.refusals;
    for (const auto& [name, count] : verdict.witness) sum.witness[name] += count;
    sum.history.incidents += verdict.history.incidents;
    sum.history.outages += verdict.history.outages;
    sum.history.downtime += verdict.history.downtime;
    sum.history.reported += verdict.history.reported;
    sum.history.uptime += verdict.history.uptime;
    sum.history.unknown += verdict.history.unknown;
    for (std::size_t i = 0; i < kFaultNames.size(); ++i) {
      sum.faults.values.at(i) += verdict.faults.values.at(i);
    }
    for (const Dimension dimension : verdict.dimensions)
      ++dimensions.at(static_cast<std::size_t>(dimension));
    for (std::size_t i = 0; i < exceptions.size(); ++i) {
      if (verdict.exceptions.test(i)) ++exceptions.at(i);
    }
  }
};

template <std::size_t Size>
void print_counts(std::string_view title, const std::array<std::string_view, Size>& names,
                  const std::array<std::uint64_t, Size>& counts) {
  std::string line = cat(title, ":");
  for (std::size_t i = 0; i < Size; ++i) line += cat(" ", names.at(i), "=", counts.at(i));
  std::puts(line.c_str());
}

void print_history(const systole::simulation::HistoryTotals& history) {
  const auto seconds = [](std::chrono::microseconds time) { return time.count() / 1000000; };
  std::puts(cat("history: ", history.incidents, " incidents; ", history.outages,
                " real outages of ", seconds(history.downtime), " s, of which ",
                seconds(history.reported), " s are reported as outages; ", seconds(history.uptime),
                " s of service, of which ", seconds(history.unknown), " s are reported as unknown")
                .c_str());
}

/// The ceilings are meant for 1,000 clusters of all kinds. A smaller run varies more, and one kind
/// of cluster can need an exception more often than the average.
std::uint64_t ceiling_in(systole::simulation::Exception exception, const Options& options,
                         bool is_full_sample) {
  constexpr std::uint64_t kQuorumModes = 8;
  if (is_full_sample) return ceiling_of(exception);
  const bool is_concentrated = exception == systole::simulation::Exception::kTwoQuorums &&
                               options.quorum == systole::simulation::QuorumMode::kLoweredVotes;
  return (is_concentrated ? kQuorumModes : 2) * ceiling_of(exception);
}

bool keeps_ceilings(const Totals& totals, const Options& options, bool is_full_sample) {
  bool kept = true;
  for (std::size_t i = 0; i < kExceptionNames.size(); ++i) {
    const std::uint64_t ceiling =
        ceiling_in(static_cast<systole::simulation::Exception>(i), options, is_full_sample);
    if (1000 * totals.exceptions.at(i) <= ceiling * totals.seeds) continue;
    std::puts(cat("FAILED: more than ", ceiling, " in 1000 runs have used the exception ",
                  kExceptionNames.at(i))
                  .c_str());
    kept = false;
  }
  return kept;
}

bool summarize_witness(const Totals& totals, const Options& options) {
  std::printf("%s seeds in %.1f s of processor time: %s\n", cat(totals.seeds).c_str(),
              processor_seconds(), counts_of(totals.sum).c_str());
  for (const auto& [name, count] : totals.sum.witness)
    std::puts(cat("  ", name, ": ", count).c_str());
  std::puts(cat(totals.failed, " of ", totals.seeds, " runs failed").c_str());
  return (totals.seeds < kSmallestSample || keeps_ceilings(totals, options, false)) &&
         totals.failed == 0;
}

/// Returns whether the run as a whole has passed.
bool summarize(const Totals& totals, const Options& options) {
  if (options.witness) return summarize_witness(totals, options);
  // Options that fix a part of the cluster rule some faults out.
  const bool all_drawn = !options.nodes && !options.quorum && !options.remotes && !options.faulty &&
                         !options.watchdogs && !options.splits && !options.constant_fault &&
                         !options.hostile && !options.basic;
  std::string missing;
  for (std::size_t i = 0; i < kFaultNames.size(); ++i) {
    if (totals.sum.faults.values.at(i) == 0) missing += cat(" ", kFaultNames.at(i));
  }
  if (options.liveness && totals.liveness_checks == 0) missing += " liveness-check";
  std::printf("%s seeds in %.1f s of processor time: %s\n", cat(totals.seeds).c_str(),
              processor_seconds(),
              cat(counts_of(totals.sum), ", ", totals.liveness_checks, " liveness checks").c_str());
  print_history(totals.sum.history);
  print_counts("faults", kFaultNames, totals.sum.faults.values);
  print_counts("runs with a dimension", kDimensionNames, totals.dimensions);
  print_counts("runs that used an exception", kExceptionNames, totals.exceptions);
  const bool incomplete = all_drawn && totals.seeds >= kLongRun && !missing.empty();
  if (incomplete) std::printf("FAILED: these never happened:%s\n", missing.c_str());
  if (totals.failed != 0)
    std::puts(cat(totals.failed, " of ", totals.seeds, " runs failed").c_str());
  const bool is_sample = options.with.empty() && totals.seeds >= kSmallestSample;
  return (!is_sample || keeps_ceilings(totals, options, all_drawn && totals.seeds >= kLongRun)) &&
         totals.failed == 0 && !incomplete;
}

}  // namespace

int main(int argc, char** argv) {
  Arguments arguments;
  if (const std::string problem = parse(argc, argv, arguments); !problem.empty()) {
    std::fputs(cat("systole-sim: ", problem, "\n", kUsage).c_str(), stderr);
    return 2;
  }
  if (arguments.help) {
    std::fputs(kUsage, stdout);
    return 0;
  }
  std::signal(SIGABRT, tell_crash);
  Totals totals;
  for (Options options = arguments.options; totals.seeds < arguments.seeds; ++options.seed) {
    const auto limit = static_cast<double>(arguments.cpu_seconds);
    if (limit > 0 && processor_seconds() >= limit) break;
    last_words.fill('\0');
    const std::string replay =
        cat("  replay: systole-sim", arguments.mode, " --seed ", options.seed, " --verbose\n");
    cat("FAILED seed ", options.seed, ": the program aborted\n", replay)
        .copy(last_words.data(), last_words.size() - 1);
    // By the seed itself, so that the other draws of a seed stay the same.
    options.retries = arguments.retries.value_or(!options.basic && options.seed % 3 == 0);
    const Verdict verdict = systole::simulation::simulate(options);
    totals.add(verdict);
    if (verdict.violation) {
      std::printf("FAILED %s\n%s", verdict.violation->c_str(), replay.c_str());
    } else if (!arguments.quiet) {
      std::puts(cat("seed ", options.seed, ": ", counts_of(verdict)).c_str());
    }
    std::fflush(stdout);
    if (verdict.violation && arguments.stop_at_failure) break;
  }
  return summarize(totals, arguments.options) ? 0 : 1;
}
