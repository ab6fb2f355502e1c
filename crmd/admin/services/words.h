#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "lib/cli/command.h"

namespace systole::crmd::services {

/// An option of `service add`, which is also a key of the services file.
struct Word {
  enum class Form : std::uint8_t {
    kList,
    kCommaList,  ///< a list whose values may also be separated by commas
    kOne,
    kFlag,
  };

  cli::CommandOption option;
  Form form = Form::kList;
};

// The words that belong to no kind of member, or that several kinds read.
inline constexpr Word kAddress{{"address", 'a', "IP[/PREFIX][/NIC]", "Add an IP address"}};
inline constexpr Word kUnit{{"unit", 'u', "UNIT", "Run a unit of systemd"}};
inline constexpr Word kCheck{
    {"check", 0, "URL", "Recover the service when this http, https\nor tcp URL does not answer"}};
inline constexpr Word kJob{
    {"job", 0, "JOB", "Run this cron job or timer only on the\nnode that has the service"}};
/// The value of kJob that keeps `service add` from adding the jobs that it finds.
inline constexpr std::string_view kNoJob = "none";
inline constexpr Word kStateless{
    {"stateless", 0, "", "Fail over without fencing; for services\nwithout shared data"},
    Word::Form::kFlag};
inline constexpr Word kPrefer{
    {"prefer", 0, "NODE", "Run on this node whenever it can; \"none\"\nends that"},
    Word::Form::kOne};
inline constexpr Word kWith{{"with", 0, "SERVICE", "Run only where that service runs"}};
inline constexpr Word kApartFrom{
    {"apart-from", 0, "SERVICE", "Avoid the node of that service, unless\nno other is left"}};
inline constexpr Word kAfter{
    {"after", 0, "SERVICE", "Start after that service, and stop\nbefore it"}};

/// A service as the user describes it, on the command line or in the file.
class Words {
 public:
  /// For a word with one value, the last one counts.
  void add(const Word& word, const std::string& value);
  /// False if the word does not have this value.
  bool remove(const Word& word, const std::string& value);

  std::vector<std::string> values(const Word& word) const;
  /// The first value, or an empty text.
  std::string value(const Word& word) const;
  bool has(const Word& word) const { return !values(word).empty(); }
  bool empty() const { return values_.empty(); }

 private:
  std::map<std::string_view, std::vector<std::string>> values_;
};

/// Those of all kinds, and then the others.
std::vector<Word> all_words();

Words read_words(const cli::Call& call);

}  // namespace systole::crmd::services
