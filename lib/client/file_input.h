#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "lib/base/result.h"
#include "lib/xml/document.h"

namespace systole::client {

enum class Compression { kNone, kGzip, kBzip2 };

struct FileContent {
  std::string text;  ///< decompressed
  Compression compression = Compression::kNone;
};

/// Reads the file `path`, or standard input for "-". gzip and bzip2 are recognized by their content
/// and decompressed. Reading stops as soon as the file or its decompressed text exceeds
/// `max_bytes`, so endless input ends too.
///
/// Errors: kTooLarge over the limit, kProtocol for damaged compressed data, and the code of the
/// system's error otherwise. The message names the file.
base::Result<FileContent> read_input_file(const std::string& path,
                                          std::size_t max_bytes = xml::Limits().max_bytes);

/// The compression of the regular file `path`; kNone if it is anything else or cannot be read.
Compression compression_of_file(const std::string& path);

/// `text` as the content of a file with that compression.
base::Result<std::string> compress_as(Compression compression, std::string_view text);

}  // namespace systole::client
