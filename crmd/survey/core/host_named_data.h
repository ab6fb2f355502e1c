#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crmd/survey/core/memory.h"
#include "crmd/survey/core/service.h"

/// Data on a mount that an application finds by the name of its host, such as "rabbit@node1" or
/// "node1-bin.000001". On another node it looks for another name, and begins without them.
namespace systole::observer {

/// The files on the service's mounts that it has written, and whose paths name one of `hosts`.
/// There is one for each such name, and their number is bounded. Jobs do not count.
Usage::Paths written_under_host_names(const Service& service, const Usage& usage,
                                      const std::vector<std::string>& hosts);

/// Of such files, the part of each path that ends with the name of `host`. Those are left out that
/// the service also writes for one of the `others`, as a monitoring system does.
std::vector<std::string> data_named_after(std::string_view host,
                                          const std::vector<std::string>& others,
                                          const Service& service, const Usage::Paths& written);

}  // namespace systole::observer
