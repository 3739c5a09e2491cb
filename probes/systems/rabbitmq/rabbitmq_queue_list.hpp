#pragma once
#include <boost/container/deque.hpp>
#include <boost/container/options.hpp>

#include "probes/systems/rabbitmq/wire/rabbitmq_reply.hpp"

namespace qw::probes {

/// The queues of one listing. A block is large enough for the C library to return it to the system when it is
/// freed, so the list shrinks while it is converted to facts.
using RabbitmqQueueList =
    boost::container::deque<wire::RabbitmqQueue, void,
                            boost::container::deque_options_t<boost::container::block_size<512>>>;

}  // namespace qw::probes
