#include "lib/text/known_secrets.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/text/masking.h"

namespace systole::text {
namespace {

/// Shorter values, such as "true" or "start", are ordinary words of a message.
constexpr std::size_t kShortestSecret = 6;

}  // namespace

void KnownSecrets::add(std::string_view name, std::string_view value) {
  const std::string masked = mask_strictly(name, value);
  if (masked == value) return;
  // The hidden part lies between the text before the first mask and the text after the last.
  const std::size_t before = masked.find(kMask);
  const std::size_t after = masked.size() - masked.rfind(kMask) - kMask.size();
  if (before + after >= value.size()) return;
  const std::string secret(base::trim(value.substr(before, value.size() - before - after)));
  if (secret.size() < kShortestSecret || std::ranges::count(secrets_, secret) > 0) return;
  const auto is_shorter = [&](const std::string& other) { return other.size() < secret.size(); };
  secrets_.insert(std::ranges::find_if(secrets_, is_shorter), secret);
}

void KnownSecrets::add_all(xml::Element root) {
  if (root.is("nvpair")) add(root.attribute_or("name", ""), root.attribute_or("value", ""));
  for (const xml::Element child : root.children()) add_all(child);
}

std::string KnownSecrets::mask(std::string text) const {
  for (const std::string& secret : secrets_) {
    for (std::size_t at = text.find(secret); at != text.npos; at = text.find(secret, at + 1))
      text.replace(at, secret.size(), kMask);
  }
  return text;
}

}  // namespace systole::text
