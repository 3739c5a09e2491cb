#pragma once
#include <string_view>

/// The syntax of Kubernetes names. No valid name contains '/' or ':' or begins with '.', except for the
/// prefix of a label key, so a name is safe in a path.
namespace qw::kubernetes {

/// The name of a Pod or a node: a DNS subdomain in lower case.
bool is_object_name(std::string_view text);
bool is_namespace(std::string_view text);
/// "cnpg.io/cluster"
bool is_label_key(std::string_view text);
/// False for the empty value, which Kubernetes allows.
bool is_label_value(std::string_view text);
/// "app=redis,tier in (a, b),!canary"
bool is_selector(std::string_view text);

}  // namespace qw::kubernetes
