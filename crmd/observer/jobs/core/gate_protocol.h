#pragma once

#include <cstddef>
#include <string_view>

/// How the gate talks to the observer of its node. A connection carries one packet in each
/// direction. The request is a table of lib/model/rows.h:
///
///   ask,JOB,COMMAND,DUE,WAITED  is answered with run, wait or skip
///   end,JOB,COMMAND,RESULT      reports a run; RESULT is empty after a success
///   failed,JOB                  is answered with one row USER,COMMAND for each failed command
///   propose,SERVICE             is followed by rows unit,NAME and folder,PATH, and is answered
///                               with one row JOB,REASON for each job that seems to belong to them
///
/// Only root may make the last two. Their answers begin with the same heading.
namespace systole::observer {

inline constexpr std::string_view kGateHeading = "job-gate,1";
/// It also holds a TimerNote for each timer, under the timer's name.
inline constexpr const char* kGateFolder = "/run/systole-job";
inline constexpr const char* kGateSocket = "/run/systole-job/socket";
inline constexpr std::size_t kLongestGatePacket = 65536;

inline constexpr std::string_view kRunAnswer = "run";
inline constexpr std::string_view kWaitAnswer = "wait";
inline constexpr std::string_view kSkipAnswer = "skip";

}  // namespace systole::observer
