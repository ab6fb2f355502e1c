#include "crmd/admin/mirrors/resource_file.h"

#include <algorithm>
#include <array>
#include <vector>

#include "agents/native/mirror/control/resource_syntax.h"
#include "agents/native/mirror/control/settings.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

using mirror::resource_words;
using Words = std::vector<std::string_view>;

constexpr int kFirstDrbdPort = 7789;
constexpr std::string_view kFencingOn = "fencing resource-and-stonith;";
constexpr std::string_view kFencingOff = "fencing dont-care;";
/// With "consensus", a primary resyncs a peer that was promoted but has written nothing.
constexpr std::array<std::string_view, 2> kAddedNetSettings = {"        after-sb-1pri consensus;\n",
                                                               "        verify-alg sha256;\n"};

std::string handler_line() {
  return base::cat("        fence-peer \"", mirror::kProgramPath, " fence-peer\";\n");
}

std::string_view find_address(std::string_view text, std::string_view address) {
  for (const std::string_view word : resource_words(text)) {
    if (word.starts_with(base::cat(address, ":"))) return word.substr(0, address.size());
    if (word.starts_with(base::cat("[", address, "]:"))) return word.substr(1, address.size());
  }
  return {};
}

std::string end_text(const MirrorEnd& end, int port) {
  const bool is_ipv6 = end.address.find(':') != std::string::npos;
  const bool has_alias = !end.host_name.empty() && end.host_name != end.node &&
                         mirror::is_same_host(end.host_name, end.node) &&
                         mirror::is_mirror_name(end.host_name);
  return base::cat("    on ", end.node, has_alias ? " " + end.host_name : "", " {\n        disk \"",
                   end.disk, "\";\n        address ",
                   is_ipv6 ? base::cat("ipv6 [", end.address, "]") : end.address, ":", port,
                   ";\n    }\n");
}

}  // namespace

std::string resource_text(const MirrorSpec& spec) {
  return base::cat(
      mirror::kResourceHeading,
      " Only the cluster may start this resource.\n"
      "resource ",
      spec.name, " {\n    device /dev/drbd", spec.minor,
      ";\n"
      "    meta-disk internal;\n"
      "    net {\n"
      "        protocol C;\n",
      kAddedNetSettings[0], kAddedNetSettings[1],
      "        cram-hmac-alg sha256;\n"
      "        shared-secret \"",
      spec.secret,
      "\";\n"
      "        # Writes and takeovers wait until a silent peer has missed a ping for 2.0 s.\n"
      "        ping-timeout 20;\n"
      "        ping-int 1;\n"
      "        # A peer that answers pings has 20 times 0.9 s for a write.\n"
      "        timeout 9;\n"
      "        ko-count 20;\n"
      "        connect-int 3;\n"
      "        after-sb-0pri discard-zero-changes;\n"
      "    }\n"
      "    disk {\n"
      "        ",
      kFencingOn,
      "\n"
      "        # The cluster chooses the rates of a resync, unless you change or add one here.\n"
      "        c-fill-target 1M;\n"
      "        c-min-rate 20M;\n"
      "    }\n"
      "    handlers {\n",
      handler_line(), "    }\n", end_text(spec.ends[0], spec.port),
      end_text(spec.ends[1], spec.port), "}\n");
}

std::string with_fencing(std::string text, DrbdFencing fencing) {
  const bool on = fencing == DrbdFencing::kOn;
  const std::string_view other = on ? kFencingOff : kFencingOn;
  if (const std::size_t at = text.find(other); at != std::string::npos) {
    text.replace(at, other.size(), on ? kFencingOn : kFencingOff);
  }
  return text;
}

std::string for_native_agent(std::string_view text) {
  const Words all = resource_words(text);
  std::string result;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
    text.remove_prefix(line.size());
    const Words words = resource_words(line);
    const std::string_view code = line.substr(0, line.find('#'));
    const bool is_one_setting = words.size() >= 2 && std::ranges::count(code, ';') == 1 &&
                                code.find_first_of("{}") == std::string_view::npos;
    if (is_one_setting && words[1].ends_with("/crm-unfence-peer.sh")) continue;
    result += is_one_setting && words[1].ends_with("/crm-fence-peer.sh") ? handler_line()
                                                                         : std::string(line);
    if (!is_one_setting || words[0] != "protocol") continue;
    for (const std::string_view setting : kAddedNetSettings) {
      if (std::ranges::count(all, resource_words(setting).front()) == 0) result += setting;
    }
  }
  return result;
}

base::Result<void> check_for_native_agent(std::string_view name, std::string_view text) {
  const Words words = resource_words(text);
  for (const std::string& setting :
       {handler_line(), std::string(kFencingOn), std::string("protocol C;")}) {
    const Words wanted = resource_words(setting);
    if (std::search(words.begin(), words.end(), wanted.begin(), wanted.end()) != words.end())
      continue;
    return {
        base::Errc::kUnsupported,
        base::cat(resource_path(name),
                  " has been edited, and needs this setting on both nodes: ", base::trim(setting))};
  }
  return {};
}

std::string with_address(std::string text, std::string_view from, std::string_view to) {
  const std::string_view old = find_address(text, from);
  if (!old.empty())
    text.replace(static_cast<std::size_t>(old.data() - text.data()), old.size(), to);
  return text;
}

bool has_address(std::string_view text, std::string_view address) {
  return !find_address(text, address).empty();
}

int free_minor(std::string_view used) {
  const Words words = resource_words(used);
  for (int minor = 0;; ++minor) {
    const std::string number = base::cat(minor);
    const auto names_it = [&](std::string_view a, std::string_view b) {
      return (a == "minor" && b == number) || b == base::cat("/dev/drbd", number);
    };
    if (std::ranges::adjacent_find(words, names_it) == words.end()) return minor;
  }
}

int free_port(std::string_view used) {
  const Words words = resource_words(used);
  for (int port = kFirstDrbdPort;; ++port) {
    const std::string ending = base::cat(":", port);
    const auto has_it = [&](std::string_view word) { return word.ends_with(ending); };
    if (std::ranges::none_of(words, has_it)) return port;
  }
}

}  // namespace systole::crmd::mirrors
