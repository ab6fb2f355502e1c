#pragma once

#include <memory>
#include "crmd/facts/replaceable.h"
#include "lib/client/cib_client.h"
#include "lib/corosync_conf/source.h"
#include "lib/history/open_source.h"

namespace systole::crmd::facts {

/// The daemons from which a Source gets its facts.
class Daemons : public Replaceable<Daemons> {
 public:
  virtual base::Result<std::unique_ptr<client::CibClient>> open_cib(
      const client::CibSource& source) {
    return client::open_cib(source);
  }
  virtual base::Result<corosync_conf::Settings> running_corosync() {
    return corosync_conf::read_running();
  }
  virtual base::Result<std::unique_ptr<history::Source>> open_history() {
    return history::open_source();
  }
};

}  // namespace systole::crmd::facts
