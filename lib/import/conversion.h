#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "lib/import/address.h"
#include "lib/import/cluster.h"
#include "lib/import/directive.h"
#include "lib/import/import.h"

namespace systole::importer {

struct Line {
  Place place{};
  /// Without the line end and without trailing spaces.
  std::string text{};
};

/// The state of one conversion: its inputs, the cluster and the report so far, and the first error.
///
/// A failure is recorded and the reader goes on with a default, so that the readers need no test
/// after every value. Loops that can run long stop when `failed()`.
class Conversion {
 public:
  Conversion(const Options& options, const Files& files) : options_(options), files_(files) {}

  const Options& options() const { return options_; }
  const Files& files() const { return files_; }
  Cluster& cluster() { return cluster_; }

  /// The lines of `source`. It accepts a byte order mark and LF, CRLF or CR as the line end.
  std::vector<Line> lines_of(const Source& source);
  const std::string& path_of(Place place) const { return paths_[place.file]; }
  /// The place that stands for all of `source`.
  Place whole_file(const Source& source);
  /// The path under which a file that `from` names is read: below the root if it is absolute,
  /// and otherwise beside the file of `from`.
  std::string locate(Place from, std::string_view path) const;

  bool failed() const { return error_.has_value(); }
  void fail(Place place, std::string_view message);
  /// Fails with "KEYWORD: expected WHAT". No message quotes what it found instead, which can be a
  /// secret. For the same reason, the keyword of `directive` must be a known one, here and below.
  void expected(const Directive& directive, std::string_view what);
  /// Declares that the original program only warns of the faults given to expected_or_ignored().
  void allow_ignoring() { allows_ignoring_ = true; }
  /// As expected(). After allow_ignoring(), the option `lenient` makes it report `outcome` instead,
  /// and the caller goes on without the value.
  void expected_or_ignored(const Directive& directive, std::string_view what,
                           Outcome outcome = Outcome::kDropped);
  void fail_usage(std::string message);
  /// Fails, or with the option `lenient` reports the directive as dropped.
  void refuse_unless_lenient(const Directive& directive, std::string_view problem);
  /// The same for a directive whose keyword is not known, and is therefore not shown.
  void refuse_unknown(const Directive& directive);
  /// Fails if `text` has control characters or is not UTF-8, which XML cannot hold.
  void require_text(Place place, std::string_view text);
  /// Counts `bytes` of input or output, and fails when the total exceeds the limit, which
  /// grows with the size of the files. Returns whether the conversion can go on.
  bool spend(Place place, std::size_t bytes);

  /// Reports a directive. The worst outcome that is reported for it wins.
  void note(const Directive& directive, Outcome outcome, std::string_view reason);
  /// Reports a directive and everything in its block. A line of the block that has not been
  /// reported yet gets the keyword of `directive`.
  void note_block(const Directive& directive, Outcome outcome, std::string_view reason);
  /// Reports a directive and its block as dropped, without its keyword.
  void drop_unknown(const Directive& directive, std::string_view reason);
  /// Adds a step to the report's remaining work, unless it is there already.
  void leave_work(std::string step);

  /// An XML id that is made from `wish` and has not been returned before.
  std::string new_id(Place place, std::string_view wish);
  /// Records that `name` (an address or a virtual service) is managed. Fails the second time.
  void claim(Place place, const std::string& name);

  /// The address that `host` is or names. Names are looked up in the options and in /etc/hosts.
  Address address_of(const Directive& directive, std::string_view host, bool prefer_ipv6 = false);
  /// The same without a failure or a report.
  std::optional<Address> look_up(std::string_view host, bool prefer_ipv6 = false);
  /// Records that a node has `host`, an address or a name, permanently.
  void add_own_address(std::string_view host);
  /// Whether a node has `address` permanently, as far as the source and the options tell.
  /// REQUIRES: the cluster has its nodes.
  bool is_own_address(const Address& address);
  /// The port that `text` is or names in /etc/services.
  int port_of(const Directive& directive, std::string_view text);

  /// The result, or the first error.
  base::Result<Converted> finish();

 private:
  /// /etc/hosts or /etc/services: the address or the port for each name.
  using Table = std::multimap<std::string, std::string>;
  const Table& table(const std::string& path, std::size_t value_column);
  /// Returns the entry, which shows `keyword` if it is new.
  ReportEntry& record(const Directive& directive, const std::string& keyword, Outcome outcome,
                      std::string_view reason);
  void record_block(const Directive& directive, const std::string& keyword, Outcome outcome,
                    std::string_view reason);

  const Options& options_;
  const Files& files_;
  Cluster cluster_;
  std::optional<base::Error> error_;
  bool allows_ignoring_ = false;
  std::size_t spent_ = 0;
  /// The size of all files, each of which counts once.
  std::size_t source_bytes_ = 0;
  std::set<Address> own_addresses_;
  bool knows_node_addresses_ = false;
  std::vector<std::string> paths_;
  std::map<std::tuple<std::size_t, int, std::string>, ReportEntry> entries_;
  std::vector<std::string> work_;
  std::set<std::string> ids_ = {"cib-bootstrap-options", "cib-bootstrap-options-stonith-enabled"};
  std::map<std::string, int> id_suffixes_;
  std::map<std::string, Place> claims_;
  std::map<std::string, Table> tables_;
};

}  // namespace systole::importer
