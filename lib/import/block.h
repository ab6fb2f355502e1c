#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "lib/import/conversion.h"

namespace systole::importer {

/// How the report lists directives that add nothing to the cluster.
struct Disposal {
  /// Separated by spaces. A final * matches any ending.
  std::string_view keywords;
  std::string_view reason;
  Outcome outcome = Outcome::kDropped;
};

struct Bounds {
  int lowest = 0;
  int highest = 65535;
};

/// Reads the directives of one block, and makes sure that each of them gets into the report.
///
/// `keywords` are the spellings of one directive, separated by spaces. `target` says what the
/// directive becomes; a directive that is taken is reported as converted to it. The readers of
/// values give a wrong value to Conversion::expected_or_ignored(), and then return nothing.
class Block {
 public:
  Block(Conversion& conversion, const std::vector<Directive>& directives)
      : conversion_(conversion), directives_(directives), taken_(directives.size()) {}

  /// All directives of a kind, in their order. The caller reports them.
  std::vector<const Directive*> take_all(std::string_view keywords);
  /// The last directive of a kind, or null. Earlier ones are reported as overridden.
  const Directive* take(std::string_view keywords, std::string_view target);

  /// The first value, which must exist.
  std::optional<std::string> text(std::string_view keywords, std::string_view target);
  /// The first value, which must be one of the words in `choices`.
  std::optional<std::string> choice(std::string_view keywords, std::string_view target,
                                    std::string_view choices);
  std::optional<int> number(std::string_view keywords, std::string_view target, Bounds bounds = {});
  /// Seconds, at least 10 ms.
  std::optional<Duration> seconds(std::string_view keywords, std::string_view target);
  /// A boolean. A directive without a value is true.
  std::optional<bool> flag(std::string_view keywords, std::string_view target);

  /// Reports the directives that were not taken. One that is not in `disposals` is unknown.
  void finish(std::span<const Disposal> disposals = {});

 private:
  /// As `take`, for a directive with at most one value. Further words are reported as ignored.
  const Directive* take_single(std::string_view keywords, std::string_view target);

  Conversion& conversion_;
  const std::vector<Directive>& directives_;
  std::vector<bool> taken_;
};

/// `text` as a number within `bounds`. It fails the conversion and returns the lowest otherwise.
int number_in(Conversion& conversion, const Directive& directive, std::string_view text,
              Bounds bounds = {});

/// As number_in(), where the original ignores a wrong number. It returns nothing then.
std::optional<int> number_or_ignored(Conversion& conversion, const Directive& directive,
                                     std::string_view text, Bounds bounds = {});

/// The words of the command line `text`. It fails the conversion if there are none, or if `text`
/// needs a shell.
Words command_in(Conversion& conversion, const Directive& directive, std::string_view text);

/// `text`, which must be the name of a network interface.
std::string interface_in(Conversion& conversion, const Directive& directive, std::string_view text);

}  // namespace systole::importer
