#pragma once

#include <string_view>
#include <vector>

#include "lib/model/agent_traits.h"
#include "lib/xml/element.h"

namespace systole::cib {

/// Of a `<primitive>` or `<template>`. A primitive with a template has the traits of that.
model::AgentTraits traits_of(xml::Element primitive);

/// Whether a `<primitive>` is inside a clone or a bundle.
bool has_instances(xml::Element primitive);

/// model::ServiceParts in a CIB.
struct ServiceElements {
  xml::Element main;
  std::vector<xml::Element> companions{};
};

std::vector<ServiceElements> find_services(xml::Element configuration);

/// Empty if there is no such service.
std::vector<xml::Element> find_companions(xml::Element configuration, std::string_view service);

}  // namespace systole::cib
