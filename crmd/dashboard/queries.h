#pragma once

#include <string>

#include "crmd/dashboard/cluster_state.h"
#include "crmd/dashboard/http.h"

/// The requests that compute their answer. doc/api/http.md describes the parameters.
namespace systole::crmd::dashboard {

/// The answer for an error of the history.
Response history_failure(const base::Error& error);

/// /api/v1/history. It blocks while the recorder answers.
Response answer_history(const Request& request);

/// /api/v1/silence
Response answer_silence();

/// /api/v1/explain/RESOURCE. It computes a plan.
Response answer_explain(const Request& request, const std::string& resource,
                        const ClusterState& state);

}  // namespace systole::crmd::dashboard
