#include "lib/text/masking.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <utility>
#include <vector>

#include "lib/base/strings.h"
#include "lib/text/command_line.h"

namespace systole::text {
namespace {

constexpr std::array<std::string_view, 11> kSecretParts = {
    "passw",  "passphrase", "passcode", "secret",    "token",     "credential",
    "apikey", "accesskey",  "authkey",  "community", "privatekey"};
/// These count at the end of a word: "rootpw" and "api_key", but not "keystone".
constexpr std::array<std::string_view, 6> kSecretEndings = {"pass", "pwd", "pw",
                                                            "key",  "psk", "auth"};
/// These count as the last word: IPMI's "hexadecimal_kg" and "erlang_cookie", not "cookie_file".
constexpr std::array<std::string_view, 2> kSecretLastWords = {"kg", "cookie"};
/// The digests are hashes of secrets. The SNMP alert agent's options have "-A PASSPHRASE".
constexpr std::array<std::string_view, 2> kSecretNames = {"#digests-all", "trap_options"};

bool is_name_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
}

/// Where the value that begins at `begin` ends: behind its closing quote, or before a separator.
std::size_t value_end(std::string_view text, std::size_t begin) {
  if (text[begin] == '"' || text[begin] == '\'') {
    const std::size_t quote = text.find(text[begin], begin + 1);
    return quote == std::string_view::npos ? text.size() : quote + 1;
  }
  // A comma may be part of the secret, so only one that a further NAME= follows ends it.
  const std::size_t blank = std::min(text.find_first_of(" \t\n", begin), text.size());
  const std::string_view word = text.substr(0, blank);
  const std::size_t equals = word.find('=', word.find_first_of(",;", begin));
  return equals == std::string_view::npos ? blank : word.find_last_of(",;", equals);
}

/// The password of "scheme://user:password@host", if `colon` is the one after the scheme.
std::pair<std::size_t, std::size_t> url_password(std::string_view text, std::size_t colon) {
  if (text.substr(colon, 3) != "://") return {};
  const std::size_t begin = colon + 3;
  const std::string_view authority = text.substr(begin, text.find(' ', begin) - begin);
  const std::size_t separator = authority.find(':');
  const std::size_t at = authority.rfind('@');
  if (at == std::string_view::npos || separator > std::min(at, authority.find('/'))) return {};
  return {begin + separator + 1, begin + at};
}

/// MySQL's clients and sshpass take "-pSECRET". "-print" and "-p5432" are other options.
std::pair<std::size_t, std::size_t> attached_password(std::string_view text, std::size_t begin) {
  const std::size_t value = begin + 2;
  if (begin == 0 || text[begin - 1] != ' ' || value == text.size()) return {};
  const bool is_quoted = text[value] == '"' || text[value] == '\'';
  if (is_quoted && text.find(text[value], value + 1) == std::string_view::npos) return {};
  const std::size_t end = is_quoted ? value_end(text, value)
                                    : std::min(text.find_first_of(" \t\n\"'", value), text.size());
  const std::string_view word = text.substr(value, end - value);
  const auto consists_of = [&](std::string_view characters) {
    return word.find_first_not_of(characters) == std::string_view::npos;
  };
  if (consists_of("0123456789:") || consists_of("abcdefghijklmnopqrstuvwxyz-")) return {};
  return {value, end};
}

/// The secret that follows the word from `begin` to `end`; an empty range if there is none.
std::pair<std::size_t, std::size_t> secret_after(std::string_view text, std::size_t begin,
                                                 std::size_t end) {
  if (text.substr(end, 3) == "://") return url_password(text, end);
  const std::string_view word = text.substr(begin, end - begin);
  if (word.starts_with("-p") && !word.starts_with("-passw")) {
    if (const auto password = attached_password(text, begin); password.first < password.second)
      return password;
  }
  const bool needs_no_sign = word.starts_with("--") || word == "Bearer" || word == "Basic";
  const std::size_t sign = text.find_first_not_of("\"' ", end);
  if (sign == std::string_view::npos) return {};
  const bool has_sign = text[sign] == '=' || text[sign] == ':';
  if (!has_sign && !(needs_no_sign && text[end] == ' ')) return {};
  const std::size_t value = text.find_first_not_of(' ', has_sign ? sign + 1 : end);
  if (value == std::string_view::npos) return {};
  if (word != "Bearer" && word != "Basic" && !is_secret_name(word)) return {};
  return {value, value_end(text, value)};
}

/// Plans depend on these attributes, and a resource may be named "token-service".
bool is_resource_counter(std::string_view name, std::string_view value) {
  return (name.starts_with("fail-count-") || name.starts_with("last-failure-") ||
          name.starts_with("master-")) &&
         (value.ends_with("INFINITY") || base::parse_integer<std::int64_t>(value));
}

/// The address of a webhook is all that a sender needs.
std::string mask_recipient(std::string_view address) {
  const std::size_t path = address.find('/', address.find("//") + 2);
  if (!address.starts_with("http") || path >= address.size() - 1) return mask_text(address);
  return base::cat(mask_text(address.substr(0, path + 1)), kMask);
}

/// The attributes of a bundle's container that are command lines.
constexpr std::array<std::string_view, 2> kContainerCommands = {"options", "run-command"};

/// Nothing if the attribute is no setting with rules of its own.
std::optional<std::string> mask_setting(xml::Element element, xml::Attribute attribute) {
  if (std::ranges::count(kContainerCommands, attribute.name) > 0)
    return mask_strictly(attribute.name, attribute.value);
  if (attribute.name != "value") return std::nullopt;
  if (element.is("recipient")) return mask_recipient(attribute.value);
  if (!element.is("nvpair")) return std::nullopt;
  return mask_strictly(element.attribute_or("name", ""), attribute.value);
}

/// Replaces the quoted text that begins at `begin`, and returns where the replacement ends.
std::size_t mask_quoted(std::string& line, std::size_t begin, std::string_view name) {
  const std::size_t size = std::min(line.find('"', begin), line.size()) - begin;
  const std::string masked = mask_strictly(name, line.substr(begin, size));
  line.replace(begin, size, masked);
  return begin + masked.size();
}

void mask_attributes(xml::Element element, Masking masking) {
  std::vector<std::pair<std::string, std::string>> masked;
  const std::string_view pair_name =
      element.attribute_or("name", element.attribute_or("attribute", ""));
  const bool holds_secret = is_secret_name(pair_name) &&
                            !is_resource_counter(pair_name, element.attribute_or("value", ""));
  for (const xml::Attribute attribute : element.attributes()) {
    if (attribute.name == "value" && holds_secret) {
      masked.emplace_back(attribute.name, kMask);
    } else if (auto setting =
                   masking == Masking::kStrict ? mask_setting(element, attribute) : std::nullopt) {
      if (*setting != attribute.value) masked.emplace_back(attribute.name, *std::move(setting));
    } else if (attribute.name != "id" && attribute.name != "xpath" &&
               attribute.value.find_first_of("=: ") != std::string_view::npos) {
      std::string text = mask_text(attribute.value);
      if (text != attribute.value) masked.emplace_back(attribute.name, std::move(text));
    }
  }
  for (const auto& [name, value] : masked) element.set_attribute(name, value);
}

}  // namespace

bool is_secret_name(std::string_view name) {
  const std::string lower = base::to_lower(name);
  const auto is_part = [&](std::string_view part) { return lower.find(part) != lower.npos; };
  const auto is_word = [](std::string_view word) {
    const auto ends = [&](std::string_view ending) { return word.ends_with(ending); };
    return word == "pin" || (word != "bypass" && std::ranges::any_of(kSecretEndings, ends));
  };
  const std::vector<std::string_view> words = base::split(lower, "_-. ");
  return std::ranges::any_of(kSecretParts, is_part) || std::ranges::any_of(words, is_word) ||
         (!words.empty() && std::ranges::count(kSecretLastWords, words.back()) > 0) ||
         std::ranges::count(kSecretNames, lower) > 0;
}

std::string mask_value(std::string_view name, std::string_view value) {
  const bool is_secret = is_secret_name(name) && !is_resource_counter(name, value);
  return is_secret ? std::string(kMask) : mask_text(value);
}

std::string mask_strictly(std::string_view name, std::string_view value) {
  const std::size_t arguments = arguments_begin(name, value);
  if (arguments == std::string_view::npos || is_secret_name(name)) return mask_value(name, value);
  return base::cat(mask_text(value.substr(0, arguments)), kMask);
}

std::string mask_fragments(std::string_view line) {
  constexpr std::string_view kName = "name=\"";
  constexpr std::string_view kValue = "value=\"";
  std::string out(line);
  for (std::size_t at = out.find(kName); at != out.npos; at = out.find(kName, at)) {
    const std::size_t begin = at + kName.size();
    at = std::min(out.find('"', begin), out.size());
    const std::size_t value = out.find(kValue, at);
    if (value < std::min(out.find('>', at), out.find(kName, at)))
      at = mask_quoted(out, value + kValue.size(), out.substr(begin, at - begin));
  }
  for (const std::string_view name : kContainerCommands) {
    const std::string start = base::cat(" ", name, "=\"");
    if (const std::size_t at = out.find(start); at != out.npos)
      mask_quoted(out, at + start.size(), name);
  }
  return out;
}

std::string mask_text(std::string_view text) {
  std::string out;
  std::size_t copied = 0;
  for (std::size_t begin = 0; begin < text.size();) {
    std::size_t end = begin;
    while (end < text.size() && is_name_character(text[end])) ++end;
    const auto [from, to] = secret_after(text, begin, end);
    if (from < to) {
      out.append(text.substr(copied, from - copied)).append(kMask);
      copied = to;
    }
    begin = std::max(end + 1, to);
  }
  return out.append(text.substr(copied));
}

void mask_xml(xml::Element root, Masking masking) {
  // It repeats the new values without the names that tell whether they are secret.
  if (xml::Element list = root.is("change") ? root.first_child("change-list") : xml::Element()) {
    list.remove();
  }
  if (root.is("diff")) root.remove_attribute("digest");
  if (root.is("lrm_rsc_op")) {
    root.remove_attribute("op-restart-digest");
    root.remove_attribute("op-secure-digest");
    root.set_attribute("op-digest", kMask);
  }
  if (!root.is("change")) mask_attributes(root, masking);
  std::vector<xml::Element> comments;
  for (const xml::Element node : root.nodes()) {
    if (!node.is_comment()) {
      mask_xml(node, masking);
    } else if (mask_text(node.text()) != node.text()) {
      comments.push_back(node);
    }
  }
  for (xml::Element comment : comments) {
    root.move_here(root.append_comment(mask_text(comment.text())), comment);
    comment.remove();
  }
}

}  // namespace systole::text
