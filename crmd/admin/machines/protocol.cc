#include "crmd/admin/machines/protocol.h"

#include <algorithm>
#include <cstdint>

#include "lib/base/strings.h"

namespace systole::crmd::machines {
namespace {

// GnuTLS has base64 too, but loading it would slow down the start of every command.
constexpr std::string_view kDigits =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

std::string to_base64(std::string_view bytes) {
  std::string text;
  for (; !bytes.empty(); bytes.remove_prefix(std::min<std::size_t>(bytes.size(), 3))) {
    std::uint32_t group = 0;
    for (std::size_t i = 0; i < 3; ++i) {
      group = group << 8U | (i < bytes.size() ? static_cast<unsigned char>(bytes[i]) : 0U);
    }
    for (std::size_t i = 0; i < 4; ++i) {
      text += i <= bytes.size() ? kDigits[group >> (18 - 6 * i) & 63U] : '=';
    }
  }
  return text;
}

std::optional<std::string> from_base64(std::string_view text) {
  if (text.size() % 4 != 0) return std::nullopt;
  std::string bytes;
  std::uint32_t group = 0;
  std::uint32_t bits = 0;
  for (const char digit : text.substr(0, text.find_last_not_of('=') + 1)) {
    const std::size_t value = kDigits.find(digit);
    if (value == std::string_view::npos) return std::nullopt;
    group = group << 6U | static_cast<std::uint32_t>(value);
    bits += 6;
    if (bits < 8) continue;
    bits -= 8;
    bytes += static_cast<char>(group >> bits & 255U);
  }
  return bytes;
}

}  // namespace

std::string encode(const Message& message) {
  std::string line(1, kMessageMark);
  for (const std::string& field : message) {
    if (line.size() > 1) line += ' ';
    line += field.empty() ? "-" : to_base64(field);
  }
  return line + '\n';
}

base::Result<Message> decode(std::string_view line) {
  Message message;
  for (const std::string_view word : base::split(line, " ")) {
    auto field = word == "-" ? std::string() : from_base64(word);
    if (!field) return {base::Errc::kProtocol, "a message is damaged"};
    message.push_back(*std::move(field));
  }
  if (message.empty()) return {base::Errc::kProtocol, "a message is empty"};
  return message;
}

Message answer_of(base::Result<Message> result) {
  if (!result) {
    return {"error", base::cat(base::legacy_number(result.error().code)), result.error().message};
  }
  result->insert(result->begin(), "ok");
  return *std::move(result);
}

base::Result<Message> result_of(Message answer) {
  if (answer.size() == 3 && answer[0] == "error") {
    return {base::errc_from_legacy(base::parse_integer<int>(answer[1]).value_or(0)), answer[2]};
  }
  if (answer.empty() || answer[0] != "ok") return {base::Errc::kProtocol, "an answer is damaged"};
  answer.erase(answer.begin());
  return answer;
}

}  // namespace systole::crmd::machines
