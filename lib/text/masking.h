#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "lib/xml/element.h"

namespace systole::text {

/// What is stored in place of a secret.
inline constexpr std::string_view kMask = "****";

/// Whether a parameter or attribute with this name holds a secret, in any letter case: "Password",
/// "snmp_priv_passwd", "api-token", "secret_key".
bool is_secret_name(std::string_view name);

/// Masks secrets inside a longer text: "user=a,password=b", "--passwd b", "-pB1" and
/// "ftp://a:b@host".
std::string mask_text(std::string_view text);

/// The value of a parameter or attribute as an administrator gets it for editing.
std::string mask_value(std::string_view name, std::string_view value);

/// The value as it may be recorded or passed on. Any argument of a command line can be a secret, so
/// only the program is kept. Masking the result again changes nothing.
std::string mask_strictly(std::string_view name, std::string_view value);

enum class Masking : std::uint8_t {
  kStrict,     ///< as mask_strictly(); it also hides the path of an alert's webhook
  kForEditing  ///< as mask_value()
};

/// Masks a CIB or a patchset in place. The digests of operations are replaced too, because they are
/// hashes of the secrets; a plan takes the replacement for a match.
void mask_xml(xml::Element root, Masking masking = Masking::kStrict);

/// Applies mask_strictly() to the settings in a line that has fragments of XML, such as
/// `@name="token", @value="x"`, which no parser accepts.
std::string mask_fragments(std::string_view line);

}  // namespace systole::text
