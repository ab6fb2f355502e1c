#pragma once

#include <string_view>

namespace systole::model {

/// The observer's last sentences on changes that have followed to this node. The controller puts
/// the new ones into the history. A line has the milliseconds since the boot, a blank, and the
/// sentence. The number in the name is the version of the format.
inline constexpr const char* kFollowedFile = "/run/systole-observer/followed-1";

/// While this file exists, the observer of its node is to make the other nodes like this one, where
/// they have never agreed. It holds kReplacingOrder if they may also lose versions of their own.
inline constexpr const char* kAlignmentOrder = "/var/lib/systole/follow/align-1";
inline constexpr std::string_view kReplacingOrder = "replace";

/// The one reason for a pause that ends by itself. It ends the text of such a difference.
inline constexpr std::string_view kPackagesPause = "is installing packages";

/// The first row of what `systole-observer files` reads and prints; see rows.h. A request has a row
/// "word,WORD" for each word. The answer has the row "error,NUMBER,MESSAGE", or these:
///
///   list               peer,NODE  difference,KEY,REASON,SOURCE,TARGET,TEXT,WEIGHT  omitted,COUNT
///   choose NAME...     key,KEY,TITLE,deleted
///   keep KEY...        no rows
///   history [NAME]     replacement,RUN,KEY,SOURCE,CHANGE
///   restore NAME RUN   key,KEY
inline constexpr std::string_view kFilesHeading = "files,1";

}  // namespace systole::model
