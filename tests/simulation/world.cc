#include "tests/simulation/world.h"

#include <cstdio>
#include <functional>

namespace systole::simulation {

bool World::strikes(Fault fault) {
  if (rates_[fault] == 0 || !chance(rates_[fault])) return false;
  count(fault);
  return true;
}

bool World::excuses(Exception exception, bool applies) {
  if (!applies) return false;
  const auto index = static_cast<std::size_t>(exception);
  exceptions_.set(index);
  show(base::cat("exception ", kExceptionNames.at(index)));
  return true;
}

void World::record(const std::string& line) {
  constexpr std::uint64_t kPrime = 0x100000001b3U;
  const auto time = static_cast<std::uint64_t>(now().count());
  trace_hash_ = (trace_hash_ ^ std::hash<std::string>()(line) ^ time) * kPrime;
  show(line);
}

void World::show(const std::string& line) const {
  if (verbose_) std::printf("%12.6f %s\n", static_cast<double>(now().count()) / 1e6, line.c_str());
}

}  // namespace systole::simulation
