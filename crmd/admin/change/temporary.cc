#include "crmd/admin/change/temporary.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <thread>

#include "crmd/admin/change/editing.h"
#include "crmd/admin/change/failed_migrations.h"
#include "crmd/admin/change/ownership.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/text/time_text.h"

namespace systole::crmd::change {
namespace {

using base::cat;
using base::Result;

/// The controller may be restarting when the guardian needs it.
constexpr int kRemovalAttempts = 120;

/// A full hour, so that the id of the plan stays the same for a while.
std::string expiry_after(base::Milliseconds timeout) {
  const auto end = std::chrono::ceil<std::chrono::hours>(history::current_time() + timeout);
  const std::string text = text::utc_text(end);
  return cat(text.substr(0, text.find('.')), "Z");
}

void append_location(xml::Element configuration, const std::string& resource,
                     const TemporaryLocation& wanted, base::Milliseconds timeout) {
  xml::Element location = append_with_id(configuration.first_child("constraints"), "rsc_location",
                                         cat(kTemporaryPrefix, resource));
  location.set_attribute("rsc", resource);
  xml::Element rule = append_with_id(location, "rule", cat(location.id(), "-rule"));
  rule.set_attribute("score", wanted.is_ban || wanted.bans_others ? "-INFINITY" : "INFINITY");
  if (wanted.promoted_role) rule.set_attribute("role", promoted_role(configuration));
  xml::Element node = append_with_id(rule, "expression", cat(location.id(), "-node"));
  node.set_attribute("attribute", "#uname");
  const std::string_view comparison = wanted.bans_others ? "ne" : "eq";
  node.set_attribute("operation", wanted.node.empty() ? "defined" : comparison);
  if (!wanted.node.empty()) node.set_attribute("value", wanted.node);
  append_expiry(rule, timeout);
}

bool remove_constraint(facts::Source source, const std::string& resource,
                       const std::string& client) {
  if (!client.empty()) source.cib.client_name = client;
  const auto preview = make_preview({set_temporary({}, resource, std::nullopt), source});
  return preview && (preview->changes.empty() || commit(*preview));
}

[[noreturn]] void guard(int socket, const Application& application, const std::string& resource,
                        const std::string& client) {
  ::setsid();
  // Whatever ends the command's session or unit must not leave the constraint behind.
  for (const int number : {SIGHUP, SIGTERM}) std::signal(number, SIG_IGN);
  // Whoever reads the command's output must not wait for this process.
  ::dup2(socket, STDIN_FILENO);
  const int null = ::open("/dev/null", O_WRONLY);
  for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) ::dup2(null, stream);
  // Without this socket, the controller would remove the constraint before the move is complete.
  ::dup2(ownership_socket(), STDERR_FILENO + 1);
  ::closefrom(STDERR_FILENO + 2);
  char dismissal = 0;
  if (::read(STDIN_FILENO, &dismissal, 1) == 1) ::_exit(0);
  const facts::Source& source = application.source();
  wait_until_settled(source, application.shown().cib.root(),
                     {application.timeout(), scope_of(application.shown()).own});
  static_cast<void>(abandon_failed_migrations(application, resource));
  for (int attempt = 0; attempt < kRemovalAttempts; ++attempt) {
    if (remove_constraint(source, resource, client)) ::_exit(0);
    std::this_thread::sleep_for(std::chrono::seconds(1));
  }
  ::_exit(1);
}

void remove_temporary_below(xml::Element root) {
  std::vector<xml::Element> found = elements_in(root);
  std::erase_if(found, [](xml::Element element) {
    return !element.id().starts_with(kTemporaryPrefix) ||
           !(element.is("rsc_location") || element.is(kInstance) || element.is(kMeta));
  });
  for (xml::Element element : found) element.remove();
}

}  // namespace

void remove_temporary(xml::Element configuration, std::string_view resource) {
  if (const auto found = find_resource(configuration, resource)) remove_temporary_below(*found);
  const xml::Element constraints = configuration.first_child("constraints");
  if (!constraints) return;
  const auto locations = constraints.children("rsc_location");
  for (xml::Element old : std::vector<xml::Element>(locations.begin(), locations.end())) {
    if (old.id().starts_with(kTemporaryPrefix) && old.attribute("rsc") == resource) old.remove();
  }
}

void remove_all_temporary(xml::Element configuration) {
  remove_temporary_below(configuration);
}

void append_expiry(xml::Element rule, base::Milliseconds timeout) {
  xml::Element date = append_with_id(rule, "date_expression", cat(rule.parent().id(), "-expiry"));
  date.set_attribute("operation", "lt");
  date.set_attribute("end", expiry_after(timeout));
}

ChangeRequest set_temporary(base::Milliseconds timeout, const std::string& resource,
                            const std::optional<TemporaryLocation>& location) {
  return {.edit = [=](xml::Element configuration) -> Result<void> {
    if (!configuration.first_child("constraints")) {
      return {base::Errc::kPermission, "you may not read the constraints"};
    }
    remove_temporary(configuration, resource);
    if (location) append_location(configuration, resource, *location, timeout);
    return {};
  }};
}

Result<prediction::Prediction> predict_removal(const Preview& preview) {
  const xml::Document changed = changed_cib(preview);
  const auto snapshot = cib_model::read_snapshot(changed.root(), preview.read_options);
  if (!snapshot) return snapshot.error();
  prediction::ClusterModel cluster(*snapshot);
  prediction::settle(cluster);
  model::Snapshot afterwards = cluster.snapshot();
  std::erase_if(afterwards.constraints, [](const model::Constraint& constraint) {
    const auto* location = std::get_if<model::LocationConstraint>(&constraint);
    return location != nullptr && location->id.starts_with(kTemporaryPrefix);
  });
  return prediction::predict(afterwards);
}

void Guardian::add_to(Plan& plan, const Application& application, const std::string& resource) {
  plan.steps[Phase::kGuardians].push_back(
      {.run = [this, &application, resource] { return start(application, resource); },
       .is_atomic = true});
}

Result<void> Guardian::start(const Application& application, const std::string& resource) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return process::system_error("create a socket", errno);
  }
  socket_ = process::UniqueFd(ends[0]);
  const process::UniqueFd theirs(ends[1]);
  ownership_socket();
  const pid_t child = ::fork();
  if (child < 0) return process::system_error("start a process", errno);
  if (child == 0) guard(theirs.get(), application, resource, client_);
  return {};
}

void Guardian::remove_now(Application& application, const std::string& resource) {
  if (remove_constraint(application.source(), resource, client_)) return dismiss();
  application.add_difference(cat(
      resource, " still has a temporary constraint; if that stays, run: systole start ", resource));
}

void Guardian::dismiss() {
  if (socket_) ::send(socket_.get(), "d", 1, MSG_NOSIGNAL);
}

}  // namespace systole::crmd::change
