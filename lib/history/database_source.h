#pragma once

#include "lib/history/database.h"
#include "lib/history/source.h"

namespace systole::history {

/// Reads a database, without access control.
class DatabaseSource : public Source {
 public:
  /// `database` must outlive the source. `recording`: its recorder runs, so that the live stream
  /// lasts until now.
  DatabaseSource(Database& database, bool recording) : database_(database), recording_(recording) {}

  base::Result<std::vector<Event>> events(const Selection& selection) override;
  base::Result<Coverage> coverage() override;
  base::Result<std::string> state_at(Time time) override;

 private:
  std::optional<Time> live_until() const;

  Database& database_;
  bool recording_;
};

}  // namespace systole::history
