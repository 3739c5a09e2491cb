#pragma once
#include <span>
#include <vector>

#include "probes/systems/rabbitmq/rabbitmq_listing.hpp"

/// What a RabbitMQ cluster needs. Members have the names of their nodes.
namespace qw::probes {

/// From a listing without a filter, which ended without an error.
std::vector<Requirement> rabbitmq_queue_requirements(const RabbitmqListing& listing);
/// Adds the requirements of the cluster itself, and applies the current state of the nodes to all of them.
void add_rabbitmq_node_requirements(std::span<const wire::RabbitmqNode> nodes,
                                    std::vector<Requirement>& into);

}  // namespace qw::probes
