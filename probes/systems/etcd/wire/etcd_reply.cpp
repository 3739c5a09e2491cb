#include "probes/systems/etcd/wire/etcd_reply.hpp"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <utility>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/wire/json_reader.hpp"
#include "probes/wire/selection.hpp"

namespace qw::wire {
namespace {

constexpr std::size_t kMaxToken = 8 << 10;  // a JWT of etcd has about 400 bytes
// etcd itself allows 50 s (embed/config.go, maxElectionMs).
constexpr std::uint64_t kMaxElectionMilliseconds = 50'000;

std::optional<EtcdState> parse_state(std::string_view word) {
  if (word == "StateFollower") return EtcdState::follower;
  if (word == "StatePreCandidate") return EtcdState::pre_candidate;
  if (word == "StateCandidate") return EtcdState::candidate;
  if (word == "StateLeader") return EtcdState::leader;
  return std::nullopt;
}

EtcdSending parse_sending(std::string_view word) {
  if (word == "StateProbe") return EtcdSending::probe;
  if (word == "StateReplicate") return EtcdSending::replicate;
  if (word == "StateSnapshot") return EtcdSending::snapshot;
  return EtcdSending::unknown;
}

Result<std::vector<EtcdProgress>> read_progress(const json::object& peers) {
  if (peers.size() > kMaxJsonEntries)
    return malformed("raft.status.progress: expected at most 1,024 entries");
  std::vector<EtcdProgress> progress;
  for (const auto& [key, value] : peers) {
    const auto id = parse_hex_uint64(std::string_view(key.data(), key.size()));
    if (!id || !value.is_object()) return malformed("raft.status.progress: expected hex member IDs as keys");
    JsonReader reader(value.get_object(), fmt::format("raft.status.progress.{:x}", *id));
    progress.push_back(
        {.id = *id, .match = reader.plain("match"), .sending = parse_sending(reader.text("state"))});
    if (!reader.good()) return reader.error();
  }
  return progress;
}

/// The value of a flag; nothing where it is not there. Go's flag package takes one dash or two, and the value
/// in the same word or in the next; the last one counts.
std::optional<std::string_view> find_flag(const json::array& words, std::string_view flag) {
  const auto text = [&words](std::size_t i) {
    if (i >= words.size() || !words[i].is_string()) return std::string_view();
    return std::string_view(words[i].get_string().data(), words[i].get_string().size());
  };
  std::optional<std::string_view> value;
  for (std::size_t i = 0; i < words.size(); ++i) {
    auto word = text(i);
    if (!word.starts_with('-')) continue;
    word.remove_prefix(word.starts_with("--") ? 2 : 1);
    if (!word.starts_with(flag)) continue;
    word.remove_prefix(flag.size());
    if (word.empty()) {
      value = text(i + 1);
    } else if (word.starts_with('=')) {
      value = word.substr(1);
    }
  }
  return value;
}

std::optional<Nanoseconds> find_milliseconds(const json::array& words, std::string_view flag) {
  const auto text = find_flag(words, flag);
  const auto milliseconds = text ? parse_uint64(*text) : std::nullopt;
  if (!milliseconds || *milliseconds == 0 || *milliseconds > kMaxElectionMilliseconds) return std::nullopt;
  return std::chrono::milliseconds(*milliseconds);
}

void read_flags(const json::array& words, EtcdVars& vars) {
  if (words.empty() || !words[0].is_string() || find_flag(words, "config-file")) return;
  vars.election_timeout = find_milliseconds(words, "election-timeout");
  vars.heartbeat_interval = find_milliseconds(words, "heartbeat-interval");
}

/// "memberID:13510015062231200447 alarm:NOSPACE "; the blanks vary between versions, and the member is left
/// out where it is 0: "alarm:CORRUPT ". Other errors ("etcdserver: no leader") are no alarms.
std::optional<EtcdAlarm> parse_alarm(std::string_view text) {
  static constexpr std::string_view kMember = "memberID:";
  static constexpr std::string_view kAlarm = "alarm:";
  EtcdAlarm alarm;
  for (const auto word : split(text, ' ')) {
    if (word.starts_with(kMember)) {
      const auto id = parse_uint64(word.substr(kMember.size()));
      if (!id) return std::nullopt;
      alarm.member_id = *id;
    }
    if (word.starts_with(kAlarm)) alarm.alarm = sanitize(word.substr(kAlarm.size()), 32);
  }
  if (alarm.alarm.empty()) return std::nullopt;
  return alarm;
}

/// At its client address etcd writes "ID":"5303474902600168587", at its peer address
/// "id":5303474902600168587.
std::uint64_t decimal_id(JsonReader& member) {
  const auto id = member.decimal("ID");
  if (id == 0) member.complain("ID", "a member ID");
  return id;
}
std::uint64_t plain_id(JsonReader& member) {
  const auto id = member.plain("id");
  if (id == 0) member.complain("id", "a member ID");
  return id;
}

Result<std::vector<EtcdMember>> read_members(const json::array& list, std::uint64_t (*read_id)(JsonReader&)) {
  std::vector<EtcdMember> members;
  for (const auto& entry : list) {
    if (!entry.is_object()) return malformed("members: expected objects");
    JsonReader one(entry.get_object(), "members");
    EtcdMember member;
    member.id = read_id(one);
    member.learner = one.flag("isLearner");
    const auto* urls = one.array("clientURLs");
    if (!one.good()) return one.error();
    for (std::size_t i = 0; urls != nullptr && i < urls->size(); ++i) {
      const auto* url = (*urls)[i].if_string();
      if (url == nullptr) return malformed("members.clientURLs: expected strings");
      member.client_urls.emplace_back(url->data(), url->size());
    }
    const auto peer_urls = one.names("peerURLs");
    member.has_peer_tls = !peer_urls.empty() && peer_urls.front().starts_with("https:");
    members.push_back(std::move(member));
  }
  return members;
}

/// Go's expvar writes one variable on each line. "memstats" is most of the reply, and is not needed.
std::string without_memstats(std::string_view body) {
  const auto begin = body.find("\n\"memstats\": {");
  const auto end = begin == std::string_view::npos ? begin : body.find('\n', begin + 1);
  if (end == std::string_view::npos || !body.substr(0, end).ends_with("},")) return std::string(body);
  return std::string(body.substr(0, begin)).append(body.substr(end));
}

/// The number that follows `key` in "memstats".
std::optional<std::uint64_t> memory_statistic(std::string_view body, std::string_view key) {
  const auto at = body.find(key);
  if (at == std::string_view::npos) return std::nullopt;
  const auto rest = body.substr(at + key.size());
  return parse_uint64(rest.substr(0, rest.find_first_not_of("0123456789")));
}

}  // namespace

Result<EtcdVars> parse_etcd_vars(std::string_view body) {
  auto root = parse_json_object(without_memstats(body));
  if (!root) return std::unexpected(root.error());
  JsonReader outer(*root, "");
  auto reader = outer.inner("raft.status");
  EtcdVars vars;
  vars.id = reader.hex("id");
  vars.term = reader.plain("term");
  vars.commit = reader.plain("commit");
  vars.applied = reader.plain("applied");
  vars.lead = reader.hex("lead");
  vars.lead_transferee = reader.hex("leadtransferee");
  const auto state = parse_state(reader.text("raftState"));
  if (!state) reader.complain("raftState", "a Raft state");
  const auto* peers = reader.object("progress");
  if (vars.id == 0) reader.complain("id", "a member ID");
  if (!reader.good()) return reader.error();

  auto progress = read_progress(*peers);
  if (!progress) return std::unexpected(progress.error());
  vars.state = *state;
  constexpr std::uint64_t kCollectionsKept = 256;
  const auto collections = memory_statistic(body, R"("NumGC":)").value_or(0);
  if (collections > 0 && collections <= kCollectionsKept)
    vars.first_collection = memory_statistic(body, R"("PauseEnd":[)");
  vars.progress = std::move(*progress);
  const auto* command_line = root->if_contains("cmdline");
  if (command_line != nullptr && command_line->is_array()) {
    read_flags(command_line->get_array(), vars);
  }
  return vars;
}

Result<EtcdStatus> parse_etcd_status(std::string_view body) {
  auto root = parse_json_object(body);
  if (!root) return std::unexpected(root.error());
  JsonReader reader(*root, "");
  auto from = reader.inner("header");
  EtcdStatus status;
  status.cluster_id = from.decimal("cluster_id");
  status.member_id = from.decimal("member_id");
  if (status.cluster_id == 0) from.complain("cluster_id", "a cluster ID");
  if (status.member_id == 0) from.complain("member_id", "a member ID");

  status.version = sanitize(reader.text("version"), 32);
  status.leader = reader.decimal("leader");
  status.commit = reader.decimal("raftIndex");
  status.applied_term = reader.decimal("raftTerm");
  status.applied = reader.decimal("raftAppliedIndex");
  status.revision = from.decimal("revision");
  status.size = parse_uint64(reader.if_name("dbSize").value_or("")).value_or(0);
  status.quota = parse_uint64(reader.if_name("dbSizeQuota").value_or("")).value_or(0);
  status.learner = reader.flag("isLearner");
  const auto* errors = reader.array("errors");
  if (!reader.good()) return reader.error();
  if (errors == nullptr) return status;
  for (const auto& error : *errors) {
    if (!error.is_string()) return malformed("errors: expected strings");
    auto alarm = parse_alarm(std::string_view(error.get_string().data(), error.get_string().size()));
    if (alarm) status.alarms.push_back(std::move(*alarm));
  }
  return status;
}

Result<EtcdMembers> parse_etcd_members(std::string_view body) {
  auto root = parse_json_object(body);
  if (!root) return std::unexpected(root.error());
  JsonReader reader(*root, "");
  auto from = reader.inner("header");
  const auto* list = reader.array("members");
  EtcdMembers members;
  members.cluster_id = from.decimal("cluster_id");
  members.member_id = from.decimal("member_id");
  if (members.cluster_id == 0) from.complain("cluster_id", "a cluster ID");
  if (!from.good()) return from.error();
  if (list == nullptr || list->empty()) return malformed("members: expected at least one");

  auto read = read_members(*list, &decimal_id);
  if (!read) return std::unexpected(read.error());
  members.members = std::move(*read);
  return members;
}

Result<EtcdMembers> parse_etcd_peer_members(std::string_view body) {
  const auto root = parse_json(body);
  if (!root) return std::unexpected(root.error());
  const auto* list = root->if_array();
  if (list == nullptr || list->empty()) return malformed("expected a list of members");
  if (list->size() > kMaxJsonEntries) return malformed("expected at most 1,024 members");
  auto read = read_members(*list, &plain_id);
  if (!read) return std::unexpected(read.error());
  EtcdMembers members;
  members.members = std::move(*read);
  return members;
}

Result<std::vector<EtcdPeer>> parse_etcd_peers(std::string_view body) {
  // etcd_network_active_peers{Local="e285923851f2723f",Remote="4999ba532caeb48b"} 1
  static constexpr std::string_view kFamily = "etcd_network_active_peers{";
  static constexpr std::string_view kRemote = "Remote=\"";
  if (body.size() > kMaxJsonBytes) return fail(ErrorKind::too_large, "the reply exceeds 1 MiB");
  if (!body.contains("etcd_")) return malformed("expected etcd metrics");
  const std::array counter{
      Selector{.metric = "etcd_network_peer_received_bytes_total", .labels = {{"From", "*"}}}};
  const auto received = select_values(body, counter);
  if (!received) return malformed(received.error().message());
  std::vector<EtcdPeer> peers;
  for (auto at = body.find(kFamily); at != body.npos; at = body.find(kFamily, at + kFamily.size())) {
    if (at > 0 && body[at - 1] != '\n') continue;
    const auto line = body.substr(at, body.find('\n', at) - at);
    const auto remote = line.find(kRemote);
    const auto end = line.rfind("\"} ");
    if (remote == line.npos || end == line.npos || remote + kRemote.size() > end) {
      return malformed("etcd_network_active_peers: expected a remote member");
    }
    auto id = line.substr(remote + kRemote.size());
    id = id.substr(0, id.find('"'));
    const auto member = parse_hex_uint64(id);
    if (!member) return malformed("etcd_network_active_peers: expected a hex ID");
    if (trim(line.substr(end + 3)) == "0") continue;
    if (peers.size() == kMaxJsonEntries) return malformed("expected at most 1,024 peers");
    auto& peer = peers.emplace_back(EtcdPeer{.id = *member});
    // A peer's series appears with its first message.
    if (const auto& counters = received->front(); !counters.empty())
      peer.received_bytes = counters.contains(id) ? counters.find(id)->second : "0";
  }
  return peers;
}

EtcdSlowSyncs parse_etcd_slow_syncs(std::string_view body) {
  const auto number = [](std::string_view text) {
    double value = 0;
    std::from_chars(text.data(), text.data() + text.size(), value);
    return value;
  };
  const std::array histogram{
      Selector{.metric = "etcd_disk_wal_fsync_duration_seconds_bucket", .labels = {{"le", "*"}}}};
  const auto selected = select_values(body, histogram);
  if (!selected || !selected->front().contains("+Inf")) return {};

  const auto& buckets = selected->front();
  EtcdSlowSyncs out;
  for (const auto& [bound, count] : buckets) {
    const std::chrono::duration<double> duration(number(bound));
    if (duration.count() >= 0.5 && duration.count() < 3600)
      out[std::chrono::round<Nanoseconds>(duration)] = number(buckets.at("+Inf")) - number(count);
  }
  return out;
}

std::uint64_t parse_etcd_quota(std::string_view body) {
  constexpr std::string_view kLine = "\netcd_server_quota_backend_bytes ";
  const auto at = body.find(kLine);
  double quota = 0;
  if (at != std::string_view::npos)
    std::from_chars(body.data() + at + kLine.size(), body.data() + body.size(), quota);
  return quota > 0 && quota < 1e18 ? static_cast<std::uint64_t>(quota) : 0;
}

std::string make_etcd_login(std::string_view name, std::string_view password) {
  json::object login;
  login["name"] = json::string_view(name.data(), name.size());
  login["password"] = json::string_view(password.data(), password.size());
  return json::serialize(login);
}

Result<std::string> parse_etcd_token(std::string_view body) {
  auto root = parse_json_object(body);
  if (!root) return std::unexpected(root.error());
  JsonReader reader(*root, "");
  const auto token = reader.text("token");
  if (!reader.good()) return reader.error();
  if (token.empty() || token.size() > kMaxToken) return malformed("token: empty or too long");
  // It becomes a header line, so nothing but visible characters may get in.
  for (const char c : token) {
    if (c <= ' ' || c > '~') return malformed("token: expected printable characters");
  }
  return std::string(token);
}

Error read_etcd_refusal(unsigned status, std::string_view body) {
  std::string message;
  if (auto root = parse_json_object(body)) {
    JsonReader reader(*root, "");
    // 3.7 leaves `error` out; a gateway in between may have objects there.
    message = sanitize(reader.text("message"));
    if (message.empty()) message = sanitize(reader.text("error"));
  } else if (status != 404 && !trim(body).starts_with('<')) {
    message = sanitize(trim(body));  // what the gateway refuses by itself, it refuses in plain text
  }
  // grpc-gateway answers 400 both for a missing and for a wrong password (InvalidArgument), so etcd's words
  // decide.
  static constexpr std::array<std::string_view, 5> kRights{"user name is empty", "invalid auth token",
                                                           "authentication failed", "permission denied",
                                                           "authentication is not enabled"};
  bool rejected = status == 401 || status == 403;
  for (const auto words : kRights) rejected = rejected || message.contains(words);
  auto text = message.empty() ? fmt::format("HTTP status {}", status)
                              : fmt::format("HTTP status {}: {}", status, message);
  const bool denied = message.contains("permission denied");
  if (denied) {
    text +=
        " (the user lacks the root role, which etcd 3.5.28 to 3.5.31 and 3.6.0 to 3.6.11 require for this "
        "request)";
  }
  return {rejected ? ErrorKind::rejected : ErrorKind::protocol, std::move(text),
          denied ? std::string(kEtcdPermissionDenied) : codes::http(status)};
}

}  // namespace qw::wire
