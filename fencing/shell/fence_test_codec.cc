#include "fencing/shell/fence_test_codec.h"

#include "lib/base/strings.h"
#include "lib/client/fence_test_message.h"

namespace systole::fencing::fence_test {
namespace {

constexpr std::string_view kMessageFormat = "1";

milliseconds time_attribute(xml::Element element, std::string_view name) {
  return milliseconds(
      base::parse_integer<std::uint32_t>(element.attribute_or(name, "")).value_or(0));
}

}  // namespace

std::string encode_message(const Message& message) {
  const xml::Document document = xml::Document::create("fence-test");
  xml::Element root = document.root();
  root.set_attribute("format", kMessageFormat);
  if (const auto* ask = std::get_if<Ask>(&message)) {
    root.set_attribute("kind", "ask");
    root.set_attribute("id", ask->id);
    root.set_attribute("timeout", base::cat(ask->timeout.count()));
    client::write_fence_test_targets(root, ask->targets);
  } else if (const auto* report = std::get_if<Report>(&message)) {
    root.set_attribute("kind", "report");
    root.set_attribute("id", report->id);
    root.set_attribute("complete", report->complete ? "1" : "0");
    root.set_attribute("patience", base::cat(report->patience.count()));
    client::write_fence_paths(root, report->paths);
  } else {
    root.set_attribute("kind", "outcome");
    client::write_fence_test(root, std::get<Outcome>(message).test);
  }
  return document.compact();
}

base::Result<Message> decode_message(std::string_view bytes) {
  const auto document = xml::Document::parse(bytes);
  if (!document) return {Errc::kProtocol, document.error().message};
  const xml::Element root = document->root();
  const std::string_view kind =
      root.attribute_or("format", "") == kMessageFormat ? root.attribute_or("kind", "") : "";
  if (kind == "ask") {
    return Message(Ask{std::string(root.id()), client::read_fence_test_targets(root),
                       time_attribute(root, "timeout")});
  }
  if (kind == "report") {
    return Message(Report{std::string(root.id()), client::read_fence_paths(root),
                          root.attribute_or("complete", "") == "1",
                          time_attribute(root, "patience")});
  }
  if (kind == "outcome") return Message(Outcome{client::read_fence_test(root)});
  return {Errc::kProtocol, "its kind or format is unknown"};
}

}  // namespace systole::fencing::fence_test
