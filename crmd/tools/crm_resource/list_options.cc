#include <string>
#include <vector>

#include "crmd/tools/crm_resource/commands.h"
#include "crmd/tools/crm_resource/options.h"
#include "crmd/tools/option_listing.h"
#include "lib/base/strings.h"

namespace systole::crmd::crm_resource {
namespace {

std::vector<ocf::ClusterOption> primitive_meta_attributes() {
  return {
      {.name = "priority",
       .type = "score",
       .default_value = "0",
       .summary = "Which resources stay active if not all can",
       .detail = "Resources with a higher priority are placed first"},
      {.name = "critical",
       .type = "boolean",
       .default_value = "true",
       .summary = "Default of influence in the colocations of this resource",
       .detail =
           "If false, the resource stops instead of making the resources that it depends on move"},
      {.name = "target-role",
       .type = "select",
       .default_value = "Started",
       .summary = "The role in which the cluster keeps the resource",
       .detail = "Started and Promoted allow promotion; Unpromoted does not",
       .choices = "Stopped Started Unpromoted Promoted"},
      {.name = "is-managed",
       .type = "boolean",
       .default_value = "true",
       .summary = "Whether the cluster may start and stop the resource",
       .detail = "An unmanaged resource is still monitored"},
      {.name = "maintenance",
       .type = "boolean",
       .default_value = "false",
       .summary = "Whether the cluster leaves the resource alone",
       .detail = "The resource is not started, stopped or monitored"},
      {.name = "resource-stickiness",
       .type = "score",
       .summary = "Score for the node on which the resource is active",
       .detail = "The default is 1 for instances of clones, and 0 for other resources"},
      {.name = "requires",
       .type = "select",
       .summary = "What the resource needs before it may start",
       .detail = "The default is quorum for fence devices. For other resources it is unfencing if "
                 "a device provides that, fencing if that is enabled, and else quorum",
       .choices = "nothing quorum fencing unfencing"},
      {.name = "migration-threshold",
       .type = "score",
       .default_value = "INFINITY",
       .summary = "Number of failures after which the resource leaves a node",
       .detail = "Zero means that failures never make it leave"},
      {.name = "failure-timeout",
       .type = "duration",
       .default_value = "0",
       .summary = "Time after the last failure at which failures are forgotten (0: never)"},
      {.name = "multiple-active",
       .type = "select",
       .default_value = "stop_start",
       .summary = "What to do if the resource is found active on several nodes",
       .detail = "block does nothing, stop_only stops it everywhere, stop_start then starts it "
                 "once, and stop_unexpected stops it only where it does not belong",
       .choices = "block stop_only stop_start stop_unexpected"},
      {.name = "allow-migrate",
       .type = "boolean",
       .summary = "Whether the resource moves by live migration",
       .detail =
           "The default is true for connections to remote nodes, and false for other resources"},
      {.name = "allow-unhealthy-nodes",
       .type = "boolean",
       .default_value = "false",
       .summary = "Whether the resource may run on nodes with a bad health score"},
      {.name = "container-attribute-target",
       .type = "string",
       .summary = "Whose node attributes apply to a resource in a bundle",
       .detail = "With the value host they are those of the node that runs the container; "
                 "otherwise those of the bundle node"},
      {.name = "remote-node",
       .type = "string",
       .summary = "Name of the guest node that this resource runs",
       .detail = "It must differ from the names of all other nodes and resources"},
      {.name = "remote-addr",
       .type = "string",
       .summary = "Address or host name of the guest node",
       .detail = "The default is the value of remote-node"},
      {.name = "remote-port",
       .type = "port",
       .default_value = "3121",
       .summary = "TCP port of the remote daemon in the guest node"},
      {.name = "remote-connect-timeout",
       .type = "timeout",
       .default_value = "60s",
       .summary = "How long the cluster tries to connect to the guest node"},
      {.name = "remote-allow-migrate",
       .type = "boolean",
       .default_value = "true",
       .summary = "Whether the connection to the guest node moves by live migration"},
  };
}

OptionListing primitive_option_listing() {
  return {.name = "primitive-meta",
          .title = "Meta attributes of primitives",
          .description =
              "These options tell the cluster how to treat a resource. They are set on the "
              "resource, on its parents, or in the section rsc_defaults of the CIB.",
          .options = primitive_meta_attributes()};
}

}  // namespace

cli::ExitCode list_options(Context& context) {
  const std::string kind = context.line.value(kListOptions).value_or("");
  if (kind != "primitive" && kind != "fencing") {
    return fail(context.out, cli::ExitCode::kUsage,
                base::cat("--list-options takes primitive or fencing, not '", kind, "'"));
  }
  print_option_listing(kind == "primitive" ? primitive_option_listing() : fencing_option_listing(),
                       context.line.has(kAll) ? ListedOptions::kAll : ListedOptions::kCommon,
                       context.out);
  return cli::ExitCode::kOk;
}

}  // namespace systole::crmd::crm_resource
