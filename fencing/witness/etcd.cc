#include "fencing/witness/etcd.h"

#include <curl/curl.h>
#include <gnutls/gnutls.h>
#include <gnutls/x509.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "lib/base/strings.h"
#include "lib/model/witness.h"
#include "lib/process/boot_clock.h"
#include "lib/process/file.h"
#include "lib/witness/etcd_version.h"

namespace systole::witness {
namespace {

using Json = nlohmann::json;

constexpr std::size_t kLongestAnswer = 65536;
/// With several members, one that hangs must not use up the time of a call.
constexpr Milliseconds kFirstMemberTimeout{600};
/// etcd flushes its disk for each transaction, even for one whose condition is false.
constexpr std::chrono::minutes kTrialWriteInterval{30};
constexpr long kHttpOk = 200;
constexpr long kHttpUnauthorized = 401;
constexpr long kHttpForbidden = 403;
constexpr long kHttpNotFound = 404;

gnutls_datum_t datum_of(std::string& text) {
  return {reinterpret_cast<unsigned char*>(text.data()), static_cast<unsigned>(text.size())};
}

std::string convert(int (*function)(const gnutls_datum_t*, gnutls_datum_t*), std::string text) {
  const gnutls_datum_t in = datum_of(text);
  gnutls_datum_t out{};
  if (text.empty() || function(&in, &out) < 0) return {};
  std::string result(reinterpret_cast<char*>(out.data), out.size);
  gnutls_free(out.data);
  return result;
}

std::optional<std::int64_t> earlier(std::optional<std::int64_t> a, std::optional<std::int64_t> b) {
  return a && b ? std::min(a, b) : std::max(a, b);
}

/// Of the first certificate in the text.
std::optional<std::int64_t> end_of_certificate(std::string pem) {
  gnutls_x509_crt_t certificate = nullptr;
  if (pem.empty() || gnutls_x509_crt_init(&certificate) < 0) return std::nullopt;
  const gnutls_datum_t data = datum_of(pem);
  const bool is_read = gnutls_x509_crt_import(certificate, &data, GNUTLS_X509_FMT_PEM) == 0;
  const std::int64_t end = is_read ? gnutls_x509_crt_get_expiration_time(certificate) : -1;
  gnutls_x509_crt_deinit(certificate);
  return end > 0 ? std::optional(end) : std::nullopt;
}

std::optional<std::int64_t> end_of_own_certificates(const std::string& id) {
  const Credentials files = credentials_of(id);
  return earlier(end_of_certificate(process::read_file(files.authority).value_or("")),
                 end_of_certificate(process::read_file(files.certificate).value_or("")));
}

std::size_t append_answer(char* data, std::size_t /*one*/, std::size_t size, void* text) {
  return static_cast<std::string*>(text)->append(data, size).size() < kLongestAnswer ? size : 0;
}

/// The member `name`, or the last element of that array. Null if there is none.
const Json& part_of(const Json& object, const char* name) {
  static const Json kNull;
  const auto found = object.find(name);
  if (found == object.end()) return kNull;
  return found->is_array() && !found->empty() ? found->back() : *found;
}

std::string text_in(const Json& object, const char* name) {
  const Json& part = part_of(object, name);
  return part.is_string() ? part.get<std::string>() : "";
}

std::string key_member(const std::string& id) {
  return base::cat(R"("key":")", convert(gnutls_base64_encode2, "/systole/witness/" + id), "\"");
}

/// Both branches end with a read. A key that does not exist has the revision 0, and none has -1.
std::string transaction_for(const RecordCall& call, const std::string& key) {
  const std::string read = base::cat(R"({"request_range":{)", key, "}}");
  return base::cat(R"({"compare":[{)", key, R"(,"target":"MOD","result":"EQUAL","mod_revision":")",
                   call.kind == RecordCall::Kind::kProbe ? -1 : call.revision,
                   R"("}],"success":[{"request_put":{)", key, R"(,"value":")",
                   convert(gnutls_base64_encode2, to_text(call.record)), R"("}},)", read,
                   R"(],"failure":[)", read, "]}");
}

bool is_refusal(CURLcode code, std::string_view message) {
  // With TLS 1.3, the server's alert about a client certificate arrives after the handshake.
  return code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CERTPROBLEM ||
         code == CURLE_SSL_CACERT_BADFILE || code == CURLE_SSL_CONNECT_ERROR ||
         message.find("alert") != std::string_view::npos;
}

}  // namespace

RecordResult parse_etcd_answer(std::string_view body) {
  const Json answer = Json::parse(body, nullptr, false);
  if (!part_of(answer, "header").is_object())
    return {.trouble = std::string(model::witness_trouble::kSilent)};
  const Json& response = part_of(answer, "responses");
  const Json& entry =
      part_of(response.is_null() ? answer : part_of(response, "response_range"), "kvs");
  const auto record = parse_record(convert(gnutls_base64_decode2, text_in(entry, "value")));
  const std::int64_t revision =
      base::parse_integer<std::int64_t>(text_in(entry, "mod_revision")).value_or(0);
  if (!record || revision <= 0) return {.trouble = std::string(model::witness_trouble::kMissing)};
  const Json& succeeded = part_of(answer, "succeeded");
  return {.was_written = succeeded.is_boolean() && succeeded.get<bool>(),
          .record = *record,
          .revision = revision};
}

base::Result<void> judge_etcd_durability(std::string_view status, std::string_view members) {
  const std::string version = text_in(Json::parse(status, nullptr, false), "version");
  if (!loses_writes_alone(version)) return {};
  const Json answer = Json::parse(members, nullptr, false);
  const auto list = answer.find("members");
  const auto votes = [](const Json& member) { return part_of(member, "isLearner") != true; };
  if (list != answer.end() && list->is_array() && std::ranges::count_if(*list, votes) > 1)
    return {};
  return {base::Errc::kUnsupported,
          base::cat("etcd ", version,
                    " with one member can lose an acknowledged write in a crash; a witness needs ",
                    kDurableEtcdVersions)};
}

Etcd::Etcd(Settings settings)
    : settings_(std::move(settings)),
      curl_(curl_easy_init(), curl_easy_cleanup),
      own_end_(end_of_own_certificates(settings_.id)) {
  CURL* curl = curl_.get();
  curl_easy_setopt(curl, CURLOPT_PROXY, "");
  curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(curl, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, append_answer);
  curl_easy_setopt(curl, CURLOPT_CERTINFO, 1L);
  // A resumed session would hide a certificate that has been replaced or has expired.
  curl_easy_setopt(curl, CURLOPT_SSL_SESSIONID_CACHE, 0L);
  const Credentials files = credentials_of(settings_.id);
  if (access(files.authority.c_str(), F_OK) == 0) {
    curl_easy_setopt(curl, CURLOPT_CAINFO, files.authority.c_str());
    curl_easy_setopt(curl, CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  }
  if (access(files.certificate.c_str(), F_OK) == 0) {
    curl_easy_setopt(curl, CURLOPT_SSLCERT, files.certificate.c_str());
    curl_easy_setopt(curl, CURLOPT_SSLKEY, files.key.c_str());
  }
}

RecordResult Etcd::call(const RecordCall& call) {
  timeout_ = call.timeout;
  const std::string key = key_member(settings_.id);
  const auto send = [&] {
    if (call.kind == RecordCall::Kind::kProbe) return probe(key);
    return call.kind == RecordCall::Kind::kRead ? post("kv/range", "{" + key + "}")
                                                : post("kv/txn", transaction_for(call, key));
  };
  const auto body = send();
  if (!body) {
    if (call.kind == RecordCall::Kind::kWrite) next_trial_write_ = {};
    error_ = body.error().message;
    const bool is_refused = body.error().code == base::Errc::kPermission;
    return {.trouble = std::string(is_refused ? model::witness_trouble::kRefused
                                              : model::witness_trouble::kSilent),
            .was_reached = was_reached_};
  }
  RecordResult result = parse_etcd_answer(*body);
  error_ = result.trouble.empty() ? "" : "the answer of the witness has no valid record";
  return result;
}

/// A full etcd says so in its status, which costs no write. Only a transaction shows a slow disk or
/// a missing permission.
base::Result<std::string> Etcd::probe(const std::string& key) {
  if (process::time_since_boot() < next_trial_write_) {
    // Somebody else's etcd may refuse this request.
    const auto status = post("maintenance/status", "{}");
    if (!status || status->find("NOSPACE") == std::string::npos)
      return post("kv/range", "{" + key + "}");
  }
  auto body = post("kv/txn", transaction_for({.kind = RecordCall::Kind::kProbe}, key));
  next_trial_write_ = body ? process::time_since_boot() + kTrialWriteInterval : Milliseconds();
  return body;
}

base::Result<void> Etcd::erase() {
  const auto body = post("kv/deleterange", "{" + key_member(settings_.id) + "}");
  return body ? base::Result<void>() : body.error();
}

base::Result<void> Etcd::check_durability() {
  // Somebody else's etcd may refuse these requests.
  const std::string status = post("maintenance/status", "{}").value_or("");
  return judge_etcd_durability(status, post("cluster/member/list", "{}").value_or(""));
}

std::optional<std::int64_t> Etcd::expires() const {
  return earlier(own_end_, server_end_);
}

base::Result<std::string> Etcd::post(std::string_view method, const std::string& body) {
  if (settings_.urls.empty())
    return {base::Errc::kInvalidArgument, "the settings of the witness have no URL"};
  was_reached_ = false;
  if (settings_.urls.size() == 1) return post_once(method, body, timeout_);
  auto answer = post_once(method, body, kFirstMemberTimeout);
  if (answer) return answer;
  // If the first write takes effect after all, the condition of the second one fails.
  answer = post_once(method, body, timeout_ - kFirstMemberTimeout);
  curl_off_t connect_time = 0;
  curl_easy_getinfo(curl_.get(), CURLINFO_CONNECT_TIME_T, &connect_time);
  was_reached_ = connect_time > 0;
  return answer;
}

base::Result<std::string> Etcd::post_once(std::string_view method, const std::string& body,
                                          Milliseconds timeout) {
  const std::string& url = settings_.urls[url_ % settings_.urls.size()];
  CURL* curl = curl_.get();
  curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, static_cast<long>(timeout.count()));
  std::string answer;
  std::array<char, CURL_ERROR_SIZE> detail{};
  curl_easy_setopt(curl, CURLOPT_URL,
                   base::cat(url, url.ends_with('/') ? "" : "/", "v3/", method).c_str());
  curl_easy_setopt(curl, CURLOPT_POSTFIELDS, body.c_str());
  curl_easy_setopt(curl, CURLOPT_WRITEDATA, &answer);
  curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, detail.data());
  const CURLcode code = curl_easy_perform(curl);
  curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, static_cast<char*>(nullptr));
  long status = 0;
  curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
  if (code == CURLE_OK) note_connection();
  if (code == CURLE_OK && status == kHttpOk) return answer;
  ++url_;
  std::string reason = detail[0] != 0 ? detail.data() : curl_easy_strerror(code);
  if (code == CURLE_OK)
    reason = base::cat("HTTP status ", status, " ",
                       text_in(Json::parse(answer, nullptr, false), "message"));
  if (status == kHttpNotFound)
    reason = base::cat(base::trim(reason), "; a witness needs etcd 3.4 or later with its gateway");
  const bool is_refused =
      is_refusal(code, reason) || status == kHttpUnauthorized || status == kHttpForbidden;
  return {is_refused ? base::Errc::kPermission : base::Errc::kIo,
          base::cat(url, ": ", base::trim(reason))};
}

void Etcd::note_connection() {
  long new_connections = 0;
  curl_easy_getinfo(curl_.get(), CURLINFO_NUM_CONNECTS, &new_connections);
  if (new_connections == 0) return;
  const char* address = nullptr;
  curl_easy_getinfo(curl_.get(), CURLINFO_LOCAL_IP, &address);
  if (address != nullptr) local_address_ = address;
  own_end_ = end_of_own_certificates(settings_.id);
  curl_certinfo* chain = nullptr;
  curl_easy_getinfo(curl_.get(), CURLINFO_CERTINFO, &chain);
  if (chain == nullptr || chain->num_of_certs == 0) return;
  for (const curl_slist* field = chain->certinfo[0]; field != nullptr; field = field->next) {
    if (std::string_view(field->data).starts_with("Cert:"))
      server_end_ = end_of_certificate(field->data);
  }
}

}  // namespace systole::witness
