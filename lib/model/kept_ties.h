#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "lib/model/ties.h"

/// The ties that an operation keeps while it is in flight, whatever happens to the configuration
/// (rule 11 of decision 0032). They are a text that travels with the operation:
///
///     1 DIGEST <fs <storage >app
///
/// `1` is the version of the format. `<` marks a primitive that the operation's resource depends
/// on, directly or not, or that is in the same unit. `>` marks one that depends on it. The digest
/// also covers the orders between them. A list that would be too long is replaced by `*`.
namespace systole::model {

/// The name of the operation's parameter that holds the text. Executors are not told.
inline constexpr std::string_view kKeptTiesParameter = "CRM_meta_systole_ties";

/// The most bytes that the list of names may take.
inline constexpr std::size_t kMaxKeptTiesBytes = 2048;

struct KeptTies {
  std::vector<std::string_view> dependencies;
  std::vector<std::string_view> dependents;
};

/// Accepts any text. Returns nothing if it does not list the names, so that any resource may be
/// among them. The result refers to `text`.
std::optional<KeptTies> read_kept_ties(std::string_view text);

/// Writes the texts for the resources of one plan.
class TieWriter {
 public:
  /// The names in `ties` must outlive the writer.
  explicit TieWriter(const Ties& ties);

  /// The text is empty for a resource without ties, and equal in two plans if the configuration
  /// gives it the same ties in both. `resource` may have the number of an instance. The first call
  /// for a unit is linear in the number of units that are tied to it.
  const std::string& text_for(std::string_view resource);

 private:
  struct Unit {
    std::array<std::vector<Ties::UnitId>, 2> ties;  ///< to dependencies, and to dependents
    std::vector<std::string_view> names;
    std::size_t bytes = 0;     ///< that the names take in a text
    std::uint64_t digest = 0;  ///< of the names and the orders
    std::optional<std::string> text;
  };

  /// The unit itself comes first.
  std::vector<Ties::UnitId> reachable(Ties::UnitId from, std::size_t direction) const;
  std::string write(Ties::UnitId id) const;

  std::vector<Unit> units_;
  std::unordered_map<std::string_view, Ties::UnitId> unit_by_name_;
};

}  // namespace systole::model
