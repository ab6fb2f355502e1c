#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "crmd/facts/sbd_settings.h"
#include "lib/base/calendar.h"
#include "lib/cib_model/snapshot_reader.h"
#include "lib/cli/command.h"
#include "lib/client/cib_client.h"
#include "lib/corosync_conf/settings.h"
#include "lib/history/source.h"
#include "policy/plan.h"
#include "policy/view/view.h"

/// Where the commands and the dashboard get their facts. This machine's Corosync, sbd and history
/// describe only the cluster that it is a node of, so nothing else should read them.
namespace systole::crmd::facts {

enum class Origin : std::uint8_t { kLocal, kRemote, kFile, kPast };

// The options that choose_source() understands. A command offers those that apply to it.
inline constexpr cli::CommandOption kLive{"live-check", 'L', "",
                                          "Ask about the running cluster (the default)"};
inline constexpr cli::CommandOption kFile{
    "xml-file", 'x', "FILE", "Ask about the CIB in the named file (\"-\": standard input)"};
inline constexpr cli::CommandOption kPipe{"xml-pipe", 'p', "",
                                          "Ask about the CIB on standard input"};
inline constexpr cli::CommandOption kDate{"set-datetime", 't', "DATETIME",
                                          "Plan as if it were this time (ISO 8601)"};
inline constexpr cli::CommandOption kAt{
    "at", 0, "TIME",
    "Ask about the cluster as it was at TIME, from the history:\n"
    "an ISO 8601 time, or an age such as 15m or 2h"};
inline constexpr cli::CommandOption kCorosyncConf{"corosync-conf", 0, "FILE",
                                                  "Take Corosync's settings from this file"};
inline constexpr cli::CommandOption kSbdConfig{"sbd-config", 0, "FILE",
                                               "Take sbd's settings from this file"};
inline constexpr cli::CommandOption kDatabase{"database", 0, "FILE",
                                              "Read a copy of a history database"};

/// A fact that a source may lack.
template <typename T>
struct Fact {
  std::optional<T> value{};
  std::string why_missing{};  ///< the error, or the option that would supply it
};

/// A snapshot and the document from which it was read.
struct Cib {
  xml::Document document;
  std::unique_ptr<model::Snapshot> snapshot;
  bool is_partial = false;  ///< see Source::is_partial()
};

/// The default is this node's cluster, now. Making a source reads nothing.
struct Source {
  client::CibSource cib{};
  /// The file is a saved state, which is read without a schema and without access control. A file
  /// from CIB_file or CIB_shadow stands for a cluster instead.
  bool is_saved = false;
  std::optional<history::Time> past{};
  std::optional<base::Timestamp> date{};  ///< the time to plan for, if it is not now
  std::optional<std::string> corosync_conf{};
  std::optional<std::string> sbd_config{};
  std::optional<std::string> database{};

  Origin origin() const;
  bool is_local() const { return origin() == Origin::kLocal; }
  bool is_cluster() const { return is_local() || origin() == Origin::kRemote; }
  /// kUsage if CIB_port names a cluster, which gives access to nothing but its CIB.
  base::Result<void> require_node(std::string_view needed_for) const;
  /// For the past, a paragraph that says which time the output is about; otherwise empty.
  std::string heading() const;

  /// How to read a snapshot at the moment of the call.
  cib_model::ReadOptions read_options() const;
  /// Errors: kNoSuchFile, those of connect() and of the history, and those of an invalid CIB.
  base::Result<Cib> read_cib() const;
  /// The user by whose permissions the CIB is filtered; empty for a saved state.
  std::string reading_user() const;
  /// Whether access control may hide a part of the configuration in `root`, which was read from
  /// this source.
  bool hides_configuration(xml::Element root) const;
  /// The same for any part of the CIB.
  bool is_partial(xml::Element root) const;
  /// A snapshot for showing: the agents' exit reasons are masked, and in a partial CIB no
  /// parameters count as changed, because some of them may be hidden.
  base::Result<model::Snapshot> read_snapshot(xml::Element root, bool is_partial) const;

  /// The settings on disk, which can be read without waiting for a busy Corosync.
  std::optional<corosync_conf::Settings> corosync_file() const;

  /// These two fail only for a file that the user has named.
  base::Result<Fact<corosync_conf::Settings>> corosync() const;
  base::Result<Fact<SbdSettings>> sbd() const;

  /// Whether open_history() is known to describe the same cluster as the CIB.
  bool has_history() const { return database || is_local() || past; }
  /// The named database, or else this node's history, but never that for a remote cluster.
  base::Result<std::unique_ptr<history::Source>> open_history() const;
};

/// `source` as it was at a time that is written as for --at. kUsage for other text.
base::Result<Source> source_at(const std::string& at, Source source = {});

/// The source that the options above and the CIB_ variables of the environment name.
base::Result<Source> choose_source(const cli::Call& call);

/// Opens a CIB for queries and changes. kNotConnected, with advice, if no cluster answers.
base::Result<std::unique_ptr<client::CibClient>> connect(const client::CibSource& cib);

/// Parses a file, or standard input for "-". kNoSuchFile if it cannot be read.
base::Result<xml::Document> read_xml_file(const std::string& path);

using FailedFencings = std::vector<policy::view::FailedFencing>;

/// The status that `systole status` and the dashboard show, with secrets masked. `plan` was made
/// for `cib`. `failed_fencings` is called only while a node has to be fenced.
policy::view::View status_view(const policy::Plan& plan, xml::Element cib, bool is_partial = false,
                               const std::function<FailedFencings()>& failed_fencings = {},
                               const std::optional<corosync_conf::Settings>& corosync = {});

/// The resource that a user means by `name`. For the primitive or group inside a clone whose
/// instances have other names, that is the clone.
std::optional<policy::RscId> find_explained_resource(const policy::Status& status,
                                                     std::string_view name);

}  // namespace systole::crmd::facts
