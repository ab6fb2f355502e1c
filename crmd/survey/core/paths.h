#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

/// What the name of a file says about its importance for a failover.
namespace systole::observer {

/// Whether `path` is `folder` or below it.
bool lies_in(std::string_view path, std::string_view folder);
/// The same for several folders, separated by blanks.
bool lies_in_any(std::string_view path, std::string_view folders);
bool lies_in_any(std::string_view path, const std::vector<std::string>& folders);

std::string_view folder_of(std::string_view path);
std::string_view name_of(std::string_view path);
/// An absolute path without ".", ".." and extra slashes.
std::string normal_path(std::string_view path);

inline constexpr std::string_view kHostsFile = "/etc/hosts";
inline constexpr std::string_view kShadowFile = "/etc/shadow";

enum class PathClass : std::uint8_t {
  kOrdinary,
  kScratch,   ///< a cache, a lock, a temporary file or an editor's backup
  kLog,       ///< only its folder matters
  kIdentity,  ///< each node has its own
  kTable,     ///< the accounts and the host names, which are compared entry by entry
};
PathClass classify(std::string_view path);

/// Whether an entry of /etc belongs to the machine or to other programs, although packages add
/// files to it.
bool is_machine_entry(std::string_view entry);

/// Where a program with the name of this unit or init script keeps its settings by convention.
std::set<std::string> conventional_settings(const std::string& unit);

/// The paths in /etc/systemd/system of a unit, and of its template if it is an instance.
std::set<std::string> administrators_unit_paths(const std::string& unit);

/// Whether it is one of the keys with which a machine's sshd proves its identity.
bool is_host_key(std::string_view path);
/// The file of which `path` is a copy if it lies in a chroot: "/etc/services" for
/// "/var/spool/postfix/etc/services". Empty if the path does not look like that.
std::string_view original_of_chroot_copy(std::string_view path);

bool is_certificate(std::string_view path);
/// Whether a file that a parameter names changes while the service runs.
bool is_volatile(std::string_view path);
/// Whether only packages put files there.
bool is_system_file(std::string_view path);
/// Whether it is for one architecture, as "/usr/lib/x86_64-linux-gnu" is.
bool names_processor(std::string_view path);
/// A file elsewhere may be a service's data, which an old backup must not replace.
bool is_among_settings(std::string_view path);

/// The directory that should move to the mirror if a service writes `file`: "/var/lib/mysql" for
/// "/var/lib/mysql/shop/orders.ibd". It is the file itself if every such directory belongs to the
/// system or contains one of `mounts`.
std::string data_directory_of(std::string_view file, const std::vector<std::string>& mounts);

/// The folder of the application or web site to which a file belongs; empty if there is none. Where
/// no convention decides, it is the outermost of the `named` folders that can be an application's.
std::string application_of(std::string_view file, const std::set<std::string>& named);

/// The folder that holds the application or the settings to which `path` belongs, where the system
/// has no place for them: "/home/deploy/app" for "/home/deploy/app/current/public", and
/// "/data/site" for "/data/site/public". Empty for the system's folders, which include /opt, /srv
/// and /var, and for those that many programs share. The result may be `path`, and so may be no
/// folder.
std::string home_of(std::string_view path);

/// The words of a settings file that are absolute paths or the paths of logs, without comments.
std::vector<std::string> mentioned_paths(std::string_view text);

/// The first position at which no letter or digit adjoins `word`; npos if there is none.
std::size_t find_word(std::string_view text, std::string_view word);

/// Whether a line that is no comment has this address or host name as a whole word.
bool mentions(std::string_view text, std::string_view word);

/// Whether a line of a script that is no comment has a program of this name as one of its words.
bool calls(std::string_view script, std::string_view program);

/// `text` with a placeholder for each occurrence of the host name as a whole word.
std::string without_host_name(std::string_view text, std::string_view host);

}  // namespace systole::observer
