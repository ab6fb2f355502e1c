#include "crmd/facts/source.h"

#include <unistd.h>

#include <utility>
#include <vector>

#include "crmd/facts/contradictions.h"
#include "crmd/facts/daemons.h"
#include "crmd/facts/fencing_status.h"
#include "crmd/facts/takeovers.h"
#include "crmd/facts/witness_reports.h"
#include "crmd/health/judge.h"
#include "lib/base/iso8601.h"
#include "lib/base/strings.h"
#include "lib/cib/properties.h"
#include "lib/cib/read_only_account.h"
#include "lib/cib/storage_notices.h"
#include "lib/cib_model/waits_reader.h"
#include "lib/cli/local_time.h"
#include "lib/client/file_input.h"
#include "lib/corosync_conf/source.h"
#include "lib/history/access_filter.h"
#include "lib/history/open_source.h"
#include "lib/ipc/credentials.h"
#include "lib/model/emergency.h"
#include "lib/model/readiness.h"
#include "lib/text/masking.h"
#include "lib/text/time_text.h"
#include "policy/status/queries.h"
#include "policy/view/build_view.h"

namespace systole::crmd::facts {
namespace {

using base::cat;
using base::Errc;
using base::Result;

constexpr std::size_t kLargestSettings = 1 << 20;

Result<xml::Document> read_document(const Source& source) {
  if (source.past) {
    const auto history = source.open_history();
    const auto text = history ? (*history)->state_at(*source.past) : history.error();
    return text ? xml::Document::parse(*text) : text.error();
  }
  if (source.is_saved) return read_xml_file(source.cib.file);
  const auto cib = connect(source.cib);
  return cib ? (*cib)->query() : cib.error();
}

Result<SbdSettings> read_sbd_file(const std::string& path) {
  const auto file = client::read_input_file(path, kLargestSettings);
  if (!file) return file.error();
  auto settings = parse_sbd_settings(file->text);
  if (!settings) return {settings.error().code, cat(path, ": ", settings.error().message)};
  return settings;
}

template <typename T>
Result<Fact<T>> as_fact(Result<T> read, bool is_named) {
  if (read) return Fact<T>{.value = *std::move(read)};
  if (is_named) return read.error();
  return Fact<T>{.why_missing = read.error().message};
}

Result<Source> choose_past(const cli::Call& call, const std::string& at, Source source) {
  if (call.has(kLive) || call.has(kFile) || call.has(kPipe) || call.has(kDate)) {
    return {Errc::kUsage, "--at cannot be combined with -L, -x, -p or -t"};
  }
  return source_at(at, std::move(source));
}

bool hides_configuration_from(const std::string& user, xml::Element cib) {
  // Of an element that the user may not read, the cluster shows at most the id.
  const xml::Element configuration = cib.first_child("configuration");
  if (!configuration) return true;
  const bool unfiltered = cib.attribute("epoch") && configuration.first_child("crm_config") &&
                          !cib::access_control_enabled(cib);
  if (unfiltered) return false;
  return !configuration.first_child("acls") ||
         !history::AccessFilter({user, ipc::groups_listing(user)}, cib).sees_all_configuration();
}

}  // namespace

Origin Source::origin() const {
  if (past) return Origin::kPast;
  if (!cib.file.empty()) return Origin::kFile;
  return cib.remote ? Origin::kRemote : Origin::kLocal;
}

Result<void> Source::require_node(std::string_view needed_for) const {
  if (client::place_of(cib) != client::CibPlace::kElsewhere) return {};
  return {Errc::kUsage,
          cat("CIB_port is set, but ", needed_for, " is available only on a node of the cluster")};
}

std::string Source::heading() const {
  if (!past) return {};
  return cat("As recorded at ", cli::sortable_time_text(read_options().now), "\n\n");
}

cib_model::ReadOptions Source::read_options() const {
  const base::Timestamp now = date.value_or(cli::local_now());
  return {.now = now.seconds,
          .utc_offset = now.utc_offset,
          .explicit_now = date.has_value(),
          .from_file = is_saved};
}

Result<Cib> Source::read_cib() const {
  auto document = read_document(*this);
  if (!document) return document.error();
  const bool partial = is_partial(document->root());
  auto snapshot = read_snapshot(document->root(), partial);
  if (!snapshot) return snapshot.error();
  return Cib{*std::move(document), std::make_unique<model::Snapshot>(*std::move(snapshot)),
             partial};
}

std::string Source::reading_user() const {
  if (past) return database ? std::string() : ipc::user_name(geteuid());
  if (is_saved) return {};
  // Only a privileged user can ask on behalf of another.
  std::string other = client::user_of({});
  if (!is_cluster()) return other;
  const std::string user = cib.remote ? cib.remote->user : ipc::user_name(geteuid());
  return cib::is_exempt(user) && !other.empty() ? other : user;
}

bool Source::hides_configuration(xml::Element root) const {
  const std::string user = reading_user();
  if (cib::is_exempt(user)) return false;
  if (!past) return hides_configuration_from(user, root);
  // Today's rules apply to the past.
  const auto present = read_document(Source());
  return !present || hides_configuration_from(user, present->root());
}

bool Source::is_partial(xml::Element root) const {
  // A user who may read the root and has no rule that denies sees the status too.
  return hides_configuration(root) || (!root.attribute("epoch") && !cib::is_exempt(reading_user()));
}

Result<model::Snapshot> Source::read_snapshot(xml::Element root, bool is_partial) const {
  auto snapshot = cib_model::read_snapshot(root, read_options());
  if (!snapshot) return snapshot;
  // A plan takes the mask for a matching digest, but only in a saved state.
  if (is_partial || cib::is_read_only_account(reading_user())) snapshot->from_file = true;
  for (model::NodeState& state : snapshot->states) {
    for (model::HistoryResource& resource : state.history) {
      for (model::HistoryOperation& operation : resource.operations) {
        if (is_partial) operation.digest = text::kMask;
        if (operation.exit_reason.empty()) continue;
        operation.exit_reason = snapshot->pool->keep(text::mask_text(operation.exit_reason));
      }
    }
  }
  return snapshot;
}

Result<Fact<corosync_conf::Settings>> Source::corosync() const {
  if (corosync_conf) return as_fact(corosync_conf::read_file(*corosync_conf), true);
  // Corosync refuses the dashboard's account, and would log each attempt.
  if (is_local() && cib::is_read_only_account(reading_user()))
    return as_fact(corosync_conf::read_file(corosync_conf::kDefaultPath), false);
  if (is_local()) return as_fact(Daemons::current().running_corosync(), false);
  return Fact<corosync_conf::Settings>{.why_missing = "give --corosync-conf FILE"};
}

std::optional<corosync_conf::Settings> Source::corosync_file() const {
  if (!corosync_conf && !is_local()) return std::nullopt;
  auto read = corosync_conf::read_file(corosync_conf.value_or(corosync_conf::kDefaultPath));
  return read ? std::optional(*std::move(read)) : std::nullopt;
}

Result<Fact<SbdSettings>> Source::sbd() const {
  if (sbd_config) return as_fact(read_sbd_file(*sbd_config), true);
  if (is_local()) return as_fact(read_sbd_file(sbd_path()), false);
  return Fact<SbdSettings>{.why_missing = "give --sbd-config FILE"};
}

Result<std::unique_ptr<history::Source>> Source::open_history() const {
  if (database) return history::open_file(*database);
  if (const auto here = require_node("the history"); !here) return here.error();
  return Daemons::current().open_history();
}

Result<Source> source_at(const std::string& at, Source source) {
  const history::Time now = history::current_time();
  const auto time = text::parse_time(at, now);
  if (!time) return {Errc::kUsage, time.error().message};
  if (*time > now) {
    return {Errc::kUsage, cat("'", at, "' is in the future; use -t to plan for a later time")};
  }
  source.past = *time;
  source.date =
      cli::local_time(std::chrono::floor<std::chrono::seconds>(*time).time_since_epoch().count());
  // As for any saved CIB, parameters that differ only in masked secrets count as unchanged.
  source.is_saved = true;
  return source;
}

Result<Source> choose_source(const cli::Call& call) {
  Source source{.cib = client::cib_source_from_environment(call.program()),
                .corosync_conf = call.value(kCorosyncConf),
                .sbd_config = call.value(kSbdConfig),
                .database = call.value(kDatabase)};
  if (const auto at = call.value(kAt)) return choose_past(call, *at, std::move(source));
  if (const auto date = call.value(kDate)) {
    const auto time = base::parse_timestamp(*date, cli::local_now());
    if (!time) {
      return {Errc::kUsage, cat("'", *date, "' is not a valid date; use ISO 8601, such as ",
                                "2026-11-21 03:12:00")};
    }
    source.date = *time;
  }
  if (call.has(kLive)) source.cib.file.clear();
  if (const auto file = call.has(kPipe) ? "-" : call.value(kFile)) {
    // An unset shell variable must not turn a dry run on a file into a change of the cluster.
    if (file->empty()) return {Errc::kNoSuchFile, "the file name of --xml-file is empty"};
    source.cib.file = *file;
    source.is_saved = true;
  }
  return source;
}

Result<std::unique_ptr<client::CibClient>> connect(const client::CibSource& cib) {
  auto opened = Daemons::current().open_cib(cib);
  if (opened || !cib.file.empty()) return opened;
  base::Error error = opened.error();
  // Pacemaker's tools have no code for a refused connection, so the client gives the generic one.
  if (cib.remote && error.code == Errc::kInternal) error.code = Errc::kNotConnected;
  error.message.insert(0, "could not reach the cluster: ");
  if (error.code == Errc::kPermission && !cib.remote) {
    error.message += "\nRun the command with sudo, or as a member of the group haclient.";
  }
  if (error.code != Errc::kNotConnected) return error;
  if (!cib.remote && ::access(std::string(model::kEmergencyFolder).c_str(), F_OK) == 0) {
    error.message += base::cat("\nThis node ", model::kEmergencyAdvice);
    return error;
  }
  error.message +=
      cib.remote
          ? "\nCheck CIB_server and CIB_port, and that the cluster listens on that port."
          : "\nCheck that the cluster runs on this node: systemctl status corosync pacemaker";
  return error;
}

Result<xml::Document> read_xml_file(const std::string& path) {
  const auto file = client::read_input_file(path);
  if (!file && (path == "-" || file.error().code == Errc::kTooLarge)) return file.error();
  if (!file) return {Errc::kNoSuchFile, file.error().message};
  auto document = xml::Document::parse(file->text);
  if (document || path == "-") return document;
  return {document.error().code, cat("'", path, "': ", document.error().message)};
}

policy::view::View status_view(const policy::Plan& plan, xml::Element cib, bool is_partial,
                               const std::function<FailedFencings()>& failed_fencings,
                               const std::optional<corosync_conf::Settings>& corosync) {
  std::vector<policy::view::NodeStorage> storage;
  if (const xml::Element status = cib.first_child("status")) {
    for (const xml::Element node : status.children("node_state")) {
      const cib::StorageNotices notices = cib::read_storage_notices(node);
      storage.push_back({std::string(node.id()), notices.conflict_files, notices.disk_error});
    }
  }
  policy::view::View view = policy::view::build_view(plan, storage, cib_model::read_waits(cib));
  for (policy::view::Node& node : view.nodes) {
    for (auto& [name, value] : node.attributes) value = text::mask_value(name, value);
  }
  if (failed_fencings && awaits_fencing(view)) add_failed_fencings(failed_fencings(), view);
  if (is_partial) {
    mark_as_partial(view);
  } else {
    add_fencing_status(*plan.status, cib, corosync, view);
  }
  add_witness_status(cib, corosync, view);
  if (!is_partial) {
    view.accepted = cib::property_text(cib, model::kAcceptedProperty);
    add_readiness(*plan.status, find_takeovers(plan, view, corosync), view);
    add_contradictions(*plan.status, view);
  }
  health::judge(view);
  return view;
}

std::optional<policy::RscId> find_explained_resource(const policy::Status& status,
                                                     std::string_view name) {
  if (const auto found = policy::find_resource(status, name)) return found;
  for (std::uint32_t index = 0; index < status.resources.size(); ++index) {
    if (status.resources[index].base_id != name) continue;
    return policy::top_of(status, policy::RscId(index), true);
  }
  return std::nullopt;
}

}  // namespace systole::crmd::facts
