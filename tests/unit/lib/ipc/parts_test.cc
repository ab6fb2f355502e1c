#include "lib/ipc/parts.h"

#include <gtest/gtest.h>
#include <qb/qbipcc.h>

#include <chrono>
#include <cstring>
#include <string>
#include <vector>

#include "lib/ipc/client.h"
#include "tests/unit/lib/ipc/echo.h"

namespace systole::ipc {
namespace {

constexpr std::size_t kTextOfAPart = 131072 - 40 - 1;

template <typename Number>
Number field_at(const std::string& frame, std::size_t offset) {
  Number value = 0;
  std::memcpy(&value, frame.data() + offset, sizeof value);
  return value;
}

template <typename Number>
std::string with_field(std::string frame, std::size_t offset, Number value) {
  std::memcpy(frame.data() + offset, &value, sizeof value);
  return frame;
}

std::string numbered_text(std::size_t size) {
  std::string text;
  while (text.size() < size) text += std::to_string(text.size()) + " ";
  text.resize(size);
  return text;
}

/// A client as the libraries of Pacemaker 3.0.1 are one.
class PartsClient {
 public:
  explicit PartsClient(const std::string& name)
      : qb_(qb_ipcc_connect(name.c_str(), kPartFrameSizeMax)) {}
  ~PartsClient() {
    if (qb_ != nullptr) qb_ipcc_disconnect(qb_);
  }
  PartsClient(const PartsClient&) = delete;
  PartsClient& operator=(const PartsClient&) = delete;

  bool send_frame(const std::string& frame) {
    ssize_t sent = -EAGAIN;
    while (sent == -EAGAIN && qb_ipcc_is_connected(qb_) != 0) {
      sent = qb_ipcc_send(qb_, frame.data(), frame.size());
    }
    return sent >= 0;
  }

  void send(const std::string& text, std::uint32_t flags) {
    for (std::size_t part = 0; part < part_count(text.size()); ++part) {
      ASSERT_TRUE(send_frame(make_part(5, flags, text, part)));
    }
  }

  std::string response() { return receive(qb_ipcc_recv); }
  std::string event() { return receive(qb_ipcc_event_recv); }

 private:
  template <typename Read>
  std::string receive(Read read) {
    PartReader reader;
    std::string buffer(kPartFrameSizeMax, '\0');
    for (;;) {
      const ssize_t size = read(qb_, buffer.data(), buffer.size(), 60000);
      if (size <= 0) return "nothing came";
      const auto message = reader.add(buffer.substr(0, static_cast<std::size_t>(size)));
      if (!message) return message.error().message;
      if (message->has_value()) return (*message)->text;
    }
  }

  qb_ipcc_connection_t* qb_;
};

TEST(Parts, HaveTheLayoutOfTheProtocol) {
  const std::string single = make_part(7, kExpectsResponse, "<a/>", 0);
  EXPECT_EQ(single.substr(40), std::string("<a/>") + '\0');
  EXPECT_EQ(field_at<std::int32_t>(single, 0), 7);
  EXPECT_EQ(field_at<std::int32_t>(single, 8), 45);
  EXPECT_EQ(single.substr(24, 16), std::string("\5\0\0\0\0\2\0\0\1\0\0\0\0\0\0\0", 16));

  const std::string text = numbered_text(kTextOfAPart + 1);
  const std::string first = make_part(7, 0, text, 0);
  const std::string last = make_part(7, 0, text, 1);
  EXPECT_EQ(first.size(), 131072u);
  EXPECT_EQ(field_at<std::uint32_t>(first, 28), 1u << 19);
  EXPECT_EQ(field_at<std::uint32_t>(last, 28), 1u << 19 | 1u << 20);
  EXPECT_EQ(field_at<std::uint16_t>(last, 34), 1);
}

TEST(Parts, AreToldFromTheOlderFrame_AlsoFromACompressedOne) {
  EXPECT_EQ(layout_of(make_part(1, 0, "<a/>", 0)), Layout::kParts);
  for (const std::size_t compress_from : {1, 1000}) {
    const auto payload = make_payload("<a/>", compress_from);
    EXPECT_EQ(layout_of(make_header(1, 0, *payload)), Layout::kCompressing);
  }
}

TEST(Parts, AreJoined_AtEverySizeAroundTheLimit) {
  PartReader reader;
  for (const std::size_t size :
       {std::size_t{0}, kTextOfAPart, kTextOfAPart + 1, 3 * kTextOfAPart}) {
    const std::string text = numbered_text(size);
    std::optional<Message> message;
    for (std::size_t part = 0; part < part_count(size); ++part) {
      EXPECT_FALSE(message);
      message = reader.add(make_part(3, kExpectsResponse, text, part)).value();
    }
    ASSERT_TRUE(message) << size;
    EXPECT_EQ(message->text, text);
    EXPECT_EQ(message->flags, kExpectsResponse);
    EXPECT_EQ(reader.waiting_bytes(), 0u);
  }
}

/// Sequences whose last frame is wrong.
std::vector<std::vector<std::string>> bad_sequences() {
  const std::string text = numbered_text(3 * kTextOfAPart);
  const auto part = [&](std::size_t number) { return make_part(3, 0, text, number); };
  const std::string single = make_part(4, 0, "<a/>", 0);
  const auto older = make_payload("<a/>", 1000);
  return {
      {part(1)},
      {part(0), part(0)},
      {part(0), part(2)},
      {part(0), with_field<std::int32_t>(part(1), 0, 4)},
      {part(0), single},
      {part(0), with_field<std::uint8_t>(part(1), 32, 2)},
      {single, make_header(5, 0, *older) + *older->bytes},
      {with_field<std::uint32_t>(single, 24, 0)},
      {with_field<std::uint32_t>(single, 24, 4)},
      {with_field<std::uint32_t>(single, 24, 6)},
      {with_field<char>(single, 41, 0)},
      {with_field<char>(single, 44, 'x')},
  };
}

TEST(Parts, AreRefused_WhenMalformedOrOutOfOrder) {
  for (const std::vector<std::string>& frames : bad_sequences()) {
    PartReader reader;
    for (std::size_t i = 0; i < frames.size(); ++i) {
      EXPECT_EQ(reader.add(frames[i]).ok(), i + 1 < frames.size());
    }
    EXPECT_EQ(reader.waiting_bytes(), 0u);
  }
  const std::string single = make_part(4, 0, "<a/>", 0);
  EXPECT_FALSE(PartReader().add(single.substr(0, 39)).ok());
  EXPECT_FALSE(PartReader().add(single.substr(0, 44)).ok());
  const std::string large = single + std::string(kPartFrameSizeMax, ' ');
  EXPECT_EQ(
      PartReader().add(with_field(large, 8, static_cast<std::int32_t>(large.size()))).error().code,
      Errc::kTooLarge);
}

std::string endless_part(std::size_t number) {
  static const std::string first = make_part(3, 0, std::string(2 * kTextOfAPart, 'x'), 0);
  return with_field(first, 34, static_cast<std::uint16_t>(number));
}

TEST(Parts, AreRefused_WhenTheyExceedTheLimitOfAText) {
  PartReader reader;
  std::size_t number = 0;
  while (reader.waiting_bytes() + kTextOfAPart <= kTextSizeMax) {
    ASSERT_TRUE(reader.add(endless_part(number++)).ok());
  }
  EXPECT_EQ(reader.add(endless_part(number)).error().code, Errc::kTooLarge);
}

TEST(PartsServer, AnswersEachClientInItsOwnFrame) {
  Echo echo;
  PartsClient newer(echo->name());
  auto older = Client::connect(echo->name());
  for (const std::size_t size : {std::size_t{4}, kTextOfAPart, 5 * kTextOfAPart + 7}) {
    const std::string text(size, 'x');
    newer.send(text, kExpectsResponse);
    EXPECT_EQ((*older)->request(text, std::chrono::seconds(60)).value_or(""), text);
    EXPECT_EQ(newer.response(), text);
    newer.send(text, 0);
    EXPECT_EQ(newer.event(), text);
  }
}

TEST(PartsServer, HoldsEventsBack_UntilItKnowsTheFrame) {
  Echo echo;
  PartsClient newer(echo->name());
  auto older = Client::connect(echo->name());
  const std::string text(2 * kTextOfAPart, 'x');
  echo->in_loop([&](Server& server) { server.broadcast(server.connections(), text); });
  newer.send("<silent/>", 0);
  ASSERT_TRUE((*older)->send("<silent/>").ok());
  EXPECT_EQ(newer.event(), text);
  EXPECT_EQ((*older)->next_event(std::chrono::seconds(60)).value(), text);
}

TEST(PartsServer, FinishesAnEvent_BeforeTheOneThatReplacesIt) {
  Echo echo;
  PartsClient client(echo->name());
  client.send("<a/>", kExpectsResponse);
  ASSERT_EQ(client.response(), "<a/>");
  const std::string begun(9 * kTextOfAPart, 'x');
  echo->in_loop([&](Server& server) {
    for (const std::string& text : {begun, std::string("<replaced/>"), std::string("<last/>")}) {
      server.broadcast(server.connections(), text, "key");
    }
  });
  EXPECT_EQ(client.event(), begun);
  EXPECT_EQ(client.event(), "<last/>");
}

TEST(PartsServer, DropsOnlyTheClient_WhoseFramesAreWrong) {
  Echo echo;
  PartsClient bystander(echo->name());
  int dropped = 0;
  for (const std::vector<std::string>& frames : bad_sequences()) {
    PartsClient client(echo->name());
    for (const std::string& frame : frames) client.send_frame(frame);
    ++dropped;
    ASSERT_TRUE(echo.wait_for([&] { return echo.disconnects == dropped; })) << dropped;
  }
  bystander.send("<a/>", kExpectsResponse);
  EXPECT_EQ(bystander.response(), "<a/>");
}

TEST(PartsServer, DropsTheLargestUnfinishedRequest_WhenAllTogetherTakeTooMuch) {
  Echo echo;
  PartsClient largest(echo->name());
  PartsClient second(echo->name());
  PartsClient third(echo->name());
  for (std::size_t part = 0; part < 500; ++part) {
    ASSERT_TRUE(largest.send_frame(endless_part(part)));
  }
  for (std::size_t part = 0; part < 300; ++part) {
    ASSERT_TRUE(second.send_frame(endless_part(part)));
    ASSERT_TRUE(third.send_frame(endless_part(part)));
  }
  EXPECT_TRUE(echo.wait_for([&] { return echo.disconnects == 1; }));
  EXPECT_EQ(largest.event(), "nothing came");
}

}  // namespace
}  // namespace systole::ipc
