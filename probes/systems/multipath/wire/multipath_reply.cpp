#include "probes/systems/multipath/wire/multipath_reply.hpp"

#include <cstring>
#include "probes/wire/json_reader.hpp"

namespace qw::wire {

std::string write_multipath_message(std::string_view text) {
  const std::size_t size = text.size() + 1;
  std::string out(sizeof size, '\0');
  std::memcpy(out.data(), &size, sizeof size);
  return out.append(text) + '\0';
}

bool is_whole_multipath_message(std::string_view bytes) {
  std::size_t size = 0;
  if (bytes.size() < sizeof size) return false;
  std::memcpy(&size, bytes.data(), sizeof size);
  return bytes.size() - sizeof size >= size;
}

Result<std::vector<MultipathMap>> parse_multipath_maps(std::string_view message) {
  if (!is_whole_multipath_message(message)) return malformed("the reply is truncated");
  message.remove_prefix(sizeof(std::size_t));
  const auto text = trim(message.substr(0, message.find('\0')));
  if (text.ends_with("timeout"))
    return fail(ErrorKind::timeout, "multipathd timed out on the request: raise its uxsock_timeout");
  if (!text.starts_with('{')) return malformed("multipathd replied: " + sanitize(text));

  auto root = JsonReader::of(text, kMaxJsonListBytes);
  if (!root.has("maps")) root.complain("maps", "a list");

  std::vector<MultipathMap> out;
  for (auto& entry : root.list("maps")) {
    // "on", or how many checks or seconds are left; "-" leaves it to the features.
    const auto queueing = entry.text("queueing");
    MultipathMap map{.name = entry.name("name"),
                     .uuid = entry.name("uuid"),
                     .device = entry.name("sysfs"),
                     .queues = queueing.size() > 1 ? queueing != "off"
                                                   : entry.text("features").contains("queue_if_no_path"),
                     .faults = entry.if_count("path_faults").value_or(0)};
    for (auto& group : entry.list("path_groups")) {
      for (auto& path : group.list("paths")) {
        // During a check, the kernel's state decides. dev_st is "running" for a dead path too.
        const auto checked = path.text("chk_st");
        const bool bad =
            checked == "faulty" || checked == "shaky" || checked == "delayed" || checked.ends_with("timeout");
        ++map.paths;
        if (checked == "ghost") {
          ++map.standby;
        } else if (!bad && path.text("dm_st") == "active") {
          ++map.ready;
        }
      }
    }
    out.push_back(std::move(map));
  }
  return root.finish(std::move(out));
}

}  // namespace qw::wire
