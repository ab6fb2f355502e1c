#pragma once

#include <string>
#include <vector>

#include "crmd/admin/machines/machine.h"
#include "crmd/admin/machines/runner.h"
#include "lib/xml/element.h"

/// The files that make a machine a node of one cluster: settings, keys, secrets, the user's own
/// agents, the files of needed_files.h, and the paths of `systole sync`. `cluster add` copies them,
/// and `backup` stores them.
namespace systole::crmd::services {

struct StoredFile {
  machines::FileInfo info;
  std::string content{};  ///< of a regular file
};
using StoredFiles = std::vector<StoredFile>;

/// The directories on which resources mount a file system. They belong to one node at a time.
std::vector<std::string> data_directories(xml::Element configuration);

/// Sorted by path, without the files in data_directories(), and with the folders above them.
/// `configuration` is that of the CIB. If the survey fails on `node`, that of `own` names the
/// files, and `runner` says so.
base::Result<StoredFiles> read_cluster_files(machines::Machine& node, xml::Element configuration,
                                             machines::Machine& own, machines::Runner& runner);

/// kUnsafe for the first of `files` that read_cluster_files() would not have returned.
base::Result<void> check_cluster_files(const StoredFiles& files, xml::Element configuration);

/// Empty if there is no such file.
std::string content_of(const StoredFiles& files, std::string_view path);

/// Those of `files` that the node lacks or has in another form, without corosync.conf.
base::Result<StoredFiles> files_to_write(machines::Machine& node, const StoredFiles& files,
                                         machines::Runner& runner);

base::Result<void> write_files(machines::Machine& node, const StoredFiles& files,
                               machines::Runner& runner);

}  // namespace systole::crmd::services
