#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace systole::witness {

/// What a guard tells the other. Messages can be lost or late by any time, but those of one node
/// arrive in order, also across its restarts and boots.
struct PeerMessage {
  std::string name{};
  std::optional<std::int64_t> weight{};  ///< how much runs on the sender
  std::string question{};                ///< names the sender's last request for a lease
  std::string answers{};                 ///< the last question that the sender has received
  bool confirms = false;                 ///< it grants that lease
  bool is_armed = false;
  bool goes_on = false;  ///< it has services, or may get some
  bool is_sole = false;
  bool is_clear = false;    ///< see model::WitnessReport; it ends the receiver's waiver
  bool is_leaving = false;  ///< the cluster has stopped there
  std::string requests{};   ///< a token: the sender wants or uses a waiver
  bool has_waived = false;
  std::string grants{};   ///< the waiver for this token is on the sender's disk
  std::string deposes{};  ///< a token: the sender counts the receiver as fenced
  std::string accepts{};  ///< the sender has seen this token, and brings no service back

  bool operator==(const PeerMessage&) const = default;
};

std::string to_text(const PeerMessage& message);
std::optional<PeerMessage> parse_peer_message(std::string_view text);

/// The value of the key in etcd: "systole-witness-1", and "holder=NAME" unless it names nobody.
std::string record_text(const std::string& holder);
/// The holder, or nothing for another format.
std::optional<std::string> parse_record(std::string_view text);

}  // namespace systole::witness
