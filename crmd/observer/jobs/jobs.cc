#include "crmd/observer/jobs/jobs.h"

namespace systole::observer {

class Jobs::Keeper {};

Jobs::Jobs(daemon::EventLoop& /*loop*/) {}
Jobs::~Jobs() = default;

void Jobs::refresh() {}

void Jobs::add_findings(const std::vector<Service>& /*services*/,
                        model::ReadinessReport& /*report*/) {}

}  // namespace systole::observer
