#include "tests/simulation/disk.h"

#include <utility>

#include "crmd/shell/storage/stamp_file.h"
#include "lib/cib/store/durable_file.h"
#include "lib/cib/store/store.h"

namespace systole::simulation {
namespace {

std::string on_disk(std::string_view name) {
  return base::cat(FileSystem::kFolder, "/", name);
}

cib::Store simulated_store() {
  return cib::Store(std::string(FileSystem::kFolder));
}

}  // namespace

std::string_view Disk::configuration() const {
  return files_.content(on_disk("cib.xml"));
}

std::optional<crmd::event::StoredCib> Disk::load() {
  const FileSystem::Mount mount(files_);
  const base::Result<crmd::Stamps> stamps = crmd::load_stamps(on_disk("systole-stamps"));
  const base::Result<std::optional<cib::Loaded>> loaded = simulated_store().load();
  // Every write is atomic, and nothing but the controller touches the files.
  if (!stamps || !loaded) {
    world_.violate("a crash damaged a disk: ", (stamps ? loaded.error() : stamps.error()).message);
    return std::nullopt;
  }
  if (!loaded->has_value()) return std::nullopt;
  const cib::Loaded& found = **loaded;
  signature_ = cib::file_signature(found.cib.root());
  from_backup_ = !found.problems.empty();
  const bool from_outside = !from_backup_ && !stamps->contains(signature_);
  stamp_ = from_outside ? crmd::stamp_from_outside(*stamps) : crmd::stamp_for(*stamps, signature_);
  if (from_outside) world_.violate("a crash left a configuration without its stamp");
  return crmd::event::StoredCib{found.cib.compact(), stamp_, from_outside};
}

void Disk::wipe() {
  files_ = {};
  text_.clear();
  signature_.clear();
  saved_ = {};
  stamp_ = {};
}

void Disk::persist(crmd::effect::Persist request) {
  waiting_.push_back(std::move(request));
  begin_write();
}

void Disk::keep_conflict(std::string text) {
  unsaved_conflicts_.push_back(std::move(text));
  begin_write();
}

void Disk::begin_write() {
  if (std::exchange(writing_, true)) return;
  current_ = std::exchange(waiting_, {});
  Microseconds time = world_.between(500us, 8ms);
  if (world_.strikes(Fault::kDiskSlow)) time = world_.between(200ms, 2s);
  if (world_.strikes(Fault::kDiskHangs)) time = world_.between(4s, 60s);
  world_.after(time, [this, life = life_] {
    if (life == life_) finish_write();
  });
}

void Disk::finish_write() {
  world_.note_activity();
  if (world_.strikes(Fault::kDiskFull)) files_.limit_writes(world_.one_of<int>({0, 0, 1, 2, 3}));
  const std::size_t conflicts = unsaved_conflicts_.size();
  const base::Result<void> written = write_all();
  files_.limit_writes(std::nullopt);
  if (conflicts != unsaved_conflicts_.size()) list_conflicts(false);
  for (const crmd::effect::Persist& request : std::exchange(current_, {})) {
    crmd::event::Persisted done{request.id, std::nullopt};
    if (!written) done.error = written.error();
    deliver_(std::move(done));
  }
  writing_ = false;
  if (!waiting_.empty()) begin_write();
}

base::Result<void> Disk::write_all() {
  const FileSystem::Mount mount(files_);
  for (; !unsaved_conflicts_.empty(); unsaved_conflicts_.pop_front()) {
    const std::string path = on_disk(base::cat("conflict-", conflict_paths().size(), ".xml"));
    if (auto saved = cib::replace_file(path, unsaved_conflicts_.front()); !saved) return saved;
  }
  return current_.empty() ? base::Result<void>() : write_configuration(current_.back());
}

base::Result<void> Disk::write_configuration(const crmd::effect::Persist& request) {
  std::string signature = signature_;
  std::optional<cib::FileContent> content;
  // Most writes change only the stamp, and parsing is what a write costs.
  if (request.text != text_) {
    base::Result<xml::Document> parsed = xml::Document::parse(request.text);
    if (!parsed) return parsed.error();
    content = cib::file_content(std::move(*parsed));
    signature = content->signature;
  }
  crmd::Stamps stamps;
  if (!signature_.empty()) stamps.insert_or_assign(signature_, stamp_);
  stamps.insert_or_assign(signature, request.stamp);
  if (auto saved = crmd::save_stamps(on_disk("systole-stamps"), stamps); !saved) return saved;
  if (content && (signature != signature_ || from_backup_)) {
    auto saved = simulated_store().save(content->text, signature, saved_);
    if (!saved) return saved;
    saved_ = std::move(*content);
  }
  from_backup_ = false;
  text_ = request.text;
  signature_ = signature;
  stamp_ = request.stamp;
  return {};
}

void Disk::end_process() {
  if (writing_) {
    // A stamp takes five changes, and a configuration about twenty more.
    world_.count(Fault::kInterruptedWrite);
    const int most = world_.chance(40) ? 5 : 25;
    files_.limit_changes(static_cast<int>(world_.random().between(0, most)));
    (void)write_all();
    files_.limit_changes(std::nullopt);
  }
  ++life_;
  writing_ = false;
  waiting_.clear();
  current_.clear();
  unsaved_conflicts_.clear();
  text_.clear();
  saved_ = {};
  signature_.clear();
  stamp_ = {};
  from_backup_ = false;
}

std::vector<std::string> Disk::conflict_paths() const {
  std::vector<std::string> paths = files_.paths();
  std::erase_if(paths, [](const std::string& path) {
    return path.find("/conflict-") == std::string::npos || !path.ends_with(".xml");
  });
  return paths;
}

void Disk::list_conflicts(bool at_start) {
  crmd::event::ConflictsListed listed{conflict_paths(), at_start};
  if (!listed.files.empty()) deliver_(std::move(listed));
}

}  // namespace systole::simulation
