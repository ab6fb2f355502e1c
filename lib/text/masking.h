#pragma once

#include <string>
#include <string_view>

#include "lib/xml/element.h"

namespace systole::text {

/// What is stored in place of a secret.
inline constexpr std::string_view kMask = "****";

/// Whether a parameter or attribute with this name holds a secret, in any letter case: "Password",
/// "snmp_priv_passwd", "api-token", "secret_key".
bool is_secret_name(std::string_view name);

/// Masks secrets inside a longer text: "user=a,password=b", "--passwd b" and "ftp://a:b@host".
std::string mask_text(std::string_view text);

/// The value of a parameter or attribute as it may be shown.
std::string mask_value(std::string_view name, std::string_view value);

/// Masks a CIB or a patchset in place. The digests of operations are replaced too, because they are
/// hashes of the secrets; a plan takes the replacement for a match.
void mask_xml(xml::Element root);

}  // namespace systole::text
