#include "tests/unit/lib/cluster/fake_corosync.h"

#include <corosync/cfg.h>
#include <corosync/cmap.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>
#include <sys/eventfd.h>

#include <cstring>
#include <deque>

namespace systole::cluster::test {
namespace {

/// What the libraries remember of their client.
struct Connections {
  int cmap_fd = eventfd(0, EFD_NONBLOCK);
  int quorum_fd = eventfd(0, EFD_NONBLOCK);
  int votes_fd = eventfd(0, EFD_NONBLOCK);
  int cfg_fd = eventfd(0, EFD_NONBLOCK);
  std::set<std::string> tracked;
  cmap_notify_fn_t cmap_notify = nullptr;
  void* cmap_context = nullptr;
  std::deque<std::string> iteration;
  quorum_notification_fn_t quorum_notify = nullptr;
  const void* quorum_context = nullptr;
};

Connections& connections() {
  static Connections instance;
  return instance;
}

cs_error_t admit(const std::string& request) {
  FakeCorosync& corosync = fake_corosync();
  return corosync.busy && corosync.refused.insert(request).second ? CS_ERR_TRY_AGAIN : CS_OK;
}

cs_error_t look_up(const std::string& key, std::string& value) {
  if (admit(key) != CS_OK) return CS_ERR_TRY_AGAIN;
  const auto found = fake_corosync().keys.find(key);
  if (found == fake_corosync().keys.end()) return CS_ERR_NOT_EXIST;
  value = found->second;
  return CS_OK;
}

bool take_event(int fd) {
  eventfd_t count = 0;
  return eventfd_read(fd, &count) == 0;
}

}  // namespace

FakeCorosync& fake_corosync() {
  static FakeCorosync instance;
  return instance;
}

void change_key(const std::string& key, const std::string& value) {
  fake_corosync().keys[key] = value;
  for (const std::string& prefix : connections().tracked) {
    if (key.starts_with(prefix)) eventfd_write(connections().cmap_fd, 1);
  }
}

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name,readability-non-const-parameter)
extern "C" {

cs_error_t cmap_initialize(cmap_handle_t*) {
  connections().tracked.clear();
  return admit(__func__);
}

cs_error_t cmap_get_string(cmap_handle_t, const char* key, char** value) {
  std::string text;
  const cs_error_t code = look_up(key, text);
  if (code == CS_OK) *value = strdup(text.c_str());
  return code;
}

cs_error_t cmap_get_uint32(cmap_handle_t, const char* key, std::uint32_t* value) {
  std::string text;
  const cs_error_t code = look_up(key, text);
  if (code == CS_OK) *value = static_cast<std::uint32_t>(std::stoul(text));
  return code;
}

cs_error_t cmap_set_uint8(cmap_handle_t, const char*, std::uint8_t) {
  return admit(__func__);
}

cs_error_t cmap_iter_init(cmap_handle_t, const char* prefix, cmap_iter_handle_t*) {
  connections().iteration.clear();
  for (const auto& [key, value] : fake_corosync().keys) {
    if (key.starts_with(prefix)) connections().iteration.push_back(key);
  }
  return admit(__func__);
}

cs_error_t cmap_iter_next(cmap_handle_t, cmap_iter_handle_t, char* key, std::size_t*,
                          cmap_value_types_t*) {
  std::deque<std::string>& keys = connections().iteration;
  if (keys.empty()) return CS_ERR_NO_SECTIONS;
  if (keys.size() == 2 && admit(__func__) != CS_OK) return CS_ERR_TRY_AGAIN;
  std::memcpy(key, keys.front().c_str(), keys.front().size() + 1);
  keys.pop_front();
  return CS_OK;
}

cs_error_t cmap_track_add(cmap_handle_t, const char* prefix, std::int32_t, cmap_notify_fn_t notify,
                          void* context, cmap_track_handle_t*) {
  if (admit(__func__) != CS_OK) return CS_ERR_TRY_AGAIN;
  connections().tracked.insert(prefix);
  connections().cmap_notify = notify;
  connections().cmap_context = context;
  return CS_OK;
}

cs_error_t cmap_fd_get(cmap_handle_t, int* fd) {
  *fd = connections().cmap_fd;
  return CS_OK;
}

cs_error_t cmap_dispatch(cmap_handle_t, cs_dispatch_flags_t) {
  if (take_event(connections().cmap_fd)) {
    connections().cmap_notify(0, 0, CMAP_TRACK_MODIFY, "", {}, {}, connections().cmap_context);
  }
  return CS_OK;
}

cs_error_t corosync_cfg_initialize(corosync_cfg_handle_t*, const corosync_cfg_callbacks_t*) {
  return admit(__func__);
}

cs_error_t corosync_cfg_local_get(corosync_cfg_handle_t, unsigned* node) {
  *node = 1;
  return admit(__func__);
}

cs_error_t corosync_cfg_fd_get(corosync_cfg_handle_t, std::int32_t* fd) {
  *fd = connections().cfg_fd;
  return CS_OK;
}

cs_error_t corosync_cfg_trackstart(corosync_cfg_handle_t, std::uint8_t) {
  return admit(__func__);
}

cs_error_t quorum_initialize(quorum_handle_t*, quorum_callbacks_t* callbacks, std::uint32_t* type) {
  connections().quorum_notify = callbacks->quorum_notify_fn;
  *type = QUORUM_SET;
  return admit(__func__);
}

cs_error_t quorum_context_set(quorum_handle_t, const void* context) {
  connections().quorum_context = context;
  return CS_OK;
}

cs_error_t quorum_context_get(quorum_handle_t, const void** context) {
  *context = connections().quorum_context;
  return CS_OK;
}

cs_error_t quorum_fd_get(quorum_handle_t, int* fd) {
  *fd = connections().quorum_fd;
  return CS_OK;
}

cs_error_t quorum_trackstart(quorum_handle_t, unsigned) {
  if (admit(__func__) != CS_OK) return CS_ERR_TRY_AGAIN;
  eventfd_write(connections().quorum_fd, 1);
  return CS_OK;
}

cs_error_t quorum_dispatch(quorum_handle_t, cs_dispatch_flags_t) {
  std::uint32_t member = 1;
  if (take_event(connections().quorum_fd)) connections().quorum_notify(0, 1, 0, 1, &member);
  return CS_OK;
}

cs_error_t votequorum_initialize(votequorum_handle_t*, votequorum_callbacks_t*) {
  return admit(__func__);
}

cs_error_t votequorum_getinfo(votequorum_handle_t, unsigned, votequorum_info* info) {
  info->flags = fake_corosync().flags;
  info->node_expected_votes = fake_corosync().expected_votes;
  return admit(__func__);
}

cs_error_t votequorum_fd_get(votequorum_handle_t, int* fd) {
  *fd = connections().votes_fd;
  return CS_OK;
}

cs_error_t votequorum_trackstart(votequorum_handle_t, std::uint64_t, unsigned) {
  return admit(__func__);
}

}  // extern "C"
// NOLINTEND(readability-inconsistent-declaration-parameter-name,readability-non-const-parameter)

}  // namespace systole::cluster::test
