#include "crmd/admin/cli/fence/witness_request.h"

#include <algorithm>
#include <cctype>
#include <map>

#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::crmd::fence_command {
namespace {

constexpr std::chrono::seconds kRenewalPeriod = std::chrono::days(60);

bool is_host_text(std::string_view text, std::string_view punctuation) {
  return !text.empty() && !text.starts_with('-') && std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           punctuation.find(c) != std::string_view::npos;
  });
}

base::Result<void> read_etcd_urls(std::string_view list, std::vector<std::string>& urls) {
  for (std::string_view url : base::split(list, ",")) {
    if (url.ends_with('/')) url.remove_suffix(1);
    const bool is_http = url.starts_with("https://") || url.starts_with("http://");
    // The URL is not repeated, because it may contain a password.
    if (!is_http || !is_host_text(url.substr(url.find('/') + 2), ".-_:[]")) {
      return {base::Errc::kUsage,
              "a URL of etcd has the form https://HOST:PORT, without a user or a path"};
    }
    if (std::ranges::count(urls, url) == 0) urls.emplace_back(url);
  }
  return {};
}

base::Result<void> read_tls_word(const std::string& word, fences::TlsFiles& tls) {
  const std::map<std::string, std::string*> targets = {
      {"ca=", &tls.authority}, {"cert=", &tls.certificate}, {"key=", &tls.key}};
  const auto target = targets.find(word.substr(0, word.find('=') + 1));
  if (target == targets.end() || !target->second->empty()) {
    return {
        base::Errc::kUsage,
        "after the URLs, which commas separate, give ca=FILE, cert=FILE and key=FILE once each"};
  }
  const std::string path = word.substr(target->first.size());
  auto text = process::read_file(path);
  if (!text) return text.error();
  const bool is_key = target->second == &tls.key;
  if (text->find(is_key ? "PRIVATE KEY-----" : "CERTIFICATE-----") == std::string::npos ||
      (is_key && text->find("ENCRYPTED") != std::string::npos)) {
    return {
        base::Errc::kInvalidArgument,
        base::cat(path, " has no ", is_key ? "unencrypted key" : "certificate", " in PEM format")};
  }
  *target->second = *std::move(text);
  return {};
}

}  // namespace

base::Result<WitnessRequest> read_witness_request(const std::vector<std::string>& words) {
  if (words.empty() || words.front().find("://") == std::string::npos) {
    if (words.size() == 1 && is_host_text(words.front(), ".-_:@"))
      return WitnessRequest{.host = words.front()};
    return {base::Errc::kUsage,
            "name one third machine as [USER@]HOST, or the URLs of an existing etcd"};
  }
  WitnessRequest request;
  base::Result<void> done = read_etcd_urls(words.front(), request.urls);
  for (std::size_t i = 1; done && i < words.size(); ++i)
    done = read_tls_word(words[i], request.tls);
  if (!done) return done.error();
  if (request.tls.certificate.empty() != request.tls.key.empty())
    return {base::Errc::kUsage, "give both cert=FILE and key=FILE"};
  return request;
}

std::string host_of_url(std::string_view url) {
  url.remove_prefix(url.find('/') + 2);
  return std::string(url.starts_with('[') ? url.substr(1, url.find(']') - 1)
                                          : url.substr(0, url.find(':')));
}

bool ends_soon(const model::WitnessReport& report, std::int64_t now) {
  return report.expires && *report.expires < now + kRenewalPeriod.count();
}

std::string reason_to_replace(const WitnessRequest& request, const fences::WitnessNodes& nodes,
                              std::int64_t now) {
  const bool is_own = !request.host.empty();
  for (const fences::WitnessNode& node : nodes) {
    if (node.settings.urls.empty()) return node.machine->name() + " lacks its settings";
    if (node.settings.host != request.host || (!is_own && node.settings.urls != request.urls))
      return "you have named another one";
    if (node.settings != nodes.front().settings || node.tls != nodes.front().tls)
      return "its files differ between the nodes";
    if (!is_own && node.tls != request.tls) return "you have given other certificates";
    if (!node.report.trouble.empty()) return fences::trouble_clause(node.report);
    if (node.report.id != node.settings.id) return "an earlier replacement is unfinished";
    if (is_own && ends_soon(node.report, now)) return "a certificate ends within 60 days";
  }
  return "";
}

}  // namespace systole::crmd::fence_command
