#pragma once

#include <sys/signalfd.h>

#include <csignal>

#include "lib/process/unique_fd.h"

namespace systole::crmd::change {

/// Defers SIGINT, SIGTERM and SIGHUP for its lifetime, so that temporary files, which contain
/// passwords, are removed before the program ends.
class DeferredSignals {
 public:
  DeferredSignals() {
    sigset_t signals;
    sigemptyset(&signals);
    for (const int number : {SIGINT, SIGTERM, SIGHUP}) sigaddset(&signals, number);
    ::pthread_sigmask(SIG_BLOCK, &signals, &previous_);
    arrival_ = process::UniqueFd(::signalfd(-1, &signals, SFD_CLOEXEC));
  }
  ~DeferredSignals() { ::pthread_sigmask(SIG_SETMASK, &previous_, nullptr); }
  DeferredSignals(const DeferredSignals&) = delete;
  DeferredSignals& operator=(const DeferredSignals&) = delete;

  /// Readable once a signal is waiting.
  int descriptor() const { return arrival_.get(); }

 private:
  sigset_t previous_{};
  process::UniqueFd arrival_;
};

}  // namespace systole::crmd::change
