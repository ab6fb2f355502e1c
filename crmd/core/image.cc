#include "crmd/core/image.h"

#include "crmd/core/attributes/attribute_table.h"
#include "crmd/core/wire/codec.h"
#include "crmd/core/wire/codec_fields.h"
#include "lib/base/md5.h"
#include "lib/cib/digest.h"

namespace systole::crmd {

template <typename Codec>
void fields(Codec& codec, Peer& v) {
  codec(v.state, v.incarnation, v.seniority, v.receipts, v.doubtful, v.leaving, v.condemned,
        v.condemned_by_hand, v.in_cluster);
}

template <typename Codec>
void fields(Codec& codec, InFlight& v) {
  codec(v.target, v.operation);
}

namespace {

struct Image {
  std::string document;
  Stamp stamp;
  AttributeTable attributes;
  std::map<NodeNumber, std::string> names;
  std::map<NodeNumber, Peer> peers;
  std::map<std::string, std::string> remote_incarnations;
  std::uint64_t next_seniority = 1;
  std::map<std::string, InFlight> in_flight;
  std::map<std::string, RunningParameters> running;
  bool continued = false;
  bool under_way = false;
};

template <typename Codec>
void fields(Codec& codec, Image& v) {
  codec(v.document, v.stamp, v.attributes, v.names, v.peers, v.remote_incarnations,
        v.next_seniority, v.in_flight, v.running, v.continued, v.under_way);
}

Image image_of(const ControllerState& state) {
  Image image;
  image.stamp = state.replica.stamp;
  // A promise is the promising node's own.
  image.stamp.promised = 0;
  image.attributes = state.attributes.table;
  image.names = state.replica.names;
  image.peers = state.members.peers;
  image.remote_incarnations = state.operations.remote_incarnations;
  image.next_seniority = state.members.next_seniority;
  image.in_flight = state.operations.in_flight;
  image.running = state.operations.running;
  image.continued = state.replica.continued;
  image.under_way = state.operations.under_way;
  return image;
}

}  // namespace

std::string encode_image(const ControllerState& state) {
  Image image = image_of(state);
  image.document = state.replica.document.xml().compact();
  Encoder encoder;
  encoder(image);
  return encoder.take();
}

base::Result<void> adopt_image(ControllerState& state, std::string_view bytes) {
  Image image;
  Decoder decoder(bytes);
  decoder(image);
  if (!decoder.at_end()) return {base::Errc::kProtocol, "image of the replica is garbled"};
  base::Result<xml::Document> text = xml::Document::parse(image.document);
  if (!text) return text.error();
  base::Result<cib::Document> document =
      cib::Document::adopt(std::move(text).value(), state.replica.schemas);
  if (!document) return document.error();
  const std::uint64_t promised = state.replica.stamp.promised;
  state.replica.stamp = image.stamp;
  state.replica.stamp.promised = promised;
  state.replica.document = std::move(document).value();
  state.attributes.table = std::move(image.attributes);
  state.replica.names = std::move(image.names);
  state.members.peers = std::move(image.peers);
  state.operations.remote_incarnations = std::move(image.remote_incarnations);
  state.members.next_seniority = image.next_seniority;
  state.operations.in_flight = std::move(image.in_flight);
  state.operations.running = std::move(image.running);
  state.replica.continued = image.continued;
  state.operations.under_way = image.under_way;
  return {};
}

std::string replica_digest(const ControllerState& state) {
  Encoder encoder;
  Image image = image_of(state);
  encoder(image);
  base::Md5 md5;
  md5.update(cib::file_digest(state.replica.document.root()));
  md5.update(encoder.take());
  return md5.finish();
}

}  // namespace systole::crmd
