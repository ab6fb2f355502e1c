// What a mirror's watcher reads from the kernel, its peer and its disk, and the report that it
// writes.
#include "agents/native/mirror/control/private_text.h"
#include "agents/native/mirror/control/resource_text.h"
#include "agents/native/mirror/control/tunnel_file.h"
#include "agents/native/mirror/core/driver.h"
#include "agents/native/mirror/core/journal_mark.h"
#include "agents/native/mirror/core/peer_message.h"
#include "agents/native/mirror/core/sealed_contents.h"
#include "agents/native/mirror/core/tuning.h"
#include "agents/native/mirror/core/verification.h"
#include "agents/native/mirror/core/write_count.h"
#include "lib/model/drbd_state.h"
#include "lib/model/mirror_report.h"
#include "tests/fuzz/fuzz_target.h"

namespace {

/// What a reader accepts must mean the same after it has been written again.
template <typename Reader>
void read_twice(Reader read, std::string_view text) {
  if (const auto value = read(text); value && read(to_text(*value)) != value) __builtin_trap();
}

}  // namespace

std::vector<std::string> systole::fuzz::seeds() {
  const std::string proc_drbd =
      " 0: cs:SyncSource ro:Primary/Secondary ds:UpToDate/Inconsistent C r-----\n"
      "    ns:1 nr:2 dw:3 dr:4 al:5 bm:0 lo:0 pe:1 ua:0 ap:0 ep:1 wo:f oos:4096\n"
      "\t[==>.................] sync'ed: 15.0% (4096/8192)K\n";
  const mirror::TunnelEnd end{"a", "::1", std::string(44, 'A'), std::string(44, 'B')};
  return {proc_drbd,
          to_text(mirror::Tunnel{7789, true, {end, end}}),
          "call helper name:db conn-name:peer volume:0 helper:split-brain",
          to_text(mirror::PeerMessage{.token = "a", .window_seconds = 9, .is_linked = true}),
          to_text(mirror::VerifyRecord{.first_seen = 1, .verified = 2}),
          to_text(model::MirrorReport()),
          to_text(mirror::SealedContents{"a", "b", "c"}),
          "common { net { a \"b;\"; } } # c\nresource db { on a { disk /dev/a; } on b c { } }"};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace mirror = systole::mirror;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  systole::model::parse_proc_drbd(text, 0);
  mirror::parse_driver(text);
  mirror::tuning_commands({}, text, text);
  mirror::shown_peer_address(text);
  mirror::clears_new_blocks(mirror::thin_pool_in(text));
  mirror::has_own_handler(text, "db");
  mirror::private_text(mirror::with_common_settings(std::string(text), "db", text), "db", "a");
  mirror::with_disk(std::string(text), "a", "/dev/x");
  mirror::endpoint_in(text, "a");
  const mirror::ReadBytes disk = [&](std::uint64_t offset, std::size_t count) {
    return offset <= size && count <= size - offset
               ? std::optional(std::string(text.substr(offset, count)))
               : std::nullopt;
  };
  if (const auto end = mirror::find_journal_end(disk); end && mirror::is_before_mark(disk, *end))
    __builtin_trap();
  read_twice(mirror::parse_journal_mark, text);
  mirror::read_contents(disk, size);
  read_twice(mirror::parse_sealed_contents, text);
  systole::model::DrbdEvents events;
  systole::model::read_event(text, events);
  read_twice(mirror::parse_peer_message, text);
  read_twice(mirror::parse_tunnel, text);
  read_twice(mirror::parse_write_count, text);
  read_twice(mirror::parse_verify_record, text);
  read_twice(systole::model::parse_mirror_report, text);
  return 0;
}
