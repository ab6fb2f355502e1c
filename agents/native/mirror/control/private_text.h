#pragma once

#include <string>
#include <string_view>

/// The texts that make a mirror independent of the host name and of DRBD's other files.
namespace systole::mirror {

/// Whether a resource file defines this resource with the handler of ocf:systole:mirror.
bool has_own_handler(std::string_view text, std::string_view mirror);

/// A complete configuration for drbdadm, with only this resource. Its host sections are those of
/// `node` and of its peer, whatever the host name is. Each setting keeps its line number.
std::string private_text(std::string_view text, std::string_view mirror, std::string_view node);

/// Adds the settings that the resource would inherit from the section `common` in `shared`.
std::string with_common_settings(std::string text, std::string_view mirror,
                                 std::string_view shared);

}  // namespace systole::mirror
