#include "crmd/dashboard/http_server.h"

#include <microhttpd.h>

#include <array>
#include <cstring>
#include <string_view>

#include "lib/base/strings.h"

namespace systole::crmd::dashboard {
namespace {

constexpr std::intptr_t kMaxConnections = 128;
constexpr std::intptr_t kMaxConnectionsPerAddress = 64;
constexpr std::intptr_t kConnectionMemory = 32768;  ///< bounds the request line and the headers
constexpr std::size_t kLargestBody = 16384;
constexpr std::intptr_t kIdleSeconds = 30;
constexpr std::chrono::seconds kRequestLimit{10};
constexpr std::chrono::seconds kResponseLimit{60};

constexpr std::array<std::pair<const char*, const char*>, 4> kCommonHeaders = {{
    {"Content-Security-Policy",
     "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"},
    {"X-Content-Type-Options", "nosniff"},
    {"Referrer-Policy", "no-referrer"},
    {"Cache-Control", "no-store"},
}};

struct StreamReader {
  Stream next;
  std::string piece{};
  std::size_t sent = 0;
};

ssize_t read_stream(void* context, std::uint64_t /*position*/, char* buffer, std::size_t size) {
  auto& reader = *static_cast<StreamReader*>(context);
  while (reader.sent == reader.piece.size()) {
    std::optional<std::string> piece = reader.next();
    if (!piece) return MHD_CONTENT_READER_END_OF_STREAM;
    reader.piece = *std::move(piece);
    reader.sent = 0;
  }
  const std::size_t count = reader.piece.copy(buffer, size, reader.sent);
  reader.sent += count;
  return static_cast<ssize_t>(count);
}

MHD_Response* create_response(Response& response) {
  if (!response.stream) {
    return MHD_create_response_from_buffer(response.body.size(), response.body.data(),
                                           MHD_RESPMEM_MUST_COPY);
  }
  auto* reader = new StreamReader{std::move(response.stream)};
  MHD_Response* created = MHD_create_response_from_callback(
      MHD_SIZE_UNKNOWN, kConnectionMemory, read_stream, reader,
      [](void* context) { delete static_cast<StreamReader*>(context); });
  if (created == nullptr) delete reader;
  return created;
}

MHD_Result queue_response(MHD_Connection* connection, Response response) {
  MHD_Response* reply = create_response(response);
  if (reply == nullptr) return MHD_NO;
  MHD_add_response_header(reply, "Content-Type", response.content_type.c_str());
  for (const auto& [name, value] : kCommonHeaders) MHD_add_response_header(reply, name, value);
  for (const auto& [name, value] : response.headers) {
    MHD_add_response_header(reply, name.c_str(), value.c_str());
  }
  const MHD_Result result = MHD_queue_response(connection, response.status, reply);
  MHD_destroy_response(reply);
  return result;
}

std::string header_of(MHD_Connection* connection, const char* name) {
  const char* value = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, name);
  return value == nullptr ? "" : value;
}

std::map<std::string, std::string> values_of(MHD_Connection* connection, MHD_ValueKind kind) {
  using Values = std::map<std::string, std::string>;
  const auto add = [](void* context, MHD_ValueKind, const char* key, std::size_t key_size,
                      const char* value, std::size_t value_size) {
    (*static_cast<Values*>(context))[std::string(key, key_size)] =
        value == nullptr ? "" : std::string(value, value_size);
    return MHD_YES;
  };
  Values values;
  MHD_get_connection_values_n(connection, kind, add, &values);
  return values;
}

std::optional<Response> refusal(MHD_Connection* connection, std::string_view method,
                                std::string_view path) {
  const bool has_body = method == "POST" && path.starts_with(kActionsPath);
  if (method != "GET" && method != "HEAD" && !has_body) return wrong_method("GET, HEAD");
  // The library has refused a length that is not a number.
  const auto length = base::parse_integer<std::uint64_t>(header_of(connection, "Content-Length"));
  if (length.value_or(0) > (has_body ? kLargestBody : 0) ||
      !header_of(connection, "Transfer-Encoding").empty()) {
    return error_response(413, has_body ? "a body needs a Content-Length of at most 16 KiB"
                                        : "a request must not have a body");
  }
  return std::nullopt;
}

Request request_of(MHD_Connection* connection, std::string_view method, const char* path) {
  return {.path = path,
          .query = values_of(connection, MHD_GET_ARGUMENT_KIND),
          .cookies = values_of(connection, MHD_COOKIE_KIND),
          .authorization = header_of(connection, "Authorization"),
          .accept = header_of(connection, "Accept"),
          .is_post = method == "POST",
          .content_type = header_of(connection, "Content-Type"),
          .login = header_of(connection, "Systole-Login"),
          .host = header_of(connection, "Host"),
          .origin = header_of(connection, "Origin"),
          .fetch_site = header_of(connection, "Sec-Fetch-Site")};
}

int socket_of(MHD_Connection* connection) {
  return MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
}

}  // namespace

struct HttpServer::Callbacks {
  static MHD_Result request(void* context, MHD_Connection* connection, const char* path,
                            const char* method, const char* /*version*/, const char* upload,
                            std::size_t* upload_size, void** state) {
    auto& server = *static_cast<HttpServer*>(context);
    if (*state == nullptr) {
      if (auto refused = refusal(connection, method, path)) {
        return queue_response(connection, *std::move(refused));
      }
      // A response to the first call would make the library close the connection afterwards.
      *state = new Request(request_of(connection, method, path));
      return MHD_YES;
    }
    auto& request = *static_cast<Request*>(*state);
    if (*upload_size > 0) {
      request.body.append(upload, std::exchange(*upload_size, 0));
      return request.body.size() <= kLargestBody ? MHD_YES : MHD_NO;
    }
    server.deadlines_.set(socket_of(connection), kResponseLimit);
    Response response = server.handler_(request);
    if (response.stream) server.deadlines_.clear(socket_of(connection));
    return queue_response(connection, std::move(response));
  }

  static void completed(void* context, MHD_Connection* connection, void** state,
                        MHD_RequestTerminationCode /*code*/) {
    delete static_cast<Request*>(std::exchange(*state, nullptr));
    static_cast<HttpServer*>(context)->deadlines_.set(socket_of(connection), kRequestLimit);
  }

  static void connection_changed(void* context, MHD_Connection* connection, void** /*state*/,
                                 MHD_ConnectionNotificationCode code) {
    SocketDeadlines& deadlines = static_cast<HttpServer*>(context)->deadlines_;
    if (code == MHD_CONNECTION_NOTIFY_STARTED) {
      deadlines.set(socket_of(connection), kRequestLimit);
    } else {
      deadlines.clear(socket_of(connection));
    }
  }
};

HttpServer::~HttpServer() {
  if (daemon_ != nullptr) MHD_stop_daemon(daemon_);
}

base::Result<void> HttpServer::start(process::UniqueFd listener,
                                     const std::optional<TlsIdentity>& tls) {
  unsigned flags =
      MHD_USE_THREAD_PER_CONNECTION | MHD_USE_INTERNAL_POLLING_THREAD | MHD_USE_POLL | MHD_USE_ITC;
  std::vector<MHD_OptionItem> options = {
      {MHD_OPTION_LISTEN_SOCKET, listener.release(), nullptr},
      {MHD_OPTION_CONNECTION_LIMIT, kMaxConnections, nullptr},
      {MHD_OPTION_PER_IP_CONNECTION_LIMIT, kMaxConnectionsPerAddress, nullptr},
      {MHD_OPTION_CONNECTION_MEMORY_LIMIT, kConnectionMemory, nullptr},
      {MHD_OPTION_CONNECTION_TIMEOUT, kIdleSeconds, nullptr},
  };
  std::string priorities = "NORMAL:-VERS-TLS1.0:-VERS-TLS1.1";
  TlsIdentity identity = tls.value_or(TlsIdentity());
  if (tls) {
    flags |= MHD_USE_TLS;
    options.push_back({MHD_OPTION_HTTPS_MEM_CERT, 0, identity.certificate.data()});
    options.push_back({MHD_OPTION_HTTPS_MEM_KEY, 0, identity.key.data()});
    options.push_back({MHD_OPTION_HTTPS_PRIORITIES, 0, priorities.data()});
  }
  options.push_back({MHD_OPTION_END, 0, nullptr});
  daemon_ = MHD_start_daemon(flags, 0, nullptr, nullptr, Callbacks::request, this, MHD_OPTION_ARRAY,
                             options.data(), MHD_OPTION_NOTIFY_COMPLETED, Callbacks::completed,
                             this, MHD_OPTION_NOTIFY_CONNECTION, Callbacks::connection_changed,
                             this, MHD_OPTION_END);
  if (daemon_ != nullptr) return {};
  return {base::Errc::kInvalidArgument,
          tls ? "cannot start the HTTPS server; check that --tls-cert and --tls-key are matching "
                "PEM files, and that the key has no passphrase"
              : "cannot start the HTTP server"};
}

}  // namespace systole::crmd::dashboard
