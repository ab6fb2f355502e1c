#include "lib/witness/etcd_version.h"

#include <array>
#include <vector>

#include "lib/base/strings.h"

namespace systole::witness {

bool loses_writes_alone(std::string_view version) {
  using Numbers = std::array<int, 3>;
  constexpr Numbers kFixOfOlderBranch = {3, 4, 21};
  constexpr Numbers kNewerBranch = {3, 5, 0};
  constexpr Numbers kFixOfNewerBranch = {3, 5, 5};
  const std::vector<std::string_view> words = base::split(version, ".-+");
  Numbers numbers{};
  if (words.size() < numbers.size()) return false;
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const auto number = base::parse_integer<int>(words[i]);
    if (!number) return false;
    numbers.at(i) = *number;
  }
  return numbers < kFixOfOlderBranch || (numbers >= kNewerBranch && numbers < kFixOfNewerBranch);
}

}  // namespace systole::witness
