#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "lib/base/result.h"
#include "lib/corosync_conf/settings.h"

namespace systole::corosync_conf {

struct Value {
  std::string text;
  int line = 0;  ///< in the file; zero for a value of the running Corosync
};

/// Settings under their names in Corosync's configuration map: "nodelist.node.0.ring0_addr".
using Keys = std::map<std::string, Value, std::less<>>;

/// Reads the text of a corosync.conf. As in Corosync, the last of two values for a key wins, and a
/// comment must have a line of its own.
///
/// Errors: kInvalidArgument for bad syntax or a bad value; the message names the line if it can.
base::Result<Settings> parse(std::string_view text);

/// Applies the defaults to `keys`. Errors as for parse().
base::Result<Settings> interpret(const Keys& keys);

}  // namespace systole::corosync_conf
