#include "crmd/cli/input.h"

#include "crmd/tools/input/stream.h"
#include "lib/base/iso8601.h"
#include "lib/base/strings.h"
#include "lib/cli/local_time.h"
#include "lib/client/cib_client.h"
#include "lib/xml/document.h"

namespace systole::policy {

namespace {

base::Result<xml::Document> read_document(const cli::CommandLine& line, std::string_view program) {
  const auto file = line.value(kInputFile);
  if (line.has(kInputPipe) || file == "-") {
    const base::Result<std::string> text = input::read_text("-");
    if (!text) return text.error();
    return xml::Document::parse(*text);
  }
  if (file) {
    const base::Result<std::string> text = input::read_text(*file);
    if (!text && text.error().code == base::Errc::kTooLarge) return text.error();
    if (!text) return {base::Errc::kNoSuchFile, text.error().message};
    auto document = xml::Document::parse(*text);
    if (!document) {
      return {document.error().code, base::cat("'", *file, "': ", document.error().message)};
    }
    return document;
  }
  client::CibSource source = client::cib_source_from_environment(program);
  if (line.has(kInputLive)) source.file.clear();
  auto cib = client::open_cib(source);
  if (!cib)
    return {cib.error().code, base::cat("could not reach the cluster: ", cib.error().message)};
  return (*cib)->query();
}

}  // namespace

const std::array<cli::Option, 4> kInputOptions = {
    cli::Option{kInputLive, "live-check", 'L', cli::Argument::kNone, "",
                "Ask about the running cluster (the default)"},
    cli::Option{kInputFile, "xml-file", 'x', cli::Argument::kRequired, "FILE",
                "Ask about the CIB in the named file (\"-\": standard input)"},
    cli::Option{kInputPipe, "xml-pipe", 'p', cli::Argument::kNone, "",
                "Ask about the CIB on standard input"},
    cli::Option{kInputDate, "set-datetime", 't', cli::Argument::kRequired, "DATETIME",
                "Plan as if it were this time (ISO 8601)"},
};

base::Result<cib_model::ReadOptions> read_options(const cli::CommandLine& line) {
  const base::Timestamp now = cli::local_now();
  cib_model::ReadOptions options;
  options.now = now.seconds;
  options.utc_offset = now.utc_offset;
  options.from_file = line.has(kInputFile) || line.has(kInputPipe);
  if (const auto date = line.value(kInputDate)) {
    const auto time = base::parse_timestamp(*date, {options.now, options.utc_offset});
    if (!time) {
      return {base::Errc::kUsage, base::cat("'", *date, "' is no date: ", time.error().message)};
    }
    options.now = time->seconds;
    options.utc_offset = time->utc_offset;
    options.explicit_now = true;
  }
  return options;
}

base::Result<CibInput> read_cib(const cli::CommandLine& line, std::string_view program) {
  const auto options = read_options(line);
  if (!options) return options.error();
  auto document = read_document(line, program);
  if (!document) return document.error();
  auto snapshot = cib_model::read_snapshot(document->root(), *options);
  if (!snapshot) return snapshot.error();
  return CibInput{*std::move(document), std::make_unique<model::Snapshot>(*std::move(snapshot))};
}

base::Result<std::unique_ptr<model::Snapshot>> read_input(const cli::CommandLine& line,
                                                          std::string_view program) {
  auto input = read_cib(line, program);
  if (!input) return input.error();
  return std::move(input->snapshot);
}

}  // namespace systole::policy
