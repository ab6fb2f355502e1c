#include "crmd/admin/services/file/file_change.h"

#include <algorithm>
#include <set>

#include "crmd/admin/change/assignment.h"
#include "crmd/admin/services/description.h"
#include "crmd/admin/services/file/further_settings.h"
#include "crmd/admin/services/file/renamed_entries.h"
#include "crmd/admin/services/file/services_file.h"
#include "crmd/admin/services/file/yaml_tree.h"
#include "crmd/admin/services/service_change.h"
#include "crmd/admin/services/service_index.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/client/file_input.h"
#include "lib/text/masking.h"
#include "policy/view/build_view.h"

namespace systole::crmd::services {
namespace {

constexpr cli::CommandOption kPrune{"prune", 0, "",
                                    "Remove the services that a services file\ndoes not have"};

/// Sets ChangeRequest::content, because standard input can be read only once. True for a services
/// file.
base::Result<bool> load_file(const cli::Call& call, change::ChangeRequest& request) {
  if (!request.file.empty()) {
    auto content = client::read_input_file(request.file);
    if (!content) return content.error();
    request.content = std::move(content->text);
  }
  const bool has_services = is_services_file(request.content.value_or(""));
  if (call.has(kPrune) && !has_services)
    return {base::Errc::kUsage,
            "--prune needs a services file; see systole config show --services"};
  if (has_services &&
      (request.unmentioned == change::Unmentioned::kKeep || !request.standby_nodes.empty()))
    return {base::Errc::kUsage, "a services file cannot be combined with --merge or --standby"};
  return has_services;
}

base::Result<void> write_properties(xml::Element configuration, const ServicesFile& file) {
  const xml::Element section = configuration.first_child("crm_config");
  if (!section) return {base::Errc::kPermission, "you may not read the whole configuration"};
  for (const ServicesFile::Property& each : file.properties) {
    const auto present = change::value_of(section, change::kProperties, each.name);
    if (base::trim(present.value_or("")) == each.value) continue;
    if (const auto done = change::assign_property(configuration, {each.name, each.value}); !done)
      return error_at(each.line, done.error().message);
  }
  return {};
}

/// Works out the differences between a services file and one state of the cluster.
class FileComparison {
 public:
  FileComparison(const facts::Cib& cib, const ServicesFile& file, ServiceChange& result)
      : configuration_(cib.document.root().first_child("configuration")),
        index_(configuration_),
        file_(file),
        result_(result),
        work_(result.review().work()) {
    for (const ServicesFile::Entry& entry : file.services) listed_.insert(entry.name);
    const policy::view::View view = policy::view::build_view(policy::plan(*cib.snapshot));
    for (const policy::view::Resource& each : view.resources) {
      if (each.maintenance || (!each.managed && !view.cluster.lacks_fence_device))
        left_alone_.insert(each.id);
    }
  }

  base::Result<void> add_listed() {
    for (const ServicesFile::Entry& entry : file_.services) {
      if (const auto done = add_entry(entry); !done)
        return error_at(entry.line, base::cat(entry.name, ": ", done.error().message));
    }
    return {};
  }

  base::Result<void> add_omitted(bool prunes) {
    for (const cib::ServiceElements& each : cib::find_services(configuration_)) {
      const std::string name(each.main.id());
      if (listed_.contains(name)) continue;
      const Service service = index_.read(name).value_or({});
      if (describe(service).described.empty()) continue;
      if (!prunes) {
        work_.warnings.insert(base::cat("The file does not have the service ", name,
                                        ", which stays. To remove it, add --prune."));
        continue;
      }
      object_to_maintenance(service);
      if (auto done = result_.add(configuration_, {service, {name}}); !done) return done;
    }
    return {};
  }

 private:
  base::Result<void> add_entry(const ServicesFile::Entry& entry) {
    const auto before = index_.read(entry.name);
    const auto after = before ? as_described(*before, entry.words) : before;
    if (!after) return after.error();
    for (const Word& word : {kWith, kApartFrom, kAfter}) {
      for (const std::string& other : entry.words.values(word)) {
        if (!index_.has_resource(other) && !listed_.contains(other))
          return change::find_resource(configuration_, other).error();
      }
    }
    if (!have_same_members(*before, *after)) object_to_maintenance(*before);
    warn_of_secrets(entry);
    return result_.add(configuration_, {*before, *after});
  }

  /// A scheduled run must not stop a member, or take one over, while somebody works on the service.
  void object_to_maintenance(const Service& service) {
    const auto is_left_alone = [&](const Member& each) { return left_alone_.contains(each.id); };
    if (!left_alone_.contains(service.name) && std::ranges::none_of(service.members, is_left_alone))
      return;
    work_.objections.insert(
        base::cat(service.name, " is in maintenance, and the file changes its members"));
  }

  void warn_of_secrets(const ServicesFile::Entry& entry) {
    const auto is_secret = [](const std::string& value) {
      return value.find(text::kMask) == std::string::npos && text::mask_text(value) != value;
    };
    for (const Word& word : all_words()) {
      if (std::ranges::none_of(entry.words.values(word), is_secret)) continue;
      work_.warnings.insert(base::cat("The file has a secret of ", entry.name,
                                      ". Once the cluster has it, replace it with ", text::kMask,
                                      "."));
    }
  }

  xml::Element configuration_;
  ServiceIndex index_;
  std::set<std::string> listed_;      ///< the names in the file
  std::set<std::string> left_alone_;  ///< the resources that the cluster does not manage now
  const ServicesFile& file_;
  ServiceChange& result_;
  Work& work_;
};

/// Only --prune lets the old name disappear. Without it, the file asks for a second service, which
/// is possible unless a member manages something that exists only once.
base::Result<NewNames> choose_new_names(xml::Element configuration, const ServicesFile& file,
                                        bool prunes) {
  NewNames names = find_renamed_entries(configuration, file);
  if (prunes) return names;
  const ServiceIndex index(configuration);
  for (const auto& [old_name, new_name] : names) {
    for (const Member& member : index.read(old_name).value_or({}).members) {
      if (claim_of(member).empty()) continue;
      return {base::Errc::kExists, base::cat(new_name, " has the same members as ", old_name,
                                             "; to rename the service, add --prune")};
    }
  }
  return NewNames();
}

base::Result<void> compare_with_file(const cli::Call& call, const change::Invocation& invocation,
                                     ServiceChange& result) {
  const std::string name =
      invocation.change.file == "-" ? "standard input" : invocation.change.file;
  const auto about_file = [name](const base::Error& error) {
    return base::Error{error.code, base::cat(name, ": ", error.message)};
  };
  const auto file = parse_services_file(invocation.change.content.value_or(""));
  if (!file) return about_file(file.error());
  if (invocation.source.cib.file == "-")
    return {base::Errc::kUsage,
            "for a services file, the CIB cannot come from standard input; use --xml-file"};
  const auto cib = invocation.source.read_cib();
  if (!cib) return cib.error();
  const xml::Element configuration = cib->document.root().first_child("configuration");
  if (!configuration)
    return {base::Errc::kPermission, "the CIB has no configuration that you may read"};
  const auto names = choose_new_names(configuration, *file, call.has(kPrune));
  if (!names) return about_file(names.error());
  if (const auto renamed = rename_services(configuration, *names); !renamed)
    return about_file(renamed.error());
  for (const auto& [old_name, new_name] : *names) {
    result.review().work().warnings.insert(base::cat(old_name, " is renamed to ", new_name,
                                                     ". Its members keep their ids and settings."));
  }
  FileComparison comparison(*cib, *file, result);
  // A wrong property is found before any node is asked.
  base::Result<void> done = write_properties(xml::Document::copy_of(configuration).root(), *file);
  if (done) done = comparison.add_listed();
  if (done) done = comparison.add_omitted(call.has(kPrune));
  if (!done) return about_file(done.error());
  result.begin_with([parsed = *file, new_names = *names](xml::Element draft) {
    const base::Result<void> renamed = rename_services(draft, new_names);
    return renamed ? write_properties(draft, parsed) : renamed;
  });
  result.end_with([further = file->further, about_file](xml::Element draft) -> base::Result<void> {
    const base::Result<void> written = write_further_settings(draft, further);
    return written ? written : about_file(written.error());
  });
  return {};
}

/// A revert, a standby and a move are ways out of trouble, and do not wait for the nodes.
base::Result<change::Plan> plan_without_services(cli::Call& call, const facts::Source& source,
                                                 const change::ChangeRequest& request) {
  auto plan = change::make_plan(source, request);
  if (!plan) return plan;
  if (request.file.empty()) {
    object_to_emptied_directories(*plan);
    return plan;
  }
  const auto reviewed = EditReview(call, source, Reach::kOnlyValidation).review(*plan);
  if (!reviewed) return reviewed.error();
  return plan;
}

}  // namespace

std::vector<cli::CommandOption> with_file_options(std::vector<cli::CommandOption> others) {
  others.insert(others.begin(), {kPrune, machines::kSshUser});
  return change::with_change_options(std::move(others));
}

base::Result<int> plan_change(cli::Call& call, change::Invocation invocation) {
  const auto has_services = load_file(call, invocation.change);
  if (!has_services) return has_services.error();
  const auto show = [&](base::Result<change::Plan> plan) {
    return plan ? base::Result<int>(change::show_plan(call, *plan)) : plan.error();
  };
  if (!*has_services)
    return show(plan_without_services(call, invocation.source, invocation.change));
  ServiceChange work(call, invocation.source);
  const auto compared = compare_with_file(call, invocation, work);
  return compared ? show(work.plan()) : compared.error();
}

base::Result<int> apply_change(cli::Call& call, change::Invocation invocation) {
  auto application = change::Application::open(call, invocation.source);
  const auto has_services = application ? load_file(call, invocation.change) : application.error();
  if (!has_services) return has_services.error();
  if (!*has_services) {
    auto plan = plan_without_services(call, application->source(), invocation.change);
    return plan ? application->complete(*std::move(plan)) : plan.error();
  }
  ServiceChange work(call, application->source());
  const auto compared = compare_with_file(call, invocation, work);
  return compared ? work.apply(*application) : compared.error();
}

}  // namespace systole::crmd::services
