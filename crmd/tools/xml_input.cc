#include "crmd/tools/xml_input.h"

#include "lib/client/file_input.h"

namespace systole::crmd {

std::string XmlInput::name() const {
  switch (kind) {
    case Kind::kText:
      return "the command line";
    case Kind::kFile:
      return value;
    case Kind::kStandardInput:
      break;
  }
  return "STDIN";
}

base::Result<xml::Document> read_xml(const XmlInput& input) {
  if (input.kind == XmlInput::Kind::kText) return xml::Document::parse(input.value);
  const base::Result<client::FileContent> content =
      client::read_input_file(input.kind == XmlInput::Kind::kFile ? input.value : "-");
  if (!content) return content.error();
  return xml::Document::parse(content->text);
}

}  // namespace systole::crmd
