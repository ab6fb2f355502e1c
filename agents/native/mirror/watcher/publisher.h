#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "agents/native/mirror/control/settings.h"
#include "agents/native/mirror/core/copy.h"
#include "lib/cib/attribute_sets.h"
#include "lib/client/attribute_client.h"

namespace systole::mirror {

/// Names and values in the order in which they are sent. An empty value deletes the attribute.
using Attributes = std::vector<std::pair<std::string, std::string>>;

Attributes attributes_of(std::string_view mirror, const Settings& settings,
                         const Decision& decision);
Attributes attributes_after_stop(std::string_view mirror, std::string_view primitive);

/// Keeps transient attributes of this node at the wanted values.
class Publisher {
 public:
  /// `shown` are the values in the CIB. A value that the cluster has lost is sent again.
  base::Result<void> publish(const Attributes& wanted, const cib::Values& shown, Milliseconds now);

  /// Whether the cluster shows all these values.
  static bool is_shown(const Attributes& wanted, const cib::Values& shown);

 private:
  struct Sent {
    std::string value;
    Milliseconds time{};
  };
  std::unique_ptr<client::AttributeClient> client_;
  std::map<std::string, Sent> sent_;
};

}  // namespace systole::mirror
