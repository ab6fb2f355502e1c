// The four readers of `systole import`. The program's name selects one. A form feed separates
// the files of an input: the first is imported, and the others can be included.
#include <cerrno>
#include <map>
#include <set>
#include <string_view>

#include "lib/import/import.h"
#include "lib/import/words.h"
#include "lib/xml/document.h"
#include "tests/fuzz/fuzz_target.h"

namespace systole::fuzz {
namespace {

/// The four programs are import_FORMAT_fuzz. They share one object file, which is slow to compile.
std::string_view fuzzed_format() {
  const std::string_view program = program_invocation_short_name;
  for (const std::string_view format : {"haresources", "ldirectord", "keepalived"}) {
    if (program.find(format) != std::string_view::npos) return format;
  }
  return "lvs.cf";
}

constexpr std::string_view kLdirectord = R"(checktimeout=3
fallback=127.0.0.1
fork=yes
virtual=192.0.2.1:www
	real=192.0.2.11->192.0.2.13:80 gate 2 "a b", "o(?:k|K)\d{1,2}[a-z\s-]" l:1 u:2
	real=host:81 masq
	request="index.html"
	receive="(?i)Test\.$"
	virtualhost=example.org:80
	scheduler=sh
	schedflags=sh-port
	persistent=60
	netmask=255.255.255.0
virtual6=[2001:db8::1]:53
	real6=[2001:db8::2] ipip
	fallback6=[::1]:53 gate
	ops=yes
virtual=7
	real=192.0.2.11:0 gate
	checktype=external
	checkcommand="/bin/check %"
virtual=192.0.2.2:25
	real=192.0.2.11 gate
	service=simpletcp
	checkport=26
	passwd="x"
)";

constexpr std::string_view kHaresources =
    "one 192.0.2.1/24/eth0:1/192.0.2.255 drbddisk::r0 \\\n"
    "  Filesystem::-Ldata::/srv::ext4::ro ldirectord::2 # comment\n"
    "TWO IPv6addr::2001:db8::1/64 /opt/x::a'b::$c\n\f"
    "node one two\ndeadtime 1500ms\nauto_failback off\nping 192.0.2.254\nping_group g a b\n"
    "respawn hacluster /usr/lib/heartbeat/ipfail\nstonith_host one rps10 /dev/ttyS1 two 0\n"
    "stonith baytech 3\ndeadping 5\ncrm no\nbcast eth0\n\f"
    "virtual=192.0.2.1:80\n\treal=192.0.2.11 gate\n\f192.0.2.3 user secret\n";

constexpr std::string_view kPiranha = R"(primary = 192.0.2.11
primary_private = 10.0.0.1
backup = host
backup_private = 10.0.0.2
backup_active = 1
service = lvs
network = nat
nat_router = 10.0.0.254 eth1:1
nat_nmask = 255.255.255.0
deadtime = 18
syncdaemon = 1
tcp_timeout = 5
monitor_links = 1
active_cmd = "/bin/up 'a b'"
virtual web {
  active = 1
  address = 192.0.2.1 eth0:1
  vip_nmask = 255.255.255.0
  fwmark = 0
  port = www
  persistent = 5
  pmask = 255.255.0.0
  send = "GET / HTTP/1.0\r\n\r\n"
  expect = "HTTP"
  use_regex = 1
  sorry_server = 10.0.0.9
  server a { address = 10.0.0.3
    port = 81
    weight = 2 }
}
failover ftp {
  address = 192.0.2.2 eth0:2
  send_program = "/bin/test %h"
  expect = "OK"
  start_cmd = "/etc/init.d/ftp start"
  stop_cmd = "/etc/init.d/ftp stop"
}
)";

constexpr std::string_view kKeepalived = R"(global_defs {
  router_id one
  script_user nobody
  lvs_sync_daemon eth1 inst A id 3 port 1 group 224.0.0.1
  lvs_timeouts tcp 1 udp 2
}
$NET=192.0.2
$VIP= \
  ${NET}.$N/24 dev eth1 label eth1:x
vrrp_script s { script "/bin/s 'a b'" root
  weight -20 reverse
  fall 2 }
vrrp_track_process p { process a b
  quorum_max 2 }
track_file f { file /f }
vrrp_sync_group G { group { A B }
  notify "/bin/n" }
vrrp_instance A {
  interface eth0
  virtual_router_id 1
  @one priority 150
  @^one nopreempt
  use_vmac
  unicast_src_ip 192.0.2.9
  virtual_ipaddress {
    ~SEQ(N, 1, 2) $VIP
  }
  virtual_routes { 10.0.0.0/8 via 192.0.2.254 or 192.0.2.253
    src 192.0.2.1 to 10.1.0.0/16 dev eth0 }
  virtual_rules { from 192.0.2.1 table 1 }
}
vrrp_instance B { notify_master m
  virtual_ipaddress_excluded { fe80::1 dev eth0 } }
vrrp_instance C {
  virtual_ipaddress {
    ~LST({A, B}, {1, 2}, {3, 4}) 10.0.$A.$B
  }
  track_script { s }
  track_process { p weight 3 }
  track_file { f }
  track_interface { eth2 }
}
include 1
)";

constexpr std::string_view kKeepalivedInclude = R"(virtual_server_group g { 192.0.2.1-3 80
  fwmark 1 }
virtual_server group g {
  lb_algo sh
  sh-port
  lb_kind TUN type gue port 1
  persistence_granularity 255.0.0.0
  sorry_server 10.0.0.9 80
  quorum 2
  real_server 10.0.0.1 80 {
    uthreshold 2
    SSL_GET { url { path /a
      status_code 200-204
      regex "a\w+"
      regex_options ignore_case
      digest 0123456789abcdef0123456789abcdef } }
    MISC_CHECK { misc_path "x %"
      misc_dynamic }
    UDP_CHECK { payload 00 ff
      require_reply }
    SMTP_CHECK { host { connect_ip 10.0.0.2 } }
    DNS_CHECK { type A }
    PING_CHECK
    TCP_CHECK { connect_port 1
      retry 2 }
  }
}
include *
)";

bool has_distinct_ids(xml::Element element, std::set<std::string>& ids) {
  const std::string id(element.attribute_or("id", ""));
  if (!id.empty() && !ids.insert(id).second) return false;
  for (const xml::Element child : element.children()) {
    if (!has_distinct_ids(child, ids)) return false;
  }
  return true;
}

void convert_and_check(const importer::Words& texts, const importer::Options& options) {
  std::map<std::string, std::string> files = {{"/etc/hosts", "192.0.2.99 host\n"},
                                              {"/etc/services", "http 80/tcp www\n"}};
  for (std::size_t at = 0; at < texts.size(); ++at) files[std::to_string(at)] = texts[at];
  std::vector<importer::Source> sources = {{"0", texts[0]}};
  if (fuzzed_format() == "haresources") sources.push_back({"1", files["1"]});
  const importer::Files access = {[&](const std::string& path) -> base::Result<std::string> {
                                    const auto found = files.find(path);
                                    if (found == files.end())
                                      return {base::Errc::kNoSuchFile, "no such file"};
                                    return found->second;
                                  },
                                  [&](const std::string&) {
                                    return files.contains("2") ? importer::Words{"2"}
                                                               : importer::Words();
                                  }};
  const auto converted =
      importer::convert(*importer::format_named(fuzzed_format()), sources, options, access);
  if (!converted) {
    CHECK(!converted.error().message.empty());
    return;
  }
  auto document = xml::Document::parse(converted->cib);
  CHECK(document.ok());
  std::set<std::string> ids;
  CHECK(has_distinct_ids(document->root(), ids));
  for (const importer::ReportEntry& entry : converted->report.entries) CHECK(!entry.reason.empty());
  CHECK(!importer::report_text(converted->report).empty());
}

}  // namespace

std::vector<std::string> seeds() {
  if (fuzzed_format() == "haresources") return {std::string(kHaresources)};
  if (fuzzed_format() == "ldirectord") return {std::string(kLdirectord)};
  if (fuzzed_format() == "keepalived") {
    return {std::string(kKeepalived) + "\f" + std::string(kKeepalivedInclude),
            std::string(kKeepalivedInclude)};
  }
  return {std::string(kPiranha), std::string(kPiranha) + "service = fos\n"};
}

}  // namespace systole::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace systole;
  const importer::Words texts =
      importer::split_fields(std::string_view(reinterpret_cast<const char*>(data), size), "\f");
  // The size chooses the options, so that the inputs stay plain configuration files.
  importer::Options options{.lenient = size % 4 != 0};
  if (size % 3 != 0) options.nodes = {{"one"}, {"two"}};
  fuzz::convert_and_check(texts, options);
  return 0;
}
