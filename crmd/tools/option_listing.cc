#include "crmd/tools/option_listing.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "lib/base/strings.h"
#include "lib/cli/version.h"
#include "lib/model/properties.h"
#include "lib/ocf/fence_parameters.h"

namespace systole::crmd {
namespace {

using ocf::ClusterOption;

constexpr std::array<std::string_view, 4> kGeneratedProperties = {
    "cluster-infrastructure", "cluster-name", "dc-version", "have-watchdog"};

/// The daemons' metadata has no element for deprecation, so the table says it in the summary.
constexpr std::string_view kDeprecationMark = "*** Deprecated *** ";

std::string_view listed_type(model::PropertyType type) {
  using Type = model::PropertyType;
  switch (type) {
    case Type::kText:
      break;
    case Type::kChoice:
      return "select";
    case Type::kBoolean:
    case Type::kReplicatedBoolean:
      return "boolean";
    case Type::kDuration:
      return "duration";
    case Type::kWatchdogTimeout:
      return "timeout";
    case Type::kLimit:
      return "integer";
    case Type::kScore:
      return "score";
    case Type::kPercentage:
      return "percentage";
  }
  return "string";
}

ClusterOption option_of_property(const model::Property& property) {
  std::string_view summary = property.summary.empty() ? property.detail : property.summary;
  const bool deprecated = summary.starts_with(kDeprecationMark);
  if (deprecated) summary.remove_prefix(kDeprecationMark.size());
  return {.name = std::string(property.name),
          .type = std::string(listed_type(property.type)),
          .default_value = std::optional<std::string>(property.default_value),
          .summary = std::string(summary),
          .detail = std::string(property.summary.empty() ? "" : property.detail),
          .choices = std::string(property.choices),
          .advanced = property.advanced,
          .generated = std::ranges::count(kGeneratedProperties, property.name) != 0,
          .deprecated = deprecated};
}

void add_descriptions(std::string_view summary, std::string_view detail, cli::Element& parent) {
  parent.add("longdesc").set("lang", "en").set_text(detail.empty() ? summary : detail);
  parent.add("shortdesc").set("lang", "en").set_text(summary);
}

void add_listed_option(const ClusterOption& option, cli::Element& parameters) {
  cli::Element& parameter = parameters.add("parameter");
  parameter.set("name", option.name)
      .set("advanced", option.advanced ? "1" : "0")
      .set("generated", option.generated ? "1" : "0");
  if (option.deprecated) parameter.add("deprecated");
  add_descriptions(option.summary, option.detail, parameter);
  cli::Element& content = parameter.add("content").set("type", option.type);
  if (option.default_value) content.set("default", *option.default_value);
  for (const std::string_view choice : base::split(option.choices, " ")) {
    content.add("option").set("value", choice);
  }
}

void add_listing(const OptionListing& listing, cli::Element& root) {
  cli::Element& agent = root.add("resource-agent");
  agent.set("name", listing.name).set("version", cli::kCompatibleVersion);
  agent.add("version").set_text("1.1");
  add_descriptions(listing.title, listing.description, agent);
  cli::Element& parameters = agent.add("parameters");
  for (const ClusterOption& option : listing.options) add_listed_option(option, parameters);
}

void print_listed_option(const ClusterOption& option, cli::Output& output) {
  output.line();
  output.line(base::cat(option.name, option.advanced ? " (advanced)" : "",
                        option.generated ? " (set by the cluster)" : "",
                        option.deprecated ? " (deprecated)" : "", ": ", option.summary));
  if (!option.detail.empty()) output.line("  " + option.detail);
  output.line(option.choices.empty() ? "  Type: " + option.type : "  Values: " + option.choices);
  if (!option.default_value.value_or("").empty()) {
    output.line("  Default: " + option.default_value.value_or(""));
  }
}

}  // namespace

OptionListing cluster_option_listing() {
  OptionListing listing{.name = "cluster-options",
                        .title = "Cluster properties",
                        .description =
                            "These options apply to the whole cluster. They are set in "
                            "the section crm_config of the CIB.",
                        .options = {}};
  for (const model::Property& property : model::properties()) {
    ClusterOption option = option_of_property(property);
    if (!property.newer_name.empty()) {
      // The shells refuse a name that is not listed, so each spelling has an entry. The older one
      // is not marked as replaced: crmsh would then write the newer one in its place, which
      // Pacemaker before 3.0.2 ignores after a switch back.
      listing.options.push_back(option);
      listing.options.back().name = property.newer_name;
      listing.options.back().detail =
          base::cat("Another name for ", property.name, ". If both are set, this one applies. ",
                    "Pacemaker before 3.0.2 ignores it.");
    }
    listing.options.push_back(std::move(option));
  }
  return listing;
}

OptionListing fencing_option_listing() {
  OptionListing listing{.name = "fence-attributes",
                        .title = "Parameters of all fence devices",
                        .description =
                            "Every resource of the class stonith takes these instance "
                            "attributes. The fencer reads them, not the agent.",
                        .options = ocf::fence_parameters()};
  for (ClusterOption& option : listing.options) {
    if (option.type != "time") continue;
    option.type = option.name.ends_with("_timeout") ? "timeout" : "duration";
  }
  return listing;
}

void print_option_listing(const OptionListing& listing, ListedOptions listed, cli::Output& output) {
  if (output.is_structured()) {
    add_listing(listing, output.root());
    return;
  }
  output.line(listing.title);
  output.line(listing.description);
  for (const ClusterOption& option : listing.options) {
    const bool is_common = !option.advanced && !option.deprecated;
    if (is_common || listed == ListedOptions::kAll) print_listed_option(option, output);
  }
}

}  // namespace systole::crmd
