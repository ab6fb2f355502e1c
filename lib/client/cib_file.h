#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "lib/cib/document.h"
#include "lib/cib/schemas.h"
#include "lib/client/cib_client.h"
#include "lib/client/file_input.h"

namespace systole::client {

/// Where the cluster's own CIB and shadow files live.
inline constexpr std::string_view kCibDirectory = "/var/lib/pacemaker/cib";

/// A CIB in a file. Each change that succeeds is on disk when the call returns. The file is written
/// in place, because clients hold it open while tools change it (pcs keeps a temporary file); a
/// full disk leaves the old content. A CIB from a FIFO or another descriptor can be changed only in
/// memory. The cluster's own file gets its signature and backup as the daemon would write them, and
/// is replaced in one step. The path "-" is standard input, whose CIB cannot be changed. A
/// compressed file stays compressed. A file that names no schema is not validated.
class CibFile final : public CibClient {
 public:
  /// `cluster_folder` is where the cluster's own CIB lives.
  static base::Result<std::unique_ptr<CibClient>> open(
      const std::string& path, std::string_view cluster_folder = kCibDirectory);

  base::Result<CibAnswer> call(const CibCall& call) override;
  CibPlace place() const override { return CibPlace::kFile; }

 private:
  CibFile(std::string path, std::unique_ptr<cib::Schemas> schemas, cib::Document document)
      : path_(std::move(path)), schemas_(std::move(schemas)), document_(std::move(document)) {}

  base::Result<void> save() const;
  bool is_the_clusters() const;

  std::string path_;
  std::string cluster_folder_;
  bool is_regular_ = false;
  Compression compression_ = Compression::kNone;
  std::unique_ptr<cib::Schemas> schemas_;
  cib::Document document_;
};

}  // namespace systole::client
